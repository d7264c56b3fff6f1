package io.flowcut.activities.assembly;

import io.flowcut.activities.assembly.DatasetVideos.DatasetVideo;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.output.Estimate;
import io.flowcut.activities.output.LabelRun;
import io.flowcut.workflows.assembly.AssemblyActivities.SegmentSelection;
import io.flowcut.workflows.video.FrameRange;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** What people said in the reviews of a dataset's labels. It is read from run.json, since older workers would refuse it in a selection. */
final class Reviews {
    /** By the SHA-256 of a selection's segments and the id of a video. */
    private final Map<List<String>, List<FrameRange>> complete = new HashMap<>();

    private final Map<String, Estimate> estimates = new TreeMap<>();
    private boolean corrected;

    Reviews(FileSystem files, List<SegmentSelection> selections) {
        for (SegmentSelection selection : selections) {
            Location folder = Location.of(selection.labels());
            // An annotated dataset may be a single file.
            if (files.isFolder(folder)) {
                LabelRun.find(files, folder).ifPresent(run -> {
                    corrected = corrected || CheckedTracks.correctsAny(files, folder, run.videos());
                    Optional.ofNullable(run.estimate()).ifPresent(one -> estimates.put(selection.labels(), one));
                    run.videos().stream()
                            .filter(video -> !video.complete().isEmpty())
                            .forEach(video -> complete.put(
                                    List.of(selection.segments().sha256(), video.videoId()), video.complete()));
                });
            }
        }
    }

    /** The frames in which no object is missing. */
    List<FrameRange> complete(DatasetVideo video) {
        return video.sources().stream()
                .map(source -> List.of(source.segments(), source.video().videoId()))
                .flatMap(key -> complete.getOrDefault(key, List.of()).stream())
                .distinct()
                .sorted(Comparator.comparingInt(FrameRange::first).thenComparingInt(FrameRange::end))
                .toList();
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
