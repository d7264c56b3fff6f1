package io.flowcut.activities.propose.foreground;

import io.flowcut.activities.flow.BilinearSampler;
import io.flowcut.activities.flow.CameraMotion;
import io.flowcut.activities.flow.CameraMotion.Homography;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.flow.Ramp;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.shots.FrameTokens;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * How surely each token of a shot moves by itself.
 *
 * <p>Each cell is followed for some frames to both sides. Its motion against the camera counts as evidence where it is
 * large beside the error of going there and back: water, smoke and leaves move much, and cannot be followed. What moves as the
 * ground does, only faster, counts less: rocks and plants close to a moving camera do.
 */
public final class MotionEvidence {
    /** Frames that a cell is followed to each side. */
    private static final int REACH = 4;
    /** Width of an image whose pixels are the unit of what follows. */
    private static final float REFERENCE_WIDTH = 432;
    /** Motion that noise makes, in pixels. */
    private static final double NOISE = 0.1;
    /** Motion over error from which a token counts, and counts in full. */
    private static final double MOVING_FROM = 2;

    private static final double MOVING_FULLY = 5;
    /**
     * {@linkplain FrameTokens#support Support} from which evidence counts, and counts in full. A plain surface, such as the roof of a
     * train, looks the same by any motion: it has a support of 0, and keeps a third.
     */
    private static final double SUPPORTED_FROM = -0.1;

    private static final double SUPPORTED_FULLY = 0.2;
    private static final int FEWEST_TRUSTED = 50;
    /** What moves as the ground does, only faster, may lie close to the camera: this share of its evidence does not count. */
    private static final double NEAR = 0.7;
    /** Cosines of the two motions, and the ground's motion over the own one, from which that is so, and surely so. */
    private static final double ALONG_FROM = 0.8;

    private static final double ALONG_FULLY = 0.95;
    private static final double GROUND_FROM = 0.2;
    private static final double GROUND_FULLY = 0.5;

    private MotionEvidence() {}

    /**
     * The flow of a frame to one side.
     *
     * @param residual the flow without the camera's, x and y a cell
     * @param error distance from where a cell is to where it comes back to
     */
    private record Side(FlowField flow, Homography camera, float[] residual, float[] error) {}

    /**
     * Where the cells of a frame have moved after some frames, per cell and frame.
     *
     * @param near from 0 to 1: whether a cell moves as the ground does, only faster
     */
    private record Path(float[] motion, float[] error, float[] near, boolean[] inside) {}

    /**
     * What is found of a frame.
     *
     * @param moving evidence from 0 to 1, per token
     * @param motion the motion against the camera on the coarse grid, x and y a cell, in cells; none without flow
     */
    public record Evidence(
            float[] moving, Optional<FlowField> motion, Optional<Homography> next, Optional<Homography> last) {}

    /** The evidence of each frame of a shot, from its flow on the coarse grid and its tokens. */
    public static List<Evidence> of(List<FlowPair> flows, List<FrameTokens> tokens) {
        int frames = flows.size();
        @Nullable Side[] forward = new @Nullable Side[frames];
        @Nullable Side[] backward = new @Nullable Side[frames];
        IntStream.range(0, frames - 1).parallel().forEach(t -> {
            Optional<FlowField> there = flows.get(t).forward();
            Optional<FlowField> back = flows.get(t + 1).backward();
            if (there.isPresent() && back.isPresent()) {
                forward[t] = side(there.get(), back.get());
                backward[t + 1] = side(back.get(), there.get());
            }
        });
        return IntStream.range(0, frames)
                .parallel()
                .mapToObj(t -> ofFrame(t, forward, backward, flows.get(t), tokens.get(t)))
                .toList();
    }

    private static Evidence ofFrame(
            int t, @Nullable Side[] forward, @Nullable Side[] backward, FlowPair flow, FrameTokens frame) {
        Path next = follow(forward, t, 1);
        Path last = follow(backward, t, -1);
        Path one = next != null ? next : last;
        float[] moving = new float[frame.rows() * frame.columns()];
        Optional<FlowField> motion = Optional.empty();
        if (one != null) {
            FlowField size = flow.any().orElseThrow();
            moving = moving(one, last != null ? last : one, size.width(), size.height(), frame);
            motion = Optional.of(motion(forward[t], backward[t], size));
        }
        Optional<Homography> on = Optional.ofNullable(forward[t]).map(Side::camera);
        Optional<Homography> back = Optional.ofNullable(backward[t]).map(Side::camera);
        return new Evidence(moving, motion, on, back);
    }

    /** Motion to the next frame, the mean of what both sides say. */
    private static FlowField motion(@Nullable Side next, @Nullable Side last, FlowField size) {
        float[] vectors = new float[2 * size.width() * size.height()];
        for (int i = 0; i < vectors.length; i++) {
            float there = next == null ? 0 : next.residual()[i];
            float back = last == null ? 0 : last.residual()[i];
            vectors[i] = next != null && last != null ? (there - back) / 2 : there - back;
        }
        return new FlowField(size.width(), size.height(), vectors);
    }

