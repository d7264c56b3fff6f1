package io.flowcut.activities.models.detector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.offset;
import static org.assertj.core.api.Assertions.tuple;

import ai.onnx.proto.OnnxMl.ModelProto;
import ai.onnx.proto.OnnxMl.TensorProto;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.layers.OnnxGraph;
import io.flowcut.activities.models.layers.OnnxGraph.Value;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.runtime.Model;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.store.DetectorCard;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.install.ModelAdder;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Box;
import java.io.IOException;
import java.nio.FloatBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ListAssert;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Graphs whose outputs are written out here: layouts that no package exports any more, and files that are wrong. */
class GraphDetectorTest {
    /** In an input of 64 x 64 it is halved, and has 16 rows of border above it. */
    private static final RgbImage WIDE = new RgbImage(128, 64, new byte[3 * 128 * 64]);

    private static final List<String> NONE = List.of();

    @TempDir
    Path work;

    private AddedDetectors detectors;
    private final OnnxGraph graph = new OnnxGraph("test");

    @BeforeEach
    void open() {
        detectors = new AddedDetectors(new ModelCache(work.resolve("cache")));
    }

    private Value yolo(String names) {
        graph.metadata("names", names);
        graph.metadata("stride", "32");
        return graph.floatInput("images", 1, 3, 64, 64);
    }

    private void table(String output, int rows, float... values) {
        int columns = values.length / rows;
        graph.output(output, graph.constant(new Tensor(new long[] {1, rows, columns}, values)), 1, rows, columns);
    }

    private Path file() {
        Path file = work.resolve("mine.onnx");
        graph.write(file);
        return file;
    }

    private ListAssert<Tuple> found(ModelCard card) {
        return assertThat(detectors.detect(card, WIDE).stream()
                .map(one -> tuple(
                        one.category(),
                        Math.round(100 * one.score()),
                        one.mask().box()))
                .toList());
    }

    private void assertRefused(List<String> classes, String cause) {
        Path file = file();
        assertThatThrownBy(() -> detectors.add(file, classes))
                .isInstanceOf(FlowCutException.class)
                .hasMessageStartingWith(file + ": ")
                .hasMessageContaining(cause)
                .hasMessageNotContaining("\n");
        assertThat(detectors.cache().names()).isEmpty();
    }

    /** The score of a detection is the brightness of its image. */
    @ParameterizedTest
    @ValueSource(ints = {-1, 1})
    void imagesInABatchGiveWhatTheyGiveAloneAlsoWhereTheGraphOnlyClaimsToTakeBatches(int tracedBatch) {
        graph.metadata("names", "['cat']");
        graph.metadata("stride", "32");
        Value score = graph.floatInput("images", "batch", 3, 64, 64)
                .reshape(tracedBatch, 1, 3 * 64 * 64)
                .apply("ReduceMean", graph.integers(-1));
        Value box = graph.constant(new Tensor(new long[] {1, 1, 4}, new float[] {22, 30, 20, 10}))
                .forEachOf(score, 3);
        graph.output(
                "output0",
                box.concat(2, score).transpose(0, 2, 1).apply("Tile", graph.integers(1, 1, 84)),
                "batch",
                5,
                84);
        ModelCard card = detectors.add(file(), NONE);
        List<RgbImage> images = IntStream.of(40, 100, 220)
                .mapToObj(level -> {
                    byte[] pixels = new byte[3 * 64 * 64];
                    Arrays.fill(pixels, (byte) level);
                    return new RgbImage(64, 64, pixels);
                })
                .toList();
        List<List<FrameObject>> alone =
                images.stream().map(image -> detectors.detect(card, image)).toList();

        assertThat(alone).doesNotHaveDuplicates();
        try (ModelRuntime runtime = new ModelRuntime(detectors.cache(), "cpu", 1);
                Model<Detector> model =
                        Architectures.open(runtime, card.name(), ModelCard.Kind.DETECTOR, Detector.class)) {
            // The second batch is filled up to the size of the first.
            for (int from = 0; from < 2; from++) {
                List<RgbImage> some = images.subList(from, 3);
                List<List<FrameObject>> together = model.run("images", detector -> detector.detectAll(some));
                assertThat(together).isEqualTo(alone.subList(from, 3));
            }
        }
    }

