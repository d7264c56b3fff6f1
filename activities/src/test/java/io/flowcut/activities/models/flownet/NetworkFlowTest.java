package io.flowcut.activities.models.flownet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.ImagePair;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.runtime.Graph;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.runtime.Network;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.activities.testing.TestData;
import io.flowcut.activities.testing.TinyModels;
import io.flowcut.workflows.config.FlowConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NetworkFlowTest {
    private static final float TOLERANCE = 1e-4f;

    @TempDir
    Path root;

    private final Random random = new Random(1);

    private RgbImage image(int width, int height) {
        byte[] pixels = new byte[3 * width * height];
        random.nextBytes(pixels);
        return new RgbImage(width, height, pixels);
    }

    private NetworkFlow flow(ModelRuntime runtime, String model, int maxSide) {
        return new NetworkFlow(
                new FlowConfig(model, 1, maxSide),
                Architectures.open(runtime, model, ModelCard.Kind.FLOW, Graph.class));
    }

    private ModelRuntime runtime() {
        return new ModelRuntime(TinyModels.create(root), "auto", 0);
    }

    /** What the network itself makes of one image pair whose sides are multiples of 8, in [-1, 1]. */
    private static Tensor expected(RgbImage from, RgbImage to) {
        try (Network<Graph> network = Runtimes.graph(TestData.golden("raft"), Engines.PYTORCH)) {
            return Runtimes.run(network, List.of(symmetric(from), symmetric(to)));
        }
    }

    private static Tensor symmetric(RgbImage image) {
        int pixels = image.width() * image.height();
        float[] values = new float[3 * pixels];
        for (int i = 0; i < pixels; i++) {
            for (int channel = 0; channel < 3; channel++) {
                values[channel * pixels + i] = (image.pixels()[3 * i + channel] & 0xff) / 127.5f - 1;
            }
        }
        return new Tensor(new long[] {1, 3, image.height(), image.width()}, values);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "raft-onnx"})
    void estimatesWhatTheNetworkSays(String model) {
        List<ImagePair> pairs =
                List.of(new ImagePair(image(96, 64), image(96, 64)), new ImagePair(image(96, 64), image(96, 64)));
        try (ModelRuntime runtime = runtime();
                NetworkFlow flow = flow(runtime, model, 854)) {
            List<FlowField> fields = flow.estimateAll(pairs);
            assertThat(fields).hasSize(2);
            for (int i = 0; i < 2; i++) {
                Tensor expected = expected(pairs.get(i).from(), pairs.get(i).to());
                FlowField field = fields.get(i);
                assertThat(field.width()).isEqualTo(96);
                assertThat(field.height()).isEqualTo(64);
                for (int pixel = 0; pixel < 96 * 64; pixel++) {
                    assertThat(field.vectors()[2 * pixel]).isCloseTo(expected.values()[pixel], within(TOLERANCE));
                    assertThat(field.vectors()[2 * pixel + 1])
                            .isCloseTo(expected.values()[96 * 64 + pixel], within(TOLERANCE));
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"97, 65, 854, 97, 65", "200, 100, 100, 100, 50", "9, 9, 854, 9, 9", "50, 200, 80, 20, 80"})
    void takesImagesOfAnySize(int width, int height, int maxSide, int fieldWidth, int fieldHeight) {
        try (ModelRuntime runtime = runtime();
                NetworkFlow flow = flow(runtime, "raft", Math.max(64, maxSide))) {
            FlowField field = flow.estimate(image(width, height), image(width, height));
            assertThat(field.width()).isEqualTo(fieldWidth);
            assertThat(field.height()).isEqualTo(fieldHeight);
            for (float value : field.vectors()) {
                assertThat(value).isFinite();
            }
        }
    }

    /** The cells of a pair are those of its padded images. Without the padding, one more pair would seem to fit in the last three cases. */
    @ParameterizedTest
    @CsvSource({
        "854, 480, 8, 6420",
        "1920, 1080, 8, 32400",
        "513, 505, 8, 4160",
        "2048, 64, 8, 4096",
        "854, 480, 64, 7168"
    })
    void aBatchHasAsManyPairsAsCudnnCanSample(int width, int height, int multiple, int cells) {
        int pairs = NetworkFlow.largestBatch(new FrameSize(width, height), multiple);

        assertThat(pairs * cells).isBetween(65_536 - cells, 65_535);
    }

    @Test
    void aBatchHasFromOneToSixteenPairs() {
        assertThat(NetworkFlow.largestBatch(new FrameSize(432, 243), 8)).isEqualTo(16);
        assertThat(NetworkFlow.largestBatch(new FrameSize(3840, 2160), 8)).isEqualTo(1);
    }

    @Test
    void identityChangesWithTheModelAndTheSize() {
        try (ModelRuntime runtime = runtime();
                NetworkFlow flow = flow(runtime, "raft", 854);
                NetworkFlow same = flow(runtime, root.resolve("raft").toString(), 854);
                NetworkFlow smaller = flow(runtime, "raft", 853);
                NetworkFlow other = flow(runtime, "raft-onnx", 854)) {
            assertThat(flow.identity()).isEqualTo(same.identity());
            assertThat(List.of(smaller.identity(), other.identity())).doesNotContain(flow.identity());
        }
    }
}