    private static Side side(FlowField flow, FlowField back) {
        int width = flow.width();
        float[] error = new float[width * flow.height()];
        BitSet trusted = new BitSet();
        BilinearSampler target = new BilinearSampler(width, flow.height());
        for (int y = 0, i = 0; y < flow.height(); y++) {
            for (int x = 0; x < width; x++, i++) {
                float dx = flow.vectors()[2 * i];
                float dy = flow.vectors()[2 * i + 1];
                target.moveTo(x + dx, y + dy);
                double off = FlowField.length(
                        dx + target.value(back.vectors(), 2, 0), dy + target.value(back.vectors(), 2, 1));
                error[i] = (float) off;
                trusted.set(i, off < 0.1 + 0.1 * FlowField.length(dx, dy));
            }
        }
        Homography camera =
                trusted.cardinality() < FEWEST_TRUSTED ? Homography.IDENTITY : CameraMotion.of(flow, trusted::get);
        return new Side(flow, camera, camera.residual(flow), error);
    }

    /** The last frame has no side forward, and the first none backward. */
    private static @Nullable Path follow(@Nullable Side[] sides, int frame, int step) {
        List<Side> way = new ArrayList<>();
        for (int t = frame; way.size() < REACH && sides[t] != null; t += step) {
            way.add(sides[t]);
        }
        if (way.isEmpty()) {
            return null;
        }
        int width = way.get(0).flow().width();
        int height = way.get(0).flow().height();
        int cells = width * height;
        BilinearSampler place = new BilinearSampler(width, height);
        Path path = new Path(new float[cells], new float[cells], new float[cells], new boolean[cells]);
        for (int i = 0; i < cells; i++) {
            float x = i % width;
            float y = i / width;
            float dx = 0;
            float dy = 0;
            float wayX = 0;
            float wayY = 0;
            float error = 0;
            int steps = 0;
            boolean inside = true;
            for (; steps < way.size() && inside; steps++) {
                Side side = way.get(steps);
                place.moveTo(x, y);
                dx += place.value(side.residual(), 2, 0);
                dy += place.value(side.residual(), 2, 1);
                error += place.value(side.error(), 1, 0);
                float stepX = place.value(side.flow().vectors(), 2, 0);
                float stepY = place.value(side.flow().vectors(), 2, 1);
                wayX += stepX;
                wayY += stepY;
                x += stepX;
                y += stepY;
                inside = x >= 0 && y >= 0 && x <= width - 1 && y <= height - 1;
            }
            path.motion()[i] = (float) FlowField.length(dx, dy) / steps;
            path.near()[i] = (float) near(dx, dy, wayX - dx, wayY - dy);
            path.error()[i] = error / steps;
            path.inside()[i] = inside;
        }
        return path;
    }

    /** Whether something moves as the ground does, only faster. */
    private static double near(float x, float y, float groundX, float groundY) {
        double own = Math.max(1e-6, FlowField.length(x, y));
        double ground = Math.max(1e-6, FlowField.length(groundX, groundY));
        double along = (x * groundX + y * groundY) / (own * ground);
        return Ramp.of(along, ALONG_FROM, ALONG_FULLY) * Ramp.of(ground / own, GROUND_FROM, GROUND_FULLY);
    }

    private static float[] moving(Path one, Path other, int width, int height, FrameTokens frame) {
        float unit = REFERENCE_WIDTH / Math.max(width, height);
        UnaryOperator<float[]> inTokens =
                cells -> PlaneFilter.resize(cells, width, height, 1, frame.columns(), frame.rows());
        float[] motion = inTokens.apply(join(one, other, Path::motion, unit));
        float[] error = inTokens.apply(join(one, other, Path::error, unit));
        float[] near = inTokens.apply(join(one, other, Path::near, 1));
        float[] evidence = new float[motion.length];
        for (int i = 0; i < evidence.length; i++) {
            double ratio = motion[i] / (NOISE + error[i]);
            evidence[i] =
                    (float) (Ramp.of(Math.log(Math.max(ratio, 1e-3)), Math.log(MOVING_FROM), Math.log(MOVING_FULLY))
                            * Ramp.of(frame.support()[i], SUPPORTED_FROM, SUPPORTED_FULLY)
                            * (1 - NEAR * near[i]));
        }
        return evidence;
    }

    /** The smaller of what both paths say, or what the one says that stays in the image; in the given unit. */
    private static float[] join(Path one, Path other, Function<Path, float[]> what, float unit) {
        float[] first = what.apply(one);
        float[] second = what.apply(other);
        float[] joined = new float[first.length];
        for (int i = 0; i < joined.length; i++) {
            float inside = one.inside()[i] ? first[i] : second[i];
            boolean both = one.inside()[i] && other.inside()[i];
            joined[i] = unit * (both ? Math.min(first[i], second[i]) : inside);
        }
        return joined;
    }
}
