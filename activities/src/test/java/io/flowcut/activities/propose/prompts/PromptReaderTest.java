package io.flowcut.activities.propose.prompts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.output.PalettePng;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.activities.testing.TestData;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class PromptReaderTest {
    private static final String MOT = "1,3,11,7,20,12,1,3,1\n11,3,21,7,20,12,1,3,1\n11,5,61,31,20,30,1,1,1\n";
    private static final List<String> CLEAN =
            List.of("0: 3 car 10,6 20x12", "10: 3 car 20,6 20x12", "10: 5 pedestrian 60,30 20x30");

    private static final String CLASSES = "pedestrian\nrider\ncar\n";

    @TempDir
    Path folder;

    private Prompted job;

    @BeforeEach
    void open() {
        job = new Prompted(folder);
    }

    @AfterEach
    void close() {
        job.close();
    }

    private List<String> objects(VideoSource video) {
        return job.objects(video);
    }

    private List<String> objects(String path, String firstFrame, String size) {
        return objects(
                job.read(path, firstFrame, size, List.of(), job.video("gate")).get(0));
    }

    private List<String> objects(String path) {
        return objects(path, "auto", "");
    }

    static Stream<String> savedInOtherWays() {
        return Stream.of(
                MOT,
                "\ufeff" + MOT.replace("\n", "\r\n"),
                MOT.replace(",", " "),
                MOT.replace(",", ", "),
                MOT.replace(",", "\t"),
                MOT.replace(",", ",0;"),
                MOT.replaceAll("(\\d+)", "\"$1\""),
                "frame,id,left,top,width,height,conf,class,visibility\n# drawn in May\n\n" + MOT,
                MOT.replaceAll("(\\d+)", "$1.000000e+00"),
                "11,5,61,31,20,30,1,1,1\n11,3,21,7,20,12,1,3,1\n1,3,11,7,20,12,1,3,1",
                MOT.replaceAll("(?m)^1,", "0,").replaceAll("(?m)^11,", "10,"),
                MOT.replace("61,31,20,30", "61,31,45,90"),
                MOT + "11,9,1,1,30,30,0,8,1\n",
                MOT.replace("61,31,20,30", "61,\"31,0\",\"1,020.5\",30"),
                "1,3,0.125,0.1,0.25,0.2,1,3,1\n11,3,0.25,0.1,0.25,0.2,1,3,1\n11,5,0.75,0.5,0.25,0.5,1,1,1\n");
    }

    @ParameterizedTest
    @MethodSource("savedInOtherWays")
    void motTextGivesTheSameObjectsHoweverItWasSaved(String text) {
        job.file("gate.txt", text);
        job.file("labels.txt", CLASSES);

        assertThat(objects("gate.txt")).isEqualTo(CLEAN);
    }

    @Test
    void aSequenceOfMotChallengeGivesItsGroundTruthAtTheSizeOfItsVideo() {
        job.file("mot/gate/gt/gt.txt", "1,3,21,13,40,24,1,3,1\n11,3,41,13,40,24,1,3,1\n11,5,121,61,40,60,1,1,1\n");
        job.file("mot/gate/det/det.txt", "1,-1,1,1,9,9,0.5,-1,-1,-1\n");
        job.file("mot/gate/seqinfo.ini", "[Sequence]\nimWidth=160\nimHeight=120\n");

        assertThat(objects(job.read("mot", "auto", "", List.of(), job.video("yard"), job.video("gate"))
                        .get(1)))
                .isEqualTo(CLEAN);
    }

    @Test
    void boxesOfALargerCopyAreRefusedUntilItsSizeIsGiven() {
        job.file("gate.txt", "1,3,21,13,40,24,1,3,1\n11,3,41,13,40,24,1,3,1\n11,5,121,61,40,60,1,1,1\n");
        job.file("labels.txt", CLASSES);

        assertThatThrownBy(() -> objects("gate.txt"))
                .hasMessageContainingAll("gate.txt", "1 of 3 objects are outside", "--prompts-size");
        assertThat(objects("gate.txt", "auto", "160x120")).isEqualTo(CLEAN);
    }

    @Test
    void aYoloFolderOfRoboflowMeetsItsFramesAcrossTheSplits() {
        job.file(
                "yolo/data.yaml",
                "train: ../train/images\nval: ../valid/images\nnc: 2\nnames: ['car', 'pedestrian']\n");
        job.file("yolo/README.roboflow.txt", "Exported on May 1\n");
        job.file(
                "yolo/train/labels/gate_mp4-0000_jpg.rf.0123456789abcdef0123456789abcdef.txt",
                "0 0.25 0.2 0.25 0.2 3\n");
        job.file(
                "yolo/valid/labels/gate_mp4-0010_jpg.rf.fedcba9876543210fedcba9876543210.txt",
                "0 0.375 0.2 0.25 0.2 0.93 3\r\n1 0.875 0.75 0.25 0.5 5");

        assertThat(objects(job.read("yolo/data.yaml", "auto", "", List.of(), job.video("yard"), job.video("gate"))
                        .get(1)))
                .isEqualTo(CLEAN);
    }

    @Test
    void augmentedCopiesOfAFrameAreRefused() {
        job.file("yolo/gate_0_jpg.rf.0123456789abcdef.txt", "0 0.25 0.2 0.25 0.2\n");
        job.file("yolo/gate_0_jpg.rf.fedcba9876543210.txt", "0 0.75 0.2 0.25 0.2\n");

        assertThatThrownBy(() -> objects("yolo"))
                .hasMessageContainingAll("label the same frames", "without augmentation");
    }

    @Test
    void framesThatMayCountFromZeroOrOneNeedTheOption() {
        job.file("yolo/frame_000010.txt", "0 0.25 0.2 0.25 0.2\n");

        assertThatThrownBy(() -> objects("yolo"))
                .hasMessageContainingAll("may count from 0 or from 1", "--first-frame 0");
        assertThat(objects("yolo", "1", "")).containsExactly("9: 0 class-0 10,6 20x12");
        job.file("yolo/frame_000020.txt", "");
        assertThat(objects("yolo")).containsExactly("9: 0 class-0 10,6 20x12");
        job.file("yolo/frame_000021.txt", "");
        assertThatThrownBy(() -> objects("yolo")).hasMessageContaining("frames 10 to 21, but the video has 20 frames");
    }

    @Test
    void filesThatAreNamedLikeTheFramesOfAFolderNeedNoNumbers() {
        job.file("yolo/gate/stillc.txt", "0 0.125 0.1 0.375 0.1 0.25 0.3\n");

        assertThat(objects("yolo"))
                .singleElement()
                .asString()
                .startsWith("2: 0 class-0 1")
                .endsWith("POLYGONS");
    }

    private static String coco(int width, int height, String annotations) {
        return """
                {"annotations": [%s], "categories": [{"id": 7, "name": "car"}, {"id": 2, "name": "pedestrian"}],
                 "images": [{"id": 1, "file_name": "gate\\\\00000.jpg", "width": %d, "height": %d},
                            {"id": "b", "file_name": "gate/00010.jpg", "width": %2$d, "height": %3$d}]}
                """.formatted(annotations, width, height);
    }

    @Test
    void cocoGivesBoxesPolygonsRunLengthsAndPoints() {
        job.file("coco.json", "\ufeff" + coco(80, 60, """
                {"image_id": 1, "category_id": 7, "bbox": [10, 6, 20, 12], "segmentation": [[10, 6, 30, 6, 30, 18, 10, 18]], "track_id": 3},
                {"image_id": "b", "category_id": 7, "bbox": [20, 6, 20, 12], "attributes": {"track_id": 3}},
                {"image_id": "b", "category_id": 2, "segmentation": {"size": [60, 80], "counts": [60, 60, 4680]}, "instance_id": 0},
                {"image_id": "b", "category_id": 2, "keypoints": [40, 30, 2, 0, 0, 0], "track_id": 4},
                {"image_id": "b", "category_id": 2, "bbox": [0, 0, 50, 50], "iscrowd": 1}"""));

        assertThat(objects("coco.json"))
                .containsExactly(
                        "0: 3 car 10,6 20x12",
                        "10: 1 pedestrian 1,0 1x60 MASK",
                        "10: 3 car 20,6 20x12",
                        "10: 4 pedestrian 40,30 1x1 POINTS");
    }

    @Test
    void aCopyOfAnotherShapeIsTakenAsStretchedOnlyOnRequest() {
        job.file("coco.json", coco(160, 160, "{\"image_id\": 1, \"category_id\": 7, \"bbox\": [20, 16, 40, 32]}"));

        assertThatThrownBy(() -> objects("coco.json")).hasMessageContaining("--prompts-size 160x160");
        assertThat(objects("coco.json", "auto", "160x160")).containsExactly("0: 0 car 10,6 20x12");
    }

    @Test
    void ofACvatTrackOnlyTheKeyframesCount() {
        job.file("task.xml", """
                <annotations><meta><task><name>May</name><size>20</size><labels><label><name>car</name></label></labels>
                <original_size><width>160</width><height>120</height></original_size><source>gate.mp4</source></task></meta>
                <track id="0" label="car">
                  <box frame="4" keyframe="1" outside="0" xtl="20" ytl="12" xbr="60" ybr="36"/>
                  <box frame="5" keyframe="0" outside="0" xtl="20" ytl="12" xbr="60" ybr="36"/>
                  <box frame="9" keyframe="1" outside="1" xtl="20" ytl="12" xbr="60" ybr="36"/>
                </track>
                <track id="1" label="car"><points frame="5" keyframe="1" outside="0" points="80,60"/></track></annotations>""");

        assertThat(objects(job.read("task.xml", "auto", "", List.of(), job.video("yard"), job.video("gate"))
                        .get(1)))
                .containsExactly(
                        "3: 1 car 0,0 0x0 OUTSIDE",
                        "4: 1 car 10,6 20x12",
                        "5: 2 car 40,30 1x1 POINTS",
                        "9: 1 car 0,0 0x0 OUTSIDE");
    }

    @Test
    void cvatForImagesIsReadAsWell() {
        job.file("task.xml", """
                <annotations><image id="0" name="stilld.png" width="80" height="60">
                <mask label="car" rle="0, 6" left="5" top="7" width="3" height="2"/><tag label="rain"/></image></annotations>""");

        assertThat(objects("task.xml")).containsExactly("3: 0 car 5,7 3x2 MASK");
    }

    @Test
    void theIndexOfAPngIsTheIdentityAndVoidIsNoObject() throws IOException {
        byte[] labels = new byte[80 * 60];
        labels[81] = 7;
        labels[200] = (byte) 255;
        Files.write(
                job.file("davis/Annotations/480p/gate/00000.png", ""), PalettePng.encode(new LabelMap(80, 60, labels)));

        assertThat(objects("davis")).containsExactly("0: 7 null 1,1 1x1 MASK");
    }

    private static VideoSource source(String id, String path) {
        return new VideoSource(id, TestData.golden("tiff/" + path).toUri().toString(), Optional.empty());
    }

    @Test
    void theCellTrackingChallengeGivesIdentitiesAndParentsInTraAndNeitherInSeg() {
        String truth = TestData.golden("tiff/cells/01_GT").toString();
        VideoSource cells = job.read(truth + "/TRA", "auto", "", List.of(), source("01", "cells/01"), job.video("gate"))
                .get(0);
        assertThat(objects(cells)).hasSize(8).contains("1: 7 null 8,8 4x4 MASK", "2: 300 null 8,2 4x4 MASK");
        try (VideoPrompts prompts = job.open(cells)) {
            assertThat(Stream.of(7, 300, 301).map(prompts::parent)).containsExactly(0, 7, 7);
        }
        assertThat(cells.prompts().orElseThrow().parents()).isTrue();

        assertThat(objects(job.read(truth + "/SEG", "", 0, List.of(), source("stack", "plain.tif"))))
                .containsExactlyInAnyOrder("2: 0 null 8,2 4x4 MASK", "2: 0 null 8,14 4x4 MASK");
        assertThatThrownBy(() -> job.read(truth, "", 0, List.of(), source("01", "cells/01")))
                .hasMessageContaining("name only one of them");
    }

    @Test
    void aStackOfLabelsFindsItsVideoByNameAndMayHaveNoIdentities() {
        String labels = TestData.golden("tiff/plain_labels.tif").toString();
        VideoSource stack = source("plain", "plain.tif");
        assertThat(objects(job.read(labels, "auto", "", List.of(), job.video("gate"), stack)
                        .get(1)))
                .hasSize(8)
                .contains("4: 301 null 8,14 4x4 MASK");
        assertThat(objects(job.read(labels, "no-identities", 0, List.of(), stack)))
                .hasSize(8)
                .allMatch(object -> object.contains(": 0 null"));
    }

    @ParameterizedTest
    @CsvSource({"deep/stilld.png, 300", "videos/gate/stilld_cp_masks.png, 0"})
    void aPngOfSixteenBitsHasIdentitiesUnlessCellposeWroteIt(String name, int id) throws IOException {
        Files.write(job.file(name, ""), PalettePng.encode(LabelMap.deep(80, 60, i -> i == 81 ? 300 : 0)));

        assertThat(objects(name.replaceFirst("/[^/]*$", ""))).containsExactly("3: " + id + " null 1,1 1x1 MASK");
    }

    private List<Double> scores(String path, String format) {
        try (VideoPrompts prompts = job.open(job.read(path, format, 0, List.of(), job.video("gate")))) {
            return prompts.frames().stream()
                    .flatMap(frame -> prompts.at(frame).stream())
                    .map(VideoPrompts.Given::score)
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 | 1 | labels | 1 | 1
            0.25 | 1 | labels | 0.25 | 0.999
            87 | 99 | labels | 0.999 | 0.999
            0.25 | 1 | exported by FlowCut | 0.25 | 1
            """)
    void theScoresOfCocoShowWhatAProgramMade(double one, double other, String description, double low, double high) {
        String annotation =
                "{\"image_id\": 1, \"category_id\": 7, \"segmentation\": [[1, 1, %d, 2, 5, 9]], \"score\": %s}";
        String file = coco(80, 60, annotation.formatted(9, one) + "," + annotation.formatted(19, other));
        job.file("coco.json", "{\"info\": {\"description\": \"" + description + "\"}," + file.substring(1));

        assertThat(scores("coco.json", "")).containsExactly(low, high);
        assertThat(scores("coco.json", "predicted")).allMatch(score -> score < 1);
    }

    @Test
    void theConfidencesOfYoloShowWhatAProgramMade() {
        job.file("drawn/gate/stilla.txt", "0 0.1 0.1 0.5 0.2 0.3 0.6\n");
        job.file("tracked/gate/stilla.txt", "0 0.1 0.1 0.5 0.2 0.3 0.6 0.4 7\n0 0.6 0.1 0.9 0.2 0.7 0.6 1 8\n");

        assertThat(scores("drawn", "")).containsExactly(1.0);
        assertThat(scores("tracked", "")).containsExactly(0.4, 0.999);
    }

    @Test
    void aClassListNamesBareNumbersAndChoosesAmongNames() {
        job.file("gate.txt", MOT);
        assertThat(objects(job.read("gate.txt", "auto", "", List.of("person"), job.video("gate"))
                        .get(0)))
                .containsExactly("10: 5 person 60,30 20x30");

        job.file("coco.json", coco(80, 60, "{\"image_id\": 1, \"category_id\": 7, \"bbox\": [10, 6, 20, 12]}"));
        assertThatThrownBy(() -> job.read("coco.json", "auto", "", List.of("cars"), job.video("gate")))
                .hasMessageContainingAll("does not know \"cars\"", "are car");
    }

    @Test
    void labelsThatFitNoVideoAreNamedAndAVideoWithoutLabelsIsRefused() {
        job.file("gt/door.txt", MOT);
        assertThatThrownBy(() -> job.read("gt", "auto", "", List.of(), job.video("gate"), job.video("yard")))
                .hasMessageContainingAll("door.txt", "match no video");

        job.file("gt/gate.txt", MOT);
        job.file("gt/labels.txt", CLASSES);
        List<VideoSource> videos = job.read("gt", "auto", "", List.of(), job.video("gate"), job.video("yard"));
        assertThat(objects(videos.get(0))).isEqualTo(CLEAN);
        assertThatThrownBy(() -> objects(videos.get(1)))
                .hasMessageContainingAll("no labels for this video", "--add-missing");
    }

    @Test
    void otherLabelsOfOneVideoLeaveThePromptsOfTheOthersAsTheyAre() {
        job.file("gt/gate.txt", MOT);
        job.file("gt/yard.txt", MOT);
        List<VideoSource> before = job.read("gt", "auto", "", List.of(), job.video("gate"), job.video("yard"));
        job.file("gt/gate.txt", MOT + "12,6,1,1,9,9,1,4,1\n");
        List<VideoSource> after = job.read("gt", "auto", "", List.of(), job.video("gate"), job.video("yard"));

        assertThat(after.get(0)).isNotEqualTo(before.get(0));
        assertThat(after.get(1)).isEqualTo(before.get(1));
    }

    @Test
    void whatIsNoLabelsGetsOneLineWithFileAndCause() {
        job.file("bad/gate.txt", MOT + "12,3,left,7,20,12,1,3,1\n");
        assertThatThrownBy(() -> objects("bad")).hasMessageEndingWith("gate.txt line 4: column 3 is not a number");
        job.file("bad/gate.txt", "N/A,3,11,7,20,12,1,3,1\n" + MOT);
        assertThatThrownBy(() -> objects("bad")).hasMessageEndingWith("gate.txt line 1: column 1 is not a number");
        job.file("bad/gate.txt", "1,3,\"1,021\",7,20,12\n");
        assertThatThrownBy(() -> objects("bad")).hasMessageEndingWith("line 1: column 3 is not a number");
        job.file("bad/gate.txt", "0 25.5 20 25 20\n");
        assertThatThrownBy(() -> objects("bad"))
                .hasMessageContaining("gate.txt line 1: the coordinates are not normalised");
        job.file("bad/coco.json", coco(80, 60, ""));
        assertThatThrownBy(() -> objects("bad")).hasMessageContaining("holds COCO JSON and YOLO labels");
        job.file("none/notes.txt", "nothing yet");
        assertThatThrownBy(() -> objects("none")).hasMessageContaining("no labels; expected MOTChallenge text");
    }

    @Test
    void damagedFilesAreReadOrRefusedButNeverCrash() {
        Random random = new Random(71);
        VideoSource video = job.video("gate");
        Map<String, String> files = Map.of(
                "a/gate.txt",
                MOT,
                "b/gate_0.txt",
                "0 0.25 0.2 0.25 0.2 3\n1 0.1 0.1 0.4 0.1 0.3 0.5\n",
                "c/coco.json",
                coco(80, 60, "{\"image_id\": 1, \"category_id\": 7, \"segmentation\": [[10, 6, 30, 6, 20, 18]]}"),
                "d/gate_0.txt",
                "0 0.5 0.5 0.2 0.2 0.45 0.5 2 0.55 0.45 2 0.5 0.55 1 7\n",
                "e/gate_0.json",
                "{\"shapes\": [{\"label\": \"a\", \"group_id\": 1, \"points\": [[1, 2], [30, 4]], \"shape_type\": \"circle\"}], \"imageWidth\": 80}",
                "f/gate_0.xml",
                "<annotation><size><width>80</width><height>60</height></size><object><name>a</name><bndbox><xmin>1</xmin>"
                        + "<ymin>2</ymin><xmax>30</xmax><ymax>40</ymax></bndbox></object></annotation>");
        new TreeMap<>(files).forEach((name, clean) -> {
            for (int i = 0; i < 60; i++) {
                StringBuilder text = new StringBuilder(clean);
                int at = random.nextInt(text.length());
                text.replace(
                        at,
                        at + random.nextInt(3),
                        List.of("", "-", ",", "e9", "99999", " ", "\n", "\"", "[")
                                .get(random.nextInt(9)));
                job.file(name, text.toString());
                Throwable thrown = org.assertj.core.api.Assertions.catchThrowable(() ->
                        objects(job.read(name, "auto", "", List.of(), video).get(0)));
                assertThat(thrown == null || thrown instanceof FlowCutException)
                        .as("%s gave %s", text, thrown)
                        .isTrue();
            }
        });
    }

    @Test
    void labelsInS3AreReadAndTheirFaultsAreNamedByTheirKeys() throws Exception {
        try (S3Server server = new S3Server(folder.resolve("s3"));
                Storage storage =
                        new Storage(server.options(folder.resolve("store").toString(), folder.resolve("cache")))) {
            Path file = server.file("mot/gate/gt/gt.txt");
            Files.createDirectories(file.getParent());
            Files.writeString(file, MOT);
            Files.writeString(server.file("mot/gate/gt/labels.txt"), CLASSES);
            PromptReader reader = new PromptReader(storage, PipelineConfig.DEFAULT, List.of(), any -> {});
            Function<String, List<VideoSource>> read =
                    key -> reader.process(List.of(job.video("gate")), Map.of("gate", "s3://" + S3Server.BUCKET + key));

            assertThat(objects(read.apply("/mot").get(0))).isEqualTo(CLEAN);
            Files.writeString(file, MOT + "1,2,3\n");
            assertThatThrownBy(() -> read.apply("/mot/gate/gt/gt.txt"))
                    .hasMessageStartingWith("s3://" + S3Server.BUCKET + "/mot/gate/gt/gt.txt line 4: ");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"golf_0", "golf0", "Golf-frame-000", "golf.mp4_f0", "golf/0", "golf/labels/img_0", "golf_stilla"
            })
    void theNameOfAnImageTellsItsVideo(String name) {
        job.file("yolo/" + name + ".txt", "0 0.25 0.2 0.25 0.2\n");

        assertThat(objects(job.read("yolo", "auto", "", List.of(), job.video("golf_2"), job.video("golf"))
                        .get(1)))
                .containsExactly("0: 0 class-0 10,6 20x12");
    }
}
