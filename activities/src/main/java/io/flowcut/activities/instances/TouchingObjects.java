package io.flowcut.activities.instances;

import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.foreground.FrameTokens;
import io.flowcut.activities.foreground.MotionEvidence.Evidence;
import io.flowcut.activities.instances.Trajectories.Trajectory;
import io.flowcut.activities.mask.CoarseMask;
import io.flowcut.activities.mask.CoarseMasks;
import io.flowcut.activities.video.PlaneFilter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Makes a mask of each object in the frames of a shot: each pixel of an object belongs to the {@link Trajectories} next to it. */
final class TouchingObjects {
    /** Values above this are an object. */
    private static final float OBJECT = 0.5f;
    /** Share of the grid below which a mask is noise. */
    private static final double SMALLEST = 0.0005;
    /** Share of the points of the largest object below which others are noise. */
    private static final double FEWEST_POINTS = 0.03;
    /** Difference of vectors beside each other, in cells and in units of the motion against the camera, from which a border is between. */
    private static final double STEEP = 0.1;

    private static final double STEEP_SHARE = 0.5;
    /** Cells over which points speak for those around them; where none is near, ones farther away. */
    private static final double AROUND = 1.5;

    private static final double FAR = 6;
    private static final float FAR_SHARE = 1e-3f;
    /** What a point says where it is, at least. */
    private static final float HELD = 0.01f;
    /** Share of its score that a mask loses which stands still while another one moves. */
    private static final double STILL = 0.25;

    private final int rows;
    private final int columns;
    private final PlaneFilter filter;

    TouchingObjects(int rows, int columns, PlaneFilter filter) {
        this.rows = rows;
        this.columns = columns;
        this.filter = filter;
    }

    /**
     * The masks of each frame.
     *
     * @param values by frame and pixel how surely it is an object: 1 = as surely as what moves
     */
    List<CoarseMasks> process(
            float[][] values, List<FlowPair> flows, List<Evidence> evidence, List<FrameTokens> tokens) {
        int width = flows.get(0).forward().orElseThrow().width();
        int height = flows.get(0).forward().orElseThrow().height();
        float[][] clear = new float[values.length][];
        for (int t = 0; t < clear.length; t++) {
            float[] inside = new float[rows * columns];
            for (int i = 0; i < inside.length; i++) {
                inside[i] = values[t][i] > OBJECT ? 1 : 0;
            }
            clear[t] = filter.resize(inside, columns, rows, 1, width, height);
            if (flows.get(t).forward().isPresent()) {
                float[] motion =
                        evidence.get(t).motion().map(FlowField::vectors).orElse(new float[2 * width * height]);
                leaveBorders(clear[t], flows.get(t).forward().get(), motion);
            }
        }
        List<List<Trajectory>> objects =
                new Trajectories(width, height).process(clear, flows, new InstanceEmbeddings(tokens, width, height));
        int most = objects.stream().mapToInt(TouchingObjects::points).max().orElse(0);
        objects.removeIf(object -> points(object) < FEWEST_POINTS * most);
        List<CoarseMasks> masks = new ArrayList<>();
        for (int t = 0; t < values.length; t++) {
            FrameTokens frame = tokens.get(t);
            float[] moving = filter.resize(evidence.get(t).moving(), frame.columns(), frame.rows(), 1, columns, rows);
            masks.add(new CoarseMasks(rows, columns, byMotion(masks(values[t], objects, t, width, height), moving)));
        }
        return masks;
    }

    private static int points(List<Trajectory> object) {
        return object.stream().mapToInt(Trajectory::frames).sum();
    }

