package io.flowcut.activities.models.solo;

import com.google.common.primitives.Bytes;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.detector.Detector;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.models.runtime.BatchSize;
import io.flowcut.activities.models.runtime.Graph;
import io.flowcut.activities.models.runtime.ImageTensor;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.runtime.Network;
import io.flowcut.activities.models.runtime.TensorNetwork;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.models.trained.ClipFrames;
import io.flowcut.activities.models.trained.InstanceModel;
import io.flowcut.activities.models.trained.InstanceModel.Summary;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.config.PredictionConfig;
import io.flowcut.workflows.video.VideoInfo;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A trained model that is one ONNX graph, whose outputs are the scores, masks and classes of instances. It sees single frames.
 */
public final class FrameModel implements InstanceModel {
    private static final Logger LOG = LoggerFactory.getLogger(FrameModel.class);

    /** Duplicates are suppressed after the limit has been applied, so a full model leaves some of its places empty. */
    private static final double FULL = 0.9;

    private final AtomicBoolean warned = new AtomicBoolean();
    private final Summary summary;
    private final int height;
    private final int width;
    private final int instances;
    private final Network<Graph> network;

    /** Where there is one, {@link #network} is only the backbone. */
    private final Optional<Network<Graph>> head;

    private final Masks masks;

    private FrameModel(
            Summary summary, NetworkConfig sizes, Network<Graph> network, Optional<Network<Graph>> head, Masks masks) {
        this.head = head;
        this.summary = summary;
        height = sizes.height();
        width = sizes.width();
        instances = SoloGraph.instances(sizes);
        this.network = network;
        this.masks = masks;
    }

    @Override
    public Summary summary() {
        return summary;
    }

    @Override
    public int height() {
        return height;
    }

    @Override
    public int width() {
        return width;
    }

    /** Reads the masks of one kind of graph. */
    public interface Masks {
        /** The disjoint masks of one frame of a batch at a size, by the indices of their instances in the batch. */
        Map<Integer, FrameObject> of(List<Tensor> outputs, int frame, double minScore, int width, int height);
    }

    /** Loads the graph of a model folder, which may go afterwards. */
    public static FrameModel open(String name, Path folder, Summary summary, ModelRuntime runtime, Masks masks) {
        NetworkConfig sizes = ModelDescription.read(folder).network();
        Path graph = folder.resolve(ModelDescription.GRAPH);
        if (!summary.staged()) {
            return new FrameModel(summary, sizes, runtime.network(name, graph), Optional.empty(), masks);
        }
        try (WorkFolder work = new WorkFolder()) {
            Path backbone = work.path().resolve("backbone.onnx");
            Path head = work.path().resolve("head.onnx");
            SoloGraph.divide(graph, sizes, backbone, head);
            return new FrameModel(
                    summary, sizes, runtime.network(name, backbone), Optional.of(runtime.network(name, head)), masks);
        }
    }

    @Override
    public Optional<Stages> stages() {
        ImageTensor input = new ImageTensor(ShippedModel.INSTANCES.card().input());
        return head.map(second -> new Stages() {
            @Override
            public List<Tensor> tokens(List<RgbImage> images) {
                Tensor all = run(images).get(1);
                long[] grid = {height / SoloHead.PATCH, width / SoloHead.PATCH, all.length(2)};
                return IntStream.range(0, images.size())
                        .mapToObj(i -> new Tensor(grid, all.item(i).values()))
                        .toList();
            }

            @Override
            public List<List<FrameObject>> objects(List<Encoded> images, Reading reading) {
                double minScore = reading.minScore();
                Tensor any = images.get(0).tokens();
                long[] inRows = {images.size(), (long) any.length(0) * any.length(1), any.length(2)};
                List<Tensor> inputs = List.of(
                        input.of(images.stream().map(Encoded::image).toList(), height, width),
                        new Tensor(
                                inRows,
                                Tensor.concat(images.stream()
                                                .map(Encoded::tokens)
                                                .toList())
                                        .values()));
                List<Tensor> outputs = TensorNetwork.outputs(second, SoloGraph.headInputs(inputs, minScore));
                MaskLogits logits = MaskLogits.of(outputs, summary.finalMasks());
                return read(outputs, minScore, frame -> {
                    RgbImage whole = images.get(frame).whole();
                    return reading.refined()
                            ? logits.masks(frame, minScore, whole)
                            : logits.masks(frame, minScore, whole.width(), whole.height());
                });
            }
        });
    }

