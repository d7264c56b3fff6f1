package io.flowcut.activities.training.rounds;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.corrections.Corrections;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Keeps a model from bringing back the tracks that people deleted. The label outputs have all masks of these tracks. A dataset has only a few of each,
 * which must do where an output is gone.
 */
final class DeletedTracks {

    /** From this IoU on, a predicted mask shows the object of a deleted one. */
    private static final double SAME_OBJECT = 0.5;

    /** By the digest of their video. */
    private final ListMultimap<String, List<TrackMask>> byVideo = ArrayListMultimap.create();

    /** @param outputs the label outputs of a dataset that are still there */
    DeletedTracks(FileSystem files, Map<Location, StoredSummary> outputs) {
        outputs.forEach((folder, run) -> CheckedTracks.forEach(
                files,
                folder,
                run.videos(),
                (video, corrections) -> byVideo.putAll(video.digest(), corrections.deleted())));
    }

    /** Removes the deleted objects from the predicted tracks of a video, as labelling it again would. */
    List<Track> without(DatasetVideo video, List<Track> predicted) {
        List<List<TrackMask>> deleted = byVideo.get(video.digest());
        if (!deleted.isEmpty()) {
            return new Corrections(List.of(), deleted, Set.of()).merge(predicted);
        }
        return predicted.stream()
                .filter(track -> video.negatives().stream().noneMatch(negative -> shows(track, negative)))
                .toList();
    }

    private static boolean shows(Track track, TrackMask negative) {
        return TrackMask.at(track.masks(), negative.frame())
                .filter(mask -> mask.mask().iou(negative.mask()) >= SAME_OBJECT)
                .isPresent();
    }
}
