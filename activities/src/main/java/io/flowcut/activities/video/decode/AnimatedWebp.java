package io.flowcut.activities.video.decode;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.bytedeco.javacpp.BytePointer;
import org.bytedeco.opencv.global.opencv_imgcodecs;
import org.bytedeco.opencv.opencv_core.Mat;

/** FFmpeg cannot decode animated WebP. OpenCV converts such a file without loss into an animated PNG in the scratch folder, which is decoded in its place. */
public final class AnimatedWebp {

    /** OpenCV holds all frames in memory, at up to four bytes a pixel. */
    private static final long MOST_PIXELS = 1L << 28;

    /** The places in a file of its first chunk, of the flags in that, and of the canvas's size. */
    private static final int CHUNKS = 12;

    private static final int FLAGS = 20;
    private static final int CANVAS = 24;
    private static final int HEADER_BYTES = 32;
    private static final int ANIMATED = 2;

    private AnimatedWebp() {}

    public static boolean isNamedLikeOne(Location file) {
        return file.name().toLowerCase(Locale.ROOT).endsWith(".webp");
    }

    public static boolean begins(byte[] head) {
        return head.length >= HEADER_BYTES && has(head, 8, "WEBPVP8X") && (head[FLAGS] & ANIMATED) != 0;
    }

    private static boolean has(byte[] content, int place, String word) {
        return new String(content, place, word.length(), StandardCharsets.US_ASCII).equals(word);
    }

    /**
     * What FFmpeg is to read of a video file. Any other kind of file is returned as it is.
     *
     * @throws FlowCutException of type BadInput when the animation is damaged or too large
     */
    public static VideoBytes decodable(VideoBytes bytes, Location file, Storage storage) {
        if (!isNamedLikeOne(file)) {
            return bytes;
        }
        // One at a time, for the sake of memory.
        synchronized (AnimatedWebp.class) {
            byte[] content;
            try (InputStream in = bytes.open()) {
                content = in.readAllBytes();
            } catch (IOException e) {
                throw FlowCutException.storage(file, "cannot be read: " + e.getMessage(), e);
            }
            return begins(content)
                    ? new VideoBytes.OnDisk(storage.scratch()
                            .computeIfAbsent(Sha256.of(content) + "-apng", out -> out.write(png(content, file))))
                    : bytes;
        }
    }

    private static byte[] png(byte[] webp, Location file) {
        if (pixels(webp) > MOST_PIXELS) {
            throw FlowCutException.badInput(
                    file,
                    "the animation has more than " + MOST_PIXELS / 1_000_000
                            + " megapixels in all; convert it to a video");
        }
        NativeLibraries.load();
        try (Mat encoded = PlaneFilter.mat(webp, webp.length, 1, 1);
                opencv_imgcodecs.Animation animation = new opencv_imgcodecs.Animation();
                BytePointer png = new BytePointer()) {
            if (!opencv_imgcodecs.imdecodeanimation(encoded, animation)
                    || !opencv_imgcodecs.imencodeanimation(".png", animation, png)) {
                throw FlowCutException.badInput(file, "the animation is damaged and cannot be decoded");
            }
            byte[] bytes = new byte[Math.toIntExact(png.limit())];
            png.get(bytes);
            return bytes;
        }
    }

    /** Those of all frames together. */
    private static double pixels(byte[] webp) {
        ByteBuffer numbers = ByteBuffer.wrap(webp).order(ByteOrder.LITTLE_ENDIAN);
        double frames = 0;
        long chunk = CHUNKS;
        while (chunk + 8 <= webp.length) {
            frames += has(webp, (int) chunk, "ANMF") ? 1 : 0;
            long size = Integer.toUnsignedLong(numbers.getInt((int) chunk + 4));
            chunk += 8 + size + size % 2;
        }
        return frames * (1 + (numbers.getInt(CANVAS) & 0xffffff)) * (1 + (numbers.getInt(CANVAS + 3) & 0xffffff));
    }
}
