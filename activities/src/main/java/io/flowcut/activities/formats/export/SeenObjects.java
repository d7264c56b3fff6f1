package io.flowcut.activities.formats.export;

import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.Coverage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The objects of a video, as each of its frames shows them. Thread-safe. */
final class SeenObjects {
    /** The colour that Ultralytics pads images with. */
    private static final byte GREY = 0x72;

    private final List<LabelledTrack> tracks;
    private final MasksByFrame<LabelledTrack> masks;
    private final Coverage coverage;
    private final int[] labelled;
    private final boolean crowdsAreDoubts;

    record SeenObject(LabelledTrack track, Rle mask, double score) {}

    SeenObjects(LabelledDataset dataset, LabelledVideo video) {
        tracks = dataset.tracks(video);
        coverage = dataset.coverage(video);
        labelled = dataset.labelledFrames(video);
        crowdsAreDoubts = dataset.isAssembled();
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

    boolean hasCrowd(int frame) {
        return in(frame).stream().anyMatch(object -> object.track().crowd());
    }

    /**
     * An image to train on: grey where nobody looked, since the objects there have no labels. What a person drew there stays. Doubtful masks are grey too,
     * since most trainers drop crowds and learn their pixels as background.
     */
    RgbImage painted(RgbImage image, int frame) {
        List<Rle> unknown =
                new ArrayList<>(Stream.ofNullable(coverage.ignored()).toList());
        List<Rle> objects = new ArrayList<>();
        in(frame).forEach(object -> (isDoubt(object.track()) ? unknown : objects).add(object.mask()));
        if (unknown.isEmpty()) {
            return image;
        }
        int width = image.width();
        byte[] unseen = Rle.union(unknown)
                .without(objects)
                .resized(width, image.height())
                .decode()
                .pixels();
        byte[] pixels = image.pixels().clone();
        for (int i = 0; i < unseen.length; i++) {
            if (unseen[i] != 0) {
                pixels[3 * i] = GREY;
                pixels[3 * i + 1] = GREY;
                pixels[3 * i + 2] = GREY;
            }
        }
        return new RgbImage(width, image.height(), pixels);
    }

    /** How many are seen in a labelled frame. */
    long count() {
        Predicate<TrackMask> seen = mask -> mask.mask().area() > 0 && Arrays.binarySearch(labelled, mask.frame()) >= 0;
        return tracks.stream()
                .filter(track -> !isDoubt(track) && track.masks().stream().anyMatch(seen))
                .mapToLong(LabelledTrack::id)
                .distinct()
                .count();
    }

    private boolean isDoubt(LabelledTrack track) {
        return crowdsAreDoubts && track.crowd();
    }
}