    @Test
    void yoloV5ScoresByObjectnessSuppressesWithinAClassAndDropsWhatLiesInTheBorder() {
        yolo("['cat', 'dog']");
        // Centre, size, objectness, cat, dog.
        float[][] rows = {
            {22, 30, 20, 10, 0.5f, 0.9f, 0},
            {20, 30, 20, 10, 1, 0.8f, 0.1f},
            {20, 30, 20, 10, 1, 0, 0.6f},
            {60, 44, 20, 20, 0.5f, 0.4f, 0},
            {30, 5, 10, 10, 1, 1, 0},
            {40, 30, 4, 4, 0.2f, 0.2f, 0}
        };
        FloatBuffer values = FloatBuffer.allocate(7 * rows.length);
        Stream.of(rows).forEach(values::put);
        table("output0", rows.length, values.array());

        found(detectors.add(file(), NONE))
                .containsExactly(
                        tuple("cat", 80L, new Box(20, 18, 40, 20)),
                        tuple("dog", 60L, new Box(20, 18, 40, 20)),
                        tuple("cat", 20L, new Box(100, 36, 28, 28)));
    }

    @Test
    void anOlderRtDetrOfUltralyticsHasAScoreForEachClassAndSeesTheImageStretched() {
        yolo("{0: 'cat', 1: 'dog'}");
        graph.metadata("description", "Ultralytics rtdetr-l model trained on pets.yaml");
        table("output0", 1, 0.5f, 0.25f, 0.5f, 0.5f, 0.1f, 0.7f);

        found(detectors.add(file(), NONE)).containsExactly(tuple("dog", 70L, new Box(32, 0, 64, 32)));
    }

    @ParameterizedTest
    @CsvSource({
        "Detect, Ultralytics rtdetr-baseline model trained on /data/rtdetr/pets.yaml",
        "'', Ultralytics YOLOv10n model trained on /data/rt-detr/pets.yaml"
    })
    void theWordRtDetrInAPathDoesNotChangeTheLayoutOfAYolo(String head, String description) {
        yolo("{0: 'cat', 1: 'dog'}");
        graph.metadata("head", head);
        graph.metadata("description", description);
        table("output0", 1, 10, 25, 30, 35, 0.9f, 1);

        found(detectors.add(file(), NONE)).containsExactly(tuple("dog", 90L, new Box(20, 18, 40, 20)));
    }

