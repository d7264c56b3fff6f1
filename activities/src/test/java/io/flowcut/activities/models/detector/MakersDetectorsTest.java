package io.flowcut.activities.models.detector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.offset;

import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.hub.HubOptions;
import io.flowcut.activities.models.hub.HuggingFaceHub;
import io.flowcut.activities.models.hub.Progress;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.runtime.ComputeDevice;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.runtime.Graph;
import io.flowcut.activities.models.runtime.Placement;
import io.flowcut.activities.models.store.DetectorCard;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.NpyArray;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.testing.ExportedModels;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.workflows.video.Box;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Detectors as their makers export them, against what the makers' own code finds with them: see detectors/reference.py. */
@Tag("slow")
@Tag("extended")
class MakersDetectorsTest {
    private static final String DETR = "facebook/detr-resnet-50";
    private static final List<String> NAMES = List.of("person", "traffic light", "driver's cab", "Straßenbahn: alt");
    /** The makers round resized images to grey levels in other ways, or not at all. */
    private static final double SCORE_ERROR = 0.01;

    private static Path exports;

    private static RgbImage photo;
    private static RgbImage blocks;

    @TempDir
    Path cache;

    private AddedDetectors detectors;

    record Expected(double[] box, double score, String name, Rle mask) {}

    @BeforeAll
    static void export() throws Exception {
        Path python = ExportedModels.makersPython();
        new HuggingFaceHub(HubOptions.of(System.getenv()))
                .fetch(DETR, "main", List.of("config.json", "model.safetensors"), Progress.NONE);
        exports = ExportedModels.ofMakersTools(python, "detectors/reference.py");
        photo = TestImages.read(exports.resolve("photo.png"));
        blocks = TestImages.read(exports.resolve("blocks.png"));
    }

    @BeforeEach
    void open() {
        detectors = new AddedDetectors(new ModelCache(cache));
    }

    @Test
    void detrFromTheHubGivesTheLogitsBoxesAndDetectionsOfTransformersOnAnyNumberOfThreads() throws IOException {
        ModelCard card = detectors.add(DETR, List.of());

        DetectorCard detector = card.detector().orElseThrow();
        assertThat(detector.names()).hasSize(80).startsWith("person", "bicycle", "car");
        assertThat(detector.minScore()).isEqualTo(0.97);
        assertThat(card.origin().weightsSha256())
                .contains("830f5e2eeaada8c8c8281779dcc8ab12833972eb8514ed0a35be6c1d4420ad81");
        Placement cpu = new Placement(new Engines(1), Engines.ONNX_RUNTIME, ComputeDevice.CPU, 1);
        try (Graph graph = Graph.load(detectors.cache().find("detr-resnet-50"), cpu)) {
            List<Tensor> outputs = graph.run(List.of(recorded("pixels")));
            assertThat(outputs.get(0).values())
                    .containsExactly(recorded("logits").values(), offset(2e-3f));
            assertThat(outputs.get(1).values())
                    .containsExactly(recorded("boxes").values(), offset(1e-4f));
        }
        List<FrameObject> found = detectors.detect(card, photo);
        assertSame(found, "detr-resnet-50", photo);
        assertThat(found.stream()
                        .filter(one -> one.score() >= detector.minScore())
                        .map(FrameObject::category))
                .contains("bus", "person");
        assertThat(detectors.detect(card, photo, 3)).isEqualTo(found);
    }

    @Test
    void theLetterboxIsThatOfUltralyticsToOneGreyLevel() {
        RgbImage expected = TestImages.read(exports.resolve("letterbox.png"));
        ModelCard.Input input =
                new ModelCard.Input(ModelCard.Input.SYMMETRIC, ModelCard.Input.SYMMETRIC, 32, Optional.empty());

        RgbImage found = Framing.letterbox(photo, input, 352).input();

        assertThat(List.of(found.width(), found.height())).containsExactly(expected.width(), expected.height());
        assertThat(IntStream.range(0, found.pixels().length)
                        .map(i -> Math.abs((found.pixels()[i] & 0xff) - (expected.pixels()[i] & 0xff)))
                        .max()
                        .orElseThrow())
                .isLessThanOrEqualTo(1);
    }

