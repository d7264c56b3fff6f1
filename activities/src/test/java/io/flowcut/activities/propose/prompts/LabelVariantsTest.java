package io.flowcut.activities.propose.prompts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.LabelTiff;
import io.flowcut.activities.output.PalettePng;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.workflows.video.VideoSource;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A reader decides once for all files how they are meant, says so, and names the option where it cannot. */
class LabelVariantsTest {
    private static final String TRIANGLE = "0.125 0.1 0.5 0.1 0.25 0.5";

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

    private List<String> objects(String path, String format, String... classes) {
        return job.objects(job.read(path, format, 0, List.of(classes), job.video("gate")));
    }

    /** The identity and the class of each object. */
    private List<String> classes(String path, String format, String... classes) {
        return objects(path, format, classes).stream()
                .map(object -> object.replaceAll("^\\d+: | \\d+,.*", ""))
                .toList();
    }

    private static String mot(String... ends) {
        return IntStream.range(0, ends.length)
                .mapToObj(i -> "1," + (i + 1) + ",11,7,20,12," + ends[i] + "\n")
                .collect(Collectors.joining());
    }

    @Test
    void masksBesideTheFramesOfTheVideoAreItsLabels() throws IOException {
        VideoSource video = job.video("beside");
        LabelMap mask = LabelMap.deep(80, 60, i -> i < 3 ? 4 : 0);
        try (OutputStream out = Files.newOutputStream(job.file("videos/beside/stillc_masks.tif", ""))) {
            LabelTiff.write(List.of(mask), out);
        }
        assertThat(job.objects(job.read("videos/beside", "", 0, List.of(), video)))
                .containsExactly("2: 0 null 0,0 3x1 MASK");
        Files.write(job.file("videos/beside/stilld-label.png", ""), PalettePng.encode(mask));
        assertThat(job.objects(job.read("videos/beside", "png", 0, List.of(), video)))
                .containsExactly("3: 4 null 0,0 3x1 MASK");
    }

    @Test
    void tablesOfKeypointsAreRefusedByName() {
        VideoSource video = job.video("mice");
        job.file("found.csv", "scorer,DLC,DLC,DLC\nbodyparts,nose,nose,nose\ncoords,x,y,likelihood\n0,10.5,20.5,0.9\n");
        job.file(
                "marked.csv",
                "scorer,,,me,me\nbodyparts,,,nose,nose\ncoords,,,x,y\nlabeled-data,mice,img1.png,10.5,20.5\n");
        for (String file : List.of("found.csv", "marked.csv")) {
            assertThatThrownBy(() -> job.read(file, "", 0, List.of(), video))
                    .hasMessageContaining("holds DeepLabCut's keypoints");
        }
    }

    @Test
    void classNumbersWithoutAListAreNotTakenForPedestrians() {
        job.file("fish/gate.txt", mot("1,1,-1", "1,1,-1"));
        assertThat(classes("fish", "")).containsExactly("1 null", "2 null");
        assertThat(classes("fish", "", "fish")).containsExactly("1 fish", "2 fish");
        assertThat(classes("fish", "motchallenge")).containsExactly("1 pedestrian", "2 pedestrian");

        job.file("dance/gate/gt/gt.txt", mot("1,1,1"));
        job.file("dance/gate/seqinfo.ini", "[Sequence]\nname=zebra_1\n");
        assertThat(classes("dance", "")).containsExactly("1 null");
        job.file("dance/gate/seqinfo.ini", "[Sequence]\nname=MOT17-02-SDP\n");
        assertThat(classes("dance", "")).containsExactly("1 pedestrian");

        job.file("species/gate.txt", mot("1,1,1", "1,3,1"));
        assertThat(classes("species", "")).containsExactly("1 class-1", "2 class-3");
        assertThat(classes("species", "", "carp", "pike", "eel")).containsExactly("1 carp", "2 eel");
    }

    @Test
    void aFrameThatMotsIgnoresAsAWholeIsNotLabelledAsEmpty() {
        String mask = " 60 80 " + Rle.full(20, 12).placed(10, 6, 80, 60).compressed() + "\n";
        String ignored = " 10000 10 60 80 " + Rle.full(80, 60).compressed() + "\n";
        job.file("mots/gate.txt", "0 1001 1" + mask + "1" + ignored + "2 1001 1" + mask);

        try (VideoPrompts prompts = job.open(job.read("mots", "", 0, List.of(), job.video("gate")))) {
            assertThat(prompts.frames()).containsExactly(0, 2);
        }
    }

