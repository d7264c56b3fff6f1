package io.flowcut.activities.propose.prompts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.formats.labels.Shape;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.PalettePng;
import io.flowcut.activities.testing.MakersPython;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.VideoSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Datumaro, supervision, Ultralytics and Label Studio write one scene in their formats, and FlowCut gets it back or refuses by name. */
@Tag("slow")
@Tag("extended")
class MakersLabelsTest {
    private static final Map<String, Integer> IDENTITIES = Map.of("crab", 1, "fish", 2);

    /** Each export, the shapes that it gives, and whether it has identities. */
    private static final String READ = """
            datumaro/coco-box, BOX, true
            datumaro/coco-ellipse, POLYGONS, true
            datumaro/coco-mask, MASK, true
            datumaro/coco-points, POINTS, true
            datumaro/coco-polygon, POLYGONS, true
            datumaro/coco_instances-box, BOX, true
            datumaro/coco_instances-mask, MASK, true
            datumaro/coco_instances-polygon, POLYGONS, true
            datumaro/cvat-box, BOX, false
            datumaro/cvat-mask, MASK, false
            datumaro/cvat-points, POINTS, false
            datumaro/cvat-polygon, POLYGONS, false
            datumaro/label_me-box, BOX, true
            datumaro/label_me-mask, MASK, true
            datumaro/label_me-polygon, POLYGONS, true
            datumaro/mot_seq_gt-box, BOX, true
            datumaro/voc-box, BOX, true
            datumaro/voc-mask, MASK, false
            datumaro/voc_instance_segmentation-mask, MASK, false
            datumaro/voc_segmentation-mask, MASK, false
            datumaro/yolo-box, BOX, false
            datumaro/yolo_ultralytics-box, BOX, false
            label-studio/brush_to_coco-mask, POLYGONS, false
            label-studio/coco-box, BOX, false
            label-studio/coco-polygon, POLYGONS, false
            label-studio/voc-box, BOX, false
            label-studio/yolo-box, BOX, false
            label-studio/yolo-polygon, POLYGONS, false
            label-studio/yolo_obb-box, BOX, false
            label-studio/yolo_obb-oriented, POLYGONS, false
            supervision/coco-box, BOX, false
            supervision/coco-hole, MASK, false
            supervision/coco-mask, POLYGONS, false
            supervision/labelme-box, BOX, false
            supervision/labelme-mask, POLYGONS, false
            supervision/voc-box, BOX, false
            supervision/voc-mask, POLYGONS, false
            supervision/yolo-box, BOX, false
            supervision/yolo-hole, POLYGONS, false
            supervision/yolo-mask, POLYGONS, false
            supervision/yolo-oriented, POLYGONS, false
            ultralytics/predict-box, BOX, false
            ultralytics/predict-mask, POLYGONS, false
            ultralytics/predict-oriented, POLYGONS, false
            ultralytics/predict-pose, BOX, false
            ultralytics/predict-pose2d, BOX, false
            ultralytics/predict_conf-box, BOX, false
            ultralytics/predict_conf-mask, POLYGONS, false
            ultralytics/predict_conf-oriented, POLYGONS, false
            ultralytics/predict_conf-pose, BOX, false
            ultralytics/predict_conf-pose2d, BOX, false
            ultralytics/track-box, BOX, true
            ultralytics/track-mask, POLYGONS, true
            ultralytics/track-oriented, POLYGONS, true
            ultralytics/track-pose, BOX, true
            ultralytics/track-pose2d, BOX, true
            ultralytics/track_conf-box, BOX, true
            ultralytics/track_conf-mask, POLYGONS, true
            ultralytics/track_conf-oriented, POLYGONS, true
            ultralytics/track_conf-pose, BOX, true
            ultralytics/track_conf-pose2d, BOX, true
            """;

    /** Each export, and what its refusal says. */
    private static final String REFUSED = """
            datumaro/camvid-mask, CamVid
            datumaro/cityscapes-mask, Cityscapes
            datumaro/datumaro-mask, Datumaro's own JSON
            datumaro/dota-oriented, DOTA
            datumaro/kitti_detection-box, KITTI
            datumaro/kitti_segmentation-mask, KITTI
            datumaro/mots_png-mask, 16 bits
            datumaro/open_images-box, Open Images
            datumaro/segment_anything-mask, Segment Anything
            datumaro/wider_face-box, WIDER FACE
            label-studio/brush_to_numpy-mask, Label Studio's brush masks
            label-studio/brush_to_png-mask, Label Studio's brush masks
            label-studio/coco-points, keypoints of Label Studio
            label-studio/csv-box, Label Studio's CSV
            label-studio/json-box, Label Studio's own JSON
            label-studio/json-ellipse, Label Studio's own JSON
            label-studio/json-polygon, Label Studio's own JSON
            label-studio/json_min-box, Label Studio's own JSON
            supervision/createml-box, CreateML
            supervision/csv-box, the columns x_min
            supervision/json-box, supervision's JSON
            """;

