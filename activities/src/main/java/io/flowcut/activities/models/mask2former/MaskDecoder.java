package io.flowcut.activities.models.mask2former;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDList;
import ai.djl.ndarray.types.DataType;
import ai.djl.ndarray.types.Shape;
import ai.djl.nn.Activation;
import ai.djl.nn.Parameter;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Layer.Start;
import io.flowcut.activities.models.layers.Layers;
import io.flowcut.activities.models.layers.Layers.Dense;
import io.flowcut.activities.models.layers.Layers.LayerNormalization;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.mask2former.VideoMaskNetwork.NetworkOutput;
import io.flowcut.workflows.config.NetworkConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Mask2Former's transformer decoder over a clip (Cheng et al. 2021, "Mask2Former for Video Instance Segmentation"):
 * learned queries look at the tokens of all frames, coarse to fine, each only inside the mask that it has so far. After
 * the start and after each layer every query says whether it is an object, and where in each frame.
 */
final class MaskDecoder extends Layer {
    private static final int LEVELS = 3;
    /** As good as minus infinity in the softmax, and finite in every type. */
    private static final double NEVER = -3e4;

    private final int channels;
    private final int queries;
    private final boolean published;
    private final Parameter content;
    private final Parameter places;
    private final Parameter levels;
    private final List<DecoderLayer> layers = new ArrayList<>();
    private final LayerNormalization norm;
    private final Dense classes;
    private final List<Dense> embedding = new ArrayList<>();

    MaskDecoder(NetworkConfig config) {
        channels = config.channels();
        queries = config.queries();
        published = config.published();
        content = weight("query_feat", Start.normal(1), queries, channels);
        places = weight("query_embed", Start.normal(1), queries, channels);
        levels = weight("level_embed", Start.normal(1), LEVELS, channels);
        for (int i = 0; i < config.layers(); i++) {
            layers.add(part("layer" + i, new DecoderLayer(channels, config.heads(), config.feedForward())));
        }
        norm = part("norm", new LayerNormalization(channels));
        classes = part("class_embed", new Dense(channels, 2));
        for (int i = 0; i < 3; i++) {
            embedding.add(part("mask_embed" + i, new Dense(channels, channels)));
        }
    }

    /** Decodes B clips of T frames from the features of all their frames, clip by clip. */
    NetworkOutput decode(Pass pass, PixelDecoder.Pyramid pyramid, int clips, int frames) {
        List<NDArray> tokens = new ArrayList<>();
        List<NDArray> keys = new ArrayList<>();
        List<NDArray> attended = pyramid.attended();
        NDArray levelCodes = pass.exact(levels);
        for (int level = 0; level < LEVELS; level++) {
            Shape shape = attended.get(level).getShape();
            int height = (int) shape.get(2);
            int width = (int) shape.get(3);
            long count = (long) frames * height * width;
            NDArray token = Pass.exact(attended.get(level))
                    .reshape(clips, frames, channels, (long) height * width)
                    .transpose(0, 1, 3, 2)
                    .reshape(clips, count, channels)
                    .add(levelCodes.get(level));
            NDArray place = constant(
                    List.of(frames, height, width),
                    once -> once.constant(
                            Attention.places(frames, height, width, channels, /* inTime= */ true), 1, count, channels));
            tokens.add(token);
            keys.add(token.add(place));
        }
        Shape size = pyramid.masks().getShape();
        Shape plane = new Shape(clips, frames, 1, size.get(2), size.get(3));
        MaskFeatures features = new MaskFeatures(
                pass.compute(pyramid.masks()).reshape(clips, frames, channels, size.get(2) * size.get(3)),
                pyramid.foreground().map(logits -> Pass.exact(logits).reshape(plane)),
                new Shape(clips, frames, queries, size.get(2), size.get(3)));
        NDArray value = pass.exact(content).expandDims(0).broadcast(new Shape(clips, queries, channels));
        NDArray asked = pass.exact(places).expandDims(0);
        NetworkOutput output = new NetworkOutput(new NDList(), new NDList());
        predict(pass, value, features, output);
        for (int i = 0; i < layers.size(); i++) {
            int level = i % LEVELS;
            NDArray masks = output.maskLogits().get(i);
            DecoderLayer layer = layers.get(i);
            value = pass.apart(value, (part, before) -> {
                NDArray bias = bias(part.view(masks), attended.get(level).getShape(), !published);
                return layer.decode(
                        part, before, asked, part.view(keys.get(level)), part.view(tokens.get(level)), bias);
            });
            predict(pass, value, features, output);
        }
        return output;
    }

