package io.flowcut.activities.formats.export;

import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.Coverage;
import java.awt.image.BufferedImage;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/** The objects of a video, as each of its frames shows them. */
final class SeenObjects {
    /** The colour that Ultralytics pads images with. */
    private static final int GREY = 0x727272;

    private final List<LabelledTrack> tracks;
    private final MasksByFrame<LabelledTrack> masks;
    private final Coverage coverage;

    record SeenObject(LabelledTrack track, Rle mask, double score) {}

    SeenObjects(LabelledDataset dataset, LabelledVideo video) {
        tracks = dataset.tracks(video);
        coverage = dataset.coverage(video);
        masks = new MasksByFrame<>(tracks, LabelledTrack::masks);
    }

    /** Large ones are first, so that they hide no others. */
    List<SeenObject> in(int frame) {
        return masks.at(frame).stream()
                .map(seen ->
                        new SeenObject(seen.track(), seen.pixels(), seen.mask().score()))
                .filter(object -> object.mask.area() > 0)
                .sorted(Comparator.comparingLong(object -> -object.mask.area()))
                .toList();
    }

    /** An image to train on: grey where nobody looked, since the objects there have no labels. What a person drew there stays. */
    BufferedImage painted(BufferedImage image, int frame) {
        Rle unseen = coverage.ignored();
        if (unseen == null) {
            return image;
        }
        unseen = unseen.without(in(frame).stream().map(SeenObject::mask).toList());
        BufferedImage copy = DatasetImages.opaque(image);
        unseen.forEachPixel(pixel -> copy.setRGB(pixel % copy.getWidth(), pixel / copy.getWidth(), GREY));
        return copy;
    }

    /** How many are seen in a labelled frame. */
    long count() {
        Predicate<TrackMask> seen =
                mask -> mask.mask().area() > 0 && coverage.frames().contains(mask.frame());
        return tracks.stream()
                .filter(track -> track.masks().stream().anyMatch(seen))
                .mapToLong(LabelledTrack::id)
                .distinct()
                .count();
    }
}
