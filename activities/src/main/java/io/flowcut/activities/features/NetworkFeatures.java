package io.flowcut.activities.features;

import io.flowcut.activities.flow.FlowColourWheel;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.foreground.MovingTokens;
import io.flowcut.activities.models.dinov2.Dinov2Network;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.runtime.BatchSize;
import io.flowcut.activities.models.runtime.Graph;
import io.flowcut.activities.models.runtime.ImageTensor;
import io.flowcut.activities.models.runtime.Model;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.runtime.Placement;
import io.flowcut.activities.models.runtime.TensorNetwork;
import io.flowcut.activities.models.store.ImageSize;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.video.PlaneFilter;
import io.flowcut.activities.video.RgbImage;
import io.flowcut.workflows.config.FeaturesConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.ModelUse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Token features by a network, of the frame and of the colour wheel of its flow: in the paper, the keys of the last attention
 * block of a self-supervised transformer (Caron et al., Emerging Properties in Self-Supervised Vision Transformers, ICCV
 * 2021). Both go through the network in one batch, each image once. The last frame of a video, which has flow to the
 * earlier frame alone, is drawn with that flow reversed.
 *
 * <p>How surely a token moves, which the quality of masks asks for, is measured by {@link ResidualMotion}, or by {@link MovingTokens} for networks to which the image of the flow says little.
 *
 * <p>Not thread-safe; holds the model, and native memory, until {@link #close()}.
 */
public final class NetworkFeatures implements FeatureExtractor {
    /** To be raised when features change although model and configuration do not. */
    private static final int VERSION = 1;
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
    private final PlaneFilter filter = new PlaneFilter();
    private final ResidualMotion residualMotion = new ResidualMotion(filter);
    private Optional<BatchSize> batch = Optional.empty();

    /**
     * @param models where the model is, of the name {@code features.model}
     * @throws FlowCutException of type MissingModel when there is no such model, of type Config when it does not take
     *     images of {@code features.size}
     */
    public NetworkFeatures(FeaturesConfig config, ModelRuntime models) {
        this(config, models.open(config.model(), ModelCard.Kind.FEATURES, NetworkFeatures::load));
    }

    private NetworkFeatures(FeaturesConfig config, Model<TensorNetwork> model) {
        this(config, model, model.card().input());
    }

    /** @param input how images go into the model, whatever its card says; the model is closed with this */
    public NetworkFeatures(FeaturesConfig config, Model<TensorNetwork> model, ModelCard.Input input) {
        this.model = model;
        try {
            Optional<ImageSize> only = input.fixedSize();
            String size = config.sizeIsAuto() && only.isPresent() ? only.get().toString() : config.effectiveSize();
            grid = TokenGrid.of(size, model.card().patch());
            pictures = new ImageTensor(input);
            only.ifPresent(fixed -> checkSize(config, fixed));
        } catch (RuntimeException e) {
            model.close();
            throw e;
        }
    }

    /** Loads a graph, or the weights of DINOv2. */
    public static TensorNetwork load(ModelFolder folder, Placement placement) {
        return folder.engine() == ModelFolder.Engine.WEIGHTS
                ? Dinov2Network.load(
                        placement.newManager(),
                        folder.modelFile(),
                        placement.device().isGpu() ? 1 : placement.threads())
                : Graph.load(folder, placement);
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

    @Override
    public FrameFeatures extract(FrameContext context) {
        return extractAll(List.of(context)).get(0);
    }

    @Override
    public List<FrameFeatures> extractAll(List<FrameContext> contexts) {
        if (contexts.isEmpty()) {
            return List.of();
        }
        RgbImage first = contexts.get(0).frame();
        int rows = grid.rows(first);
        int columns = grid.columns(first);
        boolean drawn = !model.card().alike();
        List<RgbImage> wanted = new ArrayList<>(2 * contexts.size());
        for (FrameContext context : contexts) {
            wanted.add(context.frame());
            if (drawn) {
                flow(context).map(FlowColourWheel::render).ifPresent(wanted::add);
            }
        }
        List<float[]> keys = batchSize(first.width(), first.height()).run(wanted, slice -> run(slice, rows, columns));
        List<FrameFeatures> features = new ArrayList<>(contexts.size());
        int next = 0;
        for (FrameContext context : contexts) {
            float[] rgb = keys.get(next++);
            boolean moves = !context.flow().isEmpty();
            float[] motion = motion(context, rows, columns);
            if (drawn) {
                float[] flow = moves ? keys.get(next++) : new float[rgb.length];
                features.add(new FrameFeatures(rows, columns, rgb, flow, motion));
            } else {
                float[] flow = moves ? Distinction.ofMotion(motion) : new float[0];
                features.add(
                        new FrameFeatures(rows, columns, Distinction.ofAppearance(rgb, motion.length), flow, motion));
            }
        }
        return features;
    }

    /** How surely each token moves. */
    private float[] motion(FrameContext context, int rows, int columns) {
        if (context.moving().isPresent()) {
            MovingTokens moving = context.moving().get();
            return filter.resize(moving.values(), moving.columns(), moving.rows(), 1, columns, rows);
        }
        return context.flow().isEmpty()
                ? new float[rows * columns]
                : residualMotion.process(context.flow(), rows, columns);
    }

    private static Optional<FlowField> flow(FrameContext context) {
        return context.flow().forward().or(() -> context.flow().backward().map(NetworkFeatures::reversed));
    }

    private static FlowField reversed(FlowField field) {
        float[] vectors = new float[field.vectors().length];
        for (int i = 0; i < vectors.length; i++) {
            vectors[i] = -field.vectors()[i];
        }
        return new FlowField(field.width(), field.height(), vectors);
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
        for (int picture = 0; picture < batch; picture++) {
            int end = (picture + 1) * given;
            float[] one = Arrays.copyOfRange(output.values(), end - wanted * dimension, end);
            tokens.add(isGrid ? transposed(one, dimension, wanted) : one);
        }
        return Optional.of(tokens);
    }

    private static float[] transposed(float[] planes, int dimension, int tokens) {
        float[] result = new float[planes.length];
        for (int feature = 0, from = 0; feature < dimension; feature++) {
            for (int token = 0; token < tokens; token++) {
                result[token * dimension + feature] = planes[from++];
            }
        }
        return result;
    }

    @Override
    public int batch(int width, int height) {
        return Math.max(1, batchSize(width, height).size() / picturesPerFrame());
    }

    /** A frame and, where the network looks at it, the colour wheel of its flow. */
    private int picturesPerFrame() {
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
                    new BatchSize("images", one ? 1 : model.fitting(bytes, picturesPerFrame(), LARGEST_BATCH)));
        }
        return batch.get();
    }

    @Override
    public boolean asksWhatMoves() {
        return model.card().alike();
    }

    @Override
    public String identity() {
        return "network-" + VERSION + "-" + model.identity() + "-motion-" + ResidualMotion.VERSION
                + (asksWhatMoves() ? "-distinct-" + Distinction.VERSION + "-moving-" + MovingTokens.VERSION : "");
    }

    @Override
    public Optional<ModelUse> model() {
        return Optional.of(model.use());
    }

    @Override
    public void close() {
        filter.close();
        model.close();
    }
}