    @Test
    void aClassOfABenchmarkIsChosenByItsName() {
        String mask = " 60 80 " + Rle.full(20, 12).placed(10, 6, 80, 60).compressed() + "\n";
        job.file("mots/gate.txt", "0 1001 1" + mask + "0 2001 2" + mask + "0 10000 10" + mask);
        assertThat(classes("mots", "", "pedestrian")).containsExactly("2001 pedestrian");
        assertThat(job.summary.leftOut()).isEqualTo(Map.of("objects of other classes", 1L, "ignore regions", 1L));

        job.file("mot/gate.txt", mot("1,1,1", "1,3,1"));
        assertThat(classes("mot", "", "car")).containsExactly("2 car");
    }

    @Test
    void oneFileShowsHowAllFilesCountTheirClassesAndFrames() {
        job.file("tracks/classes.txt", "person\nbicycle\ncar\n");
        job.file("tracks/gate.txt", "4,1,11,7,20,12,1,2,1\n");
        assertThat(classes("tracks", "")).as("ground truth counts from 1").containsExactly("1 bicycle");
        job.file("tracks/gate.txt", "4,1,11,7,20,12,1,2,0.87\n");
        assertThatThrownBy(() -> classes("tracks", ""))
                .hasMessageContainingAll(
                        "gate.txt: class 2 is \"bicycle\" or \"car\"", "--prompts-format classes-from-0");
        assertThat(objects("tracks", "classes-from-1")).containsExactly("3: 1 bicycle 10,6 20x12");

        job.file("tracks/yard.txt", "0,1,11,7,20,12,1,0,0.87\n");
        assertThat(objects("tracks", "")).containsExactly("4: 1 car 10,6 20x12");
        assertThat(job.summary.line())
                .endsWith(
                        "tracks: read as MOTChallenge text (9 columns; classes of classes.txt, from 0; frames from 0): 1 frame, 1 object"
                                + " (boxes 1; with identities); classes: car 1; left out: objects that match no video 1");
    }

    @Test
    void theEighthOfTenColumnsIsAClassInVisDroneAndAPositionInMot15() {
        job.file("drone/classes.txt", "pedestrian\npeople\nbicycle\ncar\n");
        job.file("drone/gate.txt", mot("1,1,0,1", "1,4,0,2", "0,0,0,0"));
        assertThat(classes("drone", "")).containsExactly("1 pedestrian", "2 car");

        job.file("drone/gate.txt", mot("1,4,7.25,0", "1,2,1,0"));
        assertThat(classes("drone", "")).containsExactly("1 null", "2 null");
    }

    @Test
    void aZeroInColumnSevenOfAllRowsIgnoresNone() {
        job.file("gate.txt", mot("0,-1,-1,-1", "0,-1,-1,-1"));

        assertThat(classes("gate.txt", "")).containsExactly("1 null", "2 null");
    }

    @Test
    void theClassesOfAMotExportAreFoundBesideOneOfItsFiles() {
        job.file("mot/gate.txt", mot("1.0000,1,-1"));
        job.file("mot/classes.names", "crab\nfish\n");

        assertThat(classes("mot/gate.txt", "")).containsExactly("1 crab");
    }

    @Test
    void aYoloListMaySkipNumbers() {
        job.file("yolo/data.yaml", "val: images\nnames:\n  0: person\n  2: car\n  7: truck\n");
        job.file("yolo/gate_0.txt", "2 0.25 0.2 0.25 0.2\n");

        assertThat(classes("yolo", "")).containsExactly("0 car");
    }

    @Test
    void theLastOneOfAPolygonIsAnIdentityOnlyAmongTracks() {
        job.file("tracks/gate_0.txt", "0 " + TRIANGLE + " 0.91 1\n");
        job.file("tracks/gate_1.txt", "0 " + TRIANGLE + " 0.93 1\n");
        assertThat(objects("tracks", ""))
                .containsExactly("0: 1 class-0 10,6 30x23 POLYGONS", "1: 1 class-0 10,6 30x23 POLYGONS");

        job.file("edge/gate_0.txt", "0 0.125 0.1 0.5 0.1 0.25 1\n0 " + TRIANGLE + "\n");
        assertThat(objects("edge", "")).hasSize(2).allMatch(object -> object.matches("0: 0 .* POLYGONS"));
    }

