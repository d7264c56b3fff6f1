package io.flowcut.activities.models.mask2former;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import ai.djl.ndarray.NDManager;
import com.google.common.io.Resources;
import com.google.common.primitives.Bytes;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.layers.WeightsFile;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.models.trained.ClipFrames;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.activities.models.trained.Resampler;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.workflows.config.NetworkConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The Python module that a Mask2Former brings for MLflow computes what FlowCut does, in the environment that serves models. */
@Tag("slow")
class PythonLoaderTest {
    private static final int WIDTH = 144;
    private static final int HEIGHT = 96;
    private static final String SCRIPT = """
            import numpy as np, flowcut_mask2former
            from safetensors.numpy import save_file
            frames = np.fromfile("frames", np.uint8).reshape(2, %d, %d, 3)
            found = flowcut_mask2former._load_pyfunc(".").predict(frames)
            save_file({name: np.ascontiguousarray(values) for name, values in found.items()}, "found")
            """.formatted(HEIGHT, WIDTH);

    @TempDir
    Path folder;

    /** Flow and descriptors depend on the builds of OpenCV and ONNX Runtime, so networks that see them agree less closely. */
    static Stream<Arguments> networks() {
        return Stream.of(
                Arguments.of(
                        new NetworkConfig(
                                "tiny",
                                "",
                                64,
                                96,
                                32,
                                4,
                                6,
                                3,
                                48,
                                false,
                                2,
                                true,
                                true,
                                true,
                                "",
                                0,
                                /* published= */ false,
                                /* open= */ false),
                        0.04),
                Arguments.of(
                        new NetworkConfig(
                                "resnet50",
                                "given",
                                64,
                                96,
                                32,
                                4,
                                6,
                                4,
                                48,
                                true,
                                2,
                                false,
                                false,
                                false,
                                "",
                                0,
                                /* published= */ false,
                                /* open= */ false),
                        0.001),
                Arguments.of(
                        new NetworkConfig(
                                "tiny",
                                "",
                                64,
                                96,
                                32,
                                4,
                                6,
                                4,
                                48,
                                true,
                                2,
                                false,
                                false,
                                false,
                                "",
                                0,
                                true,
                                /* open= */ false),
                        0.001));
    }

    @ParameterizedTest
    @MethodSource("networks")
    void itGivesTheScoresAndMasksOfTheNetworkInJava(NetworkConfig network, double tolerance) throws Exception {
        String mlflow = System.getenv("MLFLOW_BIN");
        assumeTrue(mlflow != null || "1".equals(System.getenv("FLOWCUT_REQUIRE_SERVICES")), "skipped: no MLFLOW_BIN");
        assertThat(mlflow).as("MLFLOW_BIN").isNotNull();
        writeModel(network);
        List<RgbImage> frames = List.of(frame(0), frame(1));

        Map<String, Tensor> found = inPython(Path.of(mlflow).resolveSibling("python"), frames);

        List<ClipObject> expected = inJava(network, frames);
        assertThat(found.get("scores").values()).hasSameSizeAs(expected);
        for (int query = 0; query < expected.size(); query++) {
            assertThat((double) found.get("scores").values()[query])
                    .isCloseTo(expected.get(query).score(), within(tolerance));
            float[] logits = expected.get(query).logits();
            double error = 0;
            double size = 0;
            for (int i = 0; i < logits.length; i++) {
                error += Math.abs(found.get("maskLogits").values()[query * logits.length + i] - logits[i]);
                size += Math.abs(logits[i]);
            }
            assertThat(error / size).isLessThan(tolerance);
        }
    }

    /** With noise on all weights, since many start as 0 or 1 and would hide a mistake. */
    private void writeModel(NetworkConfig config) {
        Path file = folder.resolve(ModelDescription.WEIGHTS);
        try (NDManager manager = Runtimes.pyTorch().newManager()) {
            VideoMaskNetwork network = new VideoMaskNetwork(config);
            network.start(manager, 1);
            WeightsFile.save(file, network.arrays());
        }
        Map<String, Tensor> weights = WeightsFile.read(file);
        weights.forEach((name, weight) -> {
            Random random = new Random(name.hashCode());
            float[] values = weight.values();
            for (int i = 0; weight.shape().length < 4 && i < values.length; i++) {
                values[i] += 0.2f * (random.nextFloat() - 0.5f);
            }
        });
        WeightsFile.write(file, weights);
        Mask2Former.describe(config, 2, 0, 1).write(folder);
    }

    /** A camera pans over a pattern, on which a square moves the other way. */
    private static RgbImage frame(int time) {
        byte[] pixels = new byte[3 * WIDTH * HEIGHT];
        for (int i = 0; i < pixels.length; i++) {
            int x = i / 3 % WIDTH;
            int y = i / 3 / WIDTH;
            boolean square = Math.abs(x - 60 - 3 * time) < 18 && Math.abs(y - 40) < 18;
            double shifted = square ? x - 3 * time : x + 2 * time;
            pixels[i] = (byte) ((square ? 190 : 80) + 30 * Math.sin(shifted / 3.1 + i % 3) + 30 * Math.sin(y / 2.3));
        }
        return new RgbImage(WIDTH, HEIGHT, pixels);
    }

    private List<ClipObject> inJava(NetworkConfig network, List<RgbImage> frames) {
        int width = network.width();
        int height = network.height();
        Stream<byte[]> rgb = frames.stream()
                .map(frame -> Resampler.resize(frame, width, height).pixels());
        Stream<byte[]> descriptors = frames.stream()
                .filter(frame -> network.look())
                .map(frame -> PropagatedFeatures.scaled(Runtimes.OBJECTNESS.descriptors(frame), width, height));
        try (DjlVideoMaskModel model = DjlVideoMaskModel.load(folder, Runtimes.pyTorch())) {
            return model.predict(List.of(new ClipFrames(joined(rgb), joined(descriptors))))
                    .get(0);
        }
    }

    private static byte[] joined(Stream<byte[]> parts) {
        return Bytes.concat(parts.toArray(byte[][]::new));
    }

    private Map<String, Tensor> inPython(Path python, List<RgbImage> frames) throws Exception {
        Files.write(folder.resolve("frames"), joined(frames.stream().map(RgbImage::pixels)));
        Files.write(folder.resolve("objectness.onnx"), ShippedModel.OBJECTNESS.read());
        String module = "flowcut_mask2former.py";
        Files.write(folder.resolve(module), Resources.toByteArray(Resources.getResource("mlflow/" + module)));
        Path log = folder.resolve("log");
        Process process = new ProcessBuilder(python.toString(), "-c", SCRIPT)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        assertThat(process.waitFor()).as(Files.readString(log)).isZero();
        return WeightsFile.read(folder.resolve("found"));
    }
}
