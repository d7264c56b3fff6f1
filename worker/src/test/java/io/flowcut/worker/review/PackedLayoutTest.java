package io.flowcut.worker.review;

import static io.flowcut.worker.review.Reviewed.succeed;
import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.formats.benchmark.DatasetFinder;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.labels.Label;
import io.flowcut.activities.formats.labels.LabelSet;
import io.flowcut.activities.formats.labels.ReadOptions;
import io.flowcut.activities.testing.FileTree;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.worker.endtoend.Outputs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The same labels in both layouts, with a range, a region, classes and corrections. Whatever reads them gives the same. */
@Tag("slow")
class PackedLayoutTest {
    @TempDir
    static Path folder;

    private static String at(String name) {
        return folder.resolve(name).toString();
    }

    private static String store() {
        return "storage.uri=" + at("store");
    }

    private static Outputs.Run label(String out, String layout) {
        return succeed(
                "label",
                at("clip"),
                "--out",
                at(out),
                "--layout",
                layout,
                "--start",
                "1f",
                "--region",
                "2,2,124,92",
                "--examples",
                at("examples"),
                "--set",
                store(),
                "--set",
                "storage.scratch=" + at("scratch"),
                "--json");
    }

    @BeforeAll
    static void labelAndReview() throws Exception {
        TwoBoxes.write(folder);
        for (String layout : List.of("files", "packed")) {
            label(layout, layout);
            try (Reviewed review = new Reviewed(at(layout), store())) {
                review.edit(new Edit.Name("crate"), "clip", 1);
                review.awaitLabels();
            }
        }
    }

    private static Map<String, String> digests(String name) throws IOException {
        Map<String, String> digests = new TreeMap<>();
        for (Path file : FileTree.files(folder.resolve(name))) {
            digests.put(folder.resolve(name).relativize(file).toString(), Sha256.of(file));
        }
        digests.keySet().removeIf(path -> path.startsWith(".") || path.endsWith(OutputNames.WRITTEN));
        return digests;
    }

    @Test
    void aReviewRewritesTheTables() throws IOException {
        LabelledDataset labels = DatasetFinder.open(folder.resolve("packed"));

        assertThat(labels.classNames().values()).contains("red", "blue", "crate");
        assertThat(labels.namedByPeople(labels.videos().get(0))).containsExactly(1L);
        assertThat(digests("packed").keySet())
                .filteredOn(path -> path.matches("(masks|frames|segments|annotations).*"))
                .hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"files", "packed"})
    void anOutputIsTheSameGroundTruthAsItsMasks(String layout) {
        assertThat(succeed("evaluate", "mot", "--masks", "--gt", at(layout), "--pred", at("packed"))
                        .out())
                .contains("1.0000")
                .isEqualTo(succeed("evaluate", "mot", "--gt", at("files/masks"), "--pred", at("packed"))
                        .out());
    }

    @ParameterizedTest
    @ValueSource(strings = {"ytvis", "coco", "yolo", "davis", "mots", "table", "rle"})
    void exportsAreTheSameBytes(String format) throws IOException {
        succeed("export", at("files"), "--format", format, "--out", at(format + "/export"));
        Map<String, String> expected = digests(format);
        WorkFolder.remove(folder.resolve(format));

        succeed("export", at("packed"), "--format", format, "--out", at(format + "/export"));

        assertThat(digests(format)).isNotEmpty().isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "davis, masks, masks, ''",
        "tracks, masks, masks, masks",
        "tracks, masks/clip, masks/clip, masks/clip",
        "ytvis, annotations.json, annotations.json, packed.json",
        "mot, masks, '', ''"
    })
    void metricsAreTheSame(String benchmark, String truth, String inFiles, String inPacked) {
        UnaryOperator<String> score =
                labels -> succeed("evaluate", benchmark, "--gt", at("files/" + truth), "--pred", at(labels))
                        .out();

        assertThat(score.apply("packed/" + inPacked)).isEqualTo(score.apply("files/" + inFiles));
    }

    @Test
    void theTrainingDatasetIsTheSameBytes() throws IOException {
        for (String layout : List.of("files", "packed")) {
            succeed("dataset", "assemble", at(layout), "--out", at("set-" + layout), "--name", "set");
        }

        assertThat(folder.resolve("set-packed/train.json"))
                .hasSameBinaryContentAs(folder.resolve("set-files/train.json"))
                .content()
                .contains("counts");
    }

    @Test
    void anotherLayoutReplacesTheEarlierOneWithoutComputingAgain() {
        label("changed", "files");

        assertThat(label("changed", "packed").out()).contains("\"computed\":0");
        assertThat(folder.resolve("changed").toFile().list())
                .containsExactlyInAnyOrder(
                        ".flowcut",
                        "packed.json",
                        "masks.parquet",
                        "frames.parquet",
                        "segments.parquet",
                        "run.json",
                        "report.html",
                        "labels.png");
    }

    @Test
    void asPromptsTheyAreTheSameLabels() {
        assertThat(prompts("packed")).isNotEmpty().usingRecursiveComparison().isEqualTo(prompts("files"));
    }

    private static List<Label> prompts(String out) {
        try (Storage storage = new LocalStorage(new MemoryStore())) {
            ReadOptions any = ReadOptions.parse("", "", List.of(), "");
            return LabelSet.with(storage, Location.of(at(out)), any, video -> false, done -> {}, set -> {
                List<Label> labels = new ArrayList<>();
                set.read((file, label) -> labels.add(label));
                return labels;
            });
        }
    }
}
