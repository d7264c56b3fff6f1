package io.flowcut.activities.image;

import com.google.common.primitives.Ints;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.workflows.error.FlowCutException;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * An area that a person drew in an image editor. Inside is what is more than half as bright as the brightest pixel, so that masks of 0 and 1
 * work as well as JPEG files. What is transparent is outside, and the rest of such an image is inside whatever its colours, unless it is
 * itself black and white.
 */
public final class MaskImage {
    /** The share of a black and white image that may be grey, at the edges of its shapes. */
    private static final double EDGES = 0.1;

    private MaskImage() {}

    /**
     * @param file names it in messages
     * @throws FlowCutException of type BadInput when it is no image, or an empty mask
     */
    public static BinaryMask decode(String file, byte[] content) {
        ImageDecoder decoder = new ImageDecoder();
        RgbImage image = decoder.decode(file, content, ImageReading.AS_STORED, Integer.MAX_VALUE);
        Optional<BinaryMask> opaque = decoder.opaque(file, content);
        byte[] rgb = image.pixels();
        IntPredicate shown = i -> opaque.isEmpty() || opaque.get().pixels()[i] == 1;
        IntUnaryOperator level =
                i -> Math.max(rgb[3 * i] & 0xff, Math.max(rgb[3 * i + 1] & 0xff, rgb[3 * i + 2] & 0xff));
        int[] levels =
                IntStream.range(0, rgb.length / 3).filter(shown).map(level).toArray();
        int brightest = Ints.max(levels);
        IntPredicate isGrey = one -> 16 * one > brightest && 16 * one < 15 * brightest;
        if (opaque.isPresent()
                && (brightest < 128 || Arrays.stream(levels).filter(isGrey).count() > EDGES * levels.length)) {
            return opaque.get();
        }
        if (brightest == 0) {
            throw FlowCutException.badInput(file, "the mask is empty: all of it is black");
        }
        return BinaryMask.where(image.width(), image.height(), shown.and(i -> 2 * level.applyAsInt(i) > brightest));
    }
}
