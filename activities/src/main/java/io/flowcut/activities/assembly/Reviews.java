package io.flowcut.activities.assembly;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.SetMultimap;
import io.flowcut.activities.assembly.DatasetVideos.DatasetVideo;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.corrections.Corrections;
import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.Estimate;
import io.flowcut.activities.output.SearchedClasses;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.workflows.assembly.AssemblyActivities.SegmentSelection;
import io.flowcut.workflows.video.FrameRange;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** What people said in the reviews of a dataset's labels, and which frames and classes were labelled. All of this is read from run.json. */
final class Reviews {
    /** Masks of each deleted track that a dataset has. */
    private static final int NEGATIVES = 4;

    /** By the SHA-256 of a selection's segments and the id of a video. */
    private final Map<List<String>, List<FrameRange>> complete = new HashMap<>();

    /** By the SHA-256 of a video. */
    private final SetMultimap<String, TrackMask> negatives = HashMultimap.create();

    private final Map<String, Estimate> estimates = new TreeMap<>();

    /** By the SHA-256 of a video, its labelled ranges in all outputs. */
    private final ListMultimap<String, FrameRange> labelled = ArrayListMultimap.create();

    /** By the SHA-256 of a video. */
    private final Map<String, String> fingerprints = new HashMap<>();

    /** By the URI of their labels. */
    private final Map<String, List<SearchedClasses>> searched = new HashMap<>();

    private boolean corrected;

    Reviews(FileSystem files, List<SegmentSelection> selections) {
        for (SegmentSelection selection : selections) {
            Location folder = Location.of(selection.labels());
            // An annotated dataset may be a single file.
            if (files.isFolder(folder)) {
                StoredSummary.find(files, folder).ifPresent(run -> {
                    CheckedTracks.forEach(files, folder, run.videos(), this::add);
                    searched.put(selection.labels(), run.searchedClasses());
                    run.videos()
                            .forEach(video -> labelled.put(
                                    video.digest(), video.coverage().span()));
                    run.videos()
                            .forEach(video -> fingerprints.putIfAbsent(
                                    video.digest(), video.footage().fingerprint()));
                    Optional.ofNullable(run.estimate()).ifPresent(one -> estimates.put(selection.labels(), one));
                    run.videos().stream()
                            .filter(video -> !video.complete().isEmpty())
                            .forEach(video -> complete.put(
                                    List.of(selection.segments().sha256(), video.videoId()), video.complete()));
                });
            }
        }
    }

    private void add(StoredSummary.SourceVideo video, Corrections corrections) {
        corrected = true;
        for (List<TrackMask> masks : corrections.deleted()) {
            int count = Math.min(NEGATIVES, masks.size());
            for (int i = 0; i < count; i++) {
                negatives.put(video.digest(), masks.get((2 * i + 1) * masks.size() / (2 * count)));
            }
        }
    }

    /** Some masks of each track that people deleted. */
    List<TrackMask> negatives(DatasetVideo video) {
        return negatives.get(video.video().digest()).stream()
                .filter(mask -> video.has(mask.frame()))
                .sorted(Comparator.comparingInt(TrackMask::frame)
                        .thenComparing(mask -> mask.mask().compressed())
                        .thenComparingDouble(TrackMask::score))
                .toList();
    }

    /** The frames in which no object is missing. */
    List<FrameRange> complete(DatasetVideo video) {
        return video.sources().stream()
                .map(source -> List.of(source.segments(), source.video().videoId()))
                .flatMap(
                        key -> FrameRanges.within(
                                complete.getOrDefault(key, List.of()),
                                video.range().first(),
                                video.range().end())
                                .stream())
                .distinct()
                .sorted(Comparator.comparingInt(FrameRange::first).thenComparingInt(FrameRange::end))
                .toList();
    }

    /** The labelled ranges of a video's content, of which no two touch. */
    List<FrameRange> labelled(DatasetVideos.IndexedVideo video) {
        return labelled.containsKey(video.digest())
                ? FrameRanges.with(labelled.get(video.digest()), List.of())
                : List.of(new FrameRange(0, video.frames()));
    }

    /** Recognises the frames of a video in a file that was remuxed or has grown; empty where none was recorded. */
    String fingerprint(DatasetVideos.IndexedVideo video) {
        return fingerprints.getOrDefault(video.digest(), "");
    }

    List<SearchedClasses> searchedClasses(SegmentSelection selection) {
        return searched.getOrDefault(selection.labels(), List.of());
    }

    /** Whether people corrected or accepted any of the labels. */
    boolean haveCorrections() {
        return corrected;
    }

    /** By the URI of their labels. */
    Map<String, Estimate> estimates() {
        return estimates;
    }
}
