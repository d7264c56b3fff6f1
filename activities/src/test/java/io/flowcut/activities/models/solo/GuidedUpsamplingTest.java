package io.flowcut.activities.models.solo;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import org.junit.jupiter.api.Test;

class GuidedUpsamplingTest {
    private static final int CELLS = 16;

    /** One instance, whose logits depend on the column alone. */
    private static MaskLogits instance(IntToDoubleFunction logitOfColumn) {
        float[] logits = new float[CELLS * CELLS];
        for (int i = 0; i < logits.length; i++) {
            logits[i] = (float) logitOfColumn.applyAsDouble(i % CELLS);
        }
        return new MaskLogits(new Tensor(new long[] {1, 1}, new float[] {0.9f}), logits, CELLS, CELLS);
    }

    private static RgbImage redLeftOf(int edge, int width, int height) {
        byte[] pixels = new byte[3 * width * height];
        for (int i = 0; i < width * height; i++) {
            pixels[3 * i + (i % width < edge ? 0 : 1)] = (byte) 200;
        }
        return new RgbImage(width, height, pixels);
    }

    @Test
    void anOutlineMovesToANearbyEdgeOnEitherSide() {
        MaskLogits leftHalf = instance(column -> 3 * (7.5 - column));

        assertThat(leftHalf.masks(0, 0.3, 128, 128).get(0).mask().area()).isEqualTo(64 * 128);
        for (int edge : new int[] {61, 67}) {
            assertThat(leftHalf.masks(0, 0.3, redLeftOf(edge, 128, 128)).get(0).mask())
                    .isEqualTo(Rle.ofBox(new Box(0, 0, edge, 128), 128, 128));
        }
    }

    @Test
    void aThinObjectWithTheColourOfItsBackgroundIsKept() {
        MaskLogits line = instance(column -> column == 8 ? 5 : -5);

        Rle mask = line.masks(0, 0.3, redLeftOf(0, 128, 128)).get(0).mask();

        assertThat(mask.iou(Rle.ofBox(new Box(64, 0, 8, 128), 128, 128))).isGreaterThan(0.7);
    }

    @Test
    void tinyAndNarrowImagesGetTheirMasks() {
        for (RgbImage image : List.of(redLeftOf(0, 1, 1), redLeftOf(0, 4000, 2), redLeftOf(0, 5, 4000))) {
            assertThat(instance(column -> 5).masks(0, 0.3, image).get(0).mask().area())
                    .isEqualTo((long) image.width() * image.height());
        }
    }
}
