package io.flowcut.activities.models.scene;

import ai.djl.ndarray.NDArray;
import ai.djl.nn.Activation;
import ai.djl.nn.Parameter;
import ai.djl.nn.norm.BatchNorm;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Layers.Convolution;
import io.flowcut.activities.models.layers.OnnxGraph.Value;
import io.flowcut.activities.models.layers.Pass;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A U-Net (Ronneberger et al., MICCAI 2015) whose skip connections are sums. For each cell of 2x2 pixels it predicts the foreground, the offset to the
 * centre of its object, and the class.
 */
final class SceneNetwork extends Layer {
    /** Pixels of the input along the side of a cell. */
    static final int STRIDE = 2;

    /** The sides of an input are multiples of this. */
    static final int COARSEST = 16;

    /** Cells for an offset of 1. */
    static final int OFFSET_UNIT = 8;

    /** The name of the only layer whose shape depends on the dataset. */
    static final String CLASSES = "classes";

    private static final int LEVELS = 3;

    private final Block stem;
    private final List<Level> levels = new ArrayList<>();
    private final Convolution objects;
    private final Convolution classes;

    /** From one resolution to the next coarser one, and back. */
    private record Level(Block down, Block residual, Convolution lateral, Block up) {}

    /** A convolution, batch normalisation and a rectifier. */
    private static final class Block extends Layer {
        private static final float EPSILON = 1e-5f;

        private final Convolution convolution;
        private final Parameter scale;
        private final Parameter shift;
        private final Parameter mean;
        private final Parameter variance;

        Block(int in, int out, int size, int stride) {
            convolution = part("convolution", convolution(in, out, size, stride, false));
            scale = weight("scale", Start.constant(1), out);
            shift = weight("shift", Start.constant(0), out);
            mean = fixed("running_mean", 0, out);
            variance = fixed("running_var", 1, out);
        }

        NDArray apply(Pass pass, NDArray input, float update) {
            return Activation.relu(BatchNorm.batchNorm(
                            Pass.exact(convolution.apply(pass, input)),
                            pass.exact(mean),
                            pass.exact(variance),
                            pass.exact(scale),
                            pass.exact(shift),
                            1,
                            1 - update,
                            EPSILON,
                            update > 0)
                    .singletonOrThrow());
        }

        Value export(Value input) {
            Value[] numbers = Stream.of(scale, shift, mean, variance)
                    .map(input.graph()::constant)
                    .toArray(Value[]::new);
            return convolution
                    .export(input)
                    .apply("BatchNormalization", Map.of("epsilon", EPSILON), numbers)
                    .apply("Relu");
        }
    }

    /** @param channels of the finest level; each coarser one has as many more */
    SceneNetwork(int channels, int classCount) {
        stem = part("stem", new Block(3, channels, 2 * STRIDE, STRIDE));
        for (int i = 1; i <= LEVELS; i++) {
            int fine = i * channels;
            int coarse = fine + channels;
            levels.add(new Level(
                    part("down" + i, new Block(fine, coarse, 3, 2)),
                    part("residual" + i, new Block(coarse, coarse, 3, 1)),
                    part("lateral" + i, convolution(coarse, fine, 1, 1, true)),
                    part("up" + i, new Block(fine, fine, 3, 1))));
        }
        objects = part("objects", convolution(channels, 3, 1, 1, true));
        classes = part(CLASSES, convolution(channels, classCount, 1, 1, true));
    }

    private static Convolution convolution(int in, int out, int size, int stride, boolean bias) {
        Start start = Start.normal(1 / Math.sqrt(3.0 * in * size * size));
        return new Convolution(in, out, size, stride, (size - 1) / 2, 1, bias, start);
    }

    /**
     * Channels lie last in memory throughout, which is fastest on a CPU.
     *
     * @param images (B, H, W, 3), normalised
     * @param update the share of this batch in the running statistics; with 0, these normalise it
     * @return (B, H / STRIDE, W / STRIDE, 3 + classes): the logit of the foreground, the offset in rows and columns, and the logits of the classes
     */
    NDArray apply(Pass pass, NDArray images, float update) {
        NDArray features = descend(pass, stem.apply(pass, images.transpose(0, 3, 1, 2), update), 0, update);
        return Pass.exact(objects.apply(pass, features).transpose(0, 2, 3, 1))
                .concat(Pass.exact(classes.apply(pass, features).transpose(0, 2, 3, 1)), 3);
    }

    private NDArray descend(Pass pass, NDArray fine, int depth, float update) {
        if (depth == LEVELS) {
            return fine;
        }
        Level level = levels.get(depth);
        NDArray down = level.down().apply(pass, fine, update);
        NDArray below = descend(pass, down.add(level.residual().apply(pass, down, update)), depth + 1, update);
        NDArray coarse = Pass.exact(level.lateral().apply(pass, below)).transpose(0, 2, 3, 1);
        long[] size = coarse.getShape().getShape();
        NDArray sum = fine.transpose(0, 2, 3, 1)
                .reshape(size[0], size[1], 2, size[2], 2, size[3])
                .add(coarse.reshape(size[0], size[1], 1, size[2], 1, size[3]))
                .reshape(size[0], 2 * size[1], 2 * size[2], size[3]);
        return level.up().apply(pass, sum.transpose(0, 3, 1, 2), update);
    }

    /** Adds {@link #apply} to an ONNX graph, without an update. There, channels come before rows and columns. */
    Value export(Value images) {
        Value features = descend(stem.export(images), 0);
        return objects.export(features).concat(1, classes.export(features));
    }

    private Value descend(Value fine, int depth) {
        if (depth == LEVELS) {
            return fine;
        }
        Level level = levels.get(depth);
        Value down = level.down().export(fine);
        Value below = descend(down.add(level.residual().export(down)), depth + 1);
        return level.up().export(fine.add(level.lateral().export(below).doubled()));
    }
}
