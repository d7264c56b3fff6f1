package io.flowcut.activities.models.store.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.models.architecture.Finding;
import io.flowcut.activities.models.python.Interpreter;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.testing.ExportedModels;
import io.flowcut.workflows.config.FeaturesConfig;
import io.flowcut.workflows.config.FlowConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Networks of small_networks.py, which give real flow and features, and some that make the usual mistakes. */
@Tag("slow")
class ModelTrialTest {
    private static final String SYMMETRIC = "\"mean\": [0.5, 0.5, 0.5], \"std\": [0.5, 0.5, 0.5]";
    private static final String LEVELS = "\"std\": [0.004, 0.004, 0.004]";

    @TempDir
    Path folder;

    /** What is found of a network whose card says how images go in. */
    private Finding measure(String network, String kind, String input) throws IOException {
        Path model = Files.copy(
                ExportedModels.of("small", "small_networks.py").resolve(network + ".pt"), folder.resolve("model.pt"));
        String card = "{\"name\": \"it\", \"file\": \"model.pt\", " + kind + ", " + input + "}";
        Files.write(
                folder.resolve(ModelFolder.CARD),
                ModelCard.read(card.getBytes(StandardCharsets.UTF_8), "card")
                        .as("it", Sha256.of(model), false)
                        .json());
        return new ModelTrial(
                        "cpu",
                        new FlowConfig("dis", 1, 256),
                        new FeaturesConfig("motion", "auto", /* flowImage= */ false),
                        Interpreter.DEFAULT)
                .measure(ModelFolder.open(folder));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "matching|true|flow right within 0.",
                "backwards|false|: it leads from the second image to the first",
                "exchanged|false|: it gives y before x",
                "eighths|false|: its vectors are not in pixels but 0.125 (x) and 0.125 (y) times as long",
                "wide-only|false|: it is right on images of 256x144 and not on others; if it accepts only one image size",
                "blue-first|false|: it expects BGR",
            })
    void mistakesOfFlowAreNamed(String network, boolean right, String text) throws IOException {
        Finding finding = measure(network, "\"kind\": \"flow\"", SYMMETRIC);
        assertThat(finding.text()).contains(text);
        assertThat(finding.isRight()).isEqualTo(right);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "matching|\"kind\": \"flow\"|: it is right with images from -1 to 1, so its card must say \"mean\": [0.5,",
                "patches|\"kind\": \"features\", \"patch\": 8, \"dimension\": 32|hardly more alike than distant ones"
            })
    void aWrongNormalisationIsNamedWithTheRightOne(String network, String kind, String text) throws IOException {
        Finding wrong = measure(network, kind, LEVELS);
        assertThat(wrong.text()).contains(text);
        assertThat(wrong.isRight()).isFalse();
        assertThat(wrong.remedy()).isPresent();
        Files.delete(folder.resolve("model.pt"));
        assertThat(measure(network, kind, SYMMETRIC).isRight()).isTrue();
    }
}
