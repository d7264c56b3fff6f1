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
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.workflows.config.FeaturesConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Takes images through a network that gives a grid of tokens. Thread-safe. */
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
    private final ImageTensor tensors;
    private final boolean seesFlow;
    private @Nullable BatchSize batch;

    /**
     * @param input how images go into the model, whatever its card says
     * @throws FlowCutException of type Config when the model does not take images of {@code features.size}
     */
    public TokenNetwork(FeaturesConfig config, Model<TensorNetwork> model, ModelCard.Input input) {
        this.model = model;
        seesFlow =
                config.flowImage() || !(model.card().alike() || config.model().equals(FeaturesConfig.SHIPPED));
        ImageSize only = input.fixedSize().orElse(null);
        int patch = model.card().patch();
        grid = TokenGrid.of(config.sizeIsAuto() && only != null ? only.toString() : config.effectiveSize(), patch);
        tensors = new ImageTensor(input);
        if (only != null
                && (grid.fixedRows() * patch != only.height() || grid.fixedColumns() * patch != only.width())) {
            String allowed = only + " with the model " + model.card().name();
            throw Settings.invalid("features.size", config.effectiveSize(), allowed);
        }
    }

    /** One that works at {@code features.size}, or at the only size that the model takes. */
    public static TokenNetwork atAnySize(FeaturesConfig config, Model<TensorNetwork> model, ModelCard.Input input) {
        String size = input.fixedSize().map(ImageSize::toString).orElse(config.size());
        return new TokenNetwork(new FeaturesConfig(model.card().name(), size, /* flowImage= */ false), model, input);
    }

    /** Whether it is given the image of the flow too. To DINOv2, that says little. */
    public boolean seesFlow() {
        return seesFlow;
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
        Tensor input = tensors.of(some, rows * patch, columns * patch);
        Tensor output = TensorNetwork.outputs(model.network(), List.of(input)).get(0);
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
        return seesFlow ? 2 : 1;
    }

    /** One batch size serves all frames, since those of a video have one size. */
    private synchronized BatchSize batchSize(int width, int height) {
        if (batch == null) {
            long tokens = grid.tokens(width, height);
            int dimension = model.card().dimension();
            // ONNX Runtime holds the attention of all heads, twice; PyTorch never holds it.
            boolean holds = model.folder().engine() == ModelFolder.Engine.ONNX_RUNTIME;
            long attention = holds ? 2 * tokens * tokens * Math.max(1, dimension / HEAD) : 0;
            long bytes = Float.BYTES * (tokens * dimension * LIVE_NUMBERS + attention);
            batch = model.batch("images", bytes, imagesPerFrame(), LARGEST_BATCH);
        }
        return batch;
    }
}
