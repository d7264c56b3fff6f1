package io.flowcut.activities.models.solo;

import static org.assertj.core.api.Assertions.assertThat;

import ai.djl.Device;
import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDManager;
import ai.onnx.proto.OnnxMl.ModelProto;
import com.google.common.collect.Streams;
import com.google.common.primitives.Floats;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.InstanceMasks;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.OnnxGraph;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.layers.WeightsFile;
import io.flowcut.activities.models.runtime.CudaGraph;
import io.flowcut.activities.models.runtime.CudaGraphs;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.runtime.Graph;
import io.flowcut.activities.models.runtime.ImageTensor;
import io.flowcut.activities.models.runtime.Tf32;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.testing.Golden;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The masks of the graphs that FlowCut ships and writes, with and without a GPU's rounding to {@link Tf32}. */
@Tag("slow")
class Tf32MasksTest {
    private static final double SAME = 0.99;

    /** Nobody uses the instances below this score, and many of them are nearly tied. */
    private static final double MIN_SCORE = 0.1;

    private static final NetworkConfig SIZES = NetworkConfig.DEFAULT;
    private static final int ROWS = SIZES.height() / SoloHead.PATCH;
    private static final int COLUMNS = SIZES.width() / SoloHead.PATCH;
    private static final int CHANNELS = ShippedModel.OBJECTNESS.card().dimension();
    private static final MaskNms NMS = new MaskNms(SoloRecipe.CURRENT.suppression());
    private static final String FOOTBALL = "data/football/Videos/football.mp4";

    @TempDir
    Path folder;

    private static RgbImage firstFrame(String clip) {
        String uri = Golden.shared().resolve(clip).toUri().toString();
        try (Storage storage = new LocalStorage(new MemoryStore())) {
            VideoInfo video = new VideoProber(storage)
                    .probe(new VideoSource("clip", uri, Optional.empty()))
                    .view();
            try (FrameSource frames = VideoIndex.open(video, storage)) {
                return frames.read(0);
            }
        }
    }

    private static ModelProto read(Path file) throws IOException {
        return ModelProto.parseFrom(Files.readAllBytes(file));
    }

    private static Function<Graph, List<Tensor>> on(RgbImage frame) {
        return graph -> graph.run(frame.pixels(), 1, frame.height(), frame.width(), 3);
    }

    private static InstanceMasks masks(List<Tensor> outputs) {
        int cells = SoloHead.PATCH / SoloHead.STRIDE;
        return InstanceMasks.of(outputs.get(0), outputs.get(1), ROWS * cells, COLUMNS * cells, MIN_SCORE);
    }

    /** The IoU of the exact masks of one graph with those that another gives in TF32. */
    private static double iou(
            ModelProto exact,
            ModelProto rounded,
            Function<Graph, List<Tensor>> input,
            Function<List<Tensor>, InstanceMasks> masks) {
        InstanceMasks expected = masks.apply(CudaGraphs.run(exact, input));
        assertThat(expected.masks()).isNotEmpty();
        return expected.iou(masks.apply(CudaGraphs.run(Tf32.emulated(rounded), input)));
    }

    /** Writes a default model with the weights of the shipped head, and returns its file. */
    private Path export() {
        FrozenBackbone backbone = FrozenBackbone.shipped();
        SoloHead head = new SoloHead(SIZES, backbone.width(), 1);
        Path file = folder.resolve(ModelDescription.GRAPH);
        try (NDManager manager = new Engines(1).load(Engines.PYTORCH).newBaseManager(Device.cpu())) {
            head.start(manager, 5);
            Map<String, NDArray> arrays = head.arrays();
            arrays.keySet().removeIf(name -> name.startsWith(SoloHead.CLASSES));
            WeightsFile.load(ShippedModel.INSTANCES.extract(ModelDescription.WEIGHTS, folder), arrays);
            SoloGraph.write(file, SIZES, backbone, head, NMS, List.of("player"), "");
        }
        return file;
    }

    /** The backbone's 8-bit products turn any small difference into noise of their own, so the heads get the same tokens. */
    @ParameterizedTest
    @ValueSource(strings = {FOOTBALL, "data/street/Videos/PETS09-S2L1.mp4"})
    void anExportedHeadKeepsItsMasksAsItIsAndTheShippedOneWhenRewritten(String clip) throws IOException {
        SoloGraph.divide(export(), SIZES, folder.resolve("backbone.onnx"), folder.resolve("head.onnx"));
        List<Tensor> inputs = CudaGraphs.run(folder.resolve("backbone.onnx"), on(firstFrame(clip)));
        Function<Graph, List<Tensor>> input = graph -> graph.run(inputs);
        ModelProto exported = read(folder.resolve("head.onnx"));
        ModelProto shipped = ModelProto.parseFrom(ShippedModel.INSTANCES.read());

        assertThat(iou(exported, exported, graph -> graph.run(SoloGraph.headInputs(inputs, 0)), Tf32MasksTest::masks))
                .isGreaterThan(SAME);
        assertThat(iou(shipped, CudaGraph.of(shipped), input, Tf32MasksTest::masks))
                .isGreaterThan(SAME);
    }

