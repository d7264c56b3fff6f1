package io.flowcut.activities.video;

import com.google.common.primitives.Longs;
import io.flowcut.activities.video.decode.VideoDecoder;
import io.flowcut.workflows.video.Bisection;
import java.util.Arrays;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A decoder at a frame of a video file. Moving forward decodes on; moving back, or past the next key frame, seeks to the key frame before and
 * decodes from there. Which frame came out is told by its time stamp; where a seek lands wrong, or the stamp is ambiguous, decoding starts
 * again at the beginning. Not thread-safe.
 */
public final class FileCursor implements AutoCloseable {
    /** The position before the first frame. */
    static final int NONE = -1;

    private static final int UNKNOWN = -2;

    private final long[] timestamps;
    private final int[] keyFrames;
    private final boolean rising;
    private final Supplier<VideoDecoder> opener;

    /** Where time stamps are missing or do not rise, as in AVI files with B-frames, it holds until a seek fails. */
    private volatile boolean seekable;

    private @Nullable VideoDecoder decoder;
    private int current = NONE;

    /** Whether the move under way may leave frames out. */
    private boolean skipping;

    /** False where time stamps cannot tell which frames were left out, or once that has led to a wrong frame. */
    private boolean skippable;

    /**
     * @param timestamps of the frames, as {@link VideoIndex.File} has them, like the key frames
     * @param rising whether the time stamps rise strictly
     * @param damaged whether some packets cannot be decoded, so that only rising time stamps are trusted
     * @param opener is called by the first move, since it may have to fetch the file
     */
    public FileCursor(
            long[] timestamps, int[] keyFrames, boolean rising, boolean damaged, Supplier<VideoDecoder> opener) {
        this.timestamps = timestamps;
        this.keyFrames = keyFrames;
        this.rising = rising;
        this.opener = opener;
        seekable = rising || !damaged;
        skippable = rising;
    }

    /** The frame that the decoder holds; negative where it holds none. */
    int position() {
        return current;
    }

    public VideoDecoder decoder() {
        if (decoder == null) {
            decoder = opener.get();
            if (decoder.container().isRaw()) {
                seekable = true;
            }
        }
        return decoder;
    }

    /** Whether decoding on from a position is the shortest way to a frame. Any thread may ask. */
    boolean leadsTo(int position, int wanted) {
        return position != UNKNOWN && wanted > position && (!seekable || lastKeyAtOrBefore(wanted) <= position + 1);
    }

    /**
     * Decodes a frame; false when the frames that come out are not those of the index.
     *
     * @param skip whether frames on the way may be left out where no other depends on them
     * @param decoded is told each frame on the way, while the decoder holds it
     */
    public boolean moveTo(int wanted, boolean skip, IntConsumer decoded) {
        try {
            return move(wanted, skip, decoded);
        } catch (RuntimeException | Error e) {
            // A decoder whose file could not be fetched has lost packets, and other readers may share this cursor.
            close();
            throw e;
        }
    }

    private boolean move(int wanted, boolean skip, IntConsumer decoded) {
        skipping = skip && skippable;
        // It tells whether the file can be sought in.
        decoder();
        int key = lastKeyAtOrBefore(wanted);
        if (leadsTo(current, wanted) && forward(wanted, decoded)) {
            return true;
        }
        // Some containers seek by decoding time and land one key frame late: try the one before as well.
        if (seekable && key > 0 && (seek(key, wanted, decoded) || seek(lastKeyAtOrBefore(key - 1), wanted, decoded))) {
            return true;
        }
        if (key > 0 && !rising) {
            seekable = false;
        }
        close();
        skipping = false;
        return forward(wanted, decoded);
    }

    private int lastKeyAtOrBefore(int frame) {
        int slot = Bisection.lastAtOrBefore(keyFrames, frame);
        return slot < 0 ? NONE : keyFrames[slot];
    }

    private boolean seek(int key, int wanted, IntConsumer decoded) {
        current = UNKNOWN;
        if (key < 0
                || frameAt(timestamps[key]) != key
                || !decoder().seek(timestamps[key])
                || !decoder().next()) {
            return false;
        }
        int landed = frameAt(decoder().timestamp());
        if (landed < 0 || landed > wanted || !confirms(landed)) {
            return false;
        }
        current = landed;
        decoded.accept(current);
        return forward(wanted, decoded);
    }

    /** The frame with a time stamp; negative where the stamp does not tell it. */
    private int frameAt(long timestamp) {
        if (rising) {
            return Arrays.binarySearch(timestamps, timestamp);
        }
        int last = Longs.lastIndexOf(timestamps, timestamp);
        boolean unique = timestamp != Long.MIN_VALUE && last == Longs.indexOf(timestamps, timestamp);
        return unique || decoder().container().isRaw() ? last : UNKNOWN;
    }

    /** Stamps that FFmpeg guesses may be shifted after a seek. The key frame would then not be where the index has it. */
    private boolean confirms(int landed) {
        return rising
                || decoder().container().isRaw()
                || (decoder().isKeyFrame() && lastKeyAtOrBefore(landed) == landed);
    }

    private boolean forward(int wanted, IntConsumer decoded) {
        while (current < wanted) {
            boolean more = skipping
                    ? decoder().nextTowards(timestamps[wanted])
                    : decoder().next();
            int end = skipping ? wanted + 1 : current + 2;
            int reached = more
                    ? Arrays.binarySearch(
                            timestamps, current + 1, end, decoder().timestamp())
                    : UNKNOWN;
            if (reached < 0) {
                current = UNKNOWN;
                skippable = false;
                skipping = false;
                return false;
            }
            current = reached;
            decoded.accept(current);
        }
        return true;
    }

    /** Closes the decoder. A further move opens another one, at the beginning. */
    @Override
    public void close() {
        if (decoder != null) {
            decoder.close();
        }
        decoder = null;
        current = NONE;
    }
}
