package io.flowcut.activities.track;

import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.objects.BoxedMask;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;

/**
 * An individual that is seen in every frame, and is expected to keep most of its velocity. It needs no flow, which does not see small, fast animals.
 * Lengths are in pixels.
 */
final class MovingMask implements Footprint {
    /** The share of its velocity that is expected to last from one frame to the next. */
    private static final double INERTIA = 0.8;

    /** The share of the last step in the velocity. */
    private static final double NEWEST = 0.7;

    private static final double OTHER_CLASS = 0.6;

    /** Its likeness falls by this factor for each frame in which it was missed. */
    private static final double MISSED = 0.85;

    /** Another mask hides it if that covers this share of where it is expected, and has grown by this factor. */
    private static final double COVERED = 0.5;

    private static final double GROWN = 1.1;

    /** It is followed inside other masks for as many frames as it was seen alone, up to this number. */
    private static final int MOST_CREDIT = 40;

    private final FrameObject object;
    private final BoxedMask mask;
    private final double[] place = new double[2];

    /** Cells of the flow for each pixel. */
    private final double scale;

    private final double[] velocity = new double[2];

    /** How far it is expected to have moved, in so many frames. */
    private final double[] ahead = new double[2];

    private int frames;
    private int credit = 1;

    MovingMask(FrameObject object, int columns) {
        this.object = object;
        mask = BoxedMask.of(object.mask());
        scale = (double) columns / object.mask().width();
        int width = object.mask().width();
        object.mask().forEachPixel(pixel -> {
            int row = pixel / width;
            place[0] += pixel % width;
            place[1] += row;
        });
        Arrays.setAll(place, i -> place[i] / object.mask().area());
    }

    /** Changes this one. */
    @Override
    public MovingMask carry(Optional<FlowField> forward, Optional<FlowField> back) {
        frames++;
        Arrays.setAll(ahead, i -> ahead[i] + velocity[i] * Math.pow(INERTIA, frames));
        return this;
    }

    @Override
    public void follow(Footprint expected, boolean shared) {
        MovingMask before = (MovingMask) expected;
        Arrays.setAll(
                velocity,
                i -> NEWEST * (place[i] - before.place[i]) / before.frames + (1 - NEWEST) * before.velocity[i]);
        credit = Math.min(MOST_CREDIT, before.credit + (shared ? -1 : 1));
    }

    @Override
    public double likeness(Footprint found) {
        MovingMask other = (MovingMask) found;
        double distance = Math.hypot(other.place[0] - place[0] - ahead[0], other.place[1] - place[1] - ahead[1])
                / Math.max(size(), other.size());
        if (distance > 2) {
            return 0;
        }
        double overlap = mask.moved(ahead[0], ahead[1]).iou(other.mask);
        double areas = Math.min(pixels(), other.pixels()) / Math.max(pixels(), other.pixels());
        double similarity =
                Objects.requireNonNull(object.embedding()).similarity(Objects.requireNonNull(other.object.embedding()));
        double fit = (overlap + Math.sqrt(areas) / (1 + distance * distance)) / 2;
        double sameClass = Objects.equals(object.category(), other.object.category()) ? 1 : OTHER_CLASS;
        return fit * similarity * sameClass * Math.pow(MISSED, frames - 1);
    }

    /** Long objects move further than their area suggests. */
    private double size() {
        return Math.max(
                Math.sqrt(pixels()), Math.hypot(mask.box().width(), mask.box().height()) / 2);
    }

    private double pixels() {
        return (double) object.mask().area();
    }

    /** Its mask where it is expected. */
    Rle expected() {
        return mask.moved(ahead[0], ahead[1])
                .inFrame(object.mask().width(), object.mask().height());
    }

    /** Whether it was lost because a mask that continues another individual holds both. */
    boolean hidesIn(Rle found, MovingMask owner) {
        return frames == 1
                && Math.min(credit, owner.credit) > 0
                && found.box().meets(mask.box().moved((int) ahead[0], (int) ahead[1]))
                && found.area() > GROWN * Math.max(pixels(), owner.pixels())
                && Rle.intersection(expected(), found) > COVERED * pixels();
    }

    @Override
    public double area() {
        return pixels() * scale * scale;
    }

    @Override
    public double[] centre() {
        return new double[] {place[0] * scale, place[1] * scale};
    }
}
