package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.models.architecture.Texture;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import java.awt.Color;
import java.awt.Graphics2D;
import java.awt.Point;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.IntUnaryOperator;
import javax.imageio.ImageIO;
import org.apache.commons.lang3.ArrayUtils;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What users give a default model, which has learned red berries and blue plums from a few photographs. */
@Tag("slow")
class PredictCommandTest extends CommandTest {
    @TempDir
    static Path training;

    private static List<Point> places(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Point> both = List.of(
                new Point(random.nextInt(2, 46), random.nextInt(2, 94)),
                new Point(random.nextInt(82, 126), random.nextInt(2, 94)));
        return seed % 2 == 0 ? both : both.reversed();
    }

    /** A berry and a plum of 32x24 pixels, on a part of a texture. */
    private String image(String name, int ground, List<Point> places) throws IOException {
        BufferedImage image = new Texture(160 * (ground + 1), 120)
                .part(160 * ground, 0, 160, 120, ground % 2 == 1)
                .buffered();
        Graphics2D graphics = image.createGraphics();
        graphics.setColor(new Color(150, 255, 150, 110));
        graphics.fillRect(0, 0, 160, 120);
        for (int i = 0; i < 2; i++) {
            graphics.setColor(i == 0 ? new Color(230, 20, 20) : new Color(20, 20, 200));
            graphics.fillRect(places.get(i).x, places.get(i).y, 32, 24);
        }
        Files.createDirectories(folder.resolve(name).getParent());
        ImageIO.write(
                image,
                name.substring(name.lastIndexOf('.') + 1),
                folder.resolve(name).toFile());
        return path(name);
    }

    private String walk(IntUnaryOperator ground) throws IOException {
        for (int t = 0; t < 24; t++) {
            image(
                    "walk/" + t + ".png",
                    ground.applyAsInt(t),
                    List.of(new Point(10 + 2 * t, 20), new Point(110 - 2 * t, 80)));
        }
        return path("walk");
    }

    @BeforeEach
    void trainOnce() throws IOException {
        if (Files.exists(training.resolve("model"))) {
            return;
        }
        List<Object> images = new ArrayList<>();
        List<Object> objects = new ArrayList<>();
        for (int id = 1; id <= 8; id++) {
            image("data/p" + id + ".jpg", id, places(id));
            images.add(Map.of("id", id, "file_name", "p" + id + ".jpg", "width", 160, "height", 120));
            for (int kind = 0; kind < 2; kind++) {
                Point at = places(id).get(kind);
                objects.add(Map.of(
                        "id",
                        2 * id + kind,
                        "image_id",
                        id,
                        "category_id",
                        kind + 1,
                        "segmentation",
                        Rle.ofBox(new Box(at.x, at.y, 32, 24), 160, 120)));
            }
        }
        Files.write(
                folder.resolve("data/labels.json"),
                Json.bytes(Map.of(
                        "images",
                        images,
                        "annotations",
                        objects,
                        "categories",
                        List.of(Map.of("id", 1, "name", "berry"), Map.of("id", 2, "name", "plum")))));
        succeed("dataset", "assemble", path("data"), "--out", path("dataset"), "--set=assembly.valShare=0");
        succeed(
                "train",
                "--data",
                path("dataset"),
                "--out",
                training.toString(),
                "--set=training.steps=120",
                "--set=training.batch=2",
                "--set=network.width=160",
                "--set=network.height=128");
    }

    private JsonNode predict(String output, String... arguments) throws IOException {
        succeed(ArrayUtils.insert(
                0,
                arguments,
                "predict",
                "--model=" + training,
                "--out=" + path(output),
                "--set=models.cache=" + path("no-models")));
        return json(output + "/annotations.json");
    }

    @Test
    void aCutEndsTheTracksWhichNeedNoStageOfFlowAndDoNotDependOnTheChunks() throws IOException {
        String video = walk(t -> t < 13 ? 0 : 1);

        JsonNode tracks = predict("out", video).get("annotations");

        assertThat(tracks)
                .extracting(track -> track.findValues("counts").size())
                .containsExactlyInAnyOrder(13, 13, 11, 11);
        assertThat(json("out/run.json").get("steps").findValuesAsText("step"))
                .contains("predict")
                .doesNotContain("flow");
        assertThat(predict("short", video, "--set=chunk.frames=5").get("annotations"))
                .isEqualTo(tracks);
        assertThat(predict("stride", video, "--set=flow.maxSide=128").get("annotations"))
                .hasSize(4);
    }

    @Test
    void objectsThatJumpInATimeLapseHaveTheirMasksAndNoOthers() throws IOException {
        for (int t = 0; t < 12; t++) {
            image("lapse/" + t + ".png", 0, places(20 + t));
        }

        JsonNode labels = predict("out", path("lapse"));

        assertThat(labels.get("videos")).hasSize(1);
        for (int t = 0; t < 12; t++) {
            int frame = t;
            List<Box> found = labels.findValues("segmentations").stream()
                    .map(masks -> masks.get(frame))
                    .filter(JsonNode::isObject)
                    .map(mask -> Json.COMPACT.convertValue(mask, Rle.class).box())
                    .toList();
            assertThat(found).as("frame %d", t).hasSize(2);
            assertThat(places(20 + t))
                    .allMatch(at -> found.stream().anyMatch(box -> box.iou(new Box(at.x, at.y, 32, 24)) > 0.5));
        }
    }

    @Test
    void photographsOfOneTrayInAnyFormatAreEachLabelledAndExportedUnderTheirNames() throws IOException {
        List<String> names = List.of("ash.jpg", "birch.png", "cedar.bmp", "elm.tif");
        for (String name : names) {
            image("tray/" + name, 0, places(40 + names.indexOf(name)));
        }

        assertThat(predict("out", path("tray")).findValuesAsText("video_id"))
                .containsSubsequence("1", "1", "2", "2", "3", "3", "4", "4");
        succeed("export", path("out"), "--format=coco", "--out", path("coco.json"));

        assertThat(json("coco.json").findValuesAsText("file_name")).isEqualTo(names);
        assertThat(json("out/annotations.json").at("/videos/1/file_names/0").asText())
                .isEqualTo("birch/birch.jpg");
        assertThat(err.toString()).doesNotContain("not labelled");
    }

    @Test
    void aNamedPhotographIsLabelledBesideAVideoUnlessItIsItsThumbnail() throws IOException {
        succeed(
                "predict",
                image("porch.jpg", 2, places(1)),
                image("walk.jpg", 0, places(2)),
                walk(t -> 0),
                "--model=" + training.resolve("model/model.onnx"),
                "--out",
                path("out"));

        assertThat(folder.resolve("out/masks").toFile().list()).containsExactlyInAnyOrder("porch", "walk");
    }

    @Test
    void classesThatTheModelKnowsNeedNoOtherNetwork() throws IOException {
        String video = walk(t -> 0);
        Path file = Files.writeString(folder.resolve("classes.txt"), "plum\n");
        for (String classes : List.of("plum", file.toString())) {
            JsonNode labels = predict("out", video, "--classes", classes);

            assertThat(labels.at("/info/named_by").asText()).isEqualTo("model");
            assertThat(labels.get("categories").findValuesAsText("name")).containsExactly("plum");
            assertThat(labels.get("annotations"))
                    .singleElement()
                    .matches(track -> track.at("/bboxes/0/1").asInt() > 60);
        }
        assertThat(predict("out", video, "--classes=plum", "--set=classes.keepUnnamed=true")
                        .get("annotations"))
                .hasSize(2);
    }
}
