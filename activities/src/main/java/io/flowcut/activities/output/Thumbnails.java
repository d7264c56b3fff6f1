package io.flowcut.activities.output;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import com.google.common.base.Suppliers;
import com.google.common.primitives.SignedBytes;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.video.FrameClock;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * A thumbnail of every frame in a range of a video, by which {@link Excerpts} compares videos. They are read a page at a time, so a video of any length
 * fits in memory. A thumbnail holds signed differences from its mean, since encoding a video again may change its brightness.
 */
public final class Thumbnails {
    private static final int VERSION = 1;

    /** Fine enough to show an animal that is a hundredth of the frame wide. */
    static final int SIDE = 32;

    static final int CELLS = SIDE * SIDE;
    private static final int PAGE_FRAMES = 1024;

    /** Frames are decoded with at most so many pixels on a side. */
    static final int DECODED = 256;

    /** @param rate frames a second */
    public record Format(FrameSize size, double rate) {}

    private final FrameRange range;
    private final Format format;
    private final IntFunction<byte[]> pages;

    private Thumbnails(FrameRange range, Format format, IntFunction<byte[]> pages) {
        this.range = range;
        this.format = format;
        this.pages = pages;
    }

    /** Those of frames that are decoded whenever they are needed. */
    public static Thumbnails of(FrameRange range, Format format, IntFunction<RgbImage> reader) {
        return new Thumbnails(range, format, page -> compute(frames(range, page), reader));
    }

    /** Those of a labelled video, which the store remembers. Empty where the video is gone, has changed, or may not be read. */
    public static Optional<Thumbnails> of(
            Storage storage, String uri, String digest, String fingerprint, FrameRange range, StepProgress progress) {
        ArtifactStore store = storage.artifacts();
        StepKey name = StepKey.of("thumbnails", VERSION).input(digest);
        List<String> keys = IntStream.rangeClosed(0, (range.size() - 1) / PAGE_FRAMES)
                .mapToObj(page -> name.frames(frames(range, page)).hex())
                .toList();
        Supplier<VideoInfo> video =
                Suppliers.memoize(() -> FrameSample.listed(storage, uri, digest, fingerprint, progress));
        return FrameSample.ifReadable(() -> {
            Format format =
                    StoredJson.computeIfAbsent(store, name.hex(), Format.class, () -> format(video.get(), store));
            Map<String, ArtifactRef> stored = new HashMap<>(store.findAll(keys));
            if (stored.size() < keys.size()) {
                try (FrameSource source = VideoIndex.open(video.get(), storage, DECODED)) {
                    boolean allAtOnce =
                            keys.size() == 1 && range.size() == video.get().frames();
                    List<byte[]> small = new ArrayList<>();
                    IntFunction<RgbImage> reader = frame -> {
                        progress.finished(0);
                        RgbImage image = source.read(frame);
                        if (allAtOnce) {
                            small.add(FrameSample.thumbnail(image));
                        }
                        return image;
                    };
                    for (int page = 0; page < keys.size(); page++) {
                        FrameRange frames = frames(range, page);
                        stored.computeIfAbsent(
                                keys.get(page), key -> keep(store, key, compute(frames, reader), progress));
                    }
                    if (allAtOnce) {
                        // Each of these would decode most of a short video again.
                        StoredJson.keep(
                                store,
                                VideoEnds.key(digest).hex(),
                                VideoEnds.ofThumbnails(small.size(), format.rate(), small::get));
                        StoredJson.keep(
                                store,
                                FrameSample.key(digest).hex(),
                                FrameSample.ofThumbnails(small.size(), small::get));
                    }
                }
            }
            return new Thumbnails(
                    range, format, page -> store.read(Objects.requireNonNull(stored.get(keys.get(page)))));
        });
    }

    private static Format format(VideoInfo video, ArtifactStore store) {
        double rate = FrameClock.of(video, store).rate(video.frames()).orElse(VideoIndex.USUAL_RATE);
        return new Format(new FrameSize(video.width(), video.height()), rate);
    }

    private static ArtifactRef keep(ArtifactStore store, String key, byte[] content, StepProgress progress) {
        ArtifactRef page = store.put("application/octet-stream", content);
        store.link(key, page);
        progress.stored();
        return page;
    }

    private static FrameRange frames(FrameRange range, int page) {
        int first = range.first() + page * PAGE_FRAMES;
        return new FrameRange(first, Math.min(range.end(), first + PAGE_FRAMES));
    }

    private static byte[] compute(FrameRange frames, IntFunction<RgbImage> reader) {
        byte[] page = new byte[frames.size() * CELLS];
        for (int i = 0; i < frames.size(); i++) {
            byte[] levels =
                    reader.apply(frames.first() + i).resized(SIDE, SIDE).green().values();
            int mean =
                    (IntStream.range(0, CELLS).map(cell -> levels[cell] & 0xff).sum() + CELLS / 2) / CELLS;
            for (int cell = 0; cell < CELLS; cell++) {
                page[i * CELLS + cell] = SignedBytes.saturatedCast((levels[cell] & 0xff) - mean);
            }
        }
        return page;
    }

    FrameRange range() {
        return range;
    }

    Format format() {
        return format;
    }

    boolean has(long frame) {
        return range.first() <= frame && frame < range.end();
    }

    /** Gives the thumbnail of a frame of the range. It keeps the last pages that it has read. */
    IntFunction<byte[]> open() {
        LoadingCache<Integer, byte[]> recent =
                Caffeine.newBuilder().maximumSize(4).executor(Runnable::run).build(pages::apply);
        return frame -> {
            int index = frame - range.first();
            int from = index % PAGE_FRAMES * CELLS;
            return Arrays.copyOfRange(recent.get(index / PAGE_FRAMES), from, from + CELLS);
        };
    }

    /** The largest difference between the cells of two thumbnails, or the first one that exceeds a limit. */
    static int difference(byte[] one, byte[] other, int limit) {
        int largest = 0;
        for (int cell = 0; cell < CELLS && largest <= limit; cell++) {
            largest = Math.max(largest, Math.abs(one[cell] - other[cell]));
        }
        return largest;
    }
}
