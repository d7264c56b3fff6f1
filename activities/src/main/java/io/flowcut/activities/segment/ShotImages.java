package io.flowcut.activities.segment;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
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

    /** The crops of one frame are asked for one after the other, by two threads. */
    private final LoadingCache<Integer, RgbImage> recent =
            Caffeine.newBuilder().maximumSize(4).executor(Runnable::run).build(this::decode);

    /** A detailed image takes about half a byte for a pixel. */
    static long bytes(FrameSize size, int frames) {
        return (long) frames * size.width() * size.height() / 2;
    }

    void add(RgbImage image) {
        compressed.add(ImageEncoder.fineJpeg(image));
    }

    RgbImage get(int frame) {
        return recent.get(frame);
    }

    private RgbImage decode(int frame) {
        return new ImageDecoder()
                .decode("frame " + frame, compressed.get(frame), ImageReading.AS_STORED, Integer.MAX_VALUE);
    }
}
