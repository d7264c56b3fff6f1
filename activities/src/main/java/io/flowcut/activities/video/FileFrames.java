package io.flowcut.activities.video;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.Plane;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.video.decode.AnimatedWebp;
import io.flowcut.activities.video.decode.Codecs;
import io.flowcut.activities.video.decode.DecodedFrame;
import io.flowcut.activities.video.decode.FrameConverter;
import io.flowcut.activities.video.decode.VideoBytes;
import io.flowcut.activities.video.decode.VideoDecoder;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.Warning;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/** Frames of a video file, as it was when it was probed. */
final class FileFrames implements FrameSource {
    /** Each thread of a decoder holds frames of its own, and more than these gain little. */
    private static final int MOST_THREADS = 8;

    /** After a seek, each further thread decodes a frame that nobody reads. */
    private static final int SAMPLING_THREADS = 2;

    /** Of large files that have been copied since they were probed. */
    private static final Cache<FileSystem.Entry, String> DIGESTS =
            Caffeine.newBuilder().maximumSize(10_000).executor(Runnable::run).build();

    private final Storage storage;
    private final Location file;
    private final VideoIndex.File index;
    /** What all frames are scaled to: a stream may change its size on the way. */
    private final FrameSize size;
    /** SHA-256 of the file. */
    private final String content;

    private final SharedDecoders decoders;
    private final SharedDecoders.File shared;
    private final FrameConverter converter;
    private final ReadingPattern pattern = new ReadingPattern();
    private final boolean damaged;

    /** Of the decoders that are opened from now on. */
    private int threads = 1;

    FileFrames(Storage storage, VideoInfo info, VideoIndex.File index, FrameSize size, SharedDecoders decoders) {
        // What a decoder makes of damage depends on the frames before, and labels must not depend on who read those.
        damaged = info.warnsOf(Warning.DAMAGED);
        this.decoders = damaged ? SharedDecoders.unshared() : decoders;
        this.storage = storage;
        this.index = index;
        file = Location.of(info.source().uri());
        this.size = size;
        content = index.content() == null ? info.digest() : index.content();
        boolean copied = file.path().isEmpty() && index.size() <= VideoBytes.LARGEST_COPY;
        Optional<FileSystem.Entry> opened = copied
                ? Optional.empty()
                : Optional.of(asProbed(storage, file, index.size(), index.modifiedMillis(), content));
        shared = new SharedDecoders.File(info.digest(), opened, (long) info.width() * info.height());
        NativeLibraries.loadVideo();
        converter = new FrameConverter();
        this.decoders.join(shared);
    }

    /** @throws FlowCutException of type BadInput when a file is gone or has changed */
    static FileSystem.Entry asProbed(Storage storage, Location file, long size, long modifiedMillis, String content) {
        FileSystem.Entry entry = storage.files()
                .stat(file)
                .orElseThrow(() -> FlowCutException.badInput(file, "the video is gone since it was probed"));
        // A copy of the file may have another time; then the content decides.
        if (entry.size() == size
                && (entry.modified().toEpochMilli() == modifiedMillis
                        || digest(storage, entry).equals(content))) {
            return entry;
        }
        throw changed(file);
    }

    /** A video is opened for each chunk, and is read whole only for the first. */
    private static String digest(Storage storage, FileSystem.Entry entry) {
        String digest = DIGESTS.getIfPresent(entry);
        if (digest == null) {
            digest = Sha256.of(storage.files(), entry.location(), bytes -> {});
            if (entry.size() > VideoBytes.LARGEST_COPY) {
                DIGESTS.put(entry, digest);
            }
        }
        return digest;
    }

    private static FlowCutException changed(Location file) {
        return FlowCutException.badInput(file, "the video is gone or changed since it was probed");
    }

    private FileCursor cursor() {
        return new FileCursor(index.timestamps(), index.keyFrames(), index.seekable(), damaged, this::open);
    }

    private VideoDecoder open() {
        VideoDecoder opened = new VideoDecoder(
                AnimatedWebp.decodable(bytes(), file, storage),
                file.toString(),
                new Codecs(storage.extraCodecs()),
                threads);
        return index.content() == null ? opened.unmirrored() : opened;
    }

    /** Scratch may drop a copy between two openings; then it comes again. */
    private VideoBytes bytes() {
        if (file.path().isEmpty() && shared.entry().isPresent()) {
            return new VideoBytes.InBlocks(storage, shared.entry().get());
        }
        Path path = file.path()
                .or(() -> storage.scratch().local(storage.files(), file, content))
                .orElseThrow(() -> changed(file));
        return new VideoBytes.OnDisk(path);
    }

    @Override
    public RgbImage read(int wanted) {
        try (DecodedFrame frame = decode(wanted)) {
            return frame.image(converter, size, index.toneMapped(), file.toString());
        }
    }

    @Override
    public Supplier<RgbImage> readDeferred(int wanted) {
        useThreads(MOST_THREADS);
        passThrough();
        DecodedFrame frame = decode(wanted);
        return () -> {
            try (frame;
                    FrameConverter own = new FrameConverter()) {
                return quickImage(frame, own, byte[]::new);
            }
        };
    }

    @Override
    public Plane green(int wanted) {
        try (DecodedFrame frame = decode(wanted)) {
            return frame.green(converter, size, index.toneMapped(), file.toString());
        }
    }

    @Override
    public RgbImage readQuickly(int wanted, IntFunction<byte[]> arrays) {
        try (DecodedFrame frame = decode(wanted)) {
            return quickImage(frame, converter, arrays);
        }
    }

    private RgbImage quickImage(DecodedFrame frame, FrameConverter by, IntFunction<byte[]> arrays) {
        return frame.quickImage(by, size, arrays)
                .orElseGet(() -> frame.image(by, size, index.toneMapped(), file.toString()));
    }

    private DecodedFrame decode(int wanted) {
        Objects.checkIndex(wanted, index.frames());
        if (file.path().isPresent() && !storage.files().stat(file).equals(shared.entry())) {
            throw changed(file);
        }
        boolean passing = !damaged && pattern.passesThrough(wanted);
        return decoders.read(shared, wanted, passing, this::cursor)
                .orElseThrow(() -> FlowCutException.badInput(
                        file, "frame " + wanted + " cannot be decoded as it was when the video was probed"));
    }

    @Override
    public void passThrough() {
        pattern.announcePass();
    }

    @Override
    public void decodeInParallel() {
        useThreads(SAMPLING_THREADS);
    }

    private void useThreads(int most) {
        // With several threads, a decoder conceals damage in another way.
        threads = damaged ? 1 : Math.min(most, Runtime.getRuntime().availableProcessors());
    }

    @Override
    public void close() {
        converter.close();
        decoders.leave(shared);
    }
}
