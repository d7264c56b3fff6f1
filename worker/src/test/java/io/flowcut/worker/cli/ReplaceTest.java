package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.formats.export.ExportFormat;
import io.flowcut.activities.testing.FileTree;
import io.flowcut.activities.testing.PythonModelFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No command removes labels, or overwrites a file of the user or of another result, without {@code --replace}. */
@Tag("slow")
class ReplaceTest extends CommandTest {
    private static final String LABEL = "label --set=features.model=motion --set=crf.enabled=false ";

    @BeforeEach
    void generate() {
        done("generate --clips 1 --seed 1 --frames 4 --size 96x64 --out ./one");
        done("generate --clips 1 --seed 2 --frames 4 --size 96x64 --out ./two");
    }

    private String[] words(String command) {
        return Stream.of(command.split(" "))
                .map(word -> word.startsWith("./") ? path(word.substring(2)) : word)
                .toArray(String[]::new);
    }

    private void done(String command) {
        succeed(words(command));
    }

    private void refused(String command, String cause) throws IOException {
        Map<Path, String> before = visibleFiles();
        err.getBuffer().setLength(0);

        assertThat(run(words(command))).as("%s: %s", command, err).isEqualTo(ExitCode.USAGE);

        assertThat(err.toString().lines()).last().asString().as(command).contains(cause, "--replace");
        assertThat(visibleFiles()).as(command).isEqualTo(before);
    }

    private Map<Path, String> visibleFiles() throws IOException {
        Map<Path, String> digests = new TreeMap<>();
        for (Path file : FileTree.files(folder)) {
            if (!file.toString().contains("/.flowcut/")) {
                digests.put(file, Sha256.of(file));
            }
        }
        return digests;
    }

    private Path own(String name) throws IOException {
        Files.createDirectories(folder.resolve(name).getParent());
        return Files.writeString(folder.resolve(name), "the user's");
    }

    private List<String> ids() throws IOException {
        return json("out/run.json").get("videos").findValuesAsText("videoId");
    }

    @Test
    void aJobRemovesNeitherVideosNorFramesNorRegions() throws IOException {
        done(LABEL + "./one/frames --out ./out --start 1f");
        refused(LABEL + "./two/frames --out ./out", "--append");
        refused(LABEL + "./two/frames --out ./out --learn-from ./two/annotations.json", "seed1-00000");
        for (String narrower : List.of("--start 2f", "--end 3f --append", "--fps 5", "--ignore 0,0,20,20")) {
            refused(LABEL + "./one/frames --out ./out " + narrower, "that it leaves out");
        }

        done(LABEL + "./one/frames --out ./out --end 100f");
        done(LABEL + "./two/frames --out ./out --append");
        done(LABEL + "./one/frames --out ./out --end 3f --append --replace");
        assertThat(ids()).containsExactly("seed1-00000", "seed2-00000");
        done(LABEL + "./two/frames --out ./out --replace");
        assertThat(ids()).containsExactly("seed2-00000");
    }

    @Test
    void aJobOverwritesNoFileOfTheUser() throws IOException {
        Path annotations = own("out/annotations.json");
        Path mask = own("out/masks/seed1-00000/notes.txt");
        Path other = own("out/masks/other/0.png");
        own("out/preview/report.html");
        own("loop/training/config.json");

        refused(LABEL + "./one/frames --out ./out", "annotations.json");
        refused("demo --out ./out", "annotations.json");
        refused("generate --clips 1 --out ./out", "annotations.json");
        refused(LABEL + "./one/frames --out ./out --preview", "report.html");
        refused(LABEL + "./one/frames --out ./one", "ground truth");
        refused("self-train ./one/frames --scene --out ./loop", "config.json");
        Files.delete(annotations);
        refused(LABEL + "./one/frames --out ./out --append", "notes.txt");
        refused(LABEL + "./one/frames --out ./out", "notes.txt");

        done(LABEL + "./one/frames --out ./out --replace");
        assertThat(mask).hasContent("the user's");
        assertThat(other).hasContent("the user's");
        own("out/annotations.json");
        refused(LABEL + "./one/frames --out ./out", "annotations.json");
    }

    @Test
    void everyExportCanBeRepeatedAndOverwritesNoOtherOne() throws IOException {
        // The same video, in another output.
        done("generate --clips 1 --seed 1 --frames 4 --size 96x64 --out ./twin");
        List<String> targets = Stream.concat(
                        Stream.of(ExportFormat.values()).map(format -> format + " --out ./exports/" + format),
                        Stream.of(
                                "table --out ./a.csv",
                                "coco --out ./a.json",
                                "cvat --out ./a.zip",
                                "mot --out ./a.txt"))
                .toList();
        for (String target : targets) {
            done("export ./one --format " + target);
            done("export ./one --format " + target);
            refused("export ./twin --format " + target, "did not write");
            done("export ./twin --replace --format " + target);
            done("export ./twin --format " + target);
        }
        own("a-tracks.csv");
        refused("export ./twin --format table --out ./a.csv", "a-tracks.csv");

        done("export ./two --replace --format yolo --out ./exports/yolo");
        assertThat(FileTree.files(folder.resolve("exports/yolo")))
                .noneMatch(file -> file.toString().contains("seed1"));
    }