    /** Takes the cells out where the flow changes from that of one thing to that of another. */
    private static void leaveBorders(float[] objects, FlowField flow, float[] motion) {
        int width = flow.width();
        float[] v = flow.vectors();
        for (int i = 0; i < objects.length; i++) {
            int x = i % width;
            int[] beside = {
                x > 0 ? i - 1 : i,
                x < width - 1 ? i + 1 : i,
                Math.max(i - width, x),
                i + width < objects.length ? i + width : i
            };
            double steepest = 0;
            for (int j : beside) {
                steepest = Math.max(steepest, Math.abs(v[2 * i] - v[2 * j]) + Math.abs(v[2 * i + 1] - v[2 * j + 1]));
            }
            if (steepest > STEEP + STEEP_SHARE * FlowField.length(motion[2 * i], motion[2 * i + 1])) {
                objects[i] = 0;
            }
        }
    }

    private List<CoarseMask> masks(float[] values, List<List<Trajectory>> all, int frame, int width, int height) {
        List<List<Trajectory>> objects = all.stream()
                .map(object -> object.stream().filter(one -> one.isSeen(frame)).toList())
                .filter(object -> !object.isEmpty())
                .toList();
        float[] most = new float[values.length];
        int[] owners = new int[values.length];
        for (int k = 0; k < objects.size(); k++) {
            float[] points = new float[width * height];
            for (Trajectory one : objects.get(k)) {
                points[Math.round(one.y(frame)) * width + Math.round(one.x(frame))]++;
            }
            float[] near = filter.blur(points, width, height, 1, AROUND);
            float[] far = filter.blur(points, width, height, 1, FAR);
            for (int i = 0; i < near.length; i++) {
                near[i] += FAR_SHARE * far[i];
            }
            near = filter.resize(near, width, height, 1, columns, rows);
            for (int i = 0; i < owners.length; i++) {
                if (near[i] > most[i]) {
                    most[i] = near[i];
                    owners[i] = k + 1;
                }
            }
        }
        List<CoarseMask> masks = new ArrayList<>();
        for (int k = 0; k <= objects.size(); k++) {
            byte[] inside = new byte[owners.length];
            for (int i = 0; i < inside.length; i++) {
                inside[i] = (byte) (owners[i] == k && values[i] > OBJECT ? 1 : 0);
            }
            int[] regions = filter.regions(inside, columns, rows);
            boolean[] held = new boolean[1 + Arrays.stream(regions).max().orElse(0)];
            for (int i = 0; i < regions.length; i++) {
                held[regions[i]] |= regions[i] > 0 && most[i] > HELD;
            }
            mask(values, i -> held[regions[i]]).ifPresent(masks::add);
            // What none of the object's points is in stands for itself.
            IntStream.range(1, held.length)
                    .filter(region -> !held[region])
                    .forEach(region -> mask(values, i -> regions[i] == region).ifPresent(masks::add));
        }
        return masks;
    }

    /** Lowers the scores of masks that have less of the frame's motion than another: a sofa may look like an object as surely as a man. */
    private List<CoarseMask> byMotion(List<CoarseMask> masks, float[] moving) {
        double[] motion = new double[masks.size()];
        for (int k = 0; k < motion.length; k++) {
            byte[] inside = masks.get(k).tokens();
            motion[k] = 1;
            for (int i = 0; i < inside.length; i++) {
                motion[k] += inside[i] * moving[i];
            }
        }
        double most = Arrays.stream(motion).max().orElse(1);
        return IntStream.range(0, motion.length)
                .mapToObj(k -> new CoarseMask(
                        rows,
                        columns,
                        masks.get(k).tokens(),
                        masks.get(k).score() * (1 - STILL * (1 - Math.sqrt(motion[k] / most)))))
                .toList();
    }

    /** The mask of some pixels, unless it is too small. */
    private Optional<CoarseMask> mask(float[] values, IntPredicate isInside) {
        byte[] inside = new byte[values.length];
        double sum = 0;
        int size = 0;
        for (int i = 0; i < inside.length; i++) {
            if (isInside.test(i)) {
                inside[i] = 1;
                sum += values[i];
                size++;
            }
        }
        return size < Math.max(2, SMALLEST * inside.length)
                ? Optional.empty()
                : Optional.of(new CoarseMask(rows, columns, inside, Math.min(1, sum / size)));
    }
}