    private static Tensor recorded(String name) {
        Tensor array = NpyArray.read(exports.resolve("detr-resnet-50").resolve(name + ".npy"));
        return new Tensor(array.shape(), array.values());
    }

    @ParameterizedTest
    @CsvSource({
        "yolov8, false, false",
        "yolo11-dynamic, false, false",
        "yolo11-half, false, false",
        "yolo11-seg, true, false",
        "yolo11-seg-nms, true, false",
        "yolo26-end-to-end, false, false",
        "ultralytics-rt-detr, false, false",
        "detr, false, false",
        "rt-detr, false, false",
        "rt-detr-deployed, false, true",
        "rf-detr-seg, true, true"
    })
    void anExportFindsWhatItsMakersFindWithIt(String export, boolean masks, boolean nameless) throws IOException {
        ModelCard card = detectors.add(exports.resolve(export).resolve("model.onnx"), nameless ? NAMES : List.of());

        assertThat(card.detector().orElseThrow().names()).isEqualTo(NAMES);
        assertThat(card.detector().orElseThrow().masks()).isEqualTo(masks);
        List<FrameObject> found = detectors.detect(card, blocks);
        assertThat(found).allMatch(one -> one.boxOnly() != masks);
        assertSame(found, export, blocks);
    }

    @ParameterizedTest
    @CsvSource({
        "pose, this is a pose model",
        "oriented, this is a model of oriented boxes",
        "classifier, this is a classifier",
        "rt-detr-deployed, 'has the layout of RT-DETR or D-FINE, but no class names'"
    })
    void anExportThatCannotBeUsedIsExplainedInOneLine(String export, String cause) {
        Path file = exports.resolve(export).resolve("model.onnx");

        assertThatThrownBy(() -> detectors.add(file, List.of()))
                .hasMessageStartingWith(file + ": " + cause)
                .hasMessageNotContaining("\n");
    }

    /** Each side has the detections of the other, except for those that a rounding error moves past the lowest score. */
    private static void assertSame(List<FrameObject> found, String export, RgbImage image) throws IOException {
        List<Expected> expected = Stream.of(Json.COMPACT.readValue(
                        exports.resolve(export).resolve("expected.json").toFile(), Expected[].class))
                .filter(one -> one.mask != null
                        ? one.mask.area() > 0
                        : clipped(one, image).area() > 0)
                .toList();
        double clear = expected.stream().mapToDouble(Expected::score).min().orElseThrow() + SCORE_ERROR;
        assertThat(found).isSortedAccordingTo(Comparator.comparingDouble(one -> -one.score()));
        assertThat(expected.stream().filter(one -> one.score > clear))
                .hasSizeGreaterThan(4)
                .allSatisfy(one -> assertThat(found)
                        .withFailMessage("missing: %s %s %s", one.name, one.score, clipped(one, image))
                        .anyMatch(ours -> isSame(ours, one, image)));
        assertThat(found.stream().filter(ours -> ours.score() > clear))
                .allMatch(ours -> expected.stream().anyMatch(one -> isSame(ours, one, image)));
    }

    private static boolean isSame(FrameObject ours, Expected theirs, RgbImage image) {
        if (!theirs.name.equals(ours.category()) || Math.abs(ours.score() - theirs.score) > SCORE_ERROR) {
            return false;
        }
        if (theirs.mask != null) {
            return ours.mask().iou(theirs.mask) > 0.99;
        }
        Box box = ours.mask().box();
        Box other = clipped(theirs, image);
        return IntStream.of(
                        box.left() - other.left(),
                        box.top() - other.top(),
                        box.right() - other.right(),
                        box.bottom() - other.bottom())
                .allMatch(pixels -> Math.abs(pixels) <= 1);
    }

    private static Box clipped(Expected one, RgbImage image) {
        int[] edges = IntStream.range(0, 4)
                .map(i -> (int) Math.round(
                        Math.max(0, Math.min(i % 2 == 0 ? image.width() : image.height(), one.box[i]))))
                .toArray();
        return new Box(edges[0], edges[1], edges[2] - edges[0], edges[3] - edges[1]);
    }
}
