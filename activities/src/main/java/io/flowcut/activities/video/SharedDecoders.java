package io.flowcut.activities.video;

import io.flowcut.activities.base.step.StepStoppedException;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.video.decode.DecodedFrame;
import io.flowcut.activities.video.decode.VideoDecoder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/**
 * The decoders of the video files that a process reads, and the frames that they decoded last. Key frames are often hundreds of frames apart,
 * and a chunk has 16. With a decoder of its own, each chunk would decode all frames from the key frame on. Here it goes on with the decoder of
 * the chunk before, which keeps the frames on its way for the chunks that are behind. Thread-safe.
 */
public final class SharedDecoders implements AutoCloseable {
    private static final int MOST_SPARE = 4;

    /** Frames of which the memory holds fewer are not kept: they would be gone before anybody asks. */
    private static final int FEWEST_KEPT = 16;

    /** Bounds small frames, whose padding takes more memory than their pixels. */
    private static final int MOST_KEPT = 512;

    private final long limit;
    private final long sparePixels;

    /** The one that was used last is last. */
    private final List<Shared> decoders = new ArrayList<>();

    /** The oldest is first. */
    private final Map<Frame, Kept> frames = new LinkedHashMap<>();

    /** The file of each open reader. */
    private final List<File> readers = new ArrayList<>();

    private long used;
    private final LongAdder decoded = new LongAdder();

    /**
     * @param digest tells its content, and how that is read
     * @param entry where it lies and when it was written, so that no decoder outlives that; empty for a copy in scratch
     * @param pixels of a frame
     */
    record File(String digest, Optional<FileSystem.Entry> entry, long pixels) {}

    private record Frame(File file, int index) {}

    private record Kept(DecodedFrame frame, long bytes) {}

    private static final class Shared {
        private final File file;
        private final FileCursor cursor;

        /** Where it was when it was last given back. */
        private int position = FileCursor.NONE;

        private boolean busy;

        Shared(File file, FileCursor cursor) {
            this.file = file;
            this.cursor = cursor;
        }
    }

    /**
     * @param limit bytes of native memory for decoded frames
     * @param sparePixels bounds the decoders that stay open without a reader, by the pixels of one frame of each
     */
    public SharedDecoders(long limit, long sparePixels) {
        this.limit = limit;
        this.sparePixels = sparePixels;
    }

    /** For a single reader. It keeps nothing when that is closed. */
    static SharedDecoders unshared() {
        return new SharedDecoders(0, 0);
    }

    /** Notes a further reader, which has to {@link #leave}. A file has no more decoders than readers, besides spare ones. */
    synchronized void join(File file) {
        readers.add(file);
    }

    synchronized void leave(File file) {
        readers.remove(file);
        List<File> waiting = new ArrayList<>(readers);
        decoders.stream().filter(decoder -> decoder.busy).forEach(decoder -> waiting.remove(decoder.file));
        int spare = 0;
        long pixels = 0;
        for (int i = decoders.size() - 1; i >= 0; i--) {
            Shared decoder = decoders.get(i);
            if (!decoder.busy && !waiting.remove(decoder.file)) {
                pixels += decoder.file.pixels();
                if (++spare > MOST_SPARE || pixels > sparePixels) {
                    decoders.remove(i).cursor.close();
                }
            }
        }
    }

    /**
     * A frame, which the caller closes.
     *
     * @param passing whether no frame is kept, so that those which the wanted one does not depend on need not be decoded
     * @param open makes a further cursor in the file, at once
     * @return empty when the frames that come out are not those of the file's index
     */
    Optional<DecodedFrame> read(File file, int wanted, boolean passing, Supplier<FileCursor> open) {
        Shared decoder;
        synchronized (this) {
            do {
                Kept kept = frames.get(new Frame(file, wanted));
                if (kept != null) {
                    return Optional.of(kept.frame().shared());
                }
                decoder = nearest(file, wanted).orElseGet(() -> another(file, open));
            } while (!take(decoder));
        }
        FileCursor cursor = decoder.cursor;
        IntConsumer onTheWay = index -> {
            decoded.increment();
            if (!passing) {
                keep(new Frame(file, index), cursor.decoder());
            }
        };
        try {
            boolean there = cursor.position() == wanted || cursor.moveTo(wanted, passing, onTheWay);
            return there ? Optional.of(DecodedFrame.of(cursor.decoder())) : Optional.empty();
        } finally {
            giveBack(decoder);
        }
    }

    /** The decoder that gets to a frame soonest without a seek. */
    private Optional<Shared> nearest(File file, int wanted) {
        return decoders.stream()
                .filter(decoder -> decoder.file.equals(file))
                .filter(decoder -> decoder.position == wanted || decoder.cursor.leadsTo(decoder.position, wanted))
                .max(Comparator.comparingInt(decoder -> decoder.position));
    }

    /** A new decoder, unless the file has one for each reader; then the one that was not used for longest. */
    private Shared another(File file, Supplier<FileCursor> open) {
        List<Shared> own =
                decoders.stream().filter(decoder -> decoder.file.equals(file)).toList();
        if (!own.isEmpty() && own.size() >= Collections.frequency(readers, file)) {
            return own.stream().filter(decoder -> !decoder.busy).findFirst().orElse(own.get(0));
        }
        decoders.add(new Shared(file, open.get()));
        return decoders.getLast();
    }

    /** Takes a decoder that is free; else it waits until any is given back, and returns false. */
    @SuppressWarnings("WaitNotInLoop") // the caller's loop chooses again
    private boolean take(Shared decoder) {
        if (!decoder.busy) {
            decoder.busy = true;
            return true;
        }
        try {
            wait();
            return false;
        } catch (InterruptedException e) {
            throw StepStoppedException.interrupted();
        }
    }

    private synchronized void giveBack(Shared decoder) {
        decoder.busy = false;
        decoder.position = decoder.cursor.position();
        decoders.remove(decoder);
        decoders.add(decoder);
        notifyAll();
    }

    private synchronized void keep(Frame frame, VideoDecoder decoder) {
        long bytes = Math.max(DecodedFrame.bytes(decoder), limit / MOST_KEPT);
        if (bytes <= 0 || FEWEST_KEPT * bytes > limit || frames.containsKey(frame)) {
            return;
        }
        frames.put(frame, new Kept(DecodedFrame.copyOf(decoder), bytes));
        used += bytes;
        forgetDownTo(limit);
    }

    private void forgetDownTo(long bytes) {
        for (Iterator<Kept> kept = frames.values().iterator(); used > bytes; kept.remove()) {
            Kept oldest = kept.next();
            used -= oldest.bytes();
            oldest.frame().close();
        }
    }

    /** How many frames were decoded so far. */
    long decoded() {
        return decoded.sum();
    }

    /** Frees all that no reader is using at the moment. */
    @Override
    public synchronized void close() {
        forgetDownTo(0);
        decoders.stream().filter(decoder -> !decoder.busy).forEach(decoder -> decoder.cursor.close());
        decoders.removeIf(decoder -> !decoder.busy);
    }
}