    @Override
    public Optional<ObjectnessNetwork> objectness() {
        return Optional.empty();
    }

    @Override
    public void close() {
        network.close();
        head.ifPresent(Network::close);
    }

    /** The instances of frames of one size, as disjoint masks of the given size. */
    private List<List<FrameObject>> predict(List<RgbImage> frames, int maskWidth, int maskHeight, double minScore) {
        List<Tensor> ofNetwork = run(frames);
        List<Tensor> outputs = head.map(
                        second -> TensorNetwork.outputs(second, SoloGraph.headInputs(ofNetwork, /* minScore= */ 0)))
                .orElse(ofNetwork);
        return read(outputs, minScore, frame -> masks.of(outputs, frame, minScore, maskWidth, maskHeight));
    }

    private List<Tensor> run(List<RgbImage> frames) {
        RgbImage first = frames.get(0);
        byte[] pixels = Bytes.concat(frames.stream().map(RgbImage::pixels).toArray(byte[][]::new));
        return network.run(
                frames.size() + " frames", graph -> graph.run(pixels, frames.size(), first.height(), first.width(), 3));
    }

    private List<List<FrameObject>> read(
            List<Tensor> outputs, double minScore, IntFunction<Map<Integer, FrameObject>> masksOfFrame) {
        warnIfFull(outputs.get(0), minScore);
        float[] classes = outputs.get(2).values();
        return IntStream.range(0, outputs.get(0).length(0))
                .mapToObj(frame -> masksOfFrame.apply(frame).entrySet().stream()
                        .map(one -> one.getValue().with(null, className(classes, one.getKey()), null))
                        .toList())
                .toList();
    }

    private void warnIfFull(Tensor scores, double minScore) {
        int given = scores.length(1);
        int room = head.isPresent() ? instances : given;
        boolean full = (int) (FULL * room) < given
                && IntStream.range(0, scores.length(0))
                        .anyMatch(frame -> scores.values()[frame * given + (int) (FULL * room)]
                                > Math.max(minScore, PredictionConfig.DEFAULT.minScore()));
        if (full && !warned.getAndSet(true)) {
            LOG.warn(
                    "the model finds at most {} objects in a frame, and there may be more; train it with a higher network.queries",
                    room);
        }
    }

    @Override
    public BatchSize batch() {
        return Detector.batch(network);
    }

    @Override
    public List<List<FrameObject>> detect(List<RgbImage> images, double minScore) {
        return predict(images, images.get(0).width(), images.get(0).height(), minScore);
    }

    private @Nullable String className(float[] probabilities, int instance) {
        int count = summary.classes().size();
        String name = summary.classes().get(Tensor.argmax(probabilities, instance * count, count));
        return name.equals(ClassNames.NONE) ? null : name;
    }

    @Override
    public Predictor<RgbImage> predictor(VideoInfo video, IntFunction<RgbImage> frames, double minScore) {
        return new Predictor<>() {
            @Override
            public RgbImage read(int frame) {
                return frames.apply(frame);
            }

            @Override
            public List<List<FrameObject>> predict(List<RgbImage> inputs) {
                return FrameModel.this.predict(inputs, width, height, minScore);
            }

            // The frame twice, and an owner, a claim, a logit and some masks for each pixel of the model's size.
            @Override
            public long bytes() {
                return 6L * video.width() * video.height() + 32L * width * height;
            }
        };
    }

    @Override
    public List<List<FrameObject>> predict(ClipFrames clip, int maskWidth, int maskHeight, double minScore) {
        int size = 3 * width * height;
        List<List<FrameObject>> frames = new ArrayList<>();
        for (int from = 0; from + size <= clip.rgb().length; from += size) {
            RgbImage frame = new RgbImage(width, height, Arrays.copyOfRange(clip.rgb(), from, from + size));
            frames.addAll(predict(List.of(frame), maskWidth, maskHeight, minScore));
        }
        return frames;
    }
}