    @TempDir
    static Path folder;

    private static Prompted job;
    private static VideoSource pond;

    @BeforeAll
    static void export() throws Exception {
        MakersPython.run(MakersPython.READERS, "/labels/makers.py", folder, "datumaro", "supervision", "label-studio");
        MakersPython.run("FLOWCUT_DETECTORS_PYTHON", "/labels/makers.py", folder, "ultralytics");
        job = new Prompted(folder);
        pond = new VideoSource(
                "pond", Location.of(folder.resolve("videos/pond")).uri(), Optional.empty());
    }

    @AfterAll
    static void close() {
        if (job != null) {
            job.close();
        }
    }

    private static VideoSource read(String export) {
        // Ultralytics' predictions come without a list of their classes.
        List<String> classes = export.startsWith("ultralytics") ? List.of("heron", "crab", "fish") : List.of();
        return job.read(export, "auto", "", classes, pond).get(0);
    }

    @ParameterizedTest
    @CsvSource(textBlock = READ)
    void theSceneComesBackFromAFolderAndFromItsZip(String export, Shape.Kind kind, boolean identities)
            throws IOException {
        for (String path : List.of(export, zipped(export))) {
            try (VideoPrompts prompts = job.open(read(path))) {
                assertThat(prompts.frames()).containsExactly(0, 1, 2);
                for (int frame : prompts.frames()) {
                    Map<Integer, Rle> scene = PalettePng.read(folder.resolve("scene/" + frame + ".png"))
                            .objects();
                    assertThat(prompts.at(frame))
                            .extracting(VideoPrompts.Given::category)
                            .containsExactlyInAnyOrder("crab", "fish");
                    for (VideoPrompts.Given given : prompts.at(frame)) {
                        int identity = IDENTITIES.get(given.category());
                        assertThat(given.kind()).isEqualTo(kind);
                        assertThat(given.id()).isEqualTo(identities ? identity : 0);
                        assertPlace(export, given, scene.get(identity));
                    }
                }
            }
        }
    }

    private static void assertPlace(String export, VideoPrompts.Given given, Rle object) {
        Box box = object.box();
        if (export.endsWith("oriented")) {
            Box around = new Box(box.left() + box.width() / 2 - 16, box.top() + box.height() / 2 - 16, 32, 32);
            assertThat(given.pixels().box().iou(around)).isGreaterThan(0.85);
            assertThat(given.pixels().area()).isBetween(480L, 540L);
        } else if (given.kind() == Shape.Kind.POINTS) {
            assertThat(given.points().get(0)).hasSize(8);
            assertThat(given.pixels().box().iou(box)).isBetween(0.22, 0.28);
            assertThat(given.pixels().without(object).area()).isZero();
        } else if (given.kind() == Shape.Kind.BOX) {
            // Datumaro counts the pixels of MOT text from 0, where MOTChallenge counts from 1.
            assertThat(given.pixels().box()).isEqualTo(export.contains("mot_seq") ? box.moved(-1, -1) : box);
        } else if (given.kind() == Shape.Kind.MASK) {
            assertThat(given.pixels().without(object).area()).isZero();
            assertThat(object.without(given.pixels()).area()).isEqualTo(export.endsWith("hole") ? 9 : 0);
        } else {
            // The contours of OpenCV run through the centres of the outermost pixels.
            assertThat(given.pixels().iou(object)).isGreaterThan(0.92);
        }
    }

    private static String zipped(String export) throws IOException {
        String name = export.replace('/', '_') + ".zip";
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(folder.resolve(name)));
                Stream<Path> files = Files.walk(folder.resolve(export))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                zip.putNextEntry(
                        new ZipEntry(folder.resolve(export).relativize(file).toString()));
                Files.copy(file, zip);
            }
        }
        return name;
    }

    @ParameterizedTest
    @CsvSource(textBlock = REFUSED, quoteCharacter = '"')
    void whatIsNotReadIsRefusedByName(String export, String name) {
        assertThatThrownBy(() -> read(export))
                .isInstanceOf(FlowCutException.class)
                .hasMessageContaining(name);
    }

    @Test
    void everyExportIsReadOrRefused() throws IOException {
        try (Stream<Path> all = Files.walk(folder, 2)) {
            assertThat(all.map(path -> folder.relativize(path).toString())
                            .filter(path -> path.matches("(datumaro|supervision|ultralytics|label-studio)/.*")))
                    .containsExactlyInAnyOrderElementsOf((READ + REFUSED)
                            .lines()
                            .map(line -> line.split(",")[0])
                            .toList());
        }
    }
}