    @ParameterizedTest
    @CsvSource({"1, mine", "7, yolo-against-rtdetr"})
    void theShapeOfAnOlderExportWinsOverTheNameOfItsModel(int rows, String name) {
        yolo("{0: 'cat', 1: 'dog', 2: 'fox'}");
        graph.metadata("description", "Ultralytics " + name + " model trained on pets.yaml");
        if (rows == 1) {
            table("output0", rows, 40 / 128f, 28 / 64f, 40 / 128f, 20 / 64f, 0, 0.7f, 0);
        } else {
            table("output0", rows, 20, 30, 20, 10, 0, 0.7f, 0);
        }

        found(detectors.add(file(), NONE)).containsExactly(tuple("dog", 70L, new Box(20, 18, 40, 20)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{2: \"0: 'x'\", 0: 'cat', 1: '7'}",
                "{\"1\": \"7\", \"2\": \"0: 'x'\", \"0\": \"cat\"}",
                "['cat', '7', \"0: 'x'\"]"
            })
    void theKeysOfTheNamesAreTheIndicesOfTheClasses(String names) {
        yolo(names);
        table("output0", 1, 10, 25, 30, 35, 0.9f, 0);

        ModelCard card = detectors.add(file(), NONE);

        assertThat(card.detector().orElseThrow().classes()).containsExactly("cat", "7", "0: 'x'");
        found(card).containsExactly(tuple("cat", 90L, new Box(20, 18, 40, 20)));
    }

    @Test
    void aCardOfAnEarlierReleaseThatListsTheNamesWithoutTheirKeysFindsTheRightClass() {
        yolo("{1: 'dog', 0: 'cat'}");
        table("output0", 1, 10, 25, 30, 35, 0.9f, 0);

        found(detectors.add(file(), List.of("dog", "cat"))).containsExactly(tuple("cat", 90L, new Box(20, 18, 40, 20)));
    }

    private void rfDetr(float... logits) {
        graph.floatInput("input", 1, 3, 64, 64);
        table("dets", 1, 0.5f, 0.5f, 1, 1);
        table("labels", 1, logits);
    }

    @Test
    void anRfDetrWhoseFirstLogitIsUnusedIsRefusedUntilItsNamesSaySo() {
        rfDetr(-9, -9, 0);

        assertRefused(List.of("cat", "dog"), "--classes N/A,NAME");
        found(detectors.add(file(), List.of("N/A", "cat", "dog")))
                .containsExactly(tuple("dog", 50L, new Box(0, 0, 128, 64)));
    }

    @Test
    void anRfDetrWithoutMetadataLeavesItsLastLogitUnusedAndSaysSo() {
        rfDetr(-9, 0, -1);

        ModelAdder.Added added = detectors.added(file(), List.of("cat", "dog"));

        assertThat(added.finding().text()).contains("its last logit is taken as unused", "--classes N/A,NAME");
        found(added.card()).containsExactly(tuple("dog", 50L, new Box(0, 0, 128, 64)));
    }

    /** The keys that are read of those which RF-DETR 1.13 writes. */
    @Test
    void aNewerRfDetrHasItsNamesAndItsNormalisationInTheMetadata() {
        rfDetr(-9, -9, 0, -9);
        graph.metadata("rfdetr_inference", """
                {"schema_version":1,"means":[0.5,0.5,0.5],"stds":[0.2,0.2,0.2],"class_names":["cat","dog"],\
                "class_id_to_name":{"1":"cat","2":"dog"},"num_classes":3}""");

        ModelAdder.Added added = detectors.added(file(), NONE);

        assertThat(added.finding().text()).endsWith("2 classes: cat, dog");
        assertThat(added.card().input().std()).containsOnly(0.2);
        found(added.card()).containsExactly(tuple("dog", 50L, new Box(0, 0, 128, 64)));
    }

    @Test
    void aYoloWithoutMetadataGetsItsNamesFromTheUser() {
        graph.floatInput("images", 1, 3, 64, 64);
        table("output0", 6, 20, 30, 20, 10, 0.1f, 0.6f);

        assertRefused(NONE, "has the layout of YOLO, but no class names");
        assertRefused(List.of("a", "b", "c"), "where YOLO with 3 classes gives [1, 7, N], [1, N, 8] or [1, N, 6]");
        found(detectors.add(file(), List.of("cat", "dog"))).containsExactly(tuple("dog", 60L, new Box(20, 18, 40, 20)));
    }

    @Test
    void aGraphOfHalfPrecisionGetsAndGivesSuchNumbers() throws IOException {
        Value brightest = yolo("{0: 'cat'}").toFloat().apply("ReduceMax", Map.of("keepdims", 0));
        Value row = graph.constant(new Tensor(new long[] {1, 1, 6}, new float[] {0, 0, 0, 0, 1, 0}))
                .mul(brightest)
                .add(graph.constant(new Tensor(new long[] {6}, new float[] {10, 25, 30, 35, 0, 0})));
        graph.output("output0", row.apply("Cast", Map.of("to", TensorProto.DataType.FLOAT16_VALUE)), 1, 1, 6);
        ModelProto.Builder model = ModelProto.parseFrom(Files.readAllBytes(file())).toBuilder();
        Stream.of(
                        model.getGraphBuilder().getInputBuilder(0),
                        model.getGraphBuilder().getOutputBuilder(0))
                .forEach(port ->
                        port.getTypeBuilder().getTensorTypeBuilder().setElemType(TensorProto.DataType.FLOAT16_VALUE));
        Path half = Files.write(work.resolve("half.onnx"), model.build().toByteArray());

        FrameObject found = detectors.detect(detectors.add(half, NONE), WIDE).get(0);

        assertThat(found.score()).as("the grey of the border").isCloseTo(114 / 255.0, offset(1e-3));
        assertThat(found.mask().box()).isEqualTo(new Box(20, 18, 40, 20));
    }

    @Test
    void eightyNamesAreSpreadOverTheIdsOfCoco() {
        graph.floatInput("input", 1, 3, 64, 64);
        table("dets", 1, 0.5f, 0.5f, 1, 1);
        float[] logits = new float[91];
        Arrays.fill(logits, -9);
        logits[13] = 0;
        table("labels", 1, logits);

        ModelCard card = detectors.add(
                file(), IntStream.range(0, 80).mapToObj(i -> "class " + i).toList());

        assertThat(card.input().mean()).isEqualTo(ModelCard.Input.IMAGENET_MEAN);
        found(card).containsExactly(tuple("class 11", 50L, new Box(0, 0, 128, 64)));
    }

    @Test
    void theLogitThatHasNoNameMeansNoObject() {
        graph.floatInput("pixel_values", 1, 3, "height", "width");
        table("logits", 2, 0, 0, 9, 0, (float) Math.log(3), 0);
        table("pred_boxes", 2, 0.5f, 0.5f, 1, 1, 0.25f, 0.5f, 0.5f, 1);

        assertRefused(List.of("cat"), "gives 3 logits for each query, which do not fit 1 class names");
        found(detectors.add(file(), List.of("cat", "dog"))).containsExactly(tuple("dog", 60L, new Box(0, 0, 64, 64)));
    }

    @Test
    void aClassWithoutANameIsRefused() {
        yolo("{0: 'cat', 1: 'dog'}");
        table("output0", 1, 10, 25, 30, 35, 0.9f, 2);

        assertRefused(NONE, "gives the class 2, but only 2 classes have names");
    }

    @Test
    void aNetworkThatGivesNoNumbersIsRefused() {
        yolo("{0: 'cat', 1: 'dog'}");
        table("output0", 1, 10, 25, 30, 35, Float.NaN, 1);

        assertRefused(NONE, "gives NaN");
    }

    @Test
    void aFixedBatchIsRefused() {
        graph.floatInput("images", 8, 3, 64, 64);
        table("output0", 1, 10, 25, 30, 35, 0.9f, 0);

        assertRefused(List.of("cat"), "takes [images [8, 3, 64, 64]], where FlowCut gives it one RGB image");
    }

    @Test
    void aDetectorOfAnUnknownLayoutIsRefusedWithItsOutputs() {
        graph.floatInput("image", 1, 3, 64, 64);
        table("boxes", 1, 0, 0, 9, 9);
        table("scores", 1, 0.5f);

        assertRefused(NONE, "outputs [boxes [1, 1, 4], scores [1, 1, 1]] match no supported detector");
    }

    @Test
    void aClassifierIsNamedAsOne() {
        graph.output("logits", graph.floatInput("image", 1, 3, 8, 8).reshape(1, -1), 1, 192);

        assertRefused(NONE, "this is a classifier");
    }

    @Test
    void anotherThresholdKeepsTheIdentityOfADetectorAndAnotherSideChangesIt() {
        DetectorCard card = new DetectorCard(List.of("cat"), false, 0.5, 480);

        assertThat(card.identity())
                .isEqualTo(new DetectorCard(List.of("cat"), false, 0.9, 480).identity())
                .isNotEqualTo(new DetectorCard(List.of("cat"), false, 0.5, 800).identity());
    }
}
