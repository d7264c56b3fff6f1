package io.flowcut.worker.review;

import io.flowcut.activities.storage.Storage;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.RecentFrames;
import io.flowcut.activities.video.RgbImage;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.stream.IntStream;

/** The frames of the videos under review, at a size for the screen. Decoders stay open between requests, since a seek is slow. Thread-safe. */
final class Frames implements AutoCloseable {
    /** Longer side of a frame, in pixels. */
    private static final int LONGEST = 1280;

    private static final long RECENT_BYTES = 96L << 20;
    private static final int IDLE_DECODERS = 4;

    /** Frames that are decoded together, so that going backwards seeks once for all of them. */
    private static final int BLOCK = 8;

    private final Storage storage;
    private final RecentFrames recent = new RecentFrames(this::lend, RECENT_BYTES);
    private final Deque<Decoder> idle = new ArrayDeque<>();

    private record Decoder(VideoInfo video, FrameSource frames) {}

    Frames(Storage storage) {
        this.storage = storage;
    }

    /** For one thread, which closes it. */
    FrameSource open(VideoInfo video) {
        return recent.open(video);
    }

    /** The same, where the frames just before one are likely to be wanted next. */
    FrameSource openAt(VideoInfo video, int frame) {
        try (FrameSource frames = open(video)) {
            IntStream.rangeClosed(frame - frame % BLOCK, frame).forEach(frames::read);
        }
        return open(video);
    }

    private FrameSource lend(VideoInfo video) {
        Decoder decoder = take(video).orElseGet(() -> new Decoder(video, VideoIndex.open(video, storage, LONGEST)));
        return new FrameSource() {
            @Override
            public RgbImage read(int index) {
                return decoder.frames().read(index);
            }

            @Override
            public String name(int index) {
                return decoder.frames().name(index);
            }

            @Override
            public void close() {
                giveBack(decoder);
            }
        };
    }

    private synchronized Optional<Decoder> take(VideoInfo video) {
        Optional<Decoder> decoder =
                idle.stream().filter(one -> one.video().equals(video)).findFirst();
        decoder.ifPresent(idle::remove);
        return decoder;
    }

    private synchronized void giveBack(Decoder decoder) {
        idle.addFirst(decoder);
        if (idle.size() > IDLE_DECODERS) {
            idle.removeLast().frames().close();
        }
    }

    @Override
    public synchronized void close() {
        idle.forEach(decoder -> decoder.frames().close());
        idle.clear();
    }
}
