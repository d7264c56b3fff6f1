package io.flowcut.activities.propose.detector;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.flowcut.activities.classes.ClassDefinitions.Definition;
import io.flowcut.activities.classes.DetectorClasses;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.detector.Detector;
import io.flowcut.activities.models.runtime.BatchSize;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Embedding;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.propose.api.DetectStep;
import io.flowcut.activities.segment.Appearance;
import io.flowcut.activities.segment.Tiles;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DetectionTest {
    private static final int WIDTH = 400;
    private static final int HEIGHT = 200;
    private static final List<String> KNOWN = List.of("person", "car", "truck", "motorcycle", "traffic light");

    private static RgbImage image(Map<Box, Integer> colours) {
        byte[] pixels = new byte[3 * WIDTH * HEIGHT];
        colours.forEach((box, colour) -> Rle.full(box.width(), box.height())
                .placed(box.left(), box.top(), WIDTH, HEIGHT)
                .forEachPixel(pixel -> pixels[3 * pixel + colour] = -1));
        return new RgbImage(WIDTH, HEIGHT, pixels);
    }

    /** Finds what is red, green or blue, unless it is narrower than a twentieth of the image. */
    private static List<FrameObject> detect(RgbImage image) {
        return IntStream.range(0, 3)
                .mapToObj(colour -> BinaryMask.where(
                                image.width(),
                                image.height(),
                                new Box(0, 0, image.width(), image.height()),
                                pixel -> image.pixels()[3 * pixel + colour] != 0)
                        .box())
                .flatMap(Optional::stream)
                .filter(box -> box.width() >= image.width() / 20)
                .map(box -> detection(box, image.width(), image.height(), "car", 0.9))
                .toList();
    }

    private static List<List<FrameObject>> detectAll(List<RgbImage> images) {
        return images.stream().map(DetectionTest::detect).toList();
    }

    /** The records of eight frames, of which every second one is a key frame, by a detector that has memory for six images. */
    private static List<byte[]> records(int batch, List<Integer> calls) {
        Detector detector = new Detector() {
            @Override
            public List<List<FrameObject>> detectAll(List<RgbImage> images) {
                calls.add(images.size());
                if (images.size() > 6) {
                    throw new FlowCutException(ErrorType.OUT_OF_MEMORY, "the GPU is full");
                }
                assertThat(images)
                        .allMatch(image -> image.width() == images.get(0).width());
                return DetectionTest.detectAll(images);
            }

            @Override
            public BatchSize batch() {
                return new BatchSize("images", batch);
            }

            @Override
            public void close() {}
        };
        FrameSource source = new FrameSource() {
            @Override
            public RgbImage read(int frame) {
                return image(Map.of(new Box(50 * frame, 20 * frame, 14, 14), 0, new Box(50, 10 + frame, 300, 40), 2));
            }

            @Override
            public String name(int frame) {
                return FrameSource.numbered(frame);
            }

            @Override
            public void close() {}
        };
        try (DetectStep step =
                new DetectStep(new DetectStep.Frames(source, 0, frame -> frame % 2 == 0, 1), detector, 2, 1)) {
            return Lists.partition(IntStream.range(0, 8).mapToObj(step::read).toList(), step.batch()).stream()
                    .flatMap(inputs -> step.compute(inputs).stream())
                    .toList();
        }
    }

    @Test
    void keyFramesAndTheirTilesGiveTheSameBytesInBatchesWhichAreHalvedWhenMemoryRunsOut() {
        List<Integer> single = new ArrayList<>();
        List<Integer> batched = new ArrayList<>();

        assertThat(records(8, batched)).hasSize(8).containsExactlyElementsOf(records(1, single));
        assertThat(single).hasSize(20).containsOnly(1);
        assertThat(batched).containsExactly(8, 4, 4, 4, 4, 4);
    }

    private static FrameObject detection(Box box, int width, int height, String name, double score) {
        return FrameObject.ofBox(box, width, height, score).with(null, name, null);
    }

    @Test
    void tilesFindSmallObjectsOnceAndCutNoLargeOne() {
        Box small = new Box(380, 180, 14, 14);
        Box inAllTiles = new Box(192, 94, 14, 12);
        Box large = new Box(50, 10, 300, 40);
        RgbImage image = image(Map.of(small, 0, inAllTiles, 1, large, 2));

        assertThat(Tiles.detect(List.of(image), 1, DetectionTest::detectAll).get(0))
                .extracting(one -> one.mask().box())
                .containsExactly(large);
        Tiles tiles = new Tiles(image, 2);
        assertThat(Tiles.detect(List.of(image), 2, DetectionTest::detectAll).get(0))
                .extracting(one -> one.mask().box())
                .containsExactlyInAnyOrder(small, inAllTiles, large);
        assertThat(tiles.viewOf(small).area()).isLessThan(WIDTH * HEIGHT / 3);
        assertThat(tiles.viewOf(large)).isEqualTo(new Box(0, 0, WIDTH, HEIGHT));
    }

    @Test
    void classesAreFoundByNameOrPhraseInAnySpelling() {
        List<Definition> wanted = List.of(
                new Definition("vehicle", List.of("car", "truck")),
                Definition.of("Traffic_Light"),
                Definition.of("truck"));

        assertThat(DetectorClasses.match(wanted, KNOWN))
                .isEqualTo(Map.of("car", "vehicle", "truck", "truck", "traffic light", "Traffic_Light"));
    }

    @Test
    void anUnknownClassIsRefusedWithTheNearestNames() {
        assertThat(DetectorClasses.unknown(List.of(Definition.of("motorbike")), KNOWN, "detr")
                        .orElseThrow())
                .startsWith("detr does not know \"motorbike\"; the nearest of its 5 classes are motorcycle, ");
    }

    @Test
    void wantedDetectionsKeepTheirConfidence() {
        for (double minScore : new double[] {0.4, 0.97}) {
            List<FrameObject> kept = new DetectionFilter(Map.of("car", "vehicle"), minScore)
                    .process(List.of(
                            detection(new Box(0, 0, 9, 9), WIDTH, HEIGHT, "car", 1),
                            detection(new Box(20, 0, 9, 9), WIDTH, HEIGHT, "person", 1),
                            detection(new Box(40, 0, 9, 9), WIDTH, HEIGHT, "car", minScore),
                            detection(new Box(40, 0, 9, 9), WIDTH, HEIGHT, "car", minScore - 0.01),
                            detection(new Box(60, 0, 9, 9), WIDTH, HEIGHT, "car", 0.01)));

            assertThat(kept).extracting(FrameObject::category).containsExactly("vehicle", "vehicle");
            assertThat(kept.get(0).score())
                    .as("1 is the score of a mask that a person checked")
                    .isStrictlyBetween(0.9, 1.0);
            assertThat(kept.get(1).score()).isEqualTo(minScore);
        }
    }

    @Test
    void theAppearanceTellsTheOrderOfColoursApartButNotTheirPlace() {
        RgbImage image = image(Map.of(
                new Box(0, 0, 40, 30),
                0,
                new Box(0, 30, 40, 30),
                2,
                new Box(100, 0, 20, 30),
                2,
                new Box(100, 30, 20, 30),
                0));
        Function<Integer, Embedding> at =
                left -> Appearance.of(image, Rle.full(20, 60).placed(left, 0, WIDTH, HEIGHT));

        assertThat(at.apply(0).similarity(at.apply(20))).isGreaterThan(0.99);
        assertThat(at.apply(0).similarity(at.apply(100))).isLessThan(0.4);
    }
}
