package io.flowcut.activities.models.sam2;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDArrays;
import ai.djl.ndarray.NDList;
import io.flowcut.activities.models.layers.Pass;

/** Places and times as waves whose lengths grow by a constant factor (Vaswani et al. 2017), as SAM's memory takes them. */
final class SineEncoding {
    private static final double LONGEST = 10_000;

    private SineEncoding() {}

    /** (tokens, channels): sine and cosine in turn, of the row in the first half of the channels and of the column in the second. */
    static NDArray places(Pass pass, int side, int channels) {
        NDArray angles = grid(pass, side, channels / 4, 1, 2 * Math.PI / side, true);
        return NDArrays.stack(new NDList(angles.sin(), angles.cos()), 2).reshape(-1, channels);
    }

    /** (tokens, channels / 2): the angles that pairs of channels are turned by (Su et al., RoFormer, 2021), the column's first. */
    static NDArray turns(Pass pass, int side, int channels) {
        return grid(pass, side, channels / 4, 0, 1, false);
    }

    /** (1, channels): all sines, then all cosines. */
    static NDArray time(Pass pass, double time, int channels) {
        float[] values = new float[channels / 2];
        for (int i = 0; i < values.length; i++) {
            values[i] = (float) (time * frequency(i / 2, channels / 4));
        }
        NDArray angles = pass.constant(values, 1, values.length);
        return angles.sin().concat(angles.cos(), 1);
    }

    private static NDArray grid(Pass pass, int side, int waves, int first, double step, boolean rowsFirst) {
        float[] along = new float[side * waves];
        for (int i = 0; i < along.length; i++) {
            int place = first + i / waves;
            along[i] = (float) (place * step * frequency(i % waves, waves));
        }
        NDArray rows = pass.constant(along, side, 1, waves).broadcast(side, side, waves);
        NDArray columns = rows.swapAxes(0, 1);
        return (rowsFirst ? rows.concat(columns, 2) : columns.concat(rows, 2)).reshape(-1, 2L * waves);
    }

    private static double frequency(int wave, int waves) {
        return Math.pow(LONGEST, -wave / (double) waves);
    }
}
