package io.flowcut.activities.track;

import io.flowcut.activities.flow.BilinearSampler;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.Median;
import io.flowcut.activities.objects.ColumnMask;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.workflows.video.Box;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.DoubleStream;

/**
 * A detection that moves as a whole. It keeps its own pixels, since an object may be smaller than a cell of the flow. Key frames are far apart,
 * so flow is followed in both directions of time, and the appearance decides among neighbours.
 *
 * @param earlier where it was expected one frame earlier
 * @param course where its own velocity leads
 * @param scale cells of the flow for each pixel
 */
record RigidMask(FrameObject object, ColumnMask mask, ColumnMask earlier, double scale, Course course)
        implements Footprint {
    /** Higher, it separates neighbours better, and loses objects whose light changes. */
    private static final double APPEARANCE_POWER = 3;

    /** Detectors waver between such classes as car and truck, so another class only lowers the likeness. */
    private static final double OTHER_CLASS = 0.5;

    /** Share of a box that is added on each side when boxes are compared (Yang et al. 2023, buffered IoU). */
    private static final double MARGIN = 0.3;

    /** The flow does not see an object whose sides are shorter than this share of the frame's longer side. */
    private static final double TINY = 0.02;

    /** Up to this share, the flow may follow the background in place of the object, so its own velocity alone may link it. */
    private static final double SMALL = 0.07;
    /** The weight of that, so that the flow wins where both fit. */
    private static final double BY_VELOCITY = 0.9;

    /** Places in a box at which the flow is read. */
    private static final double SAMPLES = 256;

    /**
     * @param steps key frames since it was seen
     * @param velocity x and y, in pixels of the image for each step
     * @param counts whether objects are looked for there
     */
    record Course(ColumnMask seen, int steps, double[] velocity, boolean counts) {
        Course next() {
            return new Course(seen, steps + 1, velocity, counts);
        }

        ColumnMask expected() {
            return seen.moved(steps * velocity[0], steps * velocity[1]);
        }
    }

    /** @param back flow to the frame before; without it, a detector's masks are also looked for where their velocity leads */
    static RigidMask of(FrameObject object, int columns, Optional<FlowField> back, TrackingRules rules) {
        ColumnMask mask = ColumnMask.of(object.mask());
        double scale = (double) columns / object.mask().width();
        return new RigidMask(
                object,
                mask,
                moved(mask, back, scale),
                scale,
                new Course(mask, 0, new double[2], rules.usesVelocity() || (rules.hasOwnMasks() && back.isEmpty())));
    }

    @Override
    public RigidMask carry(Optional<FlowField> forward, Optional<FlowField> back) {
        return new RigidMask(object, moved(mask, forward, scale), mask, scale, course.next());
    }

    @Override
    public void follow(Footprint expected) {
        Course before = ((RigidMask) expected).course;
        double[] from = centre(before.seen().box());
        double[] to = centre(mask.box());
        // Boxes jitter, so the velocity is smoothed.
        Arrays.setAll(
                course.velocity(), i -> (before.velocity()[i] + (to[i] - from[i]) / Math.max(1, before.steps())) / 2);
    }

    private static ColumnMask moved(ColumnMask mask, Optional<FlowField> flow, double scale) {
        double[] shift =
                flow.map(field -> shift(mask.box(), mask::has, field, scale)).orElse(new double[2]);
        return mask.moved(shift[0], shift[1]);
    }

    /** Whether a mask has a pixel of the frame. */
    interface Pixels {
        boolean has(int x, int y);
    }

    /** The median flow of a mask's pixels, in pixels: x and y. */
    static double[] shift(Box box, Pixels mask, FlowField flow, double scale) {
        int step = (int) Math.ceil(Math.sqrt(box.area() / SAMPLES));
        BilinearSampler sampler = new BilinearSampler(flow.width(), flow.height());
        DoubleStream.Builder across = DoubleStream.builder();
        DoubleStream.Builder down = DoubleStream.builder();
        for (int y = box.top() + step / 2; y < box.bottom(); y += step) {
            for (int x = box.left() + step / 2; x < box.right(); x += step) {
                if (mask.has(x, y)) {
                    sampler.moveTo((float) ((x + 0.5) * scale - 0.5), (float) ((y + 0.5) * scale - 0.5));
                    across.add(sampler.value(flow.vectors(), 2, 0) / scale);
                    down.add(sampler.value(flow.vectors(), 2, 1) / scale);
                }
            }
        }
        double[] xs = across.build().toArray();
        return xs.length == 0
                ? new double[2]
                : new double[] {Median.of(xs), Median.of(down.build().toArray())};
    }

    @Override
    public double likeness(Footprint found) {
        RigidMask other = (RigidMask) found;
        long areas = object.mask().area() + other.object.mask().area();
        double overlap = overlap(mask, other.mask, areas);
        if (!earlier.box().equals(mask.box()) || !other.earlier.box().equals(other.mask.box())) {
            overlap = (overlap + overlap(earlier, other.earlier, areas)) / 2;
        }
        if (course.counts()) {
            double byVelocity = overlap(course.expected(), other.mask, areas);
            // The flow sees a large object, but follows whoever passes in front of it.
            overlap = isSmall(mask.box(), object.mask().width(), object.mask().height())
                    ? Math.max(overlap, BY_VELOCITY * byVelocity)
                    : (overlap + byVelocity) / 2;
        }
        if (overlap == 0) {
            return 0;
        }
        double similarity =
                Objects.requireNonNull(object.embedding()).similarity(Objects.requireNonNull(other.object.embedding()));
        double sameClass = Objects.equals(object.category(), other.object.category()) ? 1 : OTHER_CLASS;
        return overlap * Math.pow(similarity, APPEARANCE_POWER) * sameClass;
    }

    /** Whether the flow may miss an object, in a frame of this size. */
    static boolean isSmall(Box box, int width, int height) {
        return Math.sqrt((double) box.area()) < SMALL * Math.max(width, height);
    }

    /** Whether an object is too small for the flow, in a frame of this size. */
    static boolean isTiny(Box box, int width, int height) {
        return Math.max(box.width(), box.height()) < TINY * Math.max(width, height);
    }

    /**
     * Masks tell neighbours apart, and boxes with a margin still meet where the flow has fallen behind.
     *
     * @param areas the sum of those of both masks
     */
    private double overlap(ColumnMask one, ColumnMask other, long areas) {
        int width = object.mask().width();
        int height = object.mask().height();
        if (isTiny(one.box(), width, height) && isTiny(other.box(), width, height)) {
            // These move by their own length between key frames, so only their distance counts.
            int margin = (int) Math.ceil(TINY / 2 * Math.max(width, height));
            return one.box().grown(margin, margin).iou(other.box().grown(margin, margin));
        }
        double boxes = one.box().grown(MARGIN).iou(other.box().grown(MARGIN));
        if (boxes == 0) {
            return 0;
        }
        int shared = one.intersection(other);
        return (boxes + (double) shared / (areas - shared)) / 2;
    }

    @Override
    public double area() {
        Box frame = new Box(0, 0, object.mask().width(), object.mask().height());
        return mask.box().within(frame).area() == 0 ? 0 : object.mask().area() * scale * scale;
    }

    @Override
    public double[] centre() {
        return Arrays.stream(centre(mask.box())).map(pixels -> pixels * scale).toArray();
    }

    private static double[] centre(Box box) {
        return new double[] {box.left() + box.width() / 2.0, box.top() + box.height() / 2.0};
    }
}
