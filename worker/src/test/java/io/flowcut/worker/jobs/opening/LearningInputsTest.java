package io.flowcut.worker.jobs.opening;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.corrections.CvatImport;
import io.flowcut.activities.testing.TestData;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.demo.DemoClip;
import io.flowcut.worker.demo.GeneratedOutput;
import io.flowcut.worker.demo.GeneratedVideos;
import io.flowcut.worker.edits.CorrectionImport;
import io.flowcut.worker.jobs.inputs.Preparation;
import io.flowcut.worker.output.Output;
import io.flowcut.workflows.api.LabelRequest;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.video.VideoSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LearningInputsTest {
    private static final String VIDEO = "seed5-00000";

    private final List<String> notes = new ArrayList<>();

    @TempDir
    Path folder;

    private FlowCutConfig config(String... settings) {
        List<String> all = new ArrayList<>(List.of(settings));
        all.add("storage.scratch=" + folder.resolve("scratch"));
        return new ConfigLoader(Map.of()).load(Optional.empty(), all);
    }

    /** An output whose one video has the same name whatever its length. */
    private Path output(String name, int frames, FlowCutConfig settings) {
        var clips = new GeneratedVideos.Clips(
                5, 1, 1, 1, new DemoClip.Options(0, frames, 1, 64, 64), GeneratedVideos.Kind.SHAPES);
        new GeneratedOutput(done -> {}).run(clips, folder.resolve(name), name, settings, /* replace= */ false);
        return folder.resolve(name);
    }

    private void correct(Path output, String name) throws IOException {
        int frames = summary(output).at("/videos/0/frames").asInt();
        Path file = Files.writeString(folder.resolve(VIDEO + ".xml"), """
            <annotations><meta><task><name>%s</name><size>%d</size></task></meta>
            <track label="%s"><box frame="0" xtl="1" ytl="1" xbr="9" ybr="9"/></track></annotations>""".formatted(VIDEO, frames, name));
        try (Storage storage = Output.openStorage(config(), output.toString())) {
            new CorrectionImport(config(), output.toString())
                    .run(new CvatImport(file).with(CvatImport.Option.CLASSES, true), Optional.empty(), storage);
        }
    }

    private static ObjectNode summary(Path output) throws IOException {
        return (ObjectNode)
                Json.COMPACT.readTree(output.resolve(OutputNames.SUMMARY).toFile());
    }

    /** @param given the labels to learn from */
    private record Opened(DatasetRequest given, List<VideoSource> taught, List<VideoSource> labelled) {}

    private Opened open(List<Path> inputs, Path out, Path from) {
        FlowCutConfig settings = config("prompts.path=" + from, "prompts.learn=true");
        try (Storage storage = new Storage(Output.store(settings.storage(), out.toString()))) {
            // The output may hold the ground truth of generated clips.
            LabelRequest asked = new LabelRequest(
                    inputs.stream().map(Path::toString).toList(),
                    out.toString(),
                    Map.of(),
                    Optional.empty(),
                    /* replace= */ true);
            Preparation preparation = new Preparation(storage, FlowCutConfig.DEFAULT, false, done -> {}, notes::add);
            LearningInputs.Opened found = new LearningInputs(new LabellingOpener(asked, "run", preparation), settings)
                    .open(settings.pipeline());
            Opened opened = new Opened(found.given().request(), new ArrayList<>(), new ArrayList<>());
            Preparation.forEachVideo(storage, found.given().request(), opened.taught()::add);
            Preparation.forEachVideo(storage, found.all().request(), opened.labelled()::add);
            return opened;
        }
    }

    private static Path video(Path output) {
        return output.resolve("frames").resolve(VIDEO);
    }

    /** The classes of the tracks in all files of corrections of an output folder. */
    private static List<String> correctedClasses(Path output) throws IOException {
        List<String> classes = new ArrayList<>();
        try (Stream<Path> files = Files.list(output.resolve(OutputNames.CHECKED))) {
            for (Path file : files.toList()) {
                classes.addAll(Json.COMPACT.readTree(file.toFile()).findValuesAsText("category"));
            }
        }
        return classes;
    }

    @Test
    void twoVideosOfOneNameKeepTheirOwnCorrections() throws IOException {
        Path monday = output("monday", 2, config());
        Path tuesday = output("tuesday", 3, config());
        correct(monday, "cat");
        correct(tuesday, "dog");

        assertThat(open(List.of(video(tuesday)), tuesday, monday).taught()).hasSize(2);
        assertThat(correctedClasses(tuesday.resolve(OutputNames.GIVEN))).containsExactlyInAnyOrder("cat", "dog");
        assertThat(correctedClasses(tuesday)).containsExactly("dog");

        // Both are labelled now, the first as a copy. Its corrections are adopted, and follow later ones.
        Path copy = folder.resolve("copy").resolve(VIDEO);
        TestData.copy(video(monday), copy);
        assertThat(open(List.of(video(tuesday), copy), tuesday, monday).taught())
                .hasSize(2);
        assertThat(correctedClasses(tuesday)).containsExactlyInAnyOrder("cat", "dog");
        correct(monday, "lynx");
        open(List.of(video(tuesday), copy), tuesday, monday);
        assertThat(correctedClasses(tuesday)).containsExactlyInAnyOrder("lynx", "dog");
        assertThat(correctedClasses(tuesday.resolve(OutputNames.GIVEN))).containsExactlyInAnyOrder("lynx", "dog");
    }

    @Test
    void thePromptsOfAnOutputStayWithItsVideoAndNotWithAnotherOfThatName() {
        Path monday = output("monday", 2, config("prompts.path=" + folder.resolve("monday/annotations.json")));
        Path tuesday = output("tuesday", 3, config());

        Opened opened = open(List.of(video(tuesday)), folder.resolve("out"), monday);

        assertThat(opened.labelled())
                .singleElement()
                .matches(video -> video.prompts().isEmpty());
        assertThat(opened.taught())
                .singleElement()
                .matches(video -> video.prompts().isPresent() && video.uri().contains("monday"));
    }

    @Test
    void promptsThatAnOutputNamesByARelativePathAreFoundFromAnyDirectory() throws IOException {
        Path prompts = folder.resolve("seen").resolve(OutputNames.ANNOTATIONS);
        Path seen = output(
                "seen", 2, config("prompts.path=" + Path.of("").toAbsolutePath().relativize(prompts)));
        correct(seen, "cat");
        ObjectNode summary = summary(seen);
        assertThat(summary.get("promptsPath").asText()).isEqualTo(prompts.toString());
        Supplier<String> found = () -> open(List.of(video(seen)), folder.resolve("out"), seen)
                .given()
                .config()
                .prompts()
                .path();

        // As it is in another directory.
        summary.withObject("/config/prompts").put("path", "first.json");
        Files.write(seen.resolve(OutputNames.SUMMARY), Json.bytes(summary));
        assertThat(found.get()).isEqualTo(prompts.toString());

        // As release 0.3.0 wrote it.
        summary.remove("promptsPath");
        Files.write(seen.resolve(OutputNames.SUMMARY), Json.bytes(summary));
        Path place = Files.write(
                seen.resolve(".flowcut/prompts-place.json"), Json.bytes(Map.of("first.json", prompts.toString())));
        Files.setLastModifiedTime(
                place, FileTime.from(Instant.parse(summary.get("startedAt").asText())));
        assertThat(found.get()).isEqualTo(prompts.toString());
        assertThat(notes).noneMatch(note -> note.contains("is not here"));

        // A copy of that folder has another time, as has the file of a later job.
        Files.setLastModifiedTime(place, FileTime.from(Instant.now().plusSeconds(60)));
        assertThat(found.get()).isEqualTo(prompts.toString());
        assertThat(notes).anyMatch(note -> note.startsWith("first.json is not here; taking " + prompts));
    }
}
