package io.flowcut.activities.models.solo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.data.Offset.offset;

import ai.djl.Device;
import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.types.DataType;
import ai.djl.ndarray.types.Shape;
import com.google.common.primitives.Bytes;
import io.flowcut.activities.models.architecture.Texture;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.OnnxGraph;
import io.flowcut.activities.models.layers.OnnxGraph.Value;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.runtime.CudaGraphs;
import io.flowcut.activities.models.runtime.CudaKernels;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.runtime.Graph;
import io.flowcut.activities.models.runtime.Network;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.workflows.config.NetworkConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SoloExportTest {
    @TempDir
    Path folder;

    private static Tensor random(long seed, long... shape) {
        int size = (int) new Shape(shape).size();
        return new Tensor(shape, Layer.Start.normal(1).values(new SplittableRandom(seed), size));
    }

    private List<Tensor> run(OnnxGraph graph) {
        graph.bytesInput("unused", 1);
        graph.write(folder.resolve("model.onnx"));
        try (Network<Graph> network = Runtimes.CPU.network("test", folder.resolve("model.onnx"))) {
            return network.run("nothing", loaded -> loaded.run(new byte[1], 1));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "random"})
    void theExportedHeadComputesWhatTheTrainedOneDoes(String kind) {
        SoloHead head = new SoloHead(
                new NetworkConfig(
                        "dinov2",
                        "",
                        32,
                        64,
                        128,
                        0,
                        16,
                        0,
                        0,
                        false,
                        0,
                        false,
                        false,
                        false,
                        kind,
                        0,
                        /* published= */ false,
                        /* open= */ false),
                10,
                3);
        Tensor images = random(1, 2, 3, 32, 64);
        Tensor tokens = random(2, 2, 8, 10);
        try (NDManager manager = new Engines(1).load(Engines.PYTORCH).newBaseManager(Device.cpu())) {
            head.start(manager, 5);
            Pass pass = new Pass(manager, DataType.FLOAT32);
            SoloHead.Output<NDArray> trained = head.apply(pass, pass.constant(images), pass.constant(tokens));
            OnnxGraph graph = new OnnxGraph("head");
            SoloHead.Output<Value> exported = head.export(graph.constant(images), graph.constant(tokens));
            graph.output("objectness", exported.objectness(), 2, 8, 1);
            graph.output("quality", exported.quality(), 2, 8, 1);
            graph.output("classes", exported.classes(), 2, 8, 3);
            graph.output("kernels", exported.kernels(), 2, 8, "kernel");
            graph.output("features", exported.features(), 2, "kernel", 8, 16);
            List<NDArray> expected = List.of(
                    trained.objectness(), trained.quality(), trained.classes(), trained.kernels(), trained.features());
            List<Tensor> found = run(graph);
            for (int i = 0; i < expected.size(); i++) {
                assertThat(found.get(i).values())
                        .containsExactly(expected.get(i).toFloatArray(), offset(1e-3f));
            }
        }
    }

    @ParameterizedTest
    @Tag("slow")
    @Tag("extended")
    @ValueSource(strings = {"", "random"})
    void forAGpuATrainedModelHasAKernelForEachNodeAndGivesTheSameInBatches(String kind) throws IOException {
        NetworkConfig config = new NetworkConfig(
                "dinov2",
                "",
                32,
                64,
                128,
                0,
                16,
                0,
                0,
                false,
                0,
                false,
                false,
                false,
                kind,
                0,
                /* published= */ false,
                /* open= */ false);
        FrozenBackbone backbone = FrozenBackbone.shipped();
        SoloHead head = new SoloHead(config, backbone.width(), 1);
        try (NDManager manager = new Engines(1).load(Engines.PYTORCH).newBaseManager(Device.cpu())) {
            head.start(manager, 5);
            SoloGraph.write(
                    folder.resolve("model.onnx"),
                    config,
                    backbone,
                    head,
                    new MaskNms(SoloRecipe.CURRENT.suppression()),
                    List.of("cat"),
                    "");
        }
        SoloGraph.writeBackbone(folder.resolve("backbone.onnx"), config, backbone);

        Path rewritten = CudaGraphs.rewritten(folder.resolve("model.onnx"));
        Texture texture = new Texture(200, 50);
        byte[] last = texture.part(100, 0, 100, 50, false).pixels();
        byte[] both = Bytes.concat(texture.part(0, 0, 100, 50, false).pixels(), last);
        List<Tensor> outputs = CudaGraphs.run(
                rewritten,
                graph -> List.of(
                        graph.run(last, 1, 50, 100, 3).get(1),
                        graph.run(both, 2, 50, 100, 3).get(1)));

        assertThat(outputs.get(1).item(1).values())
                .containsExactly(outputs.get(0).values(), offset(1e-3f))
                .isNotEqualTo(outputs.get(1).item(0).values());
        assertThat(CudaKernels.leftOnCpu(folder.resolve("backbone.onnx"))).isEmpty();
    }

    /** Four patches over three blocks of 2x2 pixels: two show the first two blocks, one a part of these, and one the third block. */
    @Test
    void eachObjectComesOutOnceAndItsPatchesVoteOnItsClass() {
        float[] features = new float[3 * 2 * 6];
        for (int i = 0; i < features.length; i++) {
            features[i] = i % 6 / 2 == i / 12 ? 10 : 0;
        }
        OnnxGraph graph = new OnnxGraph("suppression");
        MaskNms.Instances found = new MaskNms(SoloRecipe.CURRENT.suppression())
                .export(
                        new SoloHead.Output<>(
                                graph.constant(new Tensor(new long[] {1, 4, 1}, new float[] {2, 3, 1, 20})),
                                graph.constant(new Tensor(new long[] {1, 4, 1}, new float[] {20, 20, 20, 0})),
                                graph.constant(
                                        new Tensor(new long[] {1, 4, 2}, new float[] {20, 0, 0, 20, 20, 0, 20, 0})),
                                Optional.empty(),
                                graph.constant(new Tensor(
                                        new long[] {1, 4, 3}, new float[] {1, 1, -1, 1, 1, -1, 1, -1, -1, -1, -1, 1})),
                                graph.constant(new Tensor(new long[] {1, 3, 2, 6}, features))),
                        3);
        graph.output("scores", found.scores(), 1, 3);
        graph.output("masks", found.masks(), 1, 3, 12);
        graph.output("classes", found.classes(), 1, 3, 2);
        List<Tensor> outputs = run(graph);
        assertThat(outputs.get(0).values()).containsExactly(new float[] {0.952f, 0.5f, 0}, offset(0.002f));
        assertThat(Arrays.copyOfRange(outputs.get(1).values(), 6, 18))
                .containsExactly(new float[] {10, 10, 10, 10, -10, -10, -10, -10, -10, -10, 10, 10}, offset(0.01f));
        assertThat(Arrays.copyOf(outputs.get(2).values(), 4))
                .containsExactly(new float[] {0.48f, 0.52f, 1, 0}, offset(0.01f));
    }

    /** Three patches, whose masks are one block each. The boxes of the first two overlap, and the third lies right beside them. */
    @Test
    void ofOverlappingBoxesTheBestStaysAndItsNeighbourIsKept() {
        float[] features = new float[3 * 2 * 6];
        for (int i = 0; i < features.length; i++) {
            features[i] = i % 6 / 2 == i / 12 ? 10 : 0;
        }
        OnnxGraph graph = new OnnxGraph("suppression");
        long[] each = {1, 3, 1};
        long[] corners = {1, 3, 2};
        MaskNms.Instances found = new MaskNms(SoloRecipe.FIRST.suppression())
                .export(
                        new SoloHead.Output<>(
                                graph.constant(new Tensor(each, new float[] {20, -2, 0})),
                                graph.constant(new Tensor(each, new float[] {20, 20, 20})),
                                graph.constant(new Tensor(each, new float[3])),
                                Optional.of(new SoloHead.Boxes<>(
                                        graph.constant(new Tensor(corners, new float[] {0, 0, 0, 0.5f, 0, 3})),
                                        graph.constant(new Tensor(corners, new float[] {2, 3, 2, 3.5f, 2, 6})))),
                                graph.constant(new Tensor(
                                        new long[] {1, 3, 3}, new float[] {1, -1, -1, -1, 1, -1, -1, -1, 1})),
                                graph.constant(new Tensor(new long[] {1, 3, 2, 6}, features))),
                        3);
        graph.output("scores", found.scores(), 1, 3);
        assertThat(run(graph).get(0).values()).containsExactly(new float[] {1, 0.5f, 0}, offset(0.002f));
    }

    /** The boxes of three patches drift along one object, so that only neighbours overlap enough. The fourth is on a weaker object. */
    @Test
    void theBoxesOfALargeObjectLeaveAPlaceForASmallOne() {
        OnnxGraph graph = new OnnxGraph("suppression");
        long[] each = {1, 4, 1};
        long[] corners = {1, 4, 2};
        SoloHead.Output<OnnxGraph.Value> head = new SoloHead.Output<>(
                graph.constant(new Tensor(each, new float[] {20, 3, 2, 0})),
                graph.constant(new Tensor(each, new float[] {20, 20, 20, 20})),
                graph.constant(new Tensor(each, new float[4])),
                Optional.of(new SoloHead.Boxes<>(
                        graph.constant(new Tensor(corners, new float[] {0, 0, 0, 1, 0, 2, 0, 20})),
                        graph.constant(new Tensor(corners, new float[] {2, 10, 2, 11, 2, 12, 2, 22})))),
                graph.constant(new Tensor(each, new float[] {1, 1, 1, -1})),
                graph.constant(new Tensor(new long[] {1, 1, 1, 4}, new float[] {10, 10, 10, -10})));

        graph.output(
                "scores",
                new MaskNms(SoloRecipe.CURRENT.suppression()).export(head, 2).scores(),
                1,
                2);

        assertThat(run(graph).get(0).values()).containsExactly(new float[] {1, 0.5f}, offset(0.002f));
    }
}
