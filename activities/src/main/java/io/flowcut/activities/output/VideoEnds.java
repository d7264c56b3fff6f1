package io.flowcut.activities.output;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.video.FrameClock;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Thumbnails of the first and the last seconds of a video. They tell whether another file overlaps or continues it. Only motion counts, since
 * all clips of a fixed camera look alike where nothing moves, and they then have nothing in common that the other clips lack.
 */
public record VideoEnds(List<byte[]> head, List<byte[]> tail) {
    private static final int VERSION = 2;

    /** Loop recorders repeat up to so many seconds. */
    private static final double SECONDS = 5;

    private static final int MOST_FRAMES = 150;

    /** Levels by which noise changes a cell, and from which a change is motion. */
    private static final int NOISE = 2;

    private static final int MOTION = 8;

    /** The step from one file to the next is compared with the change over so many frames. */
    private static final int STEP = 2;

    /** The change within the ends, relative to that step, from which the match is no chance. */
    private static final double DISTINCT = 1.5;

    public static VideoEnds of(int frames, double rate, IntFunction<RgbImage> reader) {
        return ofThumbnails(frames, rate, frame -> FrameSample.thumbnail(reader.apply(frame)));
    }

    /** Whether some frames of a video reach one of its ends. Clips from its middle have nothing in common with the files before and after it. */
    public static boolean areReachedBy(List<FrameRange> ranges, int frames) {
        return ranges.stream().anyMatch(range -> range.first() < MOST_FRAMES || range.end() > frames - MOST_FRAMES);
    }

    static StepKey key(String digest) {
        return StepKey.of("video ends", VERSION).input(digest);
    }

    static VideoEnds ofThumbnails(int frames, double rate, IntFunction<byte[]> thumbnails) {
        int length = (int) Math.min(frames, Math.max(STEP + 1, Math.min(MOST_FRAMES, Math.ceil(SECONDS * rate) + 1)));
        Map<Integer, byte[]> read = new HashMap<>();
        IntFunction<List<byte[]>> from = first -> IntStream.range(first, first + length)
                .mapToObj(frame -> read.computeIfAbsent(frame, thumbnails::apply))
                .toList();
        return new VideoEnds(from.apply(0), from.apply(frames - length));
    }

    /** Those of a labelled video, as {@link FrameSample#of(Storage, String, String, String, StepProgress)} gives its sample. */
    public static Optional<VideoEnds> of(
            Storage storage, String uri, String digest, String fingerprint, StepProgress progress) {
        return FrameSample.remembered(storage, key(digest), VideoEnds.class, () -> {
            VideoInfo video = FrameSample.listed(storage, uri, digest, fingerprint, progress);
            double rate = FrameClock.of(video, storage.artifacts())
                    .rate(video.frames())
                    .orElse(VideoIndex.USUAL_RATE);
            try (FrameSource frames = VideoIndex.open(video, storage, Thumbnails.DECODED)) {
                return of(video.frames(), rate, frames::read);
            }
        });
    }

    /** With how many of the last frames of this video another one begins: 0 where it begins right after them, and empty where it does not continue it. */
    OptionalInt overlapWith(VideoEnds next) {
        int most = Math.min(tail.size(), next.head.size());
        if (most <= STEP) {
            return OptionalInt.empty();
        }
        OptionalInt repeated = IntStream.iterate(most, frames -> frames >= 2, frames -> frames - 1)
                .filter(frames -> areSame(tail.subList(tail.size() - frames, tail.size()), next.head))
                .findFirst();
        return repeated.isEmpty() && isContinuedBy(next.head) ? OptionalInt.of(0) : repeated;
    }

    /** Whether some frames show motion, and differ far less from the first frames of another video than from each other. */
    private static boolean areSame(List<byte[]> frames, List<byte[]> others) {
        int error = 0;
        int change = 0;
        for (int i = 0; i < frames.size() && error <= FrameSample.CELL_ERROR; i++) {
            error = Math.max(error, largest(frames.get(i), others.get(i)));
            change = Math.max(change, largest(frames.get(i), frames.get(0)));
        }
        return change >= MOTION && error <= Math.min(FrameSample.CELL_ERROR, change / 4);
    }

    private boolean isContinuedBy(List<byte[]> next) {
        byte[] last = tail.getLast();
        byte[] first = next.get(0);
        int before = distance(last, tail.get(tail.size() - 1 - STEP));
        int after = distance(first, next.get(STEP));
        int between = distance(last, first);
        return Math.min(before, after) >= MOTION
                && between <= Math.max(before, after)
                && DISTINCT * between <= Math.min(farthest(last, tail), farthest(first, next));
    }

    private static int farthest(byte[] frame, List<byte[]> others) {
        return others.stream().mapToInt(other -> distance(frame, other)).max().orElseThrow();
    }

    private static int largest(byte[] one, byte[] other) {
        return differences(one, other).max().orElseThrow();
    }

    private static int distance(byte[] one, byte[] other) {
        return differences(one, other)
                .map(levels -> Math.max(0, levels - NOISE))
                .sum();
    }

    private static IntStream differences(byte[] one, byte[] other) {
        return IntStream.range(0, one.length).map(i -> Math.abs((one[i] & 0xff) - (other[i] & 0xff)));
    }
}
