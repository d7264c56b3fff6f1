package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.workflows.video.FrameRange;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Tells from a few small frames whether a camera plainly moves, which spares most videos a sample. */
final class CameraStillness {
    /** Fewer frames do not tell the background from the objects. */
    private static final int FEWEST_FRAMES = 8;

    /** A camera plainly moves if this share of the pixels has changed by so many grey levels, within so many frames. */
    private static final double MOVED = 0.25;

    private static final int CHANGED = 20;
    private static final int FRAMES_APART = 24;
    private static final int PIXELS = 100_000;

    /** The moments at which a long shot is looked at. */
    private static final int MOMENTS = 24;

    private CameraStillness() {}

    /** It does not look at the first frames, in which a hand may still place the animals. */
    static boolean isWorthASample(FrameRange shot, FrameSize frame, IntFunction<RgbImage> read) {
        return shot.size() >= FEWEST_FRAMES
                && isStill(shot.first() + shot.size() / 4, Math.min(FRAMES_APART, shot.size() / 4), frame, read);
    }

    /** Whether it is still at all moments of a long shot but one. */
    static boolean isStillThroughout(FrameRange shot, FrameSize frame, IntFunction<RgbImage> read) {
        int step = Math.min(FRAMES_APART, shot.size() / (3 * MOMENTS));
        return IntStream.range(0, MOMENTS)
                        .filter(i ->
                                !isStill(shot.first() + (int) ((long) i * shot.size() / MOMENTS), step, frame, read))
                        .limit(2)
                        .count()
                < 2;
    }

    /** Of three frames, two must agree. */
    private static boolean isStill(int first, int step, FrameSize frame, IntFunction<RgbImage> read) {
        FrameSize size = frame.withinPixels(PIXELS);
        IntFunction<PlanarImage> reduced = i -> PlanarImage.of(read.apply(first + i * step), size, /* grey= */ false);
        PlanarImage before = reduced.apply(0);
        PlanarImage middle = reduced.apply(1);
        return agree(middle, before) || agree(middle, reduced.apply(2));
    }

    private static boolean agree(PlanarImage one, PlanarImage other) {
        Pose pose = new Alignment(one).of(other);
        PlanarImage expected =
                pose.apart(Pose.SAME, one.size()) < Sample.tremble(one.size()) ? pose.apply(one, other) : one;
        return other.smoothDifference(Light.like(expected, other)).quantile(1 - MOVED) <= CHANGED;
    }
}