    /** Classes (B, Q, 2) and masks (B, T, Q, h, w) of queries (B, Q, C), both FLOAT32. */
    private void predict(Pass pass, NDArray value, MaskFeatures features, NetworkOutput output) {
        NDArray normal = norm.apply(pass, value);
        output.classLogits().add(Pass.exact(classes.apply(pass, normal)));
        NDArray code = embedding.get(0).apply(pass, normal);
        for (Dense map : embedding.subList(1, embedding.size())) {
            code = map.apply(pass, Activation.relu(code));
        }
        output.maskLogits().add(features.logits(code));
    }

    /**
     * @param pixels (B, T, C, h * w)
     * @param foreground (B, T, 1, h, w)
     * @param masks (B, T, Q, h, w)
     */
    private record MaskFeatures(NDArray pixels, Optional<NDArray> foreground, Shape masks) {
        NDArray logits(NDArray codes) {
            NDArray products = Pass.exact(codes.expandDims(1).matMul(pixels)).reshape(masks);
            return foreground.map(products::add).orElse(products);
        }
    }

    /**
     * Where queries may look: (B, Q, T * h * w), 0 inside their masks and very low outside; 0 everywhere for a query
     * whose mask is empty, and no gradient.
     */
    static NDArray bias(NDArray maskLogits, Shape level, boolean antialiased) {
        Shape shape = maskLogits.getShape();
        NDArray flat = maskLogits.stopGradient().reshape(new Shape(-1).addAll(shape.slice(2)));
        NDArray outside = (antialiased ? Layers.scale(flat, level) : subsampled(flat, level))
                .lt(EngineArrays.number(flat.getManager(), 0))
                .toType(DataType.FLOAT32, false)
                .reshape(shape.slice(0, 3).add(-1))
                .swapAxes(1, 2)
                .reshape(shape.get(0), shape.get(2), -1);
        NDArray everywhere = outside.min(new int[] {2}, true);
        return EngineArrays.scale(outside.sub(everywhere), NEVER);
    }

    /** Bilinear without antialiasing, which DJL lacks. For an even factor, that is the mean of the four pixels at the centre of each cell. */
    private static NDArray subsampled(NDArray masks, Shape level) {
        long factor = masks.size(2) / level.get(2);
        String centre = (factor / 2 - 1) + ":" + (factor / 2 + 1);
        return masks.reshape(-1, factor, level.get(3), factor)
                .get(":, " + centre + ", :, " + centre)
                .mean(new int[] {3})
                .mean(new int[] {1})
                .reshape(masks.size(0), masks.size(1), level.get(2), level.get(3));
    }

    /**
     * One layer of Mask2Former's decoder: each query attends to the tokens inside its own mask, then to the other queries,
     * then changes by itself; each time added to what it was and normalised.
     */
    static final class DecoderLayer extends Layer {
        private final Attention cross;
        private final LayerNormalization crossNorm;
        private final Attention self;
        private final LayerNormalization selfNorm;
        private final Dense widen;
        private final Dense narrow;
        private final LayerNormalization feedNorm;

        DecoderLayer(int channels, int heads, int feedForward) {
            cross = part("cross", new Attention(channels, heads));
            crossNorm = part("cross_norm", new LayerNormalization(channels));
            self = part("self", new Attention(channels, heads));
            selfNorm = part("self_norm", new LayerNormalization(channels));
            widen = part("linear1", new Dense(channels, feedForward));
            narrow = part("linear2", new Dense(feedForward, channels));
            feedNorm = part("norm", new LayerNormalization(channels));
        }

        /**
         * @param queries (B, Q, C) in FLOAT32
         * @param places (1, Q, C): what tells the queries apart, added where they ask
         * @param bias (B, Q, S): very low where a query must not look
         * @return (B, Q, C) in FLOAT32
         */
        NDArray decode(Pass pass, NDArray queries, NDArray places, NDArray keys, NDArray tokens, NDArray bias) {
            NDArray looked = cross.attend(pass, queries.add(places), keys, tokens, Optional.of(bias));
            NDArray value = crossNorm.apply(pass, queries.add(Pass.exact(looked)));
            NDArray placed = value.add(places);
            NDArray amongQueries = self.attend(pass, placed, placed, value, Optional.empty());
            value = selfNorm.apply(pass, value.add(Pass.exact(amongQueries)));
            NDArray changed = narrow.apply(pass, Activation.relu(widen.apply(pass, value)));
            return feedNorm.apply(pass, value.add(Pass.exact(changed)));
        }
    }
}
