package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.formats.export.ExportFormat;
import io.flowcut.activities.testing.FileTree;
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
        assertThat(mask).doesNotExist();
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
    void anEvaluationOverwritesOnlyMetrics() throws IOException {
        String evaluate = "evaluate ytvis --gt ./one/annotations.json --pred ./one/annotations.json --json ";
        done(evaluate + "./ap.json");
        done(evaluate + "./ap.json");
        refused(evaluate + "./two/annotations.json", "annotations.json");
    }

    @Test
    void aDatasetMayGrowAndAModelIsReplacedOnlyByItsOwnCommand() throws IOException {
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
        // Earlier releases kept no such record.
        Files.delete(folder.resolve("model/" + OutputNames.WRITTEN));
        done(train + "1 --out ./model");
        refused(train + "2 --out ./model", "did not write");
        done(train + "2 --out ./model --replace");
    }
}
