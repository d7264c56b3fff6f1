package io.flowcut.activities.models.sam2;

import ai.djl.ndarray.NDArray;
import ai.djl.nn.Parameter;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Pass;

/** Places as waves of random directions and lengths (Tancik et al. 2020). */
final class PositionEncoding extends Layer {
    private final Parameter waves;

    PositionEncoding(int channels) {
        waves = pretrained("positional_embedding", 2, channels / 2);
    }

    /**
     * @param points x and y of each, from 0 to 1 over the image
     * @return (points, channels)
     */
    NDArray apply(Pass pass, float[] points) {
        float[] centred = new float[points.length];
        for (int i = 0; i < points.length; i++) {
            centred[i] = 2 * points[i] - 1;
        }
        NDArray angles =
                EngineArrays.scale(pass.constant(centred, points.length / 2, 2).matMul(pass.exact(waves)), 2 * Math.PI);
        return angles.sin().concat(angles.cos(), 1);
    }

    /** Encodes the middles of the tokens of an image, row by row. */
    NDArray grid(Pass pass, int side) {
        float[] points = new float[2 * side * side];
        for (int i = 0; i < side * side; i++) {
            points[2 * i] = (i % side + 0.5f) / side;
            points[2 * i + 1] = (i / side + 0.5f) / side;
        }
        return apply(pass, points);
    }
}
