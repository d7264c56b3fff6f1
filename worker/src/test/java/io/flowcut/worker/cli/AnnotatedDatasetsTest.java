package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.testing.MakersPython;
import io.flowcut.activities.testing.S3Server;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code flowcut dataset assemble} with the datasets of other tools. */
@Tag("slow")
class AnnotatedDatasetsTest extends CommandTest {
    private static final String TRIANGLE = " 0.1 0.1 0.9 0.1 0.1 0.9\n";

    private void text(String name, String content) {
        OutputFolder.of(folder).write(name, content.getBytes(StandardCharsets.UTF_8));
    }

    /** An image of 64x48 pixels that no other one equals. */
    private void image(String name) throws IOException {
        BufferedImage image = new BufferedImage(64, 48, BufferedImage.TYPE_INT_RGB);
        new Random(name.hashCode())
                .ints(200, 0, 64 * 48)
                .forEach(pixel -> image.setRGB(pixel % 64, pixel / 64, 0xffffff));
        Files.createDirectories(folder.resolve(name).getParent());
        ImageIO.write(
                image, name.substring(name.length() - 3), folder.resolve(name).toFile());
    }

    private void writeYolo() throws IOException {
        text("yolo/data.yaml", "train: images/train\nval: images/val\nnames: [cat, dog, horse]\n");
        for (String name : List.of("train/a", "train/b", "train/empty", "val/a")) {
            image("yolo/images/" + name + ".jpg");
        }
        text("yolo/labels/train/a.txt", "1" + TRIANGLE);
        text("yolo/labels/train/b.txt", "0" + TRIANGLE + "1 0.875 0.875 0.25 0.25\n");
        text("yolo/labels/train/empty.txt", "");
        text("yolo/labels/train/lost.txt", "0" + TRIANGLE);
        text("yolo/labels/val/a.txt", "1" + TRIANGLE);
    }

    /** Its labels are those of a copy of twice the size. */
    private void writeCoco() throws IOException {
        image("coco/train2017/c.png");
        text("coco/annotations/captions_train2017.json", """
                {"images": [{"id": 1, "file_name": "c.png", "width": 128, "height": 96}], "annotations": [{"image_id": 1, "caption": "A dog."}]}""");
        text("coco/annotations/instances_train2017.json", """
                {"images": [{"id": 1, "file_name": "c.png", "width": 128, "height": 96}],
                 "categories": [{"id": 18, "name": "dog"}, {"id": 19, "name": "horse"}, {"id": 20, "name": "cat"}],
                 "annotations": [{"image_id": 1, "category_id": 18, "segmentation": [[0, 0, 64, 0, 64, 24, 32, 48, 0, 48]]}]}""");
    }

    /** Every second frame is annotated, and a cat is in the last of them alone. */
    private void writeVis() throws IOException {
        for (int frame = 0; frame < 5; frame++) {
            image("vis/train/JPEGImages/v/0000" + frame + ".jpg");
        }
        text("vis/train.json", """
                {"videos": [{"id": 1, "width": 64, "height": 48, "file_names": ["v/00000.jpg", "v/00002.jpg", "v/00004.jpg"]}],
                 "categories": [{"id": 1, "name": "horse"}, {"id": 2, "name": "cat"}, {"id": 3, "name": "dog"}],
                 "annotations": [{"id": 1, "video_id": 1, "category_id": 1, "segmentations": [%s, %s, %<s]},
                                 {"id": 2, "video_id": 1, "category_id": 2, "segmentations": [null, null, %s]}]}""".formatted(square(0, 20), square(30, 20), square(55, 1)));
    }

    private static String square(int left, int side) {
        return Json.text(Rle.full(side, side).placed(left, 10, 64, 48));
    }

