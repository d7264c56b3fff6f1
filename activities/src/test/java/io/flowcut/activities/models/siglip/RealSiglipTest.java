package io.flowcut.activities.models.siglip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.offset;

import io.flowcut.activities.models.hub.HubOptions;
import io.flowcut.activities.models.hub.HuggingFaceHub;
import io.flowcut.activities.models.hub.Progress;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.layers.WeightsFile;
import io.flowcut.activities.models.runtime.ComputeDevice;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.runtime.Placement;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The network as its authors published it, against what {@code tools/models/siglip_reference.py} computed with {@code transformers}. */
@Tag("slow")
@Tag("extended")
class RealSiglipTest {

    private static Siglip siglip;
    private static Map<String, Tensor> expected;

    @BeforeAll
    static void load() throws URISyntaxException {
        Path weights = new HuggingFaceHub(HubOptions.of(System.getenv()))
                .fetch(
                        "google/siglip2-base-patch16-224",
                        "main",
                        List.of("config.json", "tokenizer.json", "model.safetensors"),
                        Progress.NONE)
                .file("model.safetensors");
        siglip = new Siglip(weights, new Placement(new Engines(0), Engines.PYTORCH, ComputeDevice.CPU, 1));
        expected = WeightsFile.read(Path.of(RealSiglipTest.class
                .getResource("/pretrained/siglip2-embeddings.safetensors")
                .toURI()));
    }

    @AfterAll
    static void unload() {
        siglip.close();
    }

    @Test
    void phrasesOfAnyScriptAndLengthGetTheEmbeddingsOfTransformers() {
        List<String> phrases = List.of(
                "a photo of a dog.", "A Photo of a Straßenbahn.", "一只猫 🐈", "a very ".repeat(40) + "long phrase");

        List<float[]> found = siglip.embedPhrases(phrases);

        for (int i = 0; i < phrases.size(); i++) {
            assertThat(found.get(i))
                    .as(phrases.get(i))
                    .containsExactly(expected.get("phrase " + i).values(), offset(2e-4f));
        }
        assertThat(siglip.logitScale()).isCloseTo(expected.get("scale").values()[0], offset(1e-3));
    }

    @Test
    void anImageGetsTheEmbeddingOfTransformersWholeAndWhenItsPatchesAreWeighted() {
        int size = 3 * 224 * 224;
        float[] pixels = new float[2 * size];
        for (int i = 0; i < pixels.length; i++) {
            pixels[i] = (float) Math.sin(i % size * (i % 224) * 1e-4);
        }
        int patches = siglip.grid() * siglip.grid();
        float[] weights = new float[2 * patches];
        Arrays.fill(weights, 1);
        Arrays.fill(weights, patches + 50, weights.length, 0.02f);

        List<float[]> found = siglip.embedImages(List.of(
                        new Siglip.Images(new Tensor(new long[] {2, 3, 224, 224}, pixels), weights)))
                .get(0);

        assertThat(found.get(0)).containsExactly(expected.get("image").values(), offset(2e-4f));
        assertThat(found.get(1)).containsExactly(expected.get("part").values(), offset(2e-4f));
    }
}