    @Test
    void keypointsAreNeverReadAsAPolygon() {
        job.file("pose/gate_0.txt", "0 0.25 0.2 0.25 0.2 0.2 0.2 2 0.3 0.25 1 0 0 0\n");
        assertThat(objects("pose", "")).containsExactly("0: 0 class-0 10,6 20x12");
        assertThat(job.summary.variant()).contains("pose, of which the boxes are used");

        // One keypoint and its box are a triangle as well.
        job.file("pose/gate_0.txt", "0 0.25 0.2 0.25 0.2 0.2 0.25\n");
        assertThat(objects("pose", "pose")).containsExactly("0: 0 class-0 10,6 20x12");
        job.file("pose/data.yaml", "kpt_shape:\n- 1\n- 2\nnames: [mouse]\n");
        assertThat(objects("pose", "")).containsExactly("0: 0 mouse 10,6 20x12");
    }

    @Test
    void convexPolygonsWithEquallyManyCornersAreNeverTakenForKeypoints() {
        Random random = new Random(86);
        for (int round = 0; round < 40; round++) {
            int corners = 4 + round % 8;
            StringBuilder row = new StringBuilder("0");
            double[] at = random.doubles(5).toArray();
            for (int i = 0; i < corners; i++) {
                double angle = 2 * Math.PI * (at[4] + (double) i / corners);
                row.append(" " + (0.3 + 0.4 * at[0] + (0.05 + 0.2 * at[2]) * Math.cos(angle)))
                        .append(" " + (0.3 + 0.4 * at[1] + (0.05 + 0.2 * at[3]) * Math.sin(angle)));
            }
            job.file("yolo/gate_0.txt", row + "\n");
            job.read("yolo", "", 0, List.of(), job.video("gate"));

            assertThat(job.summary.shapes()).as("%s", row).containsOnlyKeys("polygons");
        }
    }

    @Test
    void orientedBoxesAreMasksUnlessTheyAreChosenAsBoxes() {
        job.file("obb/gate_0.txt", "0 0.25 0.1 0.375 0.2 0.25 0.3 0.125 0.2\n");

        assertThat(objects("obb", "")).singleElement().asString().endsWith("POLYGONS");
        assertThat(job.summary.line()).contains("oriented boxes", "--prompts-format boxes");
        assertThat(objects("obb", "boxes")).containsExactly("0: 0 class-0 10,6 20x12");
    }

    private void coco(String more) {
        job.file("coco.json", """
                {"images": [{"id": 1, "file_name": "gate_0.jpg", "width": 80, "height": 60}],
                 "annotations": [{"image_id": 1, "segmentation": [[10, 6, 40, 6, 20, 30]], "iscrowd": 0},
                                 {"image_id": 1, "segmentation": {"size": [60, 80], "counts": [60, 60, 4680]}, "iscrowd": 1%s}]}""".formatted(more));
    }

    @Test
    void aCrowdOfCocoIsLeftOutAndABrushMaskOfCvatIsNot() {
        coco("");
        assertThat(objects("coco.json", "")).hasSize(1);
        assertThat(job.summary.line()).contains("--prompts-format no-crowds", "left out: crowds 1");
        assertThat(objects("coco.json", "no-crowds")).contains("0: 0 null 1,0 1x60 MASK");

        coco(", \"attributes\": {\"occluded\": false}");
        assertThat(objects("coco.json", "")).hasSize(2).contains("0: 0 null 1,0 1x60 MASK");
        assertThat(objects("coco.json", "crowds")).hasSize(1);
    }

    @Test
    void cocoIsNormalisedInAllAnnotationsOrInNone() {
        String file = """
                {"images": [{"id": 1, "file_name": "gate_0.jpg", "width": 80, "height": 60}],
                 "annotations": [{"image_id": 1, "bbox": [0, 0, 1, 1], "track_id": 1}%s]}""";
        job.file("coco.json", file.formatted(""));
        assertThat(objects("coco.json", "")).containsExactly("0: 1 null 0,0 80x60");
        job.file("coco.json", file.formatted(", {\"image_id\": 1, \"bbox\": [10, 6, 20, 12], \"track_id\": 2}"));
        assertThat(objects("coco.json", "")).containsExactly("0: 1 null 0,0 1x1", "0: 2 null 10,6 20x12");
    }