    @Test
    void aClassKeepsItsNumberWhenADatasetGrowsOrShrinks() throws IOException {
        writeYolo();
        writeCoco();
        for (List<String> sources : List.of(List.of("coco"), List.of("coco", "yolo"), List.of("yolo"))) {
            List<String> command = new ArrayList<>(List.of("dataset", "assemble", "--out", path("dataset")));
            sources.forEach(source -> command.add(path(source)));
            if (!sources.contains("coco")) {
                command.add("--replace");
            }
            succeed(command.toArray(String[]::new));

            assertThat(json("dataset/train.json").get("categories").findValuesAsText("name"))
                    .startsWith("dog", "horse");
        }
        assertThat(json("dataset/dataset.json").get("classes")).hasToString("[\"dog\",\"horse\",\"cat\"]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"cats", "labelme"})
    void aDatasetThatDoesNotAnnotateAClassIsNeverTaughtAsItsBackground(String partial) throws IOException {
        writeYolo();
        image("cats/images/train/x.jpg");
        text("cats/data.yaml", "train: images/train\nnames: [cat]\n");
        text("cats/labels/train/x.txt", "0" + TRIANGLE);
        image("labelme/x.png");
        text("labelme/x.json", """
                {"shapes": [{"label": "cat", "points": [[4, 4], [40, 4], [4, 40]]}], "imagePath": "x.png"}""");

        assertThat(run("dataset", "assemble", path("yolo"), path(partial), "--out", path("refused")))
                .isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains(partial + ": x was searched for cat but not for dog, horse");

        succeed("dataset", "assemble", path("yolo"), path(partial), "--classes=cat,dog", "--out", path("both"));
        assertThat(objects("both/train.json")).containsExactly("a [0,0] dog 1.0", "b [0,0] cat 1.0");
        assertThat(out.toString()).contains(partial + ": 1 video left out");

        succeed(
                "dataset",
                "assemble",
                path("yolo"),
                path(partial),
                "--classes=cat",
                "--out",
                path("one"),
                "--set=assembly.valShare=0");
        assertThat(objects("one/train.json")).containsExactly("b [0,0] cat 1.0", "x [0,0] cat 1.0");
    }

    @Test
    void theAssemblyAndItsExportsNameAClassThatTheGivenSplitOnlyValidates() throws IOException {
        writeYolo();
        text("yolo/labels/val/a.txt", "2" + TRIANGLE);

        succeed("dataset", "assemble", path("yolo"), "--out", path("dataset"));

        assertThat(objects("dataset/val.json")).containsExactly("a [0,0] horse 1.0");
        assertThat(out.toString()).contains("cannot learn them: horse");
        for (String format : List.of("yolo", "coco")) {
            err.getBuffer().setLength(0);
            succeed("export", path("dataset"), "--format", format, "--out", path("as-" + format));
            assertThat(err.toString()).as(format).contains("cannot learn them: horse");
        }
    }

    private void assembleAll() throws IOException {
        writeYolo();
        writeCoco();
        writeVis();
        succeed("generate", "--clips", "1", "--seed", "5", "--frames", "2", "--size", "96x64", "--out", path("own"));
        succeed(
                "dataset",
                "assemble",
                path("own"),
                path("yolo/data.yaml"),
                path("coco"),
                path("vis/train.json"),
                "--out",
                path("dataset"),
                "--set",
                "assembly.valShare=0.01");
    }

    /** Each object as its video, its frames, its class and its score. */
    private List<String> objects(String file) throws IOException {
        JsonNode side = json(file);
        List<String> objects = new ArrayList<>();
        for (JsonNode object : side.get("annotations")) {
            JsonNode video = side.get("videos").get(object.get("video_id").asInt() - 1);
            objects.add(video.get("source_video").asText().replaceFirst("-.*", "") + " " + video.get("frames") + " "
                    + side.get("categories")
                            .get(object.get("category_id").asInt() - 1)
                            .get("name")
                            .asText() + " " + object.get("score").asDouble());
        }
        return objects;
    }

    @Test
    void threeFormatsJoinAnOutputWithTheirClassesByNameAndKeepTheirSplit() throws IOException {
        assembleAll();

        assertThat(json("dataset/dataset.json").get("classes"))
                .extracting(JsonNode::asText)
                .containsExactlyInAnyOrder("cat", "dog", "horse", "object");
        assertThat(objects("dataset/train.json"))
                .anyMatch(object -> object.startsWith("seed5 [0,1] object"))
                .filteredOn(object -> !object.startsWith("seed5"))
                .containsExactly(
                        "a [0,0] dog 1.0",
                        "b [0,0] cat 1.0",
                        "c [0,0] dog 1.0",
                        "v [0,2] horse 1.0",
                        "v [4,4] horse 1.0",
                        "v [4,4] cat 1.0");
        assertThat(objects("dataset/val.json")).containsExactly("a [0,0] dog 1.0");
        assertThat(json("dataset/train.json").at("/annotations/2/bboxes/0")).hasToString("[0,0,32,24]");
        assertThat(Files.readAllLines(folder.resolve("dataset/videos.jsonl")))
                .filteredOn(line -> line.contains("ignored"))
                .singleElement()
                .asString()
                .contains("b.jpg", Json.text(Rle.full(16, 12).placed(48, 36, 64, 48)));
        assertThat(out.toString()).contains("missing or damaged: ", "lost.txt", "1 objects have a box but no mask");
        assertThat(out.toString())
                .contains(
                        "yolo: read as YOLO labels (classes of data.yaml; 1 background image): 3 frames, 3 objects (polygons 3; no identities); classes: dog 2, cat 1;"
                                + " left out: objects whose images are missing 1, objects without a mask 1",
                        "left out: 2 objects (2 of annotated datasets)");
        assertThat(folder.resolve("dataset/README.md")).content().contains("with the masks of annotated datasets");
    }

    @Test
    void labelMePascalVocAndTheBrushMasksOfCvatAreDatasetsToo() throws IOException {
        for (String name : List.of("labelme/a.png", "voc/JPEGImages/b.jpg", "cvat/images/default/c.png")) {
            image(name);
        }
        text("labelme/labels.txt", "__ignore__\n_background_\ncat\ndog\nhorse\n");
        text("voc/labels.txt", "cat\ndog\nhorse\n");
        text("labelme/a.json", """
                {"shapes": [{"label": "cat", "points": [[4, 4], [40, 4], [4, 40]]}], "imagePath": "a.png"}""");
        text("voc/Annotations/b.xml", """
                <annotation><object><name>dog</name><polygon><x1>4</x1><y1>4</y1><x2>40</x2><y2>4</y2><x3>4</x3><y3>40</y3></polygon></object></annotation>""");
        text("cvat/annotations/instances_default.json", """
                {"images": [{"id": 1, "file_name": "c.png", "width": 64, "height": 48}], "categories": [{"id": 1, "name": "horse"}, {"id": 2, "name": "cat"}, {"id": 3, "name": "dog"}],
                 "annotations": [{"image_id": 1, "category_id": 1, "iscrowd": 1, "attributes": {}, "segmentation": %s}]}""".formatted(square(0, 20)));
        List<String> command = List.of(
                "dataset",
                "assemble",
                path("labelme"),
                path("voc"),
                path("cvat"),
                "--out",
                path("dataset"),
                "--set",
                "assembly.valShare=0");

        succeed(command.toArray(String[]::new));

        assertThat(objects("dataset/train.json"))
                .containsExactly("a [0,0] cat 1.0", "b [0,0] dog 1.0", "c [0,0] horse 1.0");
        assertThat(out.toString()).contains("unless you pass --set assembly.format=crowds", "left out: 0 objects");
        assertThat(run(Stream.concat(command.stream(), Stream.of("--set", "assembly.format=crowds"))
                        .toArray(String[]::new)))
                .isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("cvat: has no masks");
    }

    @Test
    void aModelTrainsOnThemForTwoRounds() throws IOException {
        assembleAll();
        List<String> train = List.of(
                "train",
                "--data",
                path("dataset"),
                "--rounds",
                "2",
                "--set",
                "training.steps=2",
                "--set",
                "training.batch=2",
                "--set",
                "network.width=96",
                "--set",
                "network.height=64",
                "--out");
        succeed(Stream.concat(train.stream(), Stream.of(path("training"))).toArray(String[]::new));

        assertThat(folder.resolve("training/model/model.json")).content().contains("cat", "dog", "horse");
        assertThat(json("training/training.json").get("rounds")).hasSize(2);
    }

    @Test
    void backgroundImagesAreKeptOnBothSidesAndAnImageThatIsGoneIsLeftOut() throws IOException {
        writeYolo();
        image("yolo/images/train/bare.jpg");
        image("yolo/images/val/plain.jpg");
        text("yolo/images/val/damaged.jpg", "no image");
        succeed("dataset", "assemble", path("yolo"), "--out", path("dataset"));
        assertThat(out.toString()).contains("3 background images, 2 of them without a label file", "damaged.jpg");
        assertThat(json("dataset/statistics.json").findValuesAsText("background"))
                .containsExactly("2", "1");

        succeed("export", path("dataset"), "--format", "yolo", "--out", path("exported"));
        assertThat(folder.resolve("exported/images/train").toFile().list()).hasSize(4);
        assertThat(folder.resolve("exported/images/val").toFile().list()).hasSize(2);

        Files.delete(folder.resolve("yolo/images/train/b.jpg"));
        succeed("export", path("dataset"), "--format", "yolo", "--out", path("later"));
        assertThat(folder.resolve("later/images/train").toFile().list()).hasSize(3);
        assertThat(folder.resolve("later/images/val").toFile().list()).hasSize(2);

        for (String preset : List.of("scene", "tiny")) {
            succeed(
                    "train",
                    "--data",
                    path("dataset"),
                    "--preset",
                    preset,
                    "--set=training.steps=2",
                    "--out",
                    path(preset));
            assertThat(json(preset + "/training.json")
                            .at("/rounds/0/last/segments")
                            .asInt())
                    .isEqualTo(2);
            assertThat(json(preset + "/training.json").at("/rounds/0/report/unreadableVideos"))
                    .hasToString("[\"b\"]");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "train: train/images\nval: valid/images\ntest: test/images",
                "train: train/images\nval: test/images\ntest: test/images",
                "folders",
                "test.txt",
                "COCO"
            })
    void aTestSplitIsNeitherTrainedNorValidatedOn(String statement) throws IOException {
        for (String name : List.of("train/a", "train/b", "valid/c", "test/d")) {
            String folder = statement.equals("test.txt") ? "set/" : "set/" + name.split("/")[0] + "/";
            String image = name.split("/")[1];
            if (statement.equals("COCO")) {
                image("set/images/" + image + ".jpg");
                text("set/instances_" + name.replace('/', '_') + ".json", """
        {"images": [{"id": 1, "file_name": "images/%s.jpg", "width": 64, "height": 48}], "categories": [{"id": 1, "name": "dog"}],
         "annotations": [{"image_id": 1, "category_id": 1, "segmentation": [[0, 0, 60, 0, 30, 40]]}]}""".formatted(image));
            } else {
                image(folder + "images/" + image + ".jpg");
                text(folder + "labels/" + image + ".txt", "0" + TRIANGLE);
            }
        }
        if (statement.equals("test.txt")) {
            text("set/ImageSets/Main/test.txt", "d\n");
        } else if (statement.contains(":")) {
            text("set/data.yaml", statement + "\nnames: [dog]\n");
        }

        for (String share : List.of("0.1", "0")) {
            succeed("dataset", "assemble", path("set"), "--out", path(share), "--set=assembly.valShare=" + share);
            assertThat(folder.resolve(share + "/videos.jsonl"))
                    .content()
                    .contains("a.jpg", "b.jpg")
                    .doesNotContain("d.jpg");
        }
        assertThat(json("0.1/val.json").get("videos")).hasSize(1);
        assertThat(out.toString()).contains("a test split is not used for training or validation");
    }

    @Test
    void aCocoFileWithoutAnyObjectIsNoListOfBackground() throws IOException {
        writeCoco();
        image("coco/test2017/t.png");
        text("coco/annotations/instances_test2017.json", """
                {"images": [{"id": 1, "file_name": "t.png", "width": 64, "height": 48}], "categories": [{"id": 18, "name": "dog"}], "annotations": []}""");
        succeed("dataset", "assemble", path("coco"), "--out", path("dataset"));
        assertThat(Files.readAllLines(folder.resolve("dataset/videos.jsonl")))
                .singleElement()
                .asString()
                .contains("c.png");
    }

    @Test
    void datasetsInS3GiveTheSameSegments() throws Exception {
        writeYolo();
        writeCoco();
        writeVis();
        List<String> datasets = List.of("yolo", "coco/annotations/instances_train2017.json", "vis");
        List<Path> files;
        try (Stream<Path> all = Files.walk(folder)) {
            files = all.filter(Files::isRegularFile).toList();
        }
        succeed(Stream.concat(
                        Stream.of("dataset", "assemble", "--out", path("local")),
                        datasets.stream().map(this::path))
                .toArray(String[]::new));

        try (S3Server server = new S3Server(folder.resolve("s3"))) {
            for (Path file : files) {
                Path copy = server.file(folder.relativize(file).toString());
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy);
            }
            Stream<String> command = Stream.of(
                    "dataset",
                    "assemble",
                    "--out",
                    path("remote"),
                    "--set",
                    "storage.endpoint=" + server.endpoint(),
                    "--set",
                    "storage.pathStyle=true",
                    "--set",
                    "storage.scratch=" + path("scratch"));
            succeed(Stream.concat(command, datasets.stream().map(name -> "s3://" + S3Server.BUCKET + "/" + name))
                    .toArray(String[]::new));
        }

        assertThat(json("remote/train.json").get("annotations"))
                .hasSize(6)
                .isEqualTo(json("local/train.json").get("annotations"));
        assertThat(folder.resolve("remote/videos.jsonl"))
                .content()
                .contains("s3://" + S3Server.BUCKET + "/yolo/images/val/a.jpg");
    }

    private String refusal(String dataset) {
        err.getBuffer().setLength(0);
        assertThat(run("dataset", "assemble", path(dataset), "--out", path("dataset"), "--quiet"))
                .isEqualTo(ExitCode.FAILED);
        assertThat(err.toString().strip()).hasLineCount(1);
        assertThat(folder.resolve("dataset/dataset.json")).doesNotExist();
        return err.toString();
    }

    @Test
    void boxesAloneAndLabelsWithoutTheirImagesAreRefusedInOneLine() throws IOException {
        text("boxes/labels/a.txt", "0 0.5 0.5 0.2 0.2\n");
        text("tracks/a.txt", "1,1,1,1,10,10,1,1,1\n");
        text("alone/labels/a.txt", "0" + TRIANGLE);
        image("turned/c.png");
        text("turned/coco.json", """
                {"images": [{"id": 1, "file_name": "c.png", "width": 48, "height": 64}], "annotations": [{"image_id": 1, "segmentation": [[0, 0, 30, 0, 0, 30]]}]}""");

        text("own/run.json", "{}");
        text("own/annotations.json", "{}");

        assertThat(refusal("own/annotations.json")).contains("pass the output folder instead");
        assertThat(refusal("boxes")).contains("boxes: has no masks", "flowcut label --prompts");
        assertThat(refusal("tracks")).contains("holds MOTChallenge text", "flowcut label --prompts");
        assertThat(refusal("alone")).contains("its images were not found", "a.txt");
        assertThat(refusal("turned")).contains("c.png: 64x48 pixels, but its labels are for 48x64");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "train: fit.txt\nval: lists/check.txt",
                "train: [../one/images, /elsewhere/two/images]\nval: three/images",
                "ImageSets",
                "COCO"
            })
    void aSplitIsKeptHoweverTheDatasetStatesIt(String statement) throws IOException {
        for (String name : List.of("one", "two", "three", "four")) {
            image("set/" + name + "/images/" + name + ".jpg");
            if (!statement.equals("COCO")) {
                text("set/" + name + "/labels/" + name + ".txt", "0" + TRIANGLE);
            } else if (!name.equals("four")) {
                text("set/instances_" + name + (name.equals("three") ? "_val.json" : "_train.json"), """
        {"images": [{"id": 1, "file_name": "%s/images/%<s.jpg", "width": 64, "height": 48}], "categories": [{"id": 1, "name": "dog"}],
         "annotations": [{"image_id": 1, "category_id": 1, "segmentation": [[0, 0, 60, 0, 30, 40]]}]}""".formatted(
                                name));
            }
        }
        if (statement.equals("ImageSets")) {
            text("set/ImageSets/Segmentation/train.txt", "one\ntwo\n");
            text("set/ImageSets/Segmentation/val.txt", "three\n");
        } else if (!statement.equals("COCO")) {
            text("set/data.yaml", statement + "\nnames: [dog]\n");
            text("set/fit.txt", "./one/images/one.jpg\r\nC:\\set\\two\\images\\two.jpg\r\n");
            text("set/lists/check.txt", "../three/images/three.jpg\n");
        }

        succeed("dataset", "assemble", path("set"), "--out", path("dataset"), "--set=assembly.valShare=0.9");

        assertThat(json("dataset/train.json").findValuesAsText("source_video")).containsExactly("one", "two");
        assertThat(json("dataset/val.json").findValuesAsText("source_video")).containsExactly("three");
        assertThat(out.toString().contains("in none of its splits: four.jpg")).isEqualTo(!statement.equals("COCO"));
    }

    @Test
    void mmdetectionsConverterTakesAnExportWithAClassThatIsNotTrainedOn() throws Exception {
        writeYolo();
        text("yolo/data.yaml", "train: images/train\nval: images/val\nnames: [cat, dog]\n");
        text("yolo/labels/train/b.txt", "1" + TRIANGLE);
        text("yolo/labels/val/a.txt", "0" + TRIANGLE);
        succeed("dataset", "assemble", path("yolo"), "--out", path("dataset"));
        succeed("export", path("dataset"), "--format=ytvis-frames", "--out", path("frames"));
        assertThat(err.toString()).contains("fails on them: cat");

        MakersPython.run("FLOWCUT_REFERENCE_PYTHON", "/io/flowcut/worker/cli/convert_mmdet.py", folder);

        JsonNode valid = json("converted/youtube_vis_2021_valid.json");
        assertThat(valid.get("categories").findValuesAsText("name")).containsExactly("dog", "cat");
        assertThat(json("frames/valid/instances.json").findValuesAsText("category_id"))
                .containsOnly("2");
        assertThat(json("converted/youtube_vis_2021_train.json").findValuesAsText("category_id"))
                .containsOnly("1");
    }
}
