package io.flowcut.activities.corrections;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.corrections.Corrections.CheckedTrack;
import io.flowcut.activities.formats.benchmark.DatasetPart;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Earlier releases wrote that a track is checked, but not which of its masks a person gave or accepted. This finds their scores in the corrections
 * of the output folder. Not thread-safe.
 */
public final class ReleasedScores implements DatasetPart.MaskScores {
    /** Of a mask that no correction has, as in a track that follows a prompt. */
    private static final double UNKNOWN = 0.99;

    private final FileSystem files;
    private final Location output;
    private final Map<String, SourceVideo> videos;
    private final Set<String> unknown = new TreeSet<>();

    private String loaded = "";
    private final List<CheckedTrack> tracks = new ArrayList<>();

    public ReleasedScores(FileSystem files, Location output, StoredSummary run) {
        this.files = files;
        this.output = output;
        videos = run.byId();
    }

    @Override
    public List<TrackMask> of(String video, LabelledTrack track) {
        if (!video.equals(loaded)) {
            loaded = video;
            tracks.clear();
            List<SourceVideo> own = videos.containsKey(video) ? List.of(videos.get(video)) : List.of();
            CheckedTracks.forEach(files, output, own, (source, corrections) -> tracks.addAll(corrections.tracks()));
        }
        if (tracks.isEmpty()) {
            unknown.add(video);
        }
        List<List<TrackMask>> meanwhile = tracks.stream()
                .filter(one -> TrackMask.before(
                                track.masks(), one.track().span().first())
                        < TrackMask.before(track.masks(), one.track().span().end()))
                .map(CheckedTrack::masks)
                .toList();
        return track.masks().stream()
                .map(mask -> new TrackMask(mask.frame(), mask.mask(), score(mask, meanwhile)))
                .toList();
    }

    /** A mask in the labels is its correction without the pixels that others hide. Numbers do not tell, for a later labelling changes them. */
    private static double score(TrackMask shown, List<List<TrackMask>> corrected) {
        return corrected.stream()
                .flatMap(masks -> TrackMask.at(masks, shown.frame()).stream())
                .filter(stored -> shown.mask().without(stored.mask()).area() == 0)
                .max(Comparator.comparingDouble(stored -> stored.mask().iou(shown.mask())))
                .map(TrackMask::score)
                .orElse(UNKNOWN);
    }

    /** The videos so far that have checked tracks and no corrections. */
    public Set<String> unknown() {
        return unknown;
    }
}
