package io.flowcut.activities.select;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.select.ClipChoice.Reason;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds signs that a model is wrong, without labels. It gets the samples of a scan in their order, each with the model's detections.
 *
 * <ul>
 *   <li>An object that moves where the model has detected nothing is probably missed.
 *   <li>If a detection appears or vanishes although its pixels have not changed, the model is wrong in one of the two frames.
 *   <li>A score near the model's threshold may be on the wrong side of it.
 * </ul>
 */
final class ErrorFinder {
    /** Raise this when the signs or their binary form change. */
    static final int VERSION = 1;

    /** Motion reaches beyond an object, by this share of its box and by a cell. */
    private static final double MARGIN = 0.1;

    /** The IoU of boxes from which two detections show the same object. */
    private static final double SAME = 0.3;

    /** Pixels have not changed if they differ by less than so many levels, plus a share of their contrast. */
    private static final double NOISE = 3;

    private static final double OF_CONTRAST = 0.3;

    /** A smaller box, in cells, changes too little when its object leaves. */
    private static final int SMALLEST_BOX = 4;

    /** Scores are uncertain within this share of the way from the threshold to 0 and to 1. */
    private static final double BAND = 0.6;

    /** The greatest strengths of the two signs that say less than a missed object does. */
    private static final float UNSTEADY = 0.7f;

    private static final float UNCERTAIN = 0.4f;

    private final Appearances appearances;
    private final double minScore;
    private final List<ErrorSign> signs = new ArrayList<>();
    private @Nullable Seen last;

    /**
     * A sample of a scan.
     *
     * @param image at the size of a scan
     * @param motion empty where the scan has found that nothing moves
     * @param followsCut whether it is the first one of its shot
     */
    record Sample(int frame, RgbImage image, Optional<MotionMap> motion, boolean followsCut) {}

    /** @param cells its box on the grid of the motion map */
    private record Detection(Box box, Box cells, @Nullable String category, double score) {}

    private record Seen(RgbImage image, List<Detection> confident) {}

    /** @param minScore the score from which a detection counts */
    ErrorFinder(Appearances appearances, double minScore) {
        this.appearances = appearances;
        this.minScore = minScore;
    }

    void add(Sample sample, List<FrameObject> objects) {
        FrameSize grid = FramePair.grid(sample.image());
        List<Detection> all = objects.stream().map(one -> detection(one, grid)).toList();
        Seen now = new Seen(
                sample.image(),
                all.stream().filter(one -> one.score() >= minScore).toList());

        sample.motion()
                .flatMap(motion -> appearances.ofMotion(sample.image(), motion, covered(now.confident(), grid)))
                .filter(object -> object.activity() >= Scan.Sample.ACTIVE)
                .ifPresent(object -> signs.add(new ErrorSign(
                        sample.frame(), Reason.MISSED, object.activity(), Optional.of(object.signature()))));
        if (last != null && !sample.followsCut() && comesOrGoes(last, now)) {
            signs.add(new ErrorSign(sample.frame(), Reason.UNSTEADY, UNSTEADY, Optional.empty()));
        }
        // Many detectors add weak copies of their confident detections.
        double doubt = all.stream()
                .filter(one -> now.confident().stream()
                        .noneMatch(other ->
                                other.score() > one.score() && other.box().iou(one.box()) >= SAME))
                .mapToDouble(one -> uncertainty(one.score()))
                .reduce(0, Math::max);
        if (doubt > 0) {
            signs.add(new ErrorSign(sample.frame(), Reason.UNCERTAIN, (float) doubt * UNCERTAIN, Optional.empty()));
        }
        last = now;
    }

    private static Detection detection(FrameObject object, FrameSize grid) {
        Rle mask = object.mask();
        Box cells = mask.box().scaled((double) grid.width() / mask.width(), (double) grid.height() / mask.height());
        return new Detection(mask.box(), cells.within(whole(grid)), object.category(), object.score());
    }

    private static Box whole(FrameSize grid) {
        return new Box(0, 0, grid.width(), grid.height());
    }

    /** The cells whose motion the detections explain. */
    private static BitSet covered(List<Detection> detections, FrameSize grid) {
        BitSet covered = new BitSet();
        detections.forEach(one -> cells(one.cells().grown(MARGIN).grown(1, 1).within(whole(grid)), grid)
                .forEach(covered::set));
        return covered;
    }

    private static IntStream cells(Box box, FrameSize grid) {
        return IntStream.range(box.top(), box.bottom())
                .flatMap(y -> IntStream.range(y * grid.width() + box.left(), y * grid.width() + box.right()));
    }

    private static boolean comesOrGoes(Seen before, Seen now) {
        List<Box> places = Stream.concat(unmatched(before, now), unmatched(now, before))
                .map(Detection::cells)
                .filter(cells -> cells.area() >= SMALLEST_BOX)
                .toList();
        if (places.isEmpty()) {
            return false;
        }
        FrameSize grid = FramePair.grid(now.image());
        float[] change = FramePair.inEqualLight(now.image(), before.image()).difference();
        float[] contrast = FramePair.contrast(now.image());
        return places.stream()
                .anyMatch(place -> cells(place, grid)
                                .mapToDouble(cell -> change[cell] - OF_CONTRAST * contrast[cell])
                                .sum()
                        < NOISE * place.area());
    }

    private static Stream<Detection> unmatched(Seen one, Seen other) {
        return one.confident().stream()
                .filter(own -> other.confident().stream()
                        .noneMatch(twin -> Objects.equals(twin.category(), own.category())
                                && twin.box().iou(own.box()) >= SAME));
    }

    /** 1 at the threshold, and 0 or less beyond the band around it. */
    private double uncertainty(double score) {
        double way = score < minScore ? minScore : 1 - minScore;
        return way == 0 ? 0 : 1 - Math.abs(score - minScore) / (BAND * way);
    }

    /** In the order of their frames. */
    List<ErrorSign> signs() {
        return signs;
    }
}
