package io.flowcut.activities.models.mask2former;

import static io.flowcut.activities.models.layers.Attention.splitHeads;

import ai.djl.ndarray.NDArray;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Layer.Start;
import io.flowcut.activities.models.layers.Layers.Dense;
import io.flowcut.activities.models.layers.Pass;
import java.util.Optional;

/** Attention with several heads (Vaswani et al. 2017): queries (B, Q, C), keys and values (B, S, C), result (B, Q, C). */
final class Attention extends Layer {
    private static final double TEMPERATURE = 10_000;
    private static final double CIRCLE = 2 * Math.PI;

    private final Dense queries;
    private final Dense keys;
    private final Dense values;
    private final Dense result;
    private final int channels;
    private final int heads;

    Attention(int channels, int heads) {
        this.channels = channels;
        this.heads = heads;
        // As torch starts the three as one matrix of three times the rows.
        Start start = Start.glorot(channels, 3L * channels);
        queries = part("query", new Dense(channels, channels, start, Start.constant(0)));
        keys = part("key", new Dense(channels, channels, start, Start.constant(0)));
        values = part("value", new Dense(channels, channels, start, Start.constant(0)));
        result = part("out", new Dense(channels, channels));
    }

    /** @param bias (B, Q, S) in FLOAT32, added to the products before the softmax; empty = none */
    NDArray attend(Pass pass, NDArray query, NDArray key, NDArray value, Optional<NDArray> bias) {
        double scale = 1 / Math.sqrt((double) channels / heads);
        NDArray q = EngineArrays.scale(splitHeads(queries.apply(pass, query), heads), scale);
        NDArray k = splitHeads(keys.apply(pass, key), heads);
        NDArray v = splitHeads(values.apply(pass, value), heads);
        NDArray products = Pass.exact(q.matMul(k.swapAxes(2, 3)));
        if (bias.isPresent()) {
            products.addi(bias.orElseThrow().expandDims(1));
        }
        NDArray mixed = pass.compute(products.softmax(3)).matMul(v);
        return result.apply(pass, mixed.swapAxes(1, 2).reshape(query.getShape()));
    }

    /**
     * Where the tokens of a clip stand, as sines and cosines of their places in the image and in the clip (Carion et al.
     * 2020; in time as in Mask2Former for video): half of the channels tell the row, half the column, and all of them the
     * frame.
     *
     * @param channels length of a code C, a multiple of 4
     * @param inTime whether the codes tell the frame
     * @return (frames * height * width, C), frame by frame, row by row
     */
    static float[] places(int frames, int height, int width, int channels, boolean inTime) {
        float[] codes = new float[frames * height * width * channels];
        int half = channels / 2;
        float[] rows = axis(height, half);
        float[] columns = axis(width, half);
        float[] times = inTime ? axis(frames, channels) : new float[frames * channels];
        int at = 0;
        for (int t = 0; t < frames; t++) {
            for (int y = 0; y < height; y++) {
                for (int x = 0; x < width; x++) {
                    for (int c = 0; c < channels; c++) {
                        float place = c < half ? rows[y * half + c] : columns[x * half + c - half];
                        codes[at++] = place + times[t * channels + c];
                    }
                }
            }
        }
        return codes;
    }

    private static float[] axis(int length, int channels) {
        float[] codes = new float[length * channels];
        for (int i = 0; i < length; i++) {
            double place = CIRCLE * (i + 1) / length;
            for (int c = 0; c < channels; c++) {
                double angle = place / Math.pow(TEMPERATURE, 2.0 * (c / 2) / channels);
                codes[i * channels + c] = (float) (c % 2 == 0 ? Math.sin(angle) : Math.cos(angle));
            }
        }
        return codes;
    }
}