    @Test
    void aHeadReturnsOnlyTheMasksAboveItsFloorWhateverElseIsInItsBatch() throws IOException {
        SoloGraph.divide(export(), SIZES, folder.resolve("backbone.onnx"), folder.resolve("head.onnx"));
        Path head = CudaGraphs.rewritten(folder.resolve("head.onnx"));
        List<Tensor> few =
                CudaGraphs.run(folder.resolve("backbone.onnx"), on(firstFrame("data/davis17/Videos/cows.mp4")));
        List<Tensor> many = CudaGraphs.run(folder.resolve("backbone.onnx"), on(firstFrame(FOOTBALL)));
        List<Tensor> both = Streams.zip(few.stream(), many.stream(), (one, other) -> Tensor.concat(List.of(one, other)))
                .toList();

        List<Tensor> alone = CudaGraphs.run(head, graph -> graph.run(SoloGraph.headInputs(few, 0.3)));
        List<Tensor> together = CudaGraphs.run(head, graph -> graph.run(SoloGraph.headInputs(both, 0.3)));

        assertThat(Floats.min(alone.get(0).values())).isGreaterThan(0.09f);
        assertThat(together.get(1).length(1)).isStrictlyBetween(alone.get(1).length(1), 100);
        assertThat(masks(together).masks()).isEqualTo(masks(alone).masks());
    }

    /** It holds the shipped backbone, so this tests that graph too. */
    @Test
    void aWholeDefaultModelKeepsItsMasksAsFlowCutLoadsItOnAGpu() throws IOException {
        ModelProto model = CudaGraph.of(read(export()));

        assertThat(iou(model, model, on(firstFrame(FOOTBALL)), Tf32MasksTest::masks))
                .isGreaterThan(SAME);
    }

    /** The first release had this head, and wrote its products in floats. */
    @Test
    void anEarlierHeadWithoutBoxesKeepsItsMasksWhenRewritten() {
        NetworkConfig config = new NetworkConfig(
                "dinov2",
                "",
                SIZES.height(),
                SIZES.width(),
                128,
                0,
                100,
                0,
                0,
                false,
                0,
                false,
                false,
                false,
                "",
                0,
                /* published= */ false,
                /* open= */ false);
        SoloHead head = new SoloHead(config, CHANNELS, 1);
        OnnxGraph graph = new OnnxGraph("flowcut");
        try (NDManager manager = new Engines(1).load(Engines.PYTORCH).newBaseManager(Device.cpu())) {
            head.start(manager, 5);
            // As after a training, many patches are on objects, and these are small.
            head.arrays().get("objectness.bias").addi(2);
            head.arrays().get("extent.bias").addi(3);
            head.arrays().get("kernel_out.bias").get("-1:").addi(4);
            MaskNms.Instances found = NMS.export(
                    head.export(
                            graph.floatInput("images", 1, 3, SIZES.height(), SIZES.width()),
                            graph.floatInput("tokens", 1, ROWS * COLUMNS, CHANNELS)),
                    100);
            graph.output("scores", found.scores(), 1, 100);
            graph.output("masks", found.masks(), 1, 100, "pixels");
        }
        List<Tensor> inputs = List.of(
                new Tensor(
                        new long[] {1, 3, SIZES.height(), SIZES.width()},
                        new float[3 * SIZES.height() * SIZES.width()]),
                new Tensor(
                        new long[] {1, ROWS * COLUMNS, CHANNELS},
                        Layer.Start.normal(1).values(new SplittableRandom(1), ROWS * COLUMNS * CHANNELS)));
        Function<Graph, List<Tensor>> input = loaded -> loaded.run(inputs);
        ModelProto earlier = graph.model();

        assertThat(iou(earlier, earlier, input, Tf32MasksTest::masks)).isLessThan(SAME);
        assertThat(iou(earlier, CudaGraph.of(earlier), input, Tf32MasksTest::masks))
                .isGreaterThan(SAME);
    }

    @Test
    void theModelOfASceneKeepsItsMasksAsItIsAndWhenRewritten() throws IOException {
        Function<Graph, List<Tensor>> input = on(firstFrame("released/feac3180/mice.mp4"));
        ModelProto scene = read(Golden.shared().resolve("released/feac3180/model/model.onnx"));

        assertThat(iou(scene, scene, input, Tf32MasksTest::labelled)).isGreaterThan(SAME);
        assertThat(iou(scene, CudaGraph.of(scene), input, Tf32MasksTest::labelled))
                .isGreaterThan(SAME);
    }

    private static InstanceMasks labelled(List<Tensor> outputs) {
        float[] scores = outputs.get(0).values();
        Tensor labels = outputs.get(1);
        return new InstanceMasks(IntStream.range(0, scores.length)
                .filter(instance -> scores[instance] > MIN_SCORE)
                .mapToObj(instance -> Rle.encode(
                        BinaryMask.where(labels.length(2), labels.length(1), i -> labels.values()[i] == instance + 1)))
                .toList());
    }

    /** One colour of a frame stands in for each cue. */
    @Test
    void theFusionNetworkKeepsItsForeground() throws IOException {
        Tensor image = new ImageTensor(ShippedModel.FUSION.card().input()).of(List.of(firstFrame(FOOTBALL)), 120, 216);
        Tensor red = new Tensor(new long[] {1, 120, 216}, Arrays.copyOf(image.values(), 120 * 216));
        Tensor cues = new Tensor(
                new long[] {1, 16, 120, 216},
                Tensor.concat(Collections.nCopies(16, red)).values());
        ModelProto fusion = ModelProto.parseFrom(ShippedModel.FUSION.read());
        Function<List<Tensor>, InstanceMasks> foreground = outputs -> {
            BinaryMask mask = BinaryMask.likely(outputs.get(0).values(), 216, 120);
            assertThat(mask.area()).isBetween(100, 216 * 120 - 100);
            return new InstanceMasks(List.of(Rle.encode(mask)));
        };

        assertThat(iou(fusion, fusion, graph -> graph.run(List.of(cues)), foreground))
                .isGreaterThan(SAME);
    }
}
