package io.flowcut.activities.models.encoder;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.runtime.ImageTensor;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import java.util.Arrays;

/**
 * A square image of one object, as the networks see it.
 *
 * @param image {@link #SIDE} pixels each way; grey beyond the frame
 * @param mask for each pixel, the share from 0 to 255 that belongs to the object
 */
public record ObjectCrop(RgbImage image, byte[] mask) {

    public static final int SIDE = 224;

    /** Side of the crop over the longer side of the object. */
    private static final double MARGIN = 1.15;

    /** In pixels of the frame: a speck shows nothing without its surroundings. */
    private static final int SMALLEST = 32;

    private static final int GREY = 128;

    /** How much contrast the surroundings keep. With none, small and thin objects are not recognised; with all, the scene is named. */
    private static final float SURROUNDINGS = 0.5f;

    /** @param mask it may have another resolution than the frame; an empty one stands for the whole frame */
    public static ObjectCrop of(RgbImage frame, Rle mask) {
        Rle fitted = mask.resized(frame.width(), frame.height());
        if (fitted.area() == 0) {
            return whole(frame);
        }
        Box box = fitted.box();
        int side = (int) Math.max(SMALLEST, MARGIN * Math.max(box.width(), box.height()));
        int left = Math.floorDiv(box.left() + box.right() - side, 2);
        int top = Math.floorDiv(box.top() + box.bottom() - side, 2);
        Box square = new Box(left, top, side, side);
        byte[] inside = new byte[frame.width() * frame.height()];
        fitted.paint(inside, (byte) 255);
        RgbImage image = new RgbImage(SIDE, SIDE, cut(frame.pixels(), frame, square, GREY));
        return new ObjectCrop(image, cut(inside, frame, square, 0));
    }

    /** An image that is cropped closely around one object. Taking all of it names more tracks rightly than weighting it by objectness. */
    public static ObjectCrop whole(RgbImage image) {
        return of(image, Rle.full(image.width(), image.height()));
    }

    /**
     * Cuts out a square that may reach beyond the frame, and scales it.
     *
     * @param values one or three for each pixel of the frame
     */
    private static byte[] cut(byte[] values, RgbImage frame, Box square, int beyond) {
        NativeLibraries.load();
        int channels = values.length / (frame.width() * frame.height());
        int side = square.width();
        byte[] part = new byte[channels * side * side];
        Arrays.fill(part, (byte) beyond);
        Box seen = square.within(new Box(0, 0, frame.width(), frame.height()));
        for (int y = seen.top(); y < seen.bottom(); y++) {
            int from = y * frame.width() + seen.left();
            int to = (y - square.top()) * side + seen.left() - square.left();
            System.arraycopy(values, channels * from, part, channels * to, channels * seen.width());
        }
        return ImageTensor.resized(part, side, side, SIDE, SIDE);
    }

    /** The image with the object's surroundings faded towards grey. */
    public RgbImage faded() {
        byte[] pixels = new byte[image.pixels().length];
        for (int i = 0; i < pixels.length; i++) {
            float kept = SURROUNDINGS + (1 - SURROUNDINGS) * (mask[i / 3] & 0xff) / 255;
            pixels[i] = (byte) Math.round(GREY + kept * ((image.pixels()[i] & 0xff) - GREY));
        }
        return new RgbImage(SIDE, SIDE, pixels);
    }

    /** The share of each patch of a square grid that the object covers, row by row. */
    public float[] coverage(int grid) {
        float[] shares = new float[grid * grid];
        float pixel = (float) shares.length / mask.length / 255;
        for (int i = 0; i < mask.length; i++) {
            shares[i / SIDE * grid / SIDE * grid + i % SIDE * grid / SIDE] += pixel * (mask[i] & 0xff);
        }
        return shares;
    }
}
