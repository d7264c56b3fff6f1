package io.flowcut.worker.endtoend;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.video.TestVideo;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** Short clips of a fixed camera, which are the quickest to label. */
public final class CameraClips {
    public static final int FRAMES = 50;

    private CameraClips() {}

    /** Writes a clip in which a dark square goes round on a bright ground, from some angle on. */
    public static Path write(Path file, int start, int frames) throws Exception {
        return write(file, start, frames, 220, 8);
    }

    /**
     * Writes such a clip on a ground of some brightness. Clips of one speed show the same motion, and so may count as parts of one recording.
     *
     * @param ground from 0 to 255
     * @param framesPerRadian negative for the other direction
     */
    public static Path write(Path file, int start, int frames, int ground, double framesPerRadian) throws Exception {
        Files.createDirectories(file.getParent());
        TestVideo.mpeg4(file.toString().endsWith(".mkv") ? "matroska" : "mp4", 96, 64)
                .showing(t -> frame(start + t / framesPerRadian, ground))
                .write(file, frames);
        return file;
    }

    private static RgbImage frame(double angle, int ground) {
        byte[] pixels = new byte[3 * 96 * 64];
        Arrays.fill(pixels, (byte) ground);
        Rle.full(10, 10)
                .placed((int) (43 + 34 * Math.cos(angle)), (int) (27 + 20 * Math.sin(angle)), 96, 64)
                .forEachPixel(i -> Arrays.fill(pixels, 3 * i, 3 * i + 3, (byte) 40));
        return new RgbImage(96, 64, pixels);
    }
}
