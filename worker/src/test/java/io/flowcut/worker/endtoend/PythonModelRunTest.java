package io.flowcut.worker.endtoend;

import static io.flowcut.activities.testing.PythonModelFiles.noted;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.testing.PythonModelFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands with a detector in Python, on one machine. */
@Tag("slow")
class PythonModelRunTest {
    private static final int FRAMES = 12;

    @TempDir
    Path folder;

    private Path clip;
    private Path model;
    private Path journal;
    private Path out;
    private String python;

    @BeforeEach
    void prepare() throws IOException {
        python = PythonModelFiles.python();
        clip = Outputs.clip(folder.resolve("clip"), FRAMES);
        journal = folder.resolve("journal");
        model = folder.resolve("mine.py");
        out = folder.resolve("out");
        write("pass");
    }

    private void write(String beforeBatch) throws IOException {
        Files.writeString(model, PythonModelFiles.square(journal, beforeBatch));
    }

    private Outputs.Run run(Object... words) {
        List<String> arguments = new ArrayList<>();
        List.of(words).forEach(word -> arguments.add(word.toString()));
        arguments.addAll(List.of(
                "--set=models.python=" + python,
                "--set=models.cache=" + folder.resolve("models"),
                "--set=storage.scratch=" + folder.resolve("scratch")));
        return Outputs.run(arguments);
    }

    private Outputs.Run label(Object detector, String... more) {
        List<Object> words = new ArrayList<>(List.of("label", clip, "--out", out, "--json", "--detector", detector));
        words.addAll(List.of(more));
        return run(words.toArray());
    }

    private static Outputs.Run succeed(Outputs.Run run) {
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run;
    }

    private JsonNode output(String file) throws IOException {
        return Json.COMPACT.readTree(out.resolve(file).toFile());
    }

    private int framesDetected(Object detector, String... more) throws IOException {
        succeed(label(detector, more));
        return output("run.json")
                .get("steps")
                .valueStream()
                .filter(step -> step.get("step").asText().equals("detect"))
                .mapToInt(step -> step.get("computed").asInt())
                .sum();
    }

    @Test
    void aFileLabelsWithTheGivenWordsAndEveryOutputNamesItsDigestAndPackages() throws IOException {
        write("print('seen by the model')");

        Outputs.Run run = succeed(label(model, "--classes", "forklift,wooden_pallet", "--set=detector.rate=0"));

        assertThat(noted(journal, "load"))
                .singleElement()
                .satisfies(load -> assertThat(load).endsWith(" forklift,wooden pallet"))
                .matches(load -> !PythonModelFiles.runs(load));
        assertThat(noted(journal, "batch")).containsExactly("1", String.valueOf(FRAMES));
        assertThat(run.json().at("/classes/tracks/forklift").asInt()).isOne();
        assertThat(output("annotations.json").at("/annotations/0/bboxes/5")).hasToString("[20,10,40,30]");
        assertThat(run.out() + run.err()).doesNotContain("seen by the model");
        assertThat(Files.readAllLines(out.resolve(".flowcut/log.txt")))
                .filteredOn(line -> line.endsWith("mine.py: seen by the model"))
                .hasSize(2);
        String digest = Sha256.of(model);
        assertThat(output("run.json").get("models")).singleElement().satisfies(used -> {
            assertThat(used.get("name").asText()).isEqualTo("mine.py");
            assertThat(used.get("sha256").asText()).isEqualTo(digest);
            assertThat(used.get("engine").asText()).contains("Python 3.", "numpy 2.");
        });

        succeed(run("dataset", "assemble", out, "--out", folder.resolve("dataset"), "--set=assembly.valShare=0"));

        assertThat(folder.resolve("dataset/README.md"))
                .content()
                .contains("mine.py", digest, "numpy 2.", "networks that learned from human annotation")
                .doesNotContain("no human annotation");
    }

    @Test
    void onlyChangedCodeWeightsOrTextPromptsRunTheDetectorAgain() throws IOException {
        assertThat(framesDetected(model, "--classes=cat")).isEqualTo(FRAMES);
        assertThat(framesDetected(model, "--classes=cat", "--set=detector.minScore=0.8", "--set=models.threads=1"))
                .isZero();
        succeed(run("models", "add", model, "--name", "cats"));
        assertThat(framesDetected("cats", "--classes=cat")).isZero();
        assertThat(framesDetected("cats", "--classes=dog", "--replace")).isEqualTo(FRAMES);

        Path own = Files.createDirectory(folder.resolve("own"));
        Files.writeString(own.resolve("model.py"), Files.readString(model) + "CLASSES = ['cat', 'dog']");
        Files.writeString(own.resolve("weights"), "1");
        assertThat(framesDetected(own)).isEqualTo(FRAMES);
        assertThat(framesDetected(own, "--classes=cat", "--replace")).isZero();
        Files.writeString(own.resolve("weights"), "2");
        assertThat(framesDetected(own, "--classes=cat")).isEqualTo(FRAMES);
        assertThat(label(own, "--classes=cow").err()).contains("does not know \"cow\"", "2 classes");
    }

    @Test
    void aCheckpointThatWasNotAddedGetsTheCommandThatAddsIt() throws IOException {
        Path checkpoint = Files.createDirectory(folder.resolve("owl"));
        Files.writeString(checkpoint.resolve("config.json"), "{\"model_type\": \"owlv2\"}");
        Files.writeString(checkpoint.resolve("processor_config.json"), "{}");

        assertThat(label(checkpoint, "--classes=cat").err()).contains("run: flowcut models add " + checkpoint);
    }

