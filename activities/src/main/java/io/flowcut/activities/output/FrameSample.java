package io.flowcut.activities.output;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.video.FrameChecksums;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Thumbnails of the first, the middle and the last frame of a video. They tell its copies, which the digest of a file would miss in another container,
 * with other tags, or after recoding.
 */
public record FrameSample(byte[] levels) {

    private static final Logger LOG = LoggerFactory.getLogger(FrameSample.class);
    private static final int VERSION = 2;
    private static final int SIDE = 16;
    private static final int CELLS = SIDE * SIDE;

    /** Levels by which recoding may change the mean of a cell, and that of a whole frame. */
    static final int CELL_ERROR = 10;

    static final int MEAN_ERROR = 3;

    public static FrameSample of(int frames, IntFunction<RgbImage> reader) {
        return ofThumbnails(frames, frame -> thumbnail(reader.apply(frame)));
    }

    static StepKey key(String digest) {
        return StepKey.of("frame sample", VERSION).input(digest);
    }

    static FrameSample ofThumbnails(int frames, IntFunction<byte[]> thumbnails) {
        ByteArrayOutputStream levels = new ByteArrayOutputStream();
        for (int frame : List.of(0, frames / 2, frames - 1)) {
            levels.writeBytes(thumbnails.apply(frame));
        }
        return new FrameSample(levels.toByteArray());
    }

    /** That of a labelled video, which the store remembers. Empty where the video is gone, has changed, or may not be read. */
    public static Optional<FrameSample> of(
            Storage storage, String uri, String digest, String fingerprint, StepProgress progress) {
        return remembered(storage, key(digest), FrameSample.class, () -> {
            VideoInfo video = listed(storage, uri, digest, fingerprint, progress);
            try (FrameSource frames = VideoIndex.open(video, storage, Thumbnails.DECODED)) {
                return of(video.frames(), frames::read);
            }
        });
    }

    static byte[] thumbnail(RgbImage frame) {
        return frame.resized(SIDE, SIDE).green().values();
    }

    static <T> Optional<T> remembered(Storage storage, StepKey key, Class<T> type, Supplier<T> read) {
        return ifReadable(() -> StoredJson.computeIfAbsent(storage.artifacts(), key.hex(), type, read));
    }

    static <T> Optional<T> ifReadable(Supplier<T> read) {
        try {
            return Optional.of(read.get());
        } catch (FlowCutException e) {
            if (e.type().retryable()) {
                throw e;
            }
            LOG.info("not compared with other videos: {}", e.getMessage());
            return Optional.empty();
        }
    }

    static VideoInfo listed(Storage storage, String uri, String digest, String fingerprint, StepProgress progress) {
        VideoSource source = new VideoSource("sample", uri, Optional.empty()).with(FootageConfig.DEFAULT.forListing());
        VideoProber prober = new VideoProber(storage);
        VideoInfo video = prober.probe(prober.asLabelled(source, digest), progress);
        if (!video.digest().equals(digest) && !FrameChecksums.areIn(fingerprint, video, storage.artifacts())) {
            throw FlowCutException.badInput(uri, "not the video that was labelled");
        }
        return video;
    }

    double mean() {
        return IntStream.range(0, levels.length).map(this::level).average().orElseThrow();
    }

    /** How far a copy may differ. All clips of a fixed camera look alike, so it is far less than the video's own frames differ. */
    int tolerance() {
        int change = IntStream.range(CELLS, levels.length)
                .map(i -> Math.abs(level(i) - level(i - CELLS)))
                .max()
                .orElseThrow();
        return Math.min(CELL_ERROR, change / 4);
    }

    boolean isWithin(int tolerance, FrameSample other) {
        for (int i = 0; i < levels.length; i++) {
            if (Math.abs(level(i) - other.level(i)) > tolerance) {
                return false;
            }
        }
        return true;
    }

    private int level(int cell) {
        return levels[cell] & 0xff;
    }
}
