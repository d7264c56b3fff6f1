package io.flowcut.activities.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.config.CrfConfig;
import io.flowcut.workflows.video.Box;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutlineRefinerTest {
    private static final int WIDTH = 480;
    private static final int HEIGHT = 120;

    /** A white object in the shape of an L, on black. */
    private static final Rle OBJECT = rectangle(40, 20, 20, 80).or(rectangle(40, 80, 60, 20));

    private static Rle rectangle(int left, int top, int width, int height) {
        return Rle.ofBox(new Box(left, top, width, height), WIDTH, HEIGHT);
    }

    private static List<FrameObject> refine(FrameObject... objects) {
        byte[] pixels = new byte[3 * WIDTH * HEIGHT];
        OBJECT.forEachPixel(pixel -> Arrays.fill(pixels, 3 * pixel, 3 * pixel + 3, (byte) 255));
        return new OutlineRefiner(CrfSegmenter.narrowed(CrfConfig.DEFAULT))
                .process(new RgbImage(WIDTH, HEIGHT, pixels), List.of(objects));
    }

    @Test
    void anOutlineMovesToTheEdgeAndTheObjectKeepsItsScoreAndClass() {
        Rle tooWide = OBJECT.or(rectangle(60, 20, 3, 60));

        assertThat(refine(new FrameObject(tooWide, 0.8).with(null, "letter", null)))
                .singleElement()
                .extracting(FrameObject::mask, FrameObject::score, FrameObject::category)
                .containsExactly(OBJECT, 0.8, "letter");
    }

    @Test
    void aHeadInTheColourOfTheBackgroundIsNotCutOff() {
        Rle withHead = OBJECT.or(rectangle(47, 14, 6, 6));

        assertThat(refine(new FrameObject(withHead, 0.8)))
                .extracting(FrameObject::mask)
                .containsExactly(withHead);
    }

    @Test
    void aSmallObjectWithoutContrastStaysAsItIs() {
        Rle faint = rectangle(300, 50, 4, 8);

        assertThat(refine(new FrameObject(faint, 0.6), new FrameObject(OBJECT, 0.8)))
                .extracting(FrameObject::mask)
                .containsExactly(faint, OBJECT);
    }
}
