package io.flowcut.activities.segment.crf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.ColourHistogram;
import io.flowcut.activities.objects.Embedding;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Identity;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.config.CrfConfig;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MaskRefinerTest {
    private static final CrfConfig OFF = new CrfConfig(false, 10, 0.9, 3, 7, 50, 5, 10, 0.5, 1280, 0.2);

    @Test
    void stretchesTheGridOverTheWholeFrame() {
        FrameObject half = tokens("##..", "##..");

        FrameObject mask =
                new MaskRefiner(OFF).process(grey(101, 41), List.of(half)).get(0);

        assertThat(mask.mask().boundingBox()).containsExactly(0, 0, 50, 41);
        assertThat(mask.mask().area()).isEqualTo(50 * 41);
        assertThat(mask.score()).isEqualTo(half.score());
    }

    @Test
    void aBoxBecomesTheMaskOfItsObjectWhichKeepsAllElseThatIsKnownOfIt() {
        FrameObject box = FrameObject.ofBox(new Box(15, 10, 30, 30), 60, 50, 0.8)
                .with(new Identity(0, 3, false), "ball", Embedding.of(new float[] {1, 0}));
        BinaryMask truth = BinaryMask.where(
                120, 100, new Box(0, 0, 120, 100), i -> Math.hypot(i % 120 - 60, Math.floorDiv(i, 120) - 50) < 30);

        FrameObject refined = new MaskRefiner(config(0.5, 480, 120))
                .process(disc(120, 100, 30), List.of(box))
                .get(0);

        assertThat(refined.mask().iou(Rle.encode(truth))).isGreaterThan(0.95);
        assertThat(refined.boxOnly()).isFalse();
        assertThat(refined)
                .usingRecursiveComparison()
                .comparingOnlyFields("score", "identity", "category", "embedding")
                .isEqualTo(box);
    }

    @Test
    void fillsHolesThatDoNotTouchTheBorder() {
        FrameObject ring = tokens("......", ".####.", ".#..#.", ".####.", "......");
        FrameObject open = tokens("......", "..###.", "..#...", "..###.", "......");

        BinaryMask filled = new MaskRefiner(OFF)
                .process(grey(120, 100), List.of(ring))
                .get(0)
                .mask()
                .decode();
        BinaryMask kept = new MaskRefiner(OFF)
                .process(grey(120, 100), List.of(open))
                .get(0)
                .mask()
                .decode();

        assertThat(filled.pixels()[50 * 120 + 60]).isEqualTo((byte) 1);
        assertThat(kept.pixels()[50 * 120 + 90]).isEqualTo((byte) 0);
    }

    @Test
    void leavesAnObjectInTheHoleOfAnotherItsPixels() {
        FrameObject ring = tokens("......", ".####.", ".#..#.", ".#..#.", ".####.", "......");
        FrameObject core = tokens("......", "......", "..##..", "..##..", "......", "......");
        MaskRefiner refiner = new MaskRefiner(OFF);

        List<FrameObject> masks = refiner.process(grey(120, 120), List.of(ring, core));

        assertThat(masks).hasSize(2);
        assertDisjoint(masks);
        assertThat(masks.get(1).mask())
                .isEqualTo(refiner.process(grey(120, 120), List.of(core)).get(0).mask());
    }

    @Test
    void givesTiesToTheEarlierMaskAndDropsWhatIsLeftEmpty() {
        FrameObject mask = tokens("....", ".##.", "....");

        List<FrameObject> masks = new MaskRefiner(OFF).process(grey(64, 48), List.of(mask, mask));

        assertThat(masks).hasSize(1);
    }

    @Test
    void dropsEmptyMasks() {
        FrameObject nothing = tokens("...", "...");
        FrameObject something = tokens(".#.", "...");

        assertThat(new MaskRefiner(CrfConfig.DEFAULT).process(grey(64, 64), List.of(nothing)))
                .isEmpty();
        assertThat(new MaskRefiner(CrfConfig.DEFAULT).process(grey(64, 64), List.of()))
                .isEmpty();
        assertThat(new MaskRefiner(OFF).process(grey(64, 64), List.of(nothing, something)))
                .hasSize(1);
    }

    @Test
    void dropsMasksThatRefinementChangesTooMuch() {
        // The image's only edge is far inside the mask, so refinement shrinks or keeps it; the IoU decides.
        RgbImage image = disc(160, 120, 22);
        FrameObject block = tokens("........", "..####..", "..####..", "..####..", "..####..", "........");

        List<FrameObject> lenient = new MaskRefiner(config(0, 1280, 160)).process(image, List.of(block));
        double agreement = agreement(image, block, lenient.get(0));

        assertThat(agreement).isBetween(0.1, 0.95);
        assertThat(new MaskRefiner(config(agreement - 0.05, 1280, 160)).process(image, List.of(block)))
                .hasSize(1);
        assertThat(new MaskRefiner(config(agreement + 0.05, 1280, 160)).process(image, List.of(block)))
                .isEmpty();
    }

    @Test
    void followsTheObjectInAFrameAboveTheLargestSide() {
        RgbImage image = disc(801, 603, 140);
        FrameObject block = tokens("........", "..####..", "..####..", "..####..", "..####..", "........");

        FrameObject mask = new MaskRefiner(config(0.3, 200, 200))
                .process(image, List.of(block))
                .get(0);

        assertThat(mask.mask().width()).isEqualTo(801);
        assertThat(mask.mask().height()).isEqualTo(603);
        assertThat(mask.mask().area() / (Math.PI * 140 * 140)).isCloseTo(1, within(0.05));
    }

    @Test
    void leavesTheWholeOfAnObjectToTheMasksThatShareIt() {
        RgbImage image = disc(160, 120, 40);
        FrameObject left = tokens("........", "..##....", "..##....", "..##....", "..##....", "........");
        FrameObject right = tokens("........", "....##..", "....##..", "....##..", "....##..", "........");

        List<FrameObject> masks = new MaskRefiner(config(0.5, 1280, 160)).process(image, List.of(left, right));

        assertThat(masks).hasSize(2);
        assertDisjoint(masks);
        double area = Math.PI * 40 * 40;
        assertThat((masks.get(0).mask().area() + masks.get(1).mask().area()) / area)
                .isCloseTo(1, within(0.05));
        assertThat(masks.get(0).mask().area() / area).isCloseTo(0.5, within(0.1));
    }

    @Test
    void refinesMoreMasksThanTheKernelHasChannels() {
        Random random = new Random(3);
        RgbImage image = DenseCrfTest.image(random, 90, 70);
        List<FrameObject> many = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            byte[] tokens = new byte[20];
            tokens[i] = 1;
            many.add(new FrameObject(Rle.encode(new BinaryMask(5, 4, tokens)), 0.5));
        }

        List<FrameObject> masks =
                new MaskRefiner(new CrfConfig(true, 10, 0.9, 3, 0.1, 50, 5, 0.1, 0, 1280, 0.2)).process(image, many);

        assertThat(masks).hasSize(20);
        assertDisjoint(masks);
    }

    @Test
    void dropsMasksThatNoFilterWouldLetPass() {
        FrameObject good = tokens(".#.", "...");
        FrameObject bad = new FrameObject(Rle.encode(new BinaryMask(3, 2, new byte[] {0, 0, 0, 1, 1, 0})), 0.2);
        FrameObject fair = new FrameObject(Rle.encode(new BinaryMask(3, 2, new byte[] {0, 0, 0, 1, 1, 0})), 0.21);

        assertThat(new MaskRefiner(OFF).process(grey(64, 64), List.of(good, bad)))
                .hasSize(1);
        assertThat(new MaskRefiner(OFF).process(grey(64, 64), List.of(good, fair)))
                .hasSize(2);
    }

    @Test
    void measuresTheColoursOfAMask() {
        byte[] pixels = new byte[3 * 40 * 20];
        for (int i = 0; i < 40 * 20; i++) {
            // Left red: in Lab of bytes about (136, 208, 195); right grey: (99, 128, 128).
            boolean left = i % 40 < 20;
            pixels[3 * i] = (byte) (left ? 255 : 94);
            pixels[3 * i + 1] = (byte) (left ? 0 : 94);
            pixels[3 * i + 2] = (byte) (left ? 0 : 94);
        }
        RgbImage image = new RgbImage(40, 20, pixels);

        double[] red = new MaskRefiner(OFF)
                .process(image, List.of(tokens("#.", "#.")))
                .get(0)
                .colours()
                .shares();
        double[] both = new MaskRefiner(OFF)
                .process(image, List.of(tokens("##", "##")))
                .get(0)
                .colours()
                .shares();

        assertThat(red[ColourHistogram.bin(136, 208, 195)]).isEqualTo(1);
        assertThat(both[ColourHistogram.bin(136, 208, 195)]).isEqualTo(0.5);
        assertThat(both[ColourHistogram.bin(99, 128, 128)]).isEqualTo(0.5);
    }

    private static void assertDisjoint(List<FrameObject> masks) {
        int[] covered = new int[masks.get(0).mask().decode().pixels().length];
        for (FrameObject mask : masks) {
            byte[] pixels = mask.mask().decode().pixels();
            for (int i = 0; i < pixels.length; i++) {
                covered[i] += pixels[i];
            }
        }
        assertThat(Arrays.stream(covered).max().orElseThrow()).isLessThanOrEqualTo(1);
    }

    private static double agreement(RgbImage image, FrameObject given, FrameObject refined) {
        return new MaskRefiner(OFF).process(image, List.of(given)).get(0).mask().iou(refined.mask());
    }

    /** Deviations of 3 and 50 pixels in images of {@code side} pixels. */
    private static CrfConfig config(double minIou, int maxSide, int side) {
        double scale = (double) DenseCrf.REFERENCE_SIDE / side;
        return new CrfConfig(true, 10, 0.9, 3 * scale, 7, 50 * scale, 5, 10, minIou, maxSide, 0.2);
    }

    private static RgbImage grey(int width, int height) {
        byte[] pixels = new byte[3 * width * height];
        Arrays.fill(pixels, (byte) 90);
        return new RgbImage(width, height, pixels);
    }

    private static RgbImage disc(int width, int height, int radius) {
        byte[] pixels = new byte[3 * width * height];
        for (int i = 0; i < width * height; i++) {
            boolean inside = Math.hypot(i % width - width / 2, i / width - height / 2) < radius;
            Arrays.fill(pixels, 3 * i, 3 * i + 3, (byte) (inside ? 220 : 30));
        }
        return new RgbImage(width, height, pixels);
    }

    private static FrameObject tokens(String... rows) {
        int columns = rows[0].length();
        byte[] tokens = new byte[rows.length * columns];
        for (int i = 0; i < tokens.length; i++) {
            tokens[i] = (byte) (rows[i / columns].charAt(i % columns) == '#' ? 1 : 0);
        }
        return new FrameObject(Rle.encode(new BinaryMask(columns, rows.length, tokens)), 0.75);
    }

    @Test
    void theNarrowBandMovesARoughOutlineToTheEdgeFromInsideAndFromOutside() {
        FrameObject box = FrameObject.ofBox(new Box(34, 24, 52, 52), 120, 100, 0.8);
        Rle truth =
                Rle.encode(BinaryMask.where(120, 100, i -> Math.hypot(i % 120 - 60, Math.floorDiv(i, 120) - 50) < 30));
        CrfConfig narrow = new CrfConfig(true, 10, 0.9, 3, 0, 66, 10, 10, 0.5, 480, 0.2);

        List<FrameObject> refined = MaskRefiner.ofOutlines(narrow).process(disc(120, 100, 30), List.of(box));

        assertThat(box.mask().iou(truth)).isLessThan(0.85);
        assertThat(refined.get(0).mask().iou(truth)).isGreaterThan(0.98);
    }
}
