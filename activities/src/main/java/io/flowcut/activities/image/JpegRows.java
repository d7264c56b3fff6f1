package io.flowcut.activities.image;

import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.awt.image.DataBufferByte;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import javax.imageio.ImageIO;
import javax.imageio.ImageReader;
import javax.imageio.stream.ImageInputStream;
import javax.imageio.stream.MemoryCacheImageInputStream;

/**
 * Finds how much of a JPEG image is there whose file ends early. Decoders repeat the last colour in the missing rows and do not
 * tell. The data end where the image changes when some more of them are taken away. The decoder of the JDK is asked, for that
 * of OpenCV writes a complaint to the terminal.
 */
final class JpegRows {
    /** Bytes without which the last rows of an image look different. */
    private static final int LAST_BYTES = 8;

    /** Rows that may be missing: the last blocks, whose colours are blended with the row above. */
    private static final int LAST_ROWS = 18;
    /** Part of the rows of a large image that may be missing. */
    private static final double LAST_PART = 1 / 16.0;

    private JpegRows() {}

    /** Refuses a file that lacks more than its last rows, besides the mark that ends the image. */
    static void requireMost(String file, byte[] content, int height) {
        try {
            byte[] all = decode(file, content);
            int change = Arrays.mismatch(all, decode(file, Arrays.copyOf(content, content.length - LAST_BYTES)));
            long rows = change < 0 ? height : (long) change * height / all.length;
            if (height - rows > Math.max(LAST_ROWS, LAST_PART * height)) {
                throw FlowCutException.badInput(
                        file, "the image is truncated, only " + rows + " of its " + height + " rows are there");
            }
        } catch (IOException | IndexOutOfBoundsException e) {
            throw new FlowCutException(ErrorType.BAD_INPUT, file + ": the image is truncated", e);
        }
    }

    private static byte[] decode(String file, byte[] content) throws IOException {
        ImageReader reader = ImageIO.getImageReadersByFormatName("jpeg").next();
        try (ImageInputStream in =
                new MemoryCacheImageInputStream(new ByteArrayInputStream(ImageHeader.withEnd(file, content)))) {
            reader.setInput(in, true, true);
            return ((DataBufferByte) reader.readRaster(0, null).getDataBuffer()).getData();
        } finally {
            reader.dispose();
        }
    }
}