    private void labelMe(String name, String... shapes) {
        job.file(
                name,
                "{\"shapes\": [%s], \"imagePath\": \"x.png\", \"imageData\": null, \"imageWidth\": 80, \"imageHeight\": 60}"
                        .formatted(String.join(",", shapes)));
    }

    private static String shape(String label, Integer group, String type, String points) {
        return "{\"label\": \"%s\", \"group_id\": %s, \"shape_type\": \"%s\", \"points\": %s}"
                .formatted(label, group, type, points);
    }

    @Test
    void allShapesOfLabelMeAreReadOrCounted() {
        String png = Base64.getEncoder().encodeToString(PalettePng.encode(new LabelMap(3, 1, new byte[] {1, 0, 1})));
        labelMe(
                "videos/gate/stillb.json",
                shape("box", null, "rectangle", "[[30, 18], [10, 6]]"),
                shape("disc", null, "circle", "[[60, 20], [60, 30]]"),
                shape("dot", null, "point", "[[40, 30]]"),
                shape("paint", null, "mask", "[[5, 50], [7, 50]], \"mask\": \"" + png + "\""),
                shape("parts", 1, "polygon", "[[20, 40], [30, 40], [30, 50], [25, 55], [20, 50]]"),
                shape("parts", 1, "polygon", "[[40, 40], [50, 40], [50, 56], [45, 56], [40, 50]]"),
                shape("nose", 1, "point", "[[22, 42]]"),
                shape("rope", null, "linestrip", "[[1, 1], [9, 9], [1, 9]]"),
                shape("__ignore__", null, "rectangle", "[[0, 0], [9, 9]]"));

        assertThat(objects("videos/gate", ""))
                .containsExactlyInAnyOrder(
                        "1: 0 box 10,6 20x12",
                        "1: 0 disc 50,10 20x20 POLYGONS",
                        "1: 0 dot 40,30 1x1 POINTS",
                        "1: 0 paint 5,50 3x1 MASK",
                        "1: 0 parts 20,40 30x16 POLYGONS");
        assertThat(job.summary.leftOut())
                .isEqualTo(Map.of("shapes that cover no area", 1L, "shapes labelled __ignore__", 1L));
    }

    @Test
    void groupsOfLabelMeAreIdentitiesWhereAllObjectsHaveOne() {
        labelMe("labels/gate_0.json", shape("cell", 4, "rectangle", "[[10, 6], [30, 18]]"));
        labelMe("labels/gate_1.json", shape("cell", 4, "rectangle", "[[10, 6], [30, 18]]"));
        assertThat(classes("labels", "")).containsExactly("4 cell", "4 cell");
        assertThat(classes("labels", "no-identities")).containsExactly("0 cell", "0 cell");

        labelMe("labels/gate_2.json", shape("cell", null, "rectangle", "[[10, 6], [30, 18]]"));
        assertThat(classes("labels", "")).containsExactly("0 cell", "0 cell", "0 cell");
    }

    @Test
    void greyFramesAreNoMasks() {
        BufferedImage grey = new BufferedImage(80, 60, BufferedImage.TYPE_BYTE_GRAY);
        grey.createGraphics().drawImage(TestImages.moving(80, 60, 0, 0, 0).buffered(), 0, 0, null);
        TestImages.write(grey, job.file("copies/gate_0.png", ""));

        assertThatThrownBy(() -> objects("copies", "")).hasMessageContaining("copies: no labels; expected");
    }

