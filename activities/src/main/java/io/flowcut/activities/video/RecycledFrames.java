package io.flowcut.activities.video;

import io.flowcut.activities.image.RgbImage;
import java.lang.ref.SoftReference;
import java.util.Collections;
import java.util.Queue;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Frames that are {@linkplain FrameSource#readQuickly read quickly}, into the arrays of frames that are finished. Frames that wait for a model live long enough
 * for the garbage collector to copy them several times, which would take as long as decoding them.
 */
public final class RecycledFrames implements FrameSource {
    /** Shared by all readers, so that there are never more arrays than frames were in work at one time. */
    private static final Queue<SoftReference<byte[]>> SPARE = new ConcurrentLinkedQueue<>();

    private final FrameSource source;

    /** A source may return an image that it keeps for itself, so only these arrays are used again. */
    @SuppressWarnings("ArrayAsKeyOfSetOrMap") // their identity is meant
    private final Set<byte[]> lent = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    /** @param source closed with this */
    public RecycledFrames(FrameSource source) {
        this.source = source;
        source.passThrough();
    }

    @Override
    public RgbImage read(int index) {
        return source.readQuickly(index, this::lend);
    }

    private byte[] lend(int length) {
        SoftReference<byte[]> first = SPARE.poll();
        byte[] spare = first == null ? null : first.get();
        byte[] pixels = spare != null && spare.length == length ? spare : new byte[length];
        lent.add(pixels);
        return pixels;
    }

    /** Says that nobody reads this image any more. Any thread may call it. */
    public void recycle(RgbImage image) {
        if (lent.remove(image.pixels())) {
            SPARE.add(new SoftReference<>(image.pixels()));
        }
    }

    @Override
    public String name(int index) {
        return source.name(index);
    }

    @Override
    public void close() {
        source.close();
    }
}
