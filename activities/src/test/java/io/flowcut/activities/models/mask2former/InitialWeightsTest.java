package io.flowcut.activities.models.mask2former;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.types.DataType;
import com.google.common.primitives.Bytes;
import com.google.common.primitives.Floats;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.layers.WeightsFile;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.store.TransformersConfig;
import io.flowcut.activities.models.trained.ClipFrames;
import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.models.trained.ClipSource.TrainingClip;
import io.flowcut.activities.testing.ExportedModels;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.activities.training.TorchGolden;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.config.Settings;
import java.nio.FloatBuffer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Against a Mask2Former of transformers with random weights, at the size of the preset r50: see pretrained/mask2former.py. */
@Tag("slow")
@Tag("extended")
class InitialWeightsTest {

    private static final NetworkConfig R50 = new NetworkConfig(
            "resnet50",
            "given",
            64,
            96,
            256,
            8,
            100,
            9,
            2048,
            true,
            6,
            false,
            false,
            false,
            "",
            0,
            /* published= */ false,
            /* open= */ false);

    private static Path reference;
    private static Path converted;
    private static InitialWeights whole;

    @BeforeAll
    static void convert() throws Exception {
        reference = ExportedModels.ofMakersTools(ExportedModels.makersPython(), "pretrained/mask2former.py");
        converted = ExportedModels.beside(
                "converted-" + reference.getFileName(),
                "r50",
                "convert_mask2former.py",
                reference.resolve("checkpoint.pth").toString(),
                "--learned-from=noise",
                "--out");
        whole = InitialWeights.find("r50", new ModelCache(converted));
    }

    private static VideoMaskNetwork load(InitialWeights weights, NDManager manager) {
        VideoMaskNetwork network = new VideoMaskNetwork(weights.adapt(R50));
        network.allocate(manager);
        weights.loadInto(network);
        return network;
    }

    @Test
    void aConvertedMask2FormerGivesTheClassesAndMasksOfTransformers() {
        Map<String, Tensor> expected = WeightsFile.read(reference.resolve("expected.safetensors"));
        ClipInput.Values frame =
                new ClipInput.Values(1, 1, expected.get("image"), new Tensor(new long[] {0}, new float[0]));
        try (NDManager manager = Runtimes.pyTorch().newManager()) {
            VideoMaskNetwork network = load(whole, manager);

            Map<String, float[]> found = Pass.infer(manager, pass -> {
                VideoMaskNetwork.NetworkOutput output = network.predict(pass, frame);
                return Map.of(
                        "classes",
                        output.classLogits().get(R50.layers()).toFloatArray(),
                        "masks",
                        output.maskLogits().get(R50.layers()).toFloatArray());
            });

            found.forEach((name, values) -> {
                float[] wanted = expected.get(name).values();
                assertThat(values).hasSameSizeAs(wanted);
                double error = IntStream.range(0, values.length)
                        .mapToDouble(i -> Math.abs(values[i] - wanted[i]))
                        .max()
                        .orElseThrow();
                assertThat(error).as(name).isLessThan(1e-4 * (Floats.max(wanted) - Floats.min(wanted)));
            });
        }
        assertThat(whole.description()).isEqualTo("checkpoint.pth; learned from noise");
    }

    @Test
    void aResNetOfTheHubGivesTheSameBackboneAndSaysThatItLearnedFromPeople() {
        Path file = reference.resolve("resnet/model.safetensors");
        InitialWeights resnet = new InitialWeights(file, TransformersConfig.beside(file), "hub");
        try (NDManager manager = Runtimes.pyTorch().newManager()) {
            Map<String, NDArray> expected = load(whole, manager).pretrainedArrays();

            assertThat(load(resnet, manager).pretrainedArrays())
                    .hasSize(265)
                    .allSatisfy((name, array) -> assertThat(array.contentEquals(expected.get(name)))
                            .as(name)
                            .isTrue());
        }
        assertThat(resnet.adapt(R50)).isEqualTo(R50);
        assertThat(resnet.description()).isEqualTo("hub; learned from human annotation: images in 3 classes");
    }

    @Test
    void weightsThatAreMissingOrDoNotFitAreRefusedWithTheRemedy() {
        assertThatThrownBy(() -> InitialWeights.find("microsoft/resnet-50", new ModelCache(converted)))
                .hasMessageContaining("flowcut models add microsoft/resnet-50");
        assertThatThrownBy(() -> whole.adapt(Settings.with(R50, Map.of("backbone", "tiny"))))
                .hasMessageContaining("has a resnet50, but network.backbone is tiny");
        assertThatThrownBy(() -> whole.adapt(Settings.with(R50, Map.of("deformable", false))))
                .hasMessageContaining("needs --preset r50");
        assertThatThrownBy(() -> whole.check(Settings.with(R50, Map.of("queries", 50))))
                .hasMessageContaining("have the shape [100, 256], not [50, 256]");
        whole.check(R50);
    }

    @Test
    void thePublishedLossAndItsGradientsAreThoseOfTransformersOnTheSamePoints() {
        Map<String, Tensor> expected = WeightsFile.read(reference.resolve("expected.safetensors"));
        ClipInput.Values frame =
                new ClipInput.Values(1, 1, expected.get("image"), new Tensor(new long[] {0}, new float[0]));
        TrainingClip clip = new TrainingClip(
                1,
                64,
                96,
                new ClipFrames(new byte[3 * 64 * 96], new byte[0]),
                Collections.nCopies(2, new ClipSource.ObjectLabel("any", 1)),
                Bytes.toArray(Floats.asList(expected.get("truth").values())),
                false);
        FloatBuffer points = FloatBuffer.wrap(expected.get("points").values());
        // A random float is the upper 24 bits of a random long.
        RandomGenerator recorded = () -> (long) (points.get() * 0x1p24) << 40;
        try (NDManager manager = Runtimes.pyTorch().newManager()) {
            VideoMaskNetwork network = load(whole, manager);
            Map<String, NDArray> compared = network.arrays();
            compared.keySet().retainAll(expected.keySet());
            compared.values().forEach(weight -> weight.setRequiresGradient(true));
            Pass pass = new Pass(manager, DataType.FLOAT32);

            NDArray loss = Pass.withGradients(() -> new SetLoss(256, true)
                    .of(pass, network.predict(pass, frame), List.of(clip), recorded)
                    .total());
            TorchGolden.backward(loss);

            assertThat(points.remaining()).isZero();
            assertThat(loss.getFloat() / expected.get("loss").values()[0]).isCloseTo(1, within(1e-4f));
            assertThat(compared).hasSize(6);
            compared.forEach((name, weight) -> {
                NDArray wanted = pass.constant(expected.get(name));
                assertThat(weight.getGradient()
                                .sub(wanted)
                                .norm()
                                .div(wanted.norm())
                                .getFloat())
                        .as(name)
                        .isLessThan(5e-3f);
            });
        }
    }
}
