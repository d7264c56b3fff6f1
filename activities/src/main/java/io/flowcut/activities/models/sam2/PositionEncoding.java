package io.flowcut.activities.models.sam2;

import ai.djl.ndarray.NDArray;
import ai.djl.nn.Parameter;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.layers.Layer;

/** Places as waves of random directions and lengths (Tancik et al. 2020). */
final class PositionEncoding extends Layer {
    private final Parameter waves;

    PositionEncoding(int channels) {
        waves = pretrained("positional_embedding", 2, channels / 2);
    }

    /**
     * @param points (points, 2): x and y of each, {@link #centred}
     * @return (points, channels)
     */
    NDArray apply(NDArray points) {
        NDArray angles = EngineArrays.scale(points.matMul(waves.getArray()), 2 * Math.PI);
        return angles.sin().concat(angles.cos(), 1);
    }

    /** The middle of a row or a column, from -1 to 1 over an image of this side. */
    static float centred(float index, int side) {
        return 2 * ((index + 0.5f) / side) - 1;
    }

    /** Encodes the middles of the tokens of an image, row by row. It is a {@link #constant}. */
    NDArray grid(int side) {
        return constant(side, pass -> {
            float[] points = new float[2 * side * side];
            for (int i = 0; i < side * side; i++) {
                int row = i / side;
                points[2 * i] = centred(i % side, side);
                points[2 * i + 1] = centred(row, side);
            }
            return apply(pass.constant(points, (long) side * side, 2));
        });
    }
}
