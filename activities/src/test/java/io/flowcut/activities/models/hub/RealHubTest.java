package io.flowcut.activities.models.hub;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The hub itself, and beside us its own Python package, where {@code TORCH_PYTHON} has it. */
@Tag("slow")
class RealHubTest {
    private static final String MODEL = "facebook/dinov2-small";

    @TempDir
    Path folder;

    private Map<String, String> environment(String offline) {
        Map<String, String> environment = new HashMap<>(System.getenv());
        environment.putAll(
                Map.of("HF_HUB_CACHE", folder.toString(), "HF_HUB_OFFLINE", offline, "TRANSFORMERS_OFFLINE", "0"));
        return environment;
    }

    private Path fetch(String file, String offline) {
        return new HuggingFaceHub(HubOptions.of(environment(offline)))
                .fetch(MODEL, "main", List.of(file), Progress.NONE)
                .file(file);
    }

    @Test
    void aModelComesByItsName() throws IOException {
        Path config = fetch("config.json", "0");
        assertThat(Json.COMPACT.readTree(config.toFile()).path("hidden_size").asInt())
                .isEqualTo(384);
    }

    @Test
    void theCacheIsSharedWithPythonInBothDirections() throws Exception {
        String python = System.getenv().getOrDefault("TORCH_PYTHON", "");
        Assumptions.assumeTrue(
                !python.isEmpty() && run(python, "import huggingface_hub", "1").equals(""),
                "skipped: TORCH_PYTHON names no Python that has huggingface_hub");
        Path ours = fetch("config.json", "0");
        assertThat(run(python, download("config.json"), "1")).isEqualTo(ours.toString());
        String theirs = run(python, download("preprocessor_config.json"), "0");
        assertThat(fetch("preprocessor_config.json", "1")).hasToString(theirs).isNotEmptyFile();
    }

    private static String download(String file) {
        return "import huggingface_hub; print(huggingface_hub.hf_hub_download('" + MODEL + "', '" + file + "'))";
    }

    /** What a script prints; "failed" when it fails. */
    private String run(String python, String script, String offline) throws IOException, InterruptedException {
        Path output = Files.createTempFile(folder, "python", ".txt");
        ProcessBuilder builder = new ProcessBuilder(python, "-c", script)
                .redirectOutput(output.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().putAll(environment(offline));
        int status = builder.start().waitFor();
        return status == 0 ? Files.readString(output, StandardCharsets.UTF_8).strip() : "failed";
    }
}
