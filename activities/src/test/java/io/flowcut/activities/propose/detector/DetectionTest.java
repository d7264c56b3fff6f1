package io.flowcut.activities.propose.detector;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.classes.ClassDefinitions.Definition;
import io.flowcut.activities.classes.DetectorClasses;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.BoxedMask;
import io.flowcut.activities.objects.Embedding;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.segment.Appearance;
import io.flowcut.activities.segment.Tiles;
import io.flowcut.workflows.video.Box;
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

    private static FrameObject detection(Box box, int width, int height, String name, double score) {
        return FrameObject.ofBox(box, width, height, score).with(null, name, null);
    }

    @Test
    void tilesFindSmallObjectsOnceAndCutNoLargeOne() {
        Box small = new Box(380, 180, 14, 14);
        Box inAllTiles = new Box(192, 94, 14, 12);
        Box large = new Box(50, 10, 300, 40);
        RgbImage image = image(Map.of(small, 0, inAllTiles, 1, large, 2));

        assertThat(new Tiles(image, 1).detect(DetectionTest::detect))
                .extracting(one -> one.mask().box())
                .containsExactly(large);
        Tiles tiles = new Tiles(image, 2);
        assertThat(tiles.detect(DetectionTest::detect))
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
    void theMinimumScoreOfAnyDetectorBecomesOneHalf() {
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
            assertThat(kept.get(1).score()).isEqualTo(0.5);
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
                left -> Appearance.of(image, BoxedMask.of(Rle.full(20, 60).placed(left, 0, WIDTH, HEIGHT)));

        assertThat(at.apply(0).similarity(at.apply(20))).isGreaterThan(0.99);
        assertThat(at.apply(0).similarity(at.apply(100))).isLessThan(0.4);
    }
}
