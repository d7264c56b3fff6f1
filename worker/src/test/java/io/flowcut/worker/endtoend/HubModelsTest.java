package io.flowcut.worker.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.models.hub.HubOptions;
import io.flowcut.activities.models.hub.HuggingFaceHub;
import io.flowcut.activities.models.hub.Progress;
import io.flowcut.activities.testing.Golden;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Networks of the Hugging Face hub with their real weights, as users name them. */
@Tag("slow")
public class HubModelsTest {
    private static final int FRAMES = 16;

    @TempDir
    Path folder;

    private void add(String model) {
        add(model, folder);
    }

    public static void add(String model, Path cache) {
        // With the patience that this machine's settings ask for; the command then finds the weights in the hub's
        // cache.
        new HuggingFaceHub(HubOptions.of(System.getenv()))
                .fetch(
                        model,
                        "main",
                        List.of("config.json", "preprocessor_config.json", "model.safetensors"),
                        Progress.NONE);
        Outputs.Run added = Outputs.run(List.of("models", "add", model, "--set", "models.cache=" + cache));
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

    private Outputs.Run detect(Path video, String... more) {
        List<String> arguments = new ArrayList<>(List.of(
                "label",
                video.toString(),
                "--out",
                folder.resolve("out").toString(),
                "--json",
                "--set",
                "models.cache=" + folder,
                "--detector",
                "detr-resnet-50",
                "--start",
                "100f",
                "--end",
                "111f",
                "--region",
                "100,60,540,320",
                "--set",
                "chunk.frames=4"));
        arguments.addAll(List.of(more));
        return Outputs.run(arguments);
    }

    private JsonNode output(String file) throws IOException {
        return Json.COMPACT.readTree(folder.resolve("out").resolve(file).toFile());
    }

    @Test
    void aDetectorLabelsThePeopleOfARangeAndARegionAndAnotherClassListDetectsNothingAgain() throws IOException {
        Path video = Golden.shared().resolve("data/street/Videos/TUD-Stadtmitte.mp4");
        assertThat(detect(video).err()).contains("flowcut models add facebook/detr-resnet-50");
        add("facebook/detr-resnet-50");
        assertThat(detect(video).err()).contains("flowcut models add facebook/sam2.1-hiera-tiny");
        add("facebook/sam2.1-hiera-tiny");
        assertThat(detect(video, "--classes", "persons").err())
                .contains("does not know \"persons\"", "classes are person, ");

        Outputs.Run run = detect(video, "--classes", "car,person");

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.err()).doesNotContain("count as background");
        assertThat(run.json().get("labelledBy").asText()).isEqualTo("detector detr-resnet-50");
        assertThat(output("run.json").get("models").findValuesAsText("name"))
                .containsExactly("detr-resnet-50", "sam2.1-hiera-tiny");
        JsonNode labels = output("annotations.json");
        assertThat(labels.get("categories").findValuesAsText("name")).containsExactly("car", "person");
        // The ground truth has six people there.
        assertThat(labels.get("annotations")).hasSizeBetween(5, 7).allSatisfy(track -> {
            assertThat(track.get("category_id").asInt()).isEqualTo(2);
            assertThat(track.get("areas").get(99).asInt()).isZero();
            assertThat(track.get("areas").get(103).asInt()).isPositive();
            assertThat(track.get("bboxes").get(103).get(0).asInt()).isGreaterThanOrEqualTo(100);
        });

        Outputs.Run again = detect(video, "--replace", "--classes", "airplane", "--set", "detector.minScore=0.99");

        assertThat(again.json().get("tracks").asInt()).isZero();
        assertThat(output("run.json").get("steps"))
                .filteredOn(step -> step.get("step").asText().equals("detect"))
                .singleElement()
                .satisfies(step -> assertThat(step.get("reused").asInt()).isEqualTo(11));

        Outputs.Run both = detect(video, "--set", "detector.withMotion=true");

        assertThat(both.exitCode()).as(both.err()).isZero();
        assertThat(both.json().get("labelledBy").asText()).isEqualTo("detector detr-resnet-50 and flowcut");
        assertThat(both.json().at("/classes/tracks/person").asInt()).isBetween(5, 7);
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
