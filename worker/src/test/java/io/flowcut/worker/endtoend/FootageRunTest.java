package io.flowcut.worker.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.testing.Golden;
import io.flowcut.activities.testing.TestImages;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
@Tag("extended")
class FootageRunTest {
    @TempDir
    Path folder;

    @Test
    void aRangeAndARegionHaveTheLabelsOfThatCutInTheFramesAndCoordinatesOfTheOriginal() throws IOException {
        Path whole = Outputs.clip(folder.resolve("clip"), 14);
        for (int frame = 2; frame < 12; frame += 2) {
            BufferedImage image =
                    ImageIO.read(whole.resolve("%05d.png".formatted(frame)).toFile());
            TestImages.write(image.getSubimage(16, 8, 136, 108), folder.resolve("cut/%05d.png".formatted(frame)));
        }

        JsonNode cut = label(folder.resolve("cut"), "twin");
        JsonNode labels =
                label(whole, "out", "--start", "2f", "--end", "12f", "--fps", "12.5", "--region", "16,8,136,108");

        assertThat(labels.get("annotations"))
                .hasSameSizeAs(cut.get("annotations"))
                .isNotEmpty();
        for (int frame = 0; frame < 14; frame++) {
            JsonNode found = labels.at("/annotations/0/segmentations/" + frame);
            if (frame < 2 || frame >= 12 || frame % 2 == 1) {
                assertThat(found.isNull()).isTrue();
            } else {
                assertThat(mask(found))
                        .isEqualTo(mask(cut.at("/annotations/0/segmentations/" + (frame / 2 - 1)))
                                .placed(16, 8, 160, 120));
            }
        }
        assertThat(json("out/segments.json").findValues("size"))
                .isNotEmpty()
                .allMatch(size -> size.toString().equals("[120,160]"));
        assertThat(json("out/run.json").at("/videos/0/footage/labelled"))
                .hasToString("{\"first\":2,\"end\":12,\"step\":2.0}");
        assertThat(folder.resolve("out/masks/clip").toFile().list())
                .containsOnly("00002.png", "00004.png", "00006.png", "00008.png", "00010.png");

        export("yolo", "yolo");
        assertThat(folder.resolve("yolo/images/train").toFile().list())
                .hasSize(5)
                .contains("clip_00010.jpg");
        export("coco", "coco.json");
        assertThat(json("coco.json").get("images").findValuesAsText("frame_id"))
                .containsExactly("2", "4", "6", "8", "10");
        assertThat(json("coco.json").get("images").findValues("id"))
                .containsAll(json("coco.json").findValues("image_id"));
    }

    @Test
    void aCorrectionOfARangeStaysWhenAllIsLabelledAndTakesNothingFromTheRest() throws IOException {
        Path frames = Outputs.clip(folder.resolve("clip"), 12);
        JsonNode part = label(frames, "out", "--end", "6f");
        export("cvat", "part.zip");
        Outputs.Run approved = Outputs.run(List.of(
                "import",
                folder.resolve("part.zip").toString(),
                "--into",
                folder.resolve("out").toString(),
                "--approve"));
        assertThat(approved.exitCode()).as(approved.err()).isZero();

        JsonNode all = label(frames, "out").get("annotations");

        assertThat(all.at("/0/score").asDouble()).isEqualTo(1);
        assertThat(all.at("/0/segmentations")).isEqualTo(part.at("/annotations/0/segmentations"));
        Rle last = mask(all.at("/0/segmentations/5"));
        assertThat(all).anySatisfy(rest -> {
            assertThat(rest.at("/segmentations/5").isNull()).isTrue();
            assertThat(rest.at("/segmentations/6").isObject()).isTrue();
            assertThat(mask(rest.at("/segmentations/6")).iou(last)).isGreaterThan(0.5);
        });
    }

    @Test
    void aPreviewLabelsTheMiddleEstimatesTheWholeAndLeavesEarlierLabelsAlone() throws IOException {
        Path frames = Outputs.clip(folder.resolve("clip"), 130);
        Path earlier =
                Files.writeString(Files.createDirectory(folder.resolve("out")).resolve("annotations.json"), "earlier");

        Outputs.Run run = Outputs.label(frames, folder.resolve("out"), "--preview", "--fps", "5");

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.out()).contains("the whole job: 1 video, 26 frames, about ");
        assertThat(run.json().at("/estimate/seconds").asDouble()).isPositive();
        assertThat(json("out/preview/run.json").at("/videos/0/footage/labelled"))
                .hasToString("{\"first\":25,\"end\":105,\"step\":5.0}");
        assertThat(folder.resolve("out/preview/report.html")).isNotEmptyFile();
        assertThat(earlier).hasContent("earlier");
    }

    @ParameterizedTest
    @CsvSource({
        "black-bars, bars.mp4, plain.mp4, 194, 16",
        "overlay, overlay.mp4, plain.mp4, 0, 16",
        "slow-motion, 240fps.mp4, 24fps.mp4, 0, 1",
        "hdr, pq.mp4, sdr.mp4, 0, 16"
    })
    void rawFootageHasTheLabelsOfItsCleanCopy(String kind, String video, String twin, int top, int sharedFrames)
            throws IOException {
        Path cases = Golden.shared().resolve("cases").resolve(kind).toAbsolutePath();
        JsonNode found = label(cases.resolve(video), "out");
        JsonNode clean = label(cases.resolve(twin), "twin");

        assertThat(found.get("annotations")).hasSameSizeAs(clean.get("annotations"));
        JsonNode masks = found.at("/annotations/0/segmentations");
        JsonNode cleanMasks = clean.at("/annotations/0/segmentations");
        // Single frames differ more, because small changes decide whether the gap between two legs is filled.
        double meanIou = IntStream.range(0, sharedFrames)
                .mapToDouble(frame -> {
                    Rle mask = mask(masks.get(frame));
                    return mask.iou(mask(cleanMasks.get(frame)).placed(0, top, mask.width(), mask.height()));
                })
                .average()
                .orElseThrow();
        assertThat(meanIou).isGreaterThan(0.75);
    }

    static Rle mask(JsonNode segmentation) {
        return Json.COMPACT.convertValue(segmentation, Rle.class);
    }

    private JsonNode label(Path input, String out, String... more) throws IOException {
        Outputs.Run run = Outputs.label(input, folder.resolve(out), more);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return json(out + "/annotations.json");
    }

    private void export(String format, String target) {
        Outputs.Run run = Outputs.run(List.of(
                "export",
                folder.resolve("out").toString(),
                "--format",
                format,
                "--out",
                folder.resolve(target).toString()));
        assertThat(run.exitCode()).as(run.err()).isZero();
    }

    private JsonNode json(String file) throws IOException {
        return Json.COMPACT.readTree(folder.resolve(file).toFile());
    }
}
