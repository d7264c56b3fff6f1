package io.flowcut.activities.propose.cuts.features;

import io.flowcut.activities.flow.CameraMotion;
import io.flowcut.activities.flow.CameraMotion.Homography;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.image.PlaneFilter;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * How surely each token of a frame moves against the camera. Motion that shows to one side of the frame only is noise or
 * occlusion, so the two sides are joined by their geometric mean.
 */
final class ResidualMotion {
    /** To be raised when the same frames give other values. */
    static final int VERSION = 5;

    /** Image width, in pixels, at which the noise below is given. */
    private static final double REFERENCE_WIDTH = 432;
    /** Smallest noise, in pixels at the reference width. */
    private static final double NOISE_FLOOR = 0.1;
    /** Median of absolute values to standard deviation of a Gaussian. */
    private static final double MEDIAN_TO_DEVIATION = 1.4826;

    /** Residual motion, in units of the noise, at which a token begins to count as moving, and does so in full. */
    private static final double MOVING_FROM = 2.5;

    private static final double MOVING_FULLY = 6;

    private ResidualMotion() {}

    /** A number from 0 to 1 for each token of a grid laid over the frame, from flow to one side at least. */
    static float[] of(FlowPair flow, int rows, int columns) {
        FlowField one = flow.any().orElseThrow();
        float[] residual = residual(one);
        if (flow.forward().isPresent() && flow.backward().isPresent()) {
            float[] second = residual(flow.backward().get());
            for (int i = 0; i < residual.length; i++) {
                residual[i] = (float) Math.sqrt((double) residual[i] * second[i]);
            }
        }
        float[] moving = PlaneFilter.resize(residual, one.width(), one.height(), 1, columns, rows);
        float[] sorted = moving.clone();
        Arrays.sort(sorted);
        double noise = Math.max(
                MEDIAN_TO_DEVIATION * sorted[sorted.length / 2],
                NOISE_FLOOR * Math.max(one.width(), one.height()) / REFERENCE_WIDTH);
        for (int i = 0; i < moving.length; i++) {
            double step =
                    Math.log(Math.max(moving[i] / noise, 1e-3) / MOVING_FROM) / Math.log(MOVING_FULLY / MOVING_FROM);
            moving[i] = (float) Math.clamp(step, 0, 1);
        }
        return moving;
    }

    /** x and y of each token's motion against the camera, in tokens a frame: the mean over the sides that have flow. */
    static float[] velocities(FlowPair flow, int rows, int columns) {
        List<FlowField> sides = Stream.concat(
                        flow.forward().map(ResidualMotion::againstCamera).stream(),
                        flow.backward().map(back -> againstCamera(back).times(-1, -1)).stream())
                .toList();
        float[] mean = new float[2 * rows * columns];
        for (FlowField side : sides) {
            float[] own = PlaneFilter.resize(side.vectors(), side.width(), side.height(), 2, columns, rows);
            for (int i = 0; i < mean.length; i++) {
                mean[i] += own[i] * columns / side.width() / sides.size();
            }
        }
        return mean;
    }

    /** Distance of each pixel from where the camera's motion alone would take it. */
    private static float[] residual(FlowField flow) {
        float[] vectors = againstCamera(flow).vectors();
        float[] residual = new float[vectors.length / 2];
        for (int i = 0; i < residual.length; i++) {
            residual[i] = (float) FlowField.length(vectors[2 * i], vectors[2 * i + 1]);
        }
        return residual;
    }

    private static FlowField againstCamera(FlowField flow) {
        Homography camera = CameraMotion.of(flow);
        float[] vectors = flow.vectors().clone();
        for (int i = 0; i < vectors.length / 2; i++) {
            int x = i % flow.width();
            int y = i / flow.width();
            vectors[2 * i] += (float) (x - camera.x(x, y));
            vectors[2 * i + 1] += (float) (y - camera.y(x, y));
        }
        return new FlowField(flow.width(), flow.height(), vectors);
    }
}
