package io.flowcut.worker.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.output.packed.MaskRow;
import io.flowcut.activities.output.packed.PackedManifest;
import io.flowcut.activities.output.packed.TableReader;
import io.flowcut.activities.testing.PythonModelFiles;
import java.awt.Color;
import java.awt.Graphics2D;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
        Path clip = Files.createDirectory(folder.resolve("clip"));
        for (int frame = 0; frame < FRAMES; frame++) {
            BufferedImage image = new BufferedImage(128, 96, BufferedImage.TYPE_INT_RGB);
            Graphics2D canvas = image.createGraphics();
            canvas.setColor(Color.GRAY);
            canvas.fillRect(0, 0, 128, 96);
            canvas.setColor(Color.BLUE);
            canvas.fillRect(10 + 4 * frame, 20, 20, 50);
            ImageIO.write(image, "png", clip.resolve(frame + ".png").toFile());
        }
    }

    private void succeed(Object... words) {
        Outputs.Run run = Outputs.run(Stream.of(words).map(Object::toString).toList());
        assertThat(run.exitCode()).as(run.err()).isZero();
    }

    private void label(String layout) {
        succeed(
                "label",
                folder.resolve("clip"),
                "--out=" + out,
                "--layout=" + layout,
                "--detector=" + folder.resolve("model.py"),
                "--set=detector.minScore=0.2",
                "--set=footage.cropBars=false",
                "--set=models.python=" + PythonModelFiles.python());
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
        assertThat(json("out/annotations.json").at("/annotations/1").has("filled_frames"))
                .isFalse();
        assertThat(json("out/run.json").at("/videos/0/detections/duplicates").asInt())
                .isEqualTo(FRAMES - 1);

        succeed("dataset", "assemble", out, "--out=" + folder.resolve("dataset"), "--set=assembly.valShare=0");
        assertThat(json("dataset/train.json").findValuesAsText("category_id")).contains("1", "2");

        succeed("export", out, "--format=cvat", "--out=" + folder.resolve("clip.zip"));
        succeed("import", folder.resolve("clip.zip"), "--into=" + out, "--approve");
        assertThat(json("out/annotations.json").get("annotations"))
                .allMatch(track -> track.get("checked").asBoolean())
                .extracting(track -> track.at("/areas/5").asInt())
                .containsExactly(1000, 200);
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
