package io.flowcut.activities.video;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.flowcut.activities.image.Plane;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.workflows.video.VideoInfo;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * Keeps the frames that this process decoded last, so that the steps of a chunk decode a frame once between them. A video
 * is opened when the first frame is wanted that is not there. Thread-safe.
 */
public final class RecentFrames {
    private final Function<VideoInfo, FrameSource> videos;
    /** Bytes that were decoded so far: the clock of the cache. */
    private final AtomicLong decoded = new AtomicLong();

    private final Cache<Frame, RgbImage> images;

    /** @param limit bytes that the frames may take */
    public RecentFrames(Function<VideoInfo, FrameSource> videos, long limit) {
        this.videos = videos;
        // Steps pass over a window of frames a few times and never return. Eviction by size would favour the frames
        // that were read most often, which are the finished ones; so a frame expires once the limit has been decoded
        // after it.
        images = Caffeine.newBuilder()
                .ticker(decoded::get)
                .expireAfterWrite(Duration.ofNanos(limit))
                .executor(Runnable::run)
                .build();
    }

    private record Frame(String video, int index) {}

    /** The frames of a video; to be used by one thread at a time, and closed. */
    public FrameSource open(VideoInfo video) {
        return new CachedFrames(() -> videos.apply(video)) {
            private boolean passing;

            @Override
            public void passThrough() {
                passing = true;
            }

            @Override
            public void decodeInParallel() {
                source().decodeInParallel();
            }

            @Override
            public RgbImage read(int index) {
                if (passing) {
                    return passed().read(index);
                }
                Frame frame = new Frame(video.digest(), index);
                RgbImage image = images.getIfPresent(frame);
                if (image == null) {
                    image = source().read(index);
                    decoded.addAndGet(image.pixels().length);
                    images.put(frame, image);
                }
                return image;
            }

            @Override
            public RgbImage readQuickly(int index, IntFunction<byte[]> arrays) {
                return passed().readQuickly(index, arrays);
            }

            @Override
            public Plane green(int index) {
                return passing ? passed().green(index) : read(index).green();
            }

            private FrameSource passed() {
                source().passThrough();
                return source();
            }
        };
    }
}
