package io.flowcut.activities.video.probe;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.Orientation;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.video.decode.FrameConverter;
import io.flowcut.activities.video.survey.Grey;
import java.util.Arrays;
import org.bytedeco.ffmpeg.avutil.AVFrame;

/**
 * An image at a reduced size: how light it is, and below it at half the size its two differences of colour, blue and red, side
 * by side. Things of another colour may be as light as what is behind them.
 *
 * @param width of both parts, an even number
 * @param height of both parts
 * @param levels from 0 to 255 as bytes, rows from the top
 */
record SmallImage(int width, int height, byte[] levels) {
    /** Longest side; larger images are reduced by a whole factor. */
    private static final int LONGEST = 960;

    private static final int SHORTEST = 16;

    /** The size of the light part for an image of this size. */
    private static FrameSize size(int width, int height) {
        int wanted = (Math.max(width, height) + LONGEST - 1) / LONGEST;
        int factor = Math.max(1, Math.min(wanted, Math.min(width, height) / SHORTEST));
        return new FrameSize(Math.max(2, width / factor / 2 * 2), Math.max(2, height / factor / 2 * 2));
    }

    /** How many blocks cover a side. Objects enter and leave at the border, so no pixel is left over there. */
    static int blocks(int side, int block) {
        return side < block ? 0 : (side + block - 1) / block;
    }

    /** Where one of these begins. The last one may overlap its neighbour. */
    static int start(int index, int side, int block) {
        return Math.min(index * block, side - block);
    }

    /** Its light part, upright. */
    Grey grey(Orientation orientation) {
        FrameSize stored = new FrameSize(width, height * 2 / 3);
        FrameSize upright = stored.turned(orientation);
        byte[] light = Arrays.copyOf(levels, width * stored.height());
        return new Grey(upright.width(), upright.height(), orientation.apply(light, stored, 1));
    }

    /** @param stored the size of the video's first frame, not turned */
    static SmallImage of(AVFrame frame, FrameSize stored, FrameConverter converter) {
        FrameSize size = size(stored.width(), stored.height());
        return new SmallImage(size.width(), size.height() * 3 / 2, converter.yuv420(frame, size));
    }

    static SmallImage of(RgbImage image) {
        FrameSize size = size(image.width(), image.height());
        int width = size.width();
        int height = size.height();
        byte[] pixels = PlaneFilter.pixels(image, width, height);
        byte[] levels = new byte[width * height * 3 / 2];
        int[] blue = new int[width / 2];
        int[] red = new int[width / 2];
        for (int y = 0, i = 0; y < height; y++) {
            for (int x = 0; x < width; x++, i++) {
                int r = pixels[3 * i] & 0xff;
                int b = pixels[3 * i + 2] & 0xff;
                int light = (r + 2 * (pixels[3 * i + 1] & 0xff) + b) / 4;
                levels[i] = (byte) light;
                blue[x / 2] += b - light;
                red[x / 2] += r - light;
            }
            for (int x = 0; y % 2 == 1 && x < width / 2; x++) {
                // The mean of four pixels, halved: a difference of colour may be as large as 255 either way.
                int below = (height + y / 2) * width + x;
                levels[below] = (byte) (128 + blue[x] / 8);
                levels[below + width / 2] = (byte) (128 + red[x] / 8);
                blue[x] = 0;
                red[x] = 0;
            }
        }
        return new SmallImage(width, height * 3 / 2, levels);
    }
}
