package io.flowcut.activities.select;

import com.google.common.collect.Lists;
import io.flowcut.activities.flow.CameraMotion;
import io.flowcut.activities.flow.FlowEstimator;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.Ramp;
import io.flowcut.activities.flow.RigidScene;
import io.flowcut.activities.flow.RigidScene.Match;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.RgbImage;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * How surely each cell of a frame moves by itself. A cell does so if a still scene explains it neither in an earlier frame nor in a later one. Asking both
 * leaves out the places that an object has left or will reach, and the background that parallax uncovers.
 *
 * @param values from 0 to 1
 */
record MotionMap(FrameSize grid, float[] values, boolean fixedCamera) {
    /** The difference that a still cell may have: so many levels, a share of its contrast, and a multiple of what most cells differ by. */
    private static final double NOISE = 3;

    private static final double OF_CONTRAST = 0.15;
    private static final double OF_MOST = 1.5;
    private static final double MOST = 0.75;

    /**
     * The camera is fixed if some of the cells with most contrast change by less than a share of that contrast, which is about that share of a pixel.
     * It need not be most of them, since on plain ground the objects have nearly all the contrast.
     */
    private static final double STEADY = 0.35;

    private static final double SOME = 0.25;

    /** The departure from the rigid scene at which a cell's flow begins to count as its own motion. At twice that, it counts in full. */
    private static final double DEPARTS = 1.5;

    /** The rigid scene is fitted to about so many cells. */
    private static final int FITTED = 100;

    /**
     * @param near frames just before and after the frame, between which optical flow is reliable
     * @param far frames further before and after it, which show slower objects if the camera is fixed
     */
    static MotionMap of(RgbImage frame, List<RgbImage> near, List<RgbImage> far, FlowEstimator estimator) {
        float[] contrast = FramePair.contrast(frame);
        List<float[]> changes = far.stream()
                .map(other -> FramePair.inEqualLight(frame, other).difference())
                .toList();
        boolean fixed = changes.stream().allMatch(change -> isSteady(change, contrast));
        List<float[]> sides = fixed
                ? Lists.transform(changes, change -> surprise(change, contrast, quantile(change, MOST)))
                : Lists.transform(
                        near, other -> againstScene(FramePair.inEqualLight(frame, other), contrast, estimator));
        float[] values = new float[contrast.length];
        Arrays.fill(values, sides.isEmpty() ? 0 : 1);
        for (float[] side : sides) {
            for (int i = 0; i < values.length; i++) {
                values[i] = Math.min(values[i], side[i]);
            }
        }
        return new MotionMap(FramePair.grid(frame), values, fixed);
    }

    private static boolean isSteady(float[] change, float[] contrast) {
        double high = quantile(contrast, MOST);
        double[] shares = IntStream.range(0, change.length)
                .filter(i -> contrast[i] >= high)
                .mapToDouble(i -> change[i] / (NOISE + contrast[i]))
                .sorted()
                .toArray();
        return shares[(int) (SOME * shares.length)] < STEADY;
    }

    /**
     * For a moving camera. Where the flow fits the {@link RigidScene}, it may explain a cell, so parallax is not taken for an object. Elsewhere only the
     * camera's motion may. An object that is too small or too fast for the flow is explained by neither.
     */
    private static float[] againstScene(FramePair pair, float[] contrast, FlowEstimator estimator) {
        FlowField flow = estimator.estimate(pair.frame(), pair.other());
        FlowField ofPixels = flow.resized(pair.frame().size());
        FlowField ofCells = flow.resized(FramePair.grid(pair.frame()));
        float[] byCamera = pair.differenceAlong(CameraMotion.of(ofPixels));
        float[] errors = pair.differenceAlong(ofPixels);
        for (int i = 0; i < errors.length; i++) {
            errors[i] = Math.min(errors[i], byCamera[i]);
        }
        double usual = quantile(errors, MOST);
        // An odd step does not keep to a few columns of the grid.
        int step = errors.length / FITTED | 1;
        Optional<RigidScene> scene = RigidScene.of(IntStream.range(0, errors.length / step)
                .mapToObj(i -> match(ofCells, i * step))
                .toList());
        for (int i = 0; i < errors.length; i++) {
            Match match = match(ofCells, i);
            if (leaves(match, ofCells.size())) {
                errors[i] = 0;
            } else if (scene.isPresent() && byCamera[i] > NOISE + usual) {
                double own = Ramp.of(scene.get().departure(List.of(match)), DEPARTS, 2 * DEPARTS);
                errors[i] += (float) (own * (byCamera[i] - errors[i]));
            }
        }
        return surprise(errors, contrast, usual);
    }

    private static Match match(FlowField flow, int cell) {
        int x = cell % flow.width();
        int y = cell / flow.width();
        return new Match(x, y, x + flow.vectors()[2 * cell], y + flow.vectors()[2 * cell + 1]);
    }

    private static boolean leaves(Match match, FrameSize grid) {
        return Math.min(match.laterX(), match.laterY()) < 0
                || match.laterX() > grid.width() - 1
                || match.laterY() > grid.height() - 1;
    }

    /** From 0 where an error is that of a still cell to 1 where it is twice as large. */
    private static float[] surprise(float[] errors, float[] contrast, double usual) {
        float[] values = new float[errors.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = (float) Ramp.of(errors[i] / (NOISE + OF_CONTRAST * contrast[i] + OF_MOST * usual), 1, 2);
        }
        return values;
    }

    private static double quantile(float[] values, double share) {
        float[] sorted = values.clone();
        Arrays.sort(sorted);
        return sorted[(int) (share * sorted.length)];
    }
}
