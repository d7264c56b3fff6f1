package io.flowcut.activities.models.tokens;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.architecture.Architecture;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.runtime.BatchSize;
import io.flowcut.activities.models.runtime.Graph;
import io.flowcut.activities.models.runtime.ImageTensor;
import io.flowcut.activities.models.runtime.Model;
import io.flowcut.activities.models.runtime.TensorNetwork;
import io.flowcut.activities.models.store.ImageSize;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.workflows.config.FeaturesConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Takes images through a network that gives a grid of tokens. Not thread-safe. */
public final class TokenNetwork {

    public static final Architecture<TensorNetwork> ARCHITECTURE =
            new Architecture<>(ModelCard.Kind.FEATURES, Architecture.Hub.NONE, Graph::load, FeaturesTrial::run, 1);

    /** Images at a time where memory would hold more. */
    private static final int LARGEST_BATCH = 32;
    /** Numbers a token and dimension that are alive at a time: input, queries, keys, values and the hidden layer. */
    private static final int LIVE_NUMBERS = 14;
    /** Dimensions of an attention head in every DINO model. */
    private static final int HEAD = 64;
    /** Class and register tokens that a transformer may give before those of the image: DINOv3 has 5. */
    private static final int MOST_CLASS_TOKENS = 8;

    private final Model<TensorNetwork> model;
    private final TokenGrid grid;
    private final ImageTensor pictures;
    private Optional<BatchSize> batch = Optional.empty();

    /**
     * @param input how images go into the model, whatever its card says
     * @throws FlowCutException of type Config when the model does not take images of {@code features.size}
     */
    public TokenNetwork(FeaturesConfig config, Model<TensorNetwork> model, ModelCard.Input input) {
        this.model = model;
        Optional<ImageSize> only = input.fixedSize();
        String size = config.sizeIsAuto() && only.isPresent() ? only.get().toString() : config.effectiveSize();
        grid = TokenGrid.of(size, model.card().patch());
        pictures = new ImageTensor(input);
        only.ifPresent(fixed -> checkSize(config, fixed));
    }

    private void checkSize(FeaturesConfig config, ImageSize only) {
        int patch = model.card().patch();
        if (grid.fixedRows() * patch != only.height() || grid.fixedColumns() * patch != only.width()) {
            throw Settings.invalid(
                    "features.size",
                    config.effectiveSize(),
                    only + " with the model " + model.card().name());
        }
    }

    public TokenGrid grid() {
        return grid;
    }

    /** The tokens of each image, on the grid of the first. */
    public List<float[]> run(List<RgbImage> images) {
        RgbImage first = images.get(0);
        return batchSize(first.width(), first.height())
                .run(images, slice -> run(slice, grid.rows(first), grid.columns(first)));
    }

    private List<float[]> run(List<RgbImage> some, int rows, int columns) {
        int patch = model.card().patch();
        int dimension = model.card().dimension();
        Tensor input = pictures.of(some, rows * patch, columns * patch);
        Tensor output = model.run(
                input.toString(), network -> network.run(List.of(input)).get(0));
        return tokens(output, some.size(), rows, columns, dimension)
                .orElseThrow(() -> new FlowCutException(
                        ErrorType.BAD_MODEL,
                        model.folder().path() + ": gives " + output + " for " + some.size() + " images of "
                                + rows * patch + "x" + columns * patch + "; expected " + rows + "x" + columns
                                + " tokens of " + dimension + " features"));
    }

    /**
     * The tokens of each image, (N, D) row-major, from what a network gave: (B, N, D), perhaps with class tokens before
     * them, or a grid (B, D, rows, columns). Empty when it is neither.
     */
    public static Optional<List<float[]>> tokens(Tensor output, int batch, int rows, int columns, int dimension) {
        long[] shape = output.shape();
        int wanted = rows * columns;
        boolean isGrid = Arrays.equals(shape, new long[] {batch, dimension, rows, columns});
        boolean isList = shape.length == 3
                && shape[0] == batch
                && shape[1] >= wanted
                && shape[1] <= wanted + MOST_CLASS_TOKENS
                && shape[2] == dimension;
        if (!isGrid && !isList) {
            return Optional.empty();
        }
        int given = output.values().length / batch;
        List<float[]> tokens = new ArrayList<>(batch);
        for (int image = 0; image < batch; image++) {
            int end = (image + 1) * given;
            float[] one = Arrays.copyOfRange(output.values(), end - wanted * dimension, end);
            tokens.add(isGrid ? Tensor.transposed(one, dimension) : one);
        }
        return Optional.of(tokens);
    }

    /** How many frames of this size are best taken at a time. */
    public int batch(int width, int height) {
        return Math.max(1, batchSize(width, height).size() / imagesPerFrame());
    }

    /** A frame and, where the network looks at it, the colour wheel of its flow. */
    private int imagesPerFrame() {
        return model.card().alike() ? 1 : 2;
    }

    /** The same for all frames, since those of a video have one size. */
    private BatchSize batchSize(int width, int height) {
        if (batch.isEmpty()) {
            long tokens = (long) grid.rows(width, height) * grid.columns(width, height);
            int dimension = model.card().dimension();
            // ONNX Runtime holds the attention of all heads, twice; PyTorch never holds it.
            long attention = model.fusesAttention() ? 0 : 2 * tokens * tokens * Math.max(1, dimension / HEAD);
            long bytes = Float.BYTES * (tokens * dimension * LIVE_NUMBERS + attention);
            boolean one = model.card().input().fixedSize().isPresent();
            batch = Optional.of(
                    new BatchSize("images", one ? 1 : model.fitting(bytes, imagesPerFrame(), LARGEST_BATCH)));
        }
        return batch.get();
    }
}
