package io.flowcut.worker.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.output.packed.MaskRow;
import io.flowcut.activities.output.packed.PackedManifest;
import io.flowcut.activities.output.packed.TableReader;
import io.flowcut.activities.testing.FileTree;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.testing.PythonModelFiles;
import io.flowcut.activities.training.input.AssembledDataset;
import io.flowcut.activities.training.input.Example;
import java.awt.Color;
import java.awt.Graphics2D;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class DetectorLabelsTest {
    private static final int FRAMES = 8;

    /** Finds a person, the same person once more, and his helmet. It misses the person where he stands at x = 22, in frame 3. */
    private static final String MODEL = """
            import numpy as np
            CLASSES = ["person", "helmet"]
            def find(image):
                person = (image[..., 2] > 200) & (image[..., 0] < 50)
                rows, columns = np.nonzero(person)
                helmet = person & (np.arange(len(image)) < 30)[:, None]
                found = [(person, 0, 0.3), (person, 0, 0.22), (helmet, 1, 0.25)] if len(rows) else []
                found = found[2:] if found and columns.min() == 22 else found
                boxes = [(x.min(), y.min(), x.max() + 1, y.max() + 1) for y, x in (np.nonzero(one[0]) for one in found)]
                return dict(xyxy=boxes, mask=[one[0] for one in found], class_id=[one[1] for one in found], confidence=[one[2] for one in found])
            def load(device, classes):
                return lambda images: [find(image) for image in images]
            """;

    @TempDir
    Path folder;

    private Path out;

    @BeforeEach
    void film() throws IOException {
        out = folder.resolve("out");
        Files.writeString(folder.resolve("model.py"), MODEL);
        film("clip", 4);
    }

    private void film(String name, int speed) throws IOException {
        Path clip = Files.createDirectory(folder.resolve(name));
        for (int frame = 0; frame < FRAMES; frame++) {
            BufferedImage image = new BufferedImage(128, 96, BufferedImage.TYPE_INT_RGB);
            Graphics2D canvas = image.createGraphics();
            canvas.setColor(Color.GRAY);
            canvas.fillRect(0, 0, 128, 96);
            canvas.setColor(Color.BLUE);
            canvas.fillRect(10 + speed * frame, 20, 20, 50);
            ImageIO.write(image, "png", clip.resolve(frame + ".png").toFile());
        }
    }

    private static Outputs.Run run(Object... words) {
        return Outputs.run(Stream.of(words).map(Object::toString).toList());
    }

    private void succeed(Object... words) {
        Outputs.Run run = run(words);
        assertThat(run.exitCode()).as(run.err()).isZero();
    }

    private void label(String layout) {
        label("clip", "--layout=" + layout);
    }

    private void label(String clip, String... options) {
        Stream<Object> usual = Stream.of(
                "label",
                folder.resolve(clip),
                "--out=" + out,
                "--detector=" + folder.resolve("model.py"),
                "--set=detector.minScore=0.2",
                "--set=footage.cropBars=false",
                "--set=models.python=" + PythonModelFiles.python());
        succeed(Stream.concat(usual, Stream.of(options)).toArray());
    }

    private JsonNode json(String file) throws IOException {
        return Json.COMPACT.readTree(folder.resolve(file).toFile());
    }

    @Test
    void everyFrameHasItsWholeMasksAndConfidencesAlsoInADatasetAndAfterAnApproval() throws IOException {
        label("files");

        JsonNode person = json("out/annotations.json").at("/annotations/0");
        assertThat(person.at("/areas/5").asInt()).isEqualTo(1000);
        assertThat(person.at("/mask_scores/5").asDouble()).isEqualTo(0.3);
        assertThat(person.get("filled_frames")).hasToString("[3]");
        assertThat(person.at("/areas/3").asInt()).isEqualTo(1000);
        assertThat(json("out/annotations.json").at("/annotations/1").has("filled_frames"))
                .isFalse();
        assertThat(json("out/run.json").at("/videos/0/detections/duplicates").asInt())
                .isEqualTo(FRAMES - 1);

        succeed("dataset", "assemble", out, "--out=" + folder.resolve("dataset"), "--set=assembly.valShare=0");
        assertThat(json("dataset/train.json").findValuesAsText("category_id")).contains("1", "2");
        assertThat(areas("dataset/train.json")).contains(1000, 200).isEqualTo(areas("out/annotations.json"));
        try (AssembledDataset dataset = AssembledDataset.open(
                folder.resolve("dataset").toUri().toString(), new LocalStorage(new MemoryStore()))) {
            Example example = dataset.train().get(0);
            assertThat(example.objects())
                    .extracting(object -> object.masks().get(0).area())
                    .containsOnly(1000L, 200L);
            assertThat(example.flattened().objects())
                    .extracting(object -> object.masks().get(0).area())
                    .containsOnly(800L, 200L);
        }
        succeed("export", out, "--format=davis", "--out=" + folder.resolve("davis"));
        for (Path png : List.of(out.resolve("masks/clip/5.png"), folder.resolve("davis/clip/5.png"))) {
            int[] ids = ImageIO.read(png.toFile()).getRaster().getPixels(0, 0, 128, 96, (int[]) null);
            assertThat(IntStream.of(1, 2)
                            .mapToLong(id ->
                                    IntStream.of(ids).filter(one -> one == id).count()))
                    .containsOnly(800L, 200L);
        }

        succeed("export", out, "--format=cvat", "--out=" + folder.resolve("clip.zip"));
        succeed("import", folder.resolve("clip.zip"), "--into=" + out, "--approve");
        assertThat(json("out/annotations.json").get("annotations"))
                .allMatch(track -> track.get("checked").asBoolean())
                .extracting(track -> track.at("/areas/5").asInt())
                .containsExactly(1000, 200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"files", "packed"})
    void anExportCanLeaveOutTheFramesThatWereFilledIn(String layout) throws IOException {
        label(layout);
        succeed("export", out, "--format=yolo", "--skip-filled", "--out=" + folder.resolve("yolo"));
        succeed("export", out, "--format=coco", "--skip-filled", "--out=" + folder.resolve("coco.json"));

        assertThat(json("coco.json").get("images").findValuesAsText("frame_id"))
                .containsExactly("0", "1", "2", "4", "5", "6", "7");
        assertThat(json("coco.json").get("annotations")).hasSize(14);
        assertThat(FileTree.files(folder.resolve("yolo/labels/train"))).hasSize(7);
    }

    @Test
    void videosThatWereNotSearchedForAClassAreNeverTaughtAsItsBackground() throws IOException {
        film("later", 5);
        label("clip", "--classes=" + Files.writeString(folder.resolve("first.yaml"), "pedestrian: [person]"));
        label("later", "--append");
        assertThat(json("out/run.json").get("searchedClasses"))
                .hasToString(
                        "[{\"classes\":[\"pedestrian\"],\"videos\":[\"clip\"]},{\"classes\":[\"person\",\"helmet\"],\"videos\":[\"later\"]}]");
        String gap = "clip was searched for pedestrian but not for person, helmet";
        assertThat(assemble().err()).contains(gap, "--classes");
        assertThat(folder.resolve("dataset/train.json")).doesNotExist();
        for (String format : List.of("yolo", "coco", "ytvis-frames")) {
            assertThat(run("export", out, "--format=" + format, "--out=" + folder.resolve(format))
                            .err())
                    .contains(gap);
            assertThat(folder.resolve(format)).doesNotExist();
        }
        succeed("export", out, "--format=coco", "--video=later", "--out=" + folder.resolve("later.json"));

        String joined = "person: [person, pedestrian]\n";
        Path file = Files.writeString(folder.resolve("classes.yaml"), joined);
        assertThat(assemble("--classes=" + file).exitCode()).isZero();
        assertThat(json("dataset/statistics.json").at("/train/videos").asInt()).isEqualTo(2);
        assertThat(json("dataset/train.json").get("categories").findValuesAsText("name"))
                .containsExactly("person");
        assertThat(areas("dataset/train.json")).contains(1000).doesNotContain(200);

        Files.writeString(file, joined + "hat: [helmet]");
        assertThat(assemble("--classes=" + file).out())
                .contains("1 video left out", "clip was searched for person but not for hat");
        assertThat(Files.readString(folder.resolve("dataset/videos.jsonl")))
                .hasLineCount(1)
                .contains("later");
        assertThat(json("dataset/statistics.json").at("/train/classes/hat").asInt())
                .isPositive();

        assertThat(assemble("--classes=helmt").err()).contains("helmt", "helmet");
        assertThat(assemble("--classes=pedestrian,helmet").err()).contains("no video was searched for all");
    }

    private Set<Integer> areas(String file) throws IOException {
        return json(file).findValues("areas").stream()
                .flatMap(JsonNode::valueStream)
                .map(JsonNode::asInt)
                .collect(Collectors.toSet());
    }

    private Outputs.Run assemble(String... options) {
        Stream<Object> usual = Stream.of(
                "dataset", "assemble", out, "--out=" + folder.resolve("dataset"), "--set=assembly.valShare=0");
        return run(Stream.concat(usual, Stream.of(options)).toArray());
    }

    @Test
    void theTableOfMasksMarksWhatWasFilledIn() {
        label("packed");

        Location place = Location.of(out);
        List<MaskRow> rows = new TableReader<>(
                        DiskFiles.FAST, place, PackedManifest.read(DiskFiles.FAST, place), MaskRow.TABLE)
                .rows(0);
        assertThat(rows)
                .hasSize(2 * FRAMES)
                .filteredOn(row -> row.mask().filled())
                .singleElement()
                .satisfies(row -> {
                    assertThat(row.named().name()).isEqualTo("person");
                    assertThat(row.mask().frame()).isEqualTo(3);
                });
    }
}
