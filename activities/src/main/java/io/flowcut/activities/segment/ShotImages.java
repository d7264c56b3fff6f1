package io.flowcut.activities.segment;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.ImageDecoder;
import io.flowcut.activities.image.ImageEncoder;
import io.flowcut.activities.image.ImageReading;
import io.flowcut.activities.image.RgbImage;
import java.util.ArrayList;
import java.util.List;

/** The images of a shot, which SAM visits in any order. They are held as JPEG, so that full HD fits the heap. Reading is thread-safe. */
final class ShotImages {
    private final List<byte[]> compressed = new ArrayList<>();

    /** A detailed image takes about half a byte for a pixel. */
    static long bytes(FrameSize size, int frames) {
        return (long) frames * size.width() * size.height() / 2;
    }

    void add(RgbImage image) {
        compressed.add(ImageEncoder.fineJpeg(image));
    }

    RgbImage get(int frame) {
        return new ImageDecoder()
                .decode("frame " + frame, compressed.get(frame), ImageReading.AS_STORED, Integer.MAX_VALUE);
    }
}