    @Test
    void theMasksOfPascalVocGetTheClassesOfTheirBoxes() throws IOException {
        byte[] labels = new byte[80 * 60];
        Rle.full(22, 14).placed(9, 5, 80, 60).paint(labels, (byte) 255);
        Rle.full(20, 12).placed(10, 6, 80, 60).paint(labels, (byte) 1);
        Files.write(job.file("voc/SegmentationObject/gate_0.png", ""), PalettePng.encode(new LabelMap(80, 60, labels)));
        job.file("voc/ImageSets/Main/cat_train.txt", "000000 1\n");
        job.file("voc/Annotations/gate_0.xml", """
                <annotation><filename>IMG_7.jpg</filename><size><width>80</width><height>60</height></size>
                <object><name>cat</name><bndbox><xmin>11</xmin><ymin>7</ymin><xmax>30</xmax><ymax>18</ymax></bndbox>
                  <part><name>head</name><bndbox><xmin>11</xmin><ymin>7</ymin><xmax>15</xmax><ymax>9</ymax></bndbox></part></object>
                <object><name>dog</name><bndbox><xmin>61</xmin><ymin>31</ymin><xmax>80</xmax><ymax>60</ymax></bndbox></object>
                </annotation>""");

        assertThat(objects("voc", "")).containsExactlyInAnyOrder("0: 0 cat 10,6 20x12 MASK", "0: 0 dog 60,30 20x30");
    }

    @Test
    void shapesOfOneGroupInCvatForImagesAreOneObject() {
        job.file("task.xml", """
                <annotations><image id="0" name="stilld.png" width="80" height="60">
                <mask label="car" rle="0, 6" left="5" top="7" width="3" height="2" group_id="1"/>
                <mask label="car" rle="0, 6" left="15" top="7" width="3" height="2" group_id="1"/>
                <polyline label="lane" points="1,1;9,9"/></image></annotations>""");

        assertThat(objects("task.xml", "")).containsExactly("3: 0 car 5,7 13x2 MASK");
        assertThat(job.summary.leftOut()).isEqualTo(Map.of("shapes that cover no area", 1L));
    }

    @Test
    void thePrefixOfLabelStudioIsNoNameOfAVideoButADateIs() {
        job.file("studio/5be1a0c7-shot_0.txt", "0 0.25 0.2 0.25 0.2\n");
        job.file("studio/91305561-shot_1.txt", "0 0.25 0.2 0.25 0.2\n");
        assertThat(objects("studio", "")).hasSize(2);

        job.file("days/20260101-cam_0.txt", "0 0.25 0.2 0.25 0.2\n");
        job.file("days/20260102-cam_1.txt", "0 0.25 0.2 0.25 0.2\n");
        assertThatThrownBy(() -> objects("days", "")).hasMessageContaining("match no video");
    }

    @Test
    void aZipIsReadLikeAFolderAndItsFaultsAreNamedByTheirEntries() throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(folder.resolve("export.zip")))) {
            for (String name : List.of("__MACOSX/._coco.json", "../coco.json", "annotations/coco.json")) {
                zip.putNextEntry(new ZipEntry(name));
                zip.write("{\"images\": [{\"id\": 1}]}".getBytes(StandardCharsets.UTF_8));
            }
        }

        assertThatThrownBy(() -> objects("export.zip", ""))
                .hasMessageEndingWith("export.zip/annotations/coco.json: images[0].file_name: missing");
        job.file("export.zip", "PK, and no more");
        assertThatThrownBy(() -> objects("export.zip", "")).hasMessageContaining("export.zip: not a readable zip");
    }

    @Test
    void aWordChoosesAmongTheFormatsOfAFolder() {
        job.file("both/gate.txt", mot("1,1,1"));
        labelMe("both/gate_0.json", shape("cell", 4, "rectangle", "[[10, 6], [30, 18]]"));

        assertThatThrownBy(() -> objects("both", ""))
                .hasMessageContainingAll("holds MOTChallenge text and LabelMe", "--prompts-format mot");
        assertThat(classes("both", "LabelMe")).containsExactly("4 cell");
        assertThatThrownBy(() -> objects("both", "label-me"))
                .hasMessageStartingWith("prompts.format: label-me is not allowed; allowed: coco, ytvis");
        assertThatThrownBy(() -> objects("both", "pose,polygons")).hasMessageEndingWith("allowed: pose or polygons");
    }

    @Test
    void aFolderOfLabelsMayBeALink() throws IOException {
        job.file("real/gate.txt", mot("1,1,1"));
        Files.createSymbolicLink(folder.resolve("link"), folder.resolve("real"));

        assertThat(classes("link", "")).containsExactly("1 null");
    }
}
