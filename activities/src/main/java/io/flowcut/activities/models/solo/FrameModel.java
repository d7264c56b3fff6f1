package io.flowcut.activities.models.solo;

import com.google.common.primitives.Bytes;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.detector.Detector;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.models.runtime.BatchSize;
import io.flowcut.activities.models.runtime.Graph;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.runtime.Network;
import io.flowcut.activities.models.trained.ClipFrames;
import io.flowcut.activities.models.trained.InstanceModel;
import io.flowcut.activities.models.trained.InstanceModel.Summary;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.video.VideoInfo;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A trained model that is one ONNX graph, whose outputs are the scores, masks and classes of instances. It sees single frames.
 */
public final class FrameModel implements InstanceModel {
    private final Summary summary;
    private final int height;
    private final int width;
    private final Network<Graph> network;
    private final Masks masks;

    public FrameModel(Summary summary, int height, int width, Network<Graph> network, Masks masks) {
        this.summary = summary;
        this.height = height;
        this.width = width;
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
        Network<Graph> network = runtime.network(name, folder.resolve(ModelDescription.GRAPH));
        return new FrameModel(summary, sizes.height(), sizes.width(), network, masks);
    }

    @Override
    public Optional<ObjectnessNetwork> objectness() {
        return Optional.empty();
    }

    @Override
    public void close() {
        network.close();
    }

    /** The instances of frames of one size, as disjoint masks of the given size. */
    private List<List<FrameObject>> predict(List<RgbImage> frames, int maskWidth, int maskHeight, double minScore) {
        RgbImage first = frames.get(0);
        byte[] pixels = Bytes.concat(frames.stream().map(RgbImage::pixels).toArray(byte[][]::new));
        List<Tensor> outputs = network.run(
                frames.size() + " frames", graph -> graph.run(pixels, frames.size(), first.height(), first.width(), 3));
        float[] classes = outputs.get(2).values();
        return IntStream.range(0, frames.size())
                .mapToObj(frame -> masks.of(outputs, frame, minScore, maskWidth, maskHeight).entrySet().stream()
                        .map(one -> one.getValue().with(null, className(classes, one.getKey()), null))
                        .toList())
                .toList();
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

            /** The frame twice, and an owner, a claim, a logit and some masks for each pixel of the model's size. */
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
