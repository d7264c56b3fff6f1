package io.flowcut.activities.propose.model;

import io.flowcut.activities.flow.DisFlow;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.workflows.config.FlowConfig;

/**
 * The optical flow from a frame to the next one. A prediction estimates it once, for the tokens of its model, for the cuts between shots and for the tracker.
 *
 * @param reliable whether it leads to where things are in the next frame. It does not at a cut or a flash, or where objects jump, as in a time-lapse
 * @param unexplained the mean square of the change that it leaves unexplained, beyond the noise
 */
record FrameMotion(FlowField flow, boolean reliable, double unexplained) {
    /** The levels by which noise and a fraction of a pixel make images differ. */
    private static final int NOISE = 15;
    /** The share of the change between two frames that the flow may leave unexplained. Ordinary video has 0.05 to 0.3, and a time-lapse about 0.6. */
    private static final double UNEXPLAINED = 0.45;

    /** For two images that are reduced already. */
    static FrameMotion between(RgbImage frame, RgbImage next) {
        try (DisFlow estimator =
                DisFlow.fast(new FlowConfig(FlowConfig.DIS, 1, Math.max(frame.width(), frame.height())))) {
            FlowField flow = estimator.estimate(frame, next);
            return judged(
                    flow,
                    frame.downsampled(flow.size()).pixels(),
                    next.downsampled(flow.size()).pixels());
        }
    }

    private static FrameMotion judged(FlowField flow, byte[] frame, byte[] next) {
        float[] places = flow.vectors().clone();
        for (int y = 0, i = 0; y < flow.height(); y++) {
            for (int x = 0; x < flow.width(); x++, i += 2) {
                places[i] += x;
                places[i + 1] += y;
            }
        }
        float[] errors = PlaneFilter.difference(frame, next, places, flow.width(), flow.height());
        double sum = 0;
        for (float error : errors) {
            sum += error;
        }
        double unexplained = energy(errors);
        // The added level keeps the noise of a still scene from counting as a change.
        boolean reliable = sum <= NOISE * errors.length
                && unexplained <= UNEXPLAINED * (energy(PlaneFilter.difference(frame, next)) + 1);
        return new FrameMotion(flow, reliable, unexplained);
    }

    /** The mean square of what exceeds the noise. */
    private static double energy(float[] differences) {
        double sum = 0;
        for (float difference : differences) {
            sum += difference > NOISE ? (difference - NOISE) * (difference - NOISE) : 0;
        }
        return sum / differences.length;
    }
}
