package io.flowcut.activities.models.dino;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.google.common.io.Resources;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.layers.WeightsFile;
import io.flowcut.activities.testing.Runtimes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The expected keys are those of transformers: see pretrained/dino.py. */
class DinoNetworkTest {

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({"ViTModel, ''", "ViTForImageClassification, vit."})
    void itGivesTheKeysOfTheLastBlockWithOrWithoutAClassifier(String architecture, String prefix) throws Exception {
        Path golden =
                Path.of(Resources.getResource("pretrained/dino.safetensors").toURI());
        Map<String, Tensor> arrays = WeightsFile.read(golden);
        Path weights = folder.resolve("model.safetensors");
        WeightsFile.write(weights, arrays.keySet().stream().collect(Collectors.toMap(prefix::concat, arrays::get)));
        Path config = Files.writeString(
                folder.resolve("config.json"),
                Files.readString(golden.resolveSibling("dino.json")).replace("ViTModel", architecture));

        assertThat(Architectures.of(config)).isSameAs(DinoNetwork.ARCHITECTURE);
        try (DinoNetwork network = new DinoNetwork(Runtimes.pyTorch().newManager(), weights)) {
            Tensor found = network.run(List.of(arrays.get("images"))).get(0);

            assertThat(found.shape()).isEqualTo(arrays.get("expected").shape());
            assertThat(found.values()).containsExactly(arrays.get("expected").values(), within(1e-4f));
        }
    }
}
