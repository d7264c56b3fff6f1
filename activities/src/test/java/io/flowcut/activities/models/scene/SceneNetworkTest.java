package io.flowcut.activities.models.scene;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.offset;

import ai.djl.Device;
import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.types.DataType;
import com.google.common.collect.Maps;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.architecture.Texture;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.OnnxGraph;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.runtime.CudaGraphs;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.runtime.Graph;
import io.flowcut.activities.models.runtime.Network;
import io.flowcut.activities.models.scene.SceneCrops.Crop;
import io.flowcut.activities.models.trained.WholeFrame;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.workflows.video.Box;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SceneNetworkTest {
    private static final int CELLS = 8;

    @TempDir
    Path folder;

    private final NDManager manager = new Engines(1).load(Engines.PYTORCH).newBaseManager(Device.cpu());
    private final Pass pass = new Pass(manager, DataType.FLOAT32);

    @AfterEach
    void close() {
        manager.close();
    }

    private List<Tensor> run(byte[] input, long... shape) {
        try (Network<Graph> network = Runtimes.CPU.network("test", folder.resolve("model.onnx"))) {
            return network.run("a test", graph -> graph.run(input, shape));
        }
    }

    @Test
    void theExportedNetworkComputesWhatTheTrainedOneDoes() {
        SceneNetwork network = new SceneNetwork(4, 2);
        network.start(manager, 5);
        Tensor images = new Tensor(
                new long[] {2, 32, 48, 3}, Layer.Start.normal(1).values(new SplittableRandom(1), 2 * 32 * 48 * 3));
        network.apply(pass, pass.constant(images), 0.9f);
        OnnxGraph graph = new OnnxGraph("scene");
        graph.bytesInput("unused", 1);
        graph.output(
                "all",
                network.export(graph.constant(images).transpose(0, 3, 1, 2)).transpose(0, 2, 3, 1),
                2,
                16,
                24,
                5);
        graph.write(folder.resolve("model.onnx"));
        assertThat(run(new byte[1], 1).get(0).values())
                .containsExactly(network.apply(pass, pass.constant(images), 0).toFloatArray(), offset(1e-3f));
    }

    @Test
    void theGraphTakesFramesOfAnySize() {
        SceneNetwork network = new SceneNetwork(4, 2);
        network.start(manager, 5);
        new SceneGraph(network, new SceneView(0.4, new float[3], 50, 4), List.of("a", "b"), 1000)
                .write(folder.resolve("model.onnx"));
        assertThat(run(new byte[2 * 45 * 101 * 3], 2, 45, 101, 3))
                .hasToString("[[2, 1000], [2, 18, 40], [2, 1000, 2]]");
        assertThat(run(new byte[3], 1, 1, 1, 3)).hasToString("[[1, 1000], [1, 2, 2], [1, 1000, 2]]");
    }

    @Test
    void forAGpuItHasAKernelForEachNode() throws IOException {
        SceneNetwork network = new SceneNetwork(4, 1);
        network.start(manager, 5);
        new SceneGraph(network, new SceneView(0.4, new float[3], 50, 4), List.of("a"), 10)
                .write(folder.resolve("model.onnx"));
        byte[] pixels = new Texture(100, 50).part(0, 0, 100, 50, false).pixels();
        assertThat(CudaGraphs.run(
                                CudaGraphs.rewritten(folder.resolve("model.onnx")),
                                graph -> graph.run(pixels, 1, 50, 100, 3))
                        .get(0)
                        .values())
                .containsExactly(run(pixels, 1, 50, 100, 3).get(0).values(), offset(1e-3f));
    }

    @Test
    void labelsBecomeDisjointMasksOfAnySizeWithoutTheUnsureOnes() {
        List<Tensor> outputs = List.of(
                new Tensor(new long[] {1, 4}, new float[] {0.9f, 0.8f, 0.1f, 0}),
                new Tensor(new long[] {1, 1, 4}, new float[] {2, 1, 0, 3}));
        assertThat(Maps.transformValues(LabelMasks.of(outputs, 0, 0.3, 16, 4), FrameObject::mask))
                .isEqualTo(Map.of(0, Rle.ofBox(new Box(4, 0, 4, 4), 16, 4), 1, Rle.ofBox(new Box(0, 0, 4, 4), 16, 4)));
    }

    /** The terms for an object of 4x4 cells in a corner that is predicted exactly, and for a logit in the other cells. */
    private float[] loss(int rest, float logit) {
        int side = CELLS * SceneNetwork.STRIDE;
        int[] owners = new int[side * side];
        Arrays.setAll(owners, i -> i % side < side / 2 && i / side < side / 2 ? 1 : rest);
        float[] output = new float[4 * CELLS * CELLS];
        for (int y = 0, at = 0; y < CELLS; y++) {
            for (int x = 0; x < CELLS; x++, at += 4) {
                output[at] = x < 4 && y < 4 ? 12 : logit;
                output[at + 1] = (1.5f - y) / SceneNetwork.OFFSET_UNIT;
                output[at + 2] = (1.5f - x) / SceneNetwork.OFFSET_UNIT;
            }
        }
        Crop crop = new Crop(side, side, new float[0], owners, List.of(0));
        return SceneLoss.of(pass, pass.constant(output, 1, CELLS, CELLS, 4), List.of(crop))
                .layers()
                .toFloatArray();
    }

    @Test
    void aRightPredictionHasAlmostNoLoss() {
        assertThat(loss(SceneImage.BACKGROUND, -12)).containsExactly(new float[3], offset(0.06f));
    }

    @Test
    void aPredictionHasASmallLossInUnlabelledRegionsAndNoneInIgnoredOnes() {
        float wrong = loss(SceneImage.BACKGROUND, 4)[1];
        assertThat(loss(SceneImage.UNLABELLED, 4)[1]).isBetween(wrong / 50, wrong / 10);
        assertThat(loss(SceneImage.IGNORED, 4)[1]).isLessThan(1e-3f);
    }

    @Test
    void theScaleFollowsTheObjectsAndNotTheFrame() {
        for (int width : new int[] {400, 4000}) {
            FrameObject object = new FrameObject(Rle.ofBox(new Box(0, 0, 128, 128), width, 300), 1);
            WholeFrame frame = new WholeFrame(
                    "",
                    width,
                    300,
                    List.of(object),
                    true,
                    List.of(),
                    List.of(),
                    Optional.empty(),
                    () -> new RgbImage(1, 1, new byte[3]));
            assertThat(SceneView.scale(List.of(frame), 32)).isEqualTo(0.25);
        }
    }

    @Test
    void aDoubtfulMaskIsNoBackgroundEvenBesideAnObjectInACompleteFrame() {
        FrameObject object = new FrameObject(Rle.ofBox(new Box(4, 4, 8, 8), 64, 32), 0.9).with(null, "object", null);
        List<Rle> doubtful = List.of(Rle.ofBox(new Box(12, 4, 8, 8), 64, 32));
        WholeFrame frame = new WholeFrame(
                "",
                64,
                32,
                List.of(object),
                true,
                List.of(),
                doubtful,
                Optional.empty(),
                () -> new RgbImage(1, 1, new byte[3]));

        SceneImage image = SceneImage.of(frame, 1, List.of("object"));

        assertThat(List.of(image.owner(11, 8), image.owner(12, 8), image.owner(60, 8)))
                .containsExactly(1, (int) SceneImage.DOUBTFUL, (int) SceneImage.BACKGROUND);
    }
}
