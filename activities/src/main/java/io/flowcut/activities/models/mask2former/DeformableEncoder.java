package io.flowcut.activities.models.mask2former;

import static io.flowcut.activities.models.layers.Attention.splitHeads;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDArrays;
import ai.djl.ndarray.NDList;
import ai.djl.ndarray.types.Shape;
import ai.djl.nn.Activation;
import ai.djl.nn.Parameter;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Layer.Start;
import io.flowcut.activities.models.layers.Layers;
import io.flowcut.activities.models.layers.Layers.Dense;
import io.flowcut.activities.models.layers.Layers.LayerNormalization;
import io.flowcut.activities.models.layers.Pass;
import java.nio.FloatBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The encoder of Deformable DETR (Zhu et al. 2021), as Mask2Former's pixel decoder has it: every token of every level
 * attends to a few learned places around its own in all levels.
 */
final class DeformableEncoder extends Layer {
    private final int channels;
    private final boolean published;
    private final Parameter levels;
    private final List<DeformableLayer> layers = new ArrayList<>();

    DeformableEncoder(int channels, int heads, int levels, int count, boolean published) {
        this.published = published;
        this.channels = channels;
        this.levels = weight("level_embed", Start.normal(1), levels, channels);
        for (int i = 0; i < count; i++) {
            layers.add(part("layer" + i, new DeformableLayer(channels, heads, levels)));
        }
    }

    /** Encodes levels (N, C, h, w), fine to coarse, to the same shapes. */
    List<NDArray> encode(Pass pass, List<NDArray> features) {
        NDList tokens = new NDList();
        NDList places = new NDList();
        List<Shape> shapes = new ArrayList<>();
        NDArray codes = pass.exact(levels);
        for (int i = 0; i < features.size(); i++) {
            Shape shape = features.get(i).getShape();
            shapes.add(shape);
            NDArray level = Pass.exact(features.get(i)).reshape(shape.get(0), channels, -1);
            tokens.add(level.swapAxes(1, 2));
            // It sees one frame at a time. FlowCut's own layout gives that the position of a clip's only frame.
            NDArray code = constant(
                    shape.slice(2),
                    once -> once.constant(
                            Attention.places(
                                    1, (int) shape.get(2), (int) shape.get(3), channels, /* inTime= */ !published),
                            1,
                            level.size(2),
                            channels));
            NDArray levelCode = codes.get(i).reshape(1, 1, channels);
            places.add(pass.view(code).add(levelCode));
        }
        NDArray value = NDArrays.concat(tokens, 1);
        NDArray place = NDArrays.concat(places, 1);
        Geometry geometry = Geometry.of(pass, shapes);
        for (DeformableLayer layer : layers) {
            value = pass.apart(value, (part, before) -> layer.encode(part, before, place, geometry));
        }
        List<NDArray> encoded = new ArrayList<>();
        long from = 0;
        for (Shape shape : shapes) {
            long count = shape.get(2) * shape.get(3);
            NDArray level = value.get(":, " + from + ":" + (from + count));
            encoded.add(level.swapAxes(1, 2).reshape(shape));
            from += count;
        }
        return encoded;
    }

    /**
     * Where the tokens lie, in the coordinates of {@link Layers#gridSample}. All layers share it, since each copy to a GPU waits for its work.
     *
     * @param shapes (N, C, h, w) of each level
     * @param centres (S, 1, 1, 2): x and y of each token
     * @param pixel (levels, 1, 2): the width and the height of a pixel of each level
     */
    record Geometry(List<Shape> shapes, NDArray centres, NDArray pixel) {
        static Geometry of(Pass pass, List<Shape> shapes) {
            int tokens =
                    shapes.stream().mapToInt(shape -> (int) shape.size(2, 3)).sum();
            FloatBuffer centres = FloatBuffer.allocate(2 * tokens);
            FloatBuffer pixel = FloatBuffer.allocate(2 * shapes.size());
            for (Shape shape : shapes) {
                float across = 2f / shape.get(3);
                float down = 2f / shape.get(2);
                pixel.put(across).put(down);
                for (int row = 0; row < shape.get(2); row++) {
                    for (int column = 0; column < shape.get(3); column++) {
                        centres.put((column + 0.5f) * across - 1).put((row + 0.5f) * down - 1);
                    }
                }
            }
            return new Geometry(
                    shapes,
                    pass.constant(centres.array(), tokens, 1, 1, 2),
                    pass.constant(pixel.array(), shapes.size(), 1, 2));
        }
    }

