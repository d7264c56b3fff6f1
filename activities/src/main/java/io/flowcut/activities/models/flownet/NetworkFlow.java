package io.flowcut.activities.models.flownet;

import io.flowcut.activities.flow.FlowEstimator;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.ImagePair;
import io.flowcut.activities.image.FrameSize;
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
import io.flowcut.workflows.config.FlowConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.ModelUse;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Flow by a network, such as RAFT (Teed and Deng, RAFT: Recurrent All-Pairs Field Transforms for Optical Flow, ECCV 2020).
 * Images whose longer side exceeds {@code flow.maxSide} are reduced first; the field then has the reduced size. A model of a
 * fixed size gets images of that size, and its vectors are scaled back. Not thread-safe; holds the model until {@link
 * #close()}.
 */
public final class NetworkFlow implements FlowEstimator {
    public static final Architecture<Graph> ARCHITECTURE =
            new Architecture<>(ModelCard.Kind.FLOW, Architecture.Hub.NONE, Graph::load, FlowTrial::run, 1);

    /** To be raised when fields change although model and configuration do not. */
    private static final int VERSION = 1;
    /** Pairs at a time where memory would hold more; beyond that nothing is gained. */
    private static final int LARGEST_BATCH = 16;
    /** Bytes of RAFT's activations a pixel: 64 channels of both images at half size, four layers at a time. */
    private static final long BYTES_PER_PIXEL = 600;
    /** Side of a cell of the correlation volume in pixels. */
    private static final int CELL = 8;
    /** RAFT pads a side to at least so many cells, for the halvings of its volume. */
    private static final int FEWEST_CELLS = 16;
    /** The most images that cuDNN samples in one call. RAFT gives it an image for each cell of each pair. */
    private static final int CUDNN_IMAGES = 65_535;

    private final FlowConfig config;
    private final Model<Graph> model;
    private final ImageTensor images;
    private @Nullable BatchSize batch;

    /** @param model closed with this */
    public NetworkFlow(FlowConfig config, Model<Graph> model) {
        this(config, model, model.card().input());
    }

    /** @param input how images go into the model, whatever its card says */
    NetworkFlow(FlowConfig config, Model<Graph> model, ModelCard.Input input) {
        this.config = config;
        this.model = model;
        images = new ImageTensor(input);
    }

    @Override
    public FlowField estimate(RgbImage from, RgbImage to) {
        return estimateAll(List.of(new ImagePair(from, to))).get(0);
    }

    @Override
    public List<FlowField> estimateAll(List<ImagePair> pairs) {
        if (pairs.isEmpty()) {
            return List.of();
        }
        FrameSize field = pairs.get(0).from().size().within(config.maxSide());
        return batchSize(field).run(pairs, slice -> run(slice, field));
    }

    private List<FlowField> run(List<ImagePair> pairs, FrameSize field) {
        ImageSize size = model.card().input().fixedSize().orElse(new ImageSize(field.height(), field.width()));
        List<RgbImage> from = pairs.stream().map(ImagePair::from).toList();
        List<RgbImage> to = pairs.stream().map(ImagePair::to).toList();
        List<Tensor> inputs =
                List.of(images.of(from, size.height(), size.width()), images.of(to, size.height(), size.width()));
        Tensor output = TensorNetwork.outputs(model.network(), inputs).get(0);
        if (output.shape().length != 4
                || output.length(0) != pairs.size()
                || output.length(1) != 2
                || output.length(2) < size.height()
                || output.length(3) < size.width()) {
            throw new FlowCutException(
                    ErrorType.BAD_MODEL,
                    model.folder().path() + ": gives " + output + " for " + pairs.size() + " pairs of " + size
                            + "; expected flow of shape (" + pairs.size() + ", 2, height, width)");
        }
        return IntStream.range(0, pairs.size())
                .mapToObj(i -> field(output, i, size, field))
                .toList();
    }

    /** The field of one pair without the padding, resampled where the model worked at another size. */
    private static FlowField field(Tensor output, int pair, ImageSize size, FrameSize field) {
        int rows = output.length(2);
        int columns = output.length(3);
        float[] values = output.values();
        float[] vectors = new float[2 * field.width() * field.height()];
        float scaleX = (float) field.width() / size.width();
        float scaleY = (float) field.height() / size.height();
        for (int y = 0, i = 0; y < field.height(); y++) {
            int row = Math.min(size.height() - 1, (int) ((y + 0.5f) / scaleY));
            for (int x = 0; x < field.width(); x++, i += 2) {
                int column = Math.min(size.width() - 1, (int) ((x + 0.5f) / scaleX));
                int at = (2 * pair * rows + row) * columns + column;
                vectors[i] = scaleX * values[at];
                vectors[i + 1] = scaleY * values[at + rows * columns];
            }
        }
        return new FlowField(field.width(), field.height(), vectors);
    }

    @Override
    public int batch(int width, int height) {
        return batchSize(new FrameSize(width, height).within(config.maxSide())).size();
    }

    /** One batch size serves all fields, since those of a video have one size. */
    private BatchSize batchSize(FrameSize field) {
        if (batch == null) {
            long pixels = (long) field.width() * field.height();
            long cells = pixels / (CELL * CELL);
            // The volume and its three halvings, each a quarter of the one before.
            long volume = cells * cells * Float.BYTES * 4 / 3;
            int most = largestBatch(field, model.card().input().multiple());
            batch = model.batch("pairs", BYTES_PER_PIXEL * pixels + volume, 1, most);
        }
        return batch;
    }

    /**
     * The most pairs that a GPU takes at a time, whatever its memory.
     *
     * @param multiple the sides of the images are padded to multiples of this
     */
    static int largestBatch(FrameSize field, int multiple) {
        long cells = (long) paddedCells(field.width(), multiple) * paddedCells(field.height(), multiple);
        return BatchSize.fitting(CUDNN_IMAGES, cells, LARGEST_BATCH);
    }

    private static int paddedCells(int side, int multiple) {
        int padded = (side + multiple - 1) / multiple * multiple;
        return Math.max(FEWEST_CELLS, (padded + CELL - 1) / CELL);
    }

    @Override
    public String identity() {
        return "network-" + VERSION + "-" + model.identity() + "-side" + config.maxSide();
    }

    @Override
    public Optional<ModelUse> model() {
        return Optional.of(model.use());
    }

    @Override
    public void close() {
        model.close();
    }
}
