package io.flowcut.activities.image;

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

    private JpegRows() {}

    /**
     * The number of rows that are there, counted from the top.
     *
     * @param content the file, without the mark that ends the image
     * @throws IOException when nothing can be decoded
     */
    static int count(String file, byte[] content, int height) throws IOException {
        byte[] all = decode(file, content);
        byte[] fewer = decode(file, Arrays.copyOf(content, content.length - LAST_BYTES));
        int change = Arrays.mismatch(all, fewer);
        return change < 0 ? height : (int) ((long) change * height / all.length);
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