    @Test
    void appendingLabelsAKnownVideoAgainOnlyWhenItsModelOrItsWeightsWereReplaced() throws IOException {
        succeed(run("models", "add", model, "--name", "cats"));
        succeed(label("cats", "--classes=cat", "--append"));
        assertThat(framesDetected("cats", "--classes=cat", "--append")).isZero();

        Path weights = Files.writeString(folder.resolve("weights"), "1");
        write("if Path('" + weights
                + "').read_text() == '2': return [dict(xyxy=[], confidence=[], class_id=[], mask=[]) for _ in images]");
        succeed(run("models", "add", model, "--name", "cats", "--replace"));

        assertThat(framesDetected("cats", "--classes=cat", "--append")).isEqualTo(FRAMES);
        assertThat(output("run.json").get("labelledBy").asText()).contains(Sha256.of(model));

        Files.writeString(weights, "2");

        assertThat(framesDetected("cats", "--classes=cat", "--append")).isEqualTo(FRAMES);
        assertThat(output("annotations.json").get("annotations")).isEmpty();
    }

    @Test
    void aCrashCostsOneAttemptAndChangesNoLabel() throws Exception {
        succeed(label(model, "--classes=cat"));
        Map<String, String> undisturbed = Outputs.pixelDigests(out.resolve("masks"));
        Files.delete(journal);
        write("if not is_test_image and first_time('crash'): os.kill(os.getpid(), 9)");

        succeed(label(model, "--classes=cat"));

        assertThat(noted(journal, "load")).hasSize(2);
        assertThat(Outputs.pixelDigests(out.resolve("masks"))).isEqualTo(undisturbed);
    }

    @Test
    void aModelThatCannotWorkIsRefusedInOneLineBeforeTheOutputIsTouched() throws IOException {
        assertThat(label(model).err()).contains("--classes must give the text prompts");
        assertThat(label(folder.resolve("other.py")).err()).contains("other.py: no such file");
        assertThat(label(model, "--classes=cat", "--set=detector.sha256=" + "0".repeat(64))
                        .err())
                .contains("SHA-256 is " + Sha256.of(model));
        assertThat(run("models", "add", model, "--sha256", "0".repeat(64)).err())
                .contains("SHA-256 is " + Sha256.of(model));
        assertThat(journal).doesNotExist();
        Files.writeString(model, "def load(device, classes):\n    raise OSError('no weights')");

        Outputs.Run run = label(model, "--classes=cat");

        assertThat(run.exitCode()).isOne();
        assertThat(run.err()).isEqualToIgnoringNewLines("flowcut: " + model + ":2: OSError: no weights");
        assertThat(run("models", "add", model).err()).contains(model + ":2: OSError: no weights");
        assertThat(out).doesNotExist();
    }

    @Test
    void aWrongResultOrAnExceptionCostsOnlyItsVideo() throws IOException {
        Path videos = Files.createDirectory(folder.resolve("videos"));
        for (int i = 0; i < 3; i++) {
            Files.move(Outputs.clip(folder.resolve("clip-" + i), 4 + i), videos.resolve("video-" + i));
        }
        Object[] command = {
            "label", videos, "--out", out, "--detector", model, "--classes=cat", "--set=dataset.parallelism=1"
        };
        write(
                "if not is_test_image and first_time('wrong result'): return [dict(find(image), class_id=[int(i == 2)]) for i, image in enumerate(images)]");

        Outputs.Run wrong = run(command);

        assertThat(wrong.exitCode()).isEqualTo(3);
        assertThat(wrong.out() + wrong.err()).contains("video-0", "frame 00002: " + model + ":21: class_id must be");
        assertThat(output("run.json").at("/counts/skippedVideos").asInt()).isOne();

        write("assert is_test_image or not first_time('fault')");

        assertThat(run(command).exitCode()).isEqualTo(3);
        assertThat(output("run.json").at("/counts/skippedVideos").asInt()).isOne();
    }

    @Test
    void tilesAndMotionWorkAsWithAnyDetector() throws IOException {
        Files.writeString(model, Files.readString(model) + "CLASSES = ['cat']");

        Outputs.Run run = succeed(label(model, "--set=detector.tiles=2", "--set=detector.withMotion=true"));

        assertThat(run.json().get("labelledBy").asText())
                .startsWith("detector mine.py (")
                .endsWith(") and flowcut");
        assertThat(run.json().at("/classes/tracks/cat").asInt()).isGreaterThan(1);
    }

    @Test
    void boxesGetTheirMasksFromSam() throws IOException {
        write("if is_test_image: return [dict(xyxy=[], confidence=[], class_id=[])]");
        succeed(label(model, "--classes=cat"));
        Files.writeString(model, Files.readString(model).replace(", \"mask\": [mask]", ""));
        assertThat(label(model, "--classes=cat").err()).contains("flowcut models add facebook/sam2.1-hiera-tiny");
        HubModelsTest.add("facebook/sam2.1-hiera-tiny", folder.resolve("models"));

        succeed(label(model, "--classes=cat", "--set=detector.rate=1", "--set=matching.minTrackFrames=1"));

        assertThat(output("run.json").get("models").findValuesAsText("name"))
                .containsExactly("mine.py", "sam2.1-hiera-tiny");
        assertThat(output("annotations.json").at("/annotations/0/areas/0").asInt())
                .isPositive()
                .isNotEqualTo(40 * 30);
    }
}