    /** One layer of deformable attention over several levels (Zhu et al. 2021, equation 3). */
    static final class DeformableLayer extends Layer {
        private static final int POINTS = 4;
        private static final int WIDENING = 4;

        private final int channels;
        private final int heads;
        private final Dense offsets;
        private final Dense weights;
        private final Dense values;
        private final Dense result;
        private final LayerNormalization norm;
        private final Dense widen;
        private final Dense narrow;
        private final LayerNormalization feedNorm;

        DeformableLayer(int channels, int heads, int levels) {
            this.channels = channels;
            this.heads = heads;
            int places = heads * levels * POINTS;
            offsets = part("sampling_offsets", new Dense(channels, 2 * places, Start.constant(0), rays(heads, levels)));
            weights = part("attention_weights", new Dense(channels, places, Start.constant(0), Start.constant(0)));
            values = part("value_proj", new Dense(channels, channels));
            result = part("output_proj", new Dense(channels, channels));
            norm = part("norm1", new LayerNormalization(channels));
            widen = part("linear1", new Dense(channels, WIDENING * channels));
            narrow = part("linear2", new Dense(WIDENING * channels, channels));
            feedNorm = part("norm2", new LayerNormalization(channels));
        }

        /** Each head starts with its points on a ray of its own, one pixel apart: (heads, levels, points, 2). */
        private static Start rays(int heads, int levels) {
            return (random, size) -> {
                float[] values = new float[size];
                int at = 0;
                for (int head = 0; head < heads; head++) {
                    double angle = 2 * Math.PI * head / heads;
                    double longest = Math.max(Math.abs(Math.cos(angle)), Math.abs(Math.sin(angle)));
                    for (int level = 0; level < levels; level++) {
                        for (int point = 1; point <= POINTS; point++) {
                            values[at++] = (float) (point * Math.cos(angle) / longest);
                            values[at++] = (float) (point * Math.sin(angle) / longest);
                        }
                    }
                }
                return values;
            };
        }

        /**
         * @param tokens (N, S, C) in FLOAT32, all levels one after the other
         * @param places (1, S, C)
         */
        NDArray encode(Pass pass, NDArray tokens, NDArray places, Geometry geometry) {
            NDArray value = norm.apply(pass, tokens.add(attend(pass, tokens, tokens.add(places), geometry)));
            NDArray changed = narrow.apply(pass, Activation.relu(widen.apply(pass, value)));
            return feedNorm.apply(pass, value.add(changed));
        }

        private NDArray attend(Pass pass, NDArray tokens, NDArray query, Geometry geometry) {
            long batch = tokens.size(0);
            long count = tokens.size(1);
            int levels = geometry.shapes().size();
            // Each head of each image is sampled as an image of its own.
            long images = batch * heads;
            NDList grids = splitHeads(offsets.apply(pass, query), heads)
                    .reshape(images, count, levels, POINTS, 2)
                    .mul(geometry.pixel())
                    .add(geometry.centres())
                    .transpose(0, 2, 3, 1, 4)
                    .split(levels, 1);
            NDList shares = splitHeads(weights.apply(pass, query), heads)
                    .swapAxes(2, 3)
                    .softmax(2)
                    .reshape(images, levels, POINTS, count)
                    .split(levels, 1);
            NDArray value = values.apply(pass, tokens).swapAxes(1, 2).reshape(images, -1, count);

            NDArray sum = value.zerosLike();
            long from = 0;
            for (int level = 0; level < levels; level++) {
                Shape size = geometry.shapes().get(level).slice(2);
                NDArray pixels =
                        value.get(":, :, {}:{}", from, from + size.size()).reshape(new Shape(images, -1).addAll(size));
                NDArray sampled = Layers.gridSample(pixels, grids.get(level).squeeze(1));
                try (NDArray weighted = sampled.mul(shares.get(level))) {
                    sum = sum.add(weighted.sum(new int[] {2}));
                }
                from += size.size();
            }
            return result.apply(pass, sum.reshape(batch, channels, count).swapAxes(1, 2));
        }
    }
}
