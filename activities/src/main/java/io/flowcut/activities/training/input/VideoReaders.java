package io.flowcut.activities.training.input;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.flowcut.activities.base.step.StepStoppedException;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Scratch;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.Warning;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Decodes frames of a dataset's videos for many threads. Each borrows a reader of its own, and the last ones stay open. Thread-safe. */
public final class VideoReaders implements AutoCloseable {
    private static final int VERSION = 1;
    private static final int IDLE_READERS = 8;

    /** Videos whose probes are remembered, with about 1 KB each. */
    private static final int KNOWN_VIDEOS = 8192;

    /** Pixels of the frames that are decoded at a time. The memory of a decoder grows with them. */
    private static final int PIXELS = 8 * 1920 * 1080;

    /** @param frame the one that it read last */
    private record Idle(String video, int frame, FrameSource frames) {}

    /** What the first reader of a video found out. */
    private static final class Known {
        private @Nullable VideoInfo info;
    }

    private final LabelledVideos videos;
    private final Semaphore pixels = new Semaphore(PIXELS, /* fair= */ true);
    private final Cache<String, Known> known = Caffeine.newBuilder()
            .maximumSize(KNOWN_VIDEOS)
            .executor(Runnable::run)
            .build();

    /** The one that was used last is last. */
    private final List<Idle> idle = new ArrayList<>();

    private boolean closed;

    public VideoReaders(Storage storage) {
        videos = new LabelledVideos(storage);
    }

    public RgbImage read(DatasetVideo video, int frame) {
        if (videos.isImage(video)) {
            return withRoom(video, () -> videos.frames(video).read(frame));
        }
        Known first = known.get(video.name(), any -> new Known());
        VideoInfo info;
        // The first reader may have to probe and fetch the video. The others wait, since they would do the same again.
        synchronized (first) {
            info = first.info;
            if (info == null) {
                info = probe(video);
                RgbImage image = decode(video, info, frame);
                first.info = info;
                return image;
            }
        }
        return decode(video, info, frame);
    }

    /**
     * To look a probe up in S3 takes a dozen requests, and every interval would ask for every video again. So the scratch folder keeps the answer. A reader
     * still notices a video that has changed.
     */
    private VideoInfo probe(DatasetVideo video) {
        if (Location.of(video.uri()).path().isPresent()) {
            return videos.info(video);
        }
        Scratch scratch = videos.storage().scratch();
        String key = StepKey.of("labelled video", VERSION)
                .input(video.uri())
                .input(video.digest())
                .hex();
        return scratch.read(key).flatMap(this::stillIndexed).orElseGet(() -> {
            VideoInfo info = videos.info(video);
            scratch.write(key, out -> out.write(Json.bytes(info)));
            return info;
        });
    }

    /** Empty where a power cut has damaged the answer, or the store no longer has its index. */
    private Optional<VideoInfo> stillIndexed(byte[] answer) {
        try {
            VideoInfo info = Json.COMPACT.readValue(answer, VideoInfo.class);
            VideoIndex.of(info, videos.storage().artifacts());
            return Optional.of(info);
        } catch (IOException e) {
            return Optional.empty();
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.LOST_ARTIFACT);
            return Optional.empty();
        }
    }

    private RgbImage decode(DatasetVideo video, VideoInfo info, int frame) {
        return withRoom(video, () -> {
            FrameSource frames = borrow(video, frame).orElseGet(() -> VideoIndex.open(info, videos.storage()));
            try {
                return frames.read(frame);
            } finally {
                // What a decoder makes of damage depends on the frames that it read before, and so on the other
                // threads.
                boolean damaged = info.warnsOf(Warning.DAMAGED);
                giveBack(new Idle(video.name(), frame, frames), !damaged);
            }
        });
    }

    private RgbImage withRoom(DatasetVideo video, Supplier<RgbImage> decoding) {
        int needed = Math.min(PIXELS, video.width() * video.height());
        pixels.acquireUninterruptibly(needed);
        try {
            return decoding.get();
        } finally {
            pixels.release(needed);
        }
    }

    /** The idle reader that is closest before the frame, or else any of this video. */
    private synchronized Optional<FrameSource> borrow(DatasetVideo video, int frame) {
        if (closed) {
            throw StepStoppedException.interrupted();
        }
        Optional<Idle> nearest = idle.stream()
                .filter(one -> one.video().equals(video.name()))
                .max(Comparator.comparingInt(one -> one.frame() <= frame ? one.frame() : -1));
        nearest.ifPresent(idle::remove);
        return nearest.map(Idle::frames);
    }

    private synchronized void giveBack(Idle reader, boolean reusable) {
        if (closed || !reusable) {
            reader.frames().close();
            return;
        }
        idle.add(reader);
        if (idle.size() > IDLE_READERS) {
            idle.remove(0).frames().close();
        }
    }

    /** A reader that is at work is closed when it has its frame. */
    @Override
    public synchronized void close() {
        closed = true;
        idle.forEach(reader -> reader.frames().close());
        idle.clear();
    }
}
