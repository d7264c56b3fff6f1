package io.flowcut.activities.dataset.export;

import io.flowcut.activities.dataset.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.matching.MasksByFrame;
import java.util.Comparator;
import java.util.List;

/** The objects of a video, as each of its frames shows them. */
final class SeenObjects {
    private final List<LabelledTrack> tracks;
    private final MasksByFrame<LabelledTrack> masks;

    record SeenObject(LabelledTrack track, Rle mask) {}

    SeenObjects(List<LabelledTrack> tracks) {
        this.tracks = tracks;
        masks = new MasksByFrame<>(tracks, LabelledTrack::masks);
    }

    /** Large ones are first, so that they hide no others. */
    List<SeenObject> in(int frame) {
        return masks.at(frame).stream()
                .map(seen -> new SeenObject(seen.track(), seen.mask().mask()))
                .filter(object -> object.mask().area() > 0)
                .sorted(Comparator.comparingLong(
                                (SeenObject object) -> object.mask().area())
                        .reversed())
                .toList();
    }

    /** How many are seen in any frame. */
    long count() {
        return tracks.stream()
                .filter(track ->
                        track.masks().stream().anyMatch(mask -> mask.mask().area() > 0))
                .mapToLong(LabelledTrack::id)
                .distinct()
                .count();
    }
}