    @Test
    void anExportKeepsTheLastFramesOfAnExpiredVideo() throws IOException {
        done(LABEL + "./one/frames ./two/frames --out ./out");
        done("export ./out --format ytvis-frames --out ./frames");
        done("dataset assemble ./one ./two --set=assembly.valShare=0 --out ./set");
        done("export ./set --format coco --out ./coco");
        WorkFolder.remove(folder.resolve("one/frames"));

        refused("export ./set --format coco --out ./coco", "frames of seed1-00000");
        done("dataset assemble ./one ./two --set=assembly.valShare=0 --out ./set");
        refused("export ./set --format coco --out ./coco", "frames of seed1-00000");
        refused("export ./out --format ytvis-frames --out ./frames", "frames of seed1-00000");

        List<Path> frames = FileTree.files(folder.resolve("frames")).stream()
                .filter(file -> file.toString().contains("seed1"))
                .toList();
        done("export ./out --format ytvis-frames --out ./frames --replace");
        assertThat(frames).isNotEmpty().allSatisfy(file -> {
            assertThat(file).doesNotExist();
            assertThat(folder.resolve("frames/set-aside/1")
                            .resolve(folder.resolve("frames").relativize(file)))
                    .exists();
        });
        done("export ./out --format ytvis-frames --out ./frames");
    }

    @Test
    void theFilesOfATrainerDoNotStopTheNextExport() throws IOException {
        done("export ./one --format yolo --out ./yolo");
        List<Path> added = List.of(own("yolo/runs/best.pt"), own("yolo/labels/train.cache"));

        done("export ./one --format yolo --out ./yolo --every 2");

        assertThat(added).allSatisfy(file -> assertThat(file).hasContent("the user's"));
        assertThat(FileTree.files(folder.resolve("yolo/images"))).hasSize(2);
    }

    @Test
    void labelsAreTunedFreelyButAnotherMethodOrFewerClassesNeedTheOption() throws IOException {
        environment = Map.of("FLOWCUT_MODELS_PYTHON", PythonModelFiles.python());
        String model = """
                import numpy as np
                CLASSES = %s
                def load(device, classes):
                    def find(image):
                        mask = np.zeros((1, *image.shape[:2]), bool)
                        mask[:, 8:40, 8:40] = True
                        return {"xyxy": [[8, 8, 40, 40]], "mask": mask, "confidence": [0.9], "class_id": [0]}
                    return lambda images: [find(image) for image in images]
                """;
        Files.writeString(folder.resolve("both.py"), model.formatted("['car', 'person']"));
        Files.writeString(folder.resolve("cars.py"), model.formatted("['car']"));
        String detect = "label ./one/frames --out ./out --detector ";

        done(detect + "./cars.py");
        done(detect + "./both.py --set=detector.minScore=0.5");
        refused(detect + "./cars.py", "(person)");
        refused(LABEL + "./one/frames --out ./out", "another method");
        refused(LABEL + "./one/frames ./two/frames --out ./out --append", "another method");
        done(LABEL + "./two/frames --out ./out --append");
        done(LABEL + "./one/frames --out ./out --append --replace");

        done("label ./one/frames --out ./out --append --clusters 2");
        refused("label ./one/frames --out ./out --append", "clusters");
    }

    @Test
    void anEvaluationOverwritesOnlyMetrics() throws IOException {
        String evaluate = "evaluate ytvis --gt ./one/annotations.json --pred ./one/annotations.json --json ";
        done(evaluate + "./ap.json");
        done(evaluate + "./ap.json");
        refused(evaluate + "./two/annotations.json", "annotations.json");
    }

    @Test
    void aDatasetMayGrowAndAFinishedModelIsKept() throws IOException {
        own("project/README.md");
        own("project/config.json");
        String assemble = "dataset assemble --set=assembly.valShare=0 ";
        refused(assemble + "./one --out ./project", "README.md");
        done(assemble + "./one --out ./set");
        done(assemble + "./one ./two --out ./set");
        refused(assemble + "./two --out ./set", "did not write");
        done(assemble + "./two --out ./set --replace");

        String train =
                "train --data ./set --preset tiny --set=training.batch=1 --set=network.width=96 --set=network.height=64 --set=training.steps=";
        refused(train + "1 --out ./project", "config.json");
        done(train + "1 --out ./model");
        done(train + "1 --out ./model");
        assertThat(folder.resolve("model/earlier")).doesNotExist();
        // Earlier releases kept no records.
        Files.delete(folder.resolve("model/" + OutputNames.WRITTEN));

        String first = Sha256.of(folder.resolve("model/model/model.safetensors"));
        done(train + "2 --out ./model");
        assertThat(Sha256.of(folder.resolve("model/model/model.safetensors"))).isNotEqualTo(first);
        assertThat(FileTree.files(folder.resolve("model/earlier")))
                .filteredOn(file -> file.endsWith("model/model.safetensors"))
                .map(Sha256::of)
                .containsExactly(first);
        assertThat(folder.resolve("model").resolve(OutputNames.SET_ASIDE)).doesNotExist();

        done(assemble + "./one --out ./other");
        refused(train.replace("./set", "./other") + "1 --out ./model", "training.json");
    }
}
