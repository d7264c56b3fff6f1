package io.flowcut.worker.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.models.hub.HubOptions;
import io.flowcut.activities.models.hub.HuggingFaceHub;
import io.flowcut.activities.models.hub.Progress;
import io.flowcut.activities.storage.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Networks of the Hugging Face hub with their real weights, as users name them. */
@Tag("slow")
class HubModelsTest {
    private static final int FRAMES = 16;

    @TempDir
    Path folder;

    private void add(String model) {
        // With the patience that this machine's settings ask for; the command then finds the weights in the hub's
        // cache.
        new HuggingFaceHub(HubOptions.of(System.getenv()))
                .fetch(
                        model,
                        "main",
                        List.of("config.json", "preprocessor_config.json", "model.safetensors"),
                        Progress.NONE);
        Outputs.Run added = Outputs.run(List.of("models", "add", model, "--set", "models.cache=" + folder));
        assertThat(added.exitCode()).as(added.err()).isZero();
    }

    private Outputs.Run label(String setting) {
        Outputs.Run run = Outputs.label(
                Outputs.clip(folder.resolve("clip"), FRAMES),
                folder.resolve("out"),
                "--set",
                "models.cache=" + folder,
                "--set",
                "features.size=auto",
                "--set",
                setting);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run;
    }

    @Test
    void cutsByDinov2FindMasksInMostFramesWithTheDefaultSettings() throws IOException {
        add("facebook/dinov2-small");
        Outputs.Run run = label("features.model=dinov2-small");
        assertThat(run.json().get("masks").asInt()).isGreaterThan(FRAMES / 2);
        assertThat(run.json().get("warnings").toString()).doesNotContain("no mask");
    }

    @Test
    void outlinesBySamAreSaidToBeSoAndAreDrawnOnce() throws IOException {
        Outputs.Run missing = Outputs.label(
                Outputs.clip(folder.resolve("clip"), FRAMES),
                folder.resolve("out"),
                "--preset",
                "best",
                "--set",
                "models.cache=" + folder);
        assertThat(missing.exitCode()).isEqualTo(1);
        assertThat(missing.err()).contains("flowcut models add facebook/sam2.1-hiera-tiny");

        add("facebook/sam2.1-hiera-tiny");
        Outputs.Run run = label("outline.model=sam2.1-hiera-tiny");
        assertThat(run.json().get("tracks").asInt()).isPositive();
        assertThat(run.json().get("labelledBy").asText()).isEqualTo("flowcut, outlines by sam2.1-hiera-tiny");

        label("outline.model=sam2.1-hiera-tiny");
        assertThat(Json.COMPACT
                        .readTree(folder.resolve("out/run.json").toFile())
                        .get("steps"))
                .filteredOn(step -> step.get("step").asText().equals("crf"))
                .singleElement()
                .satisfies(step -> assertThat(step.get("reused").asInt()).isEqualTo(FRAMES));
    }
}
