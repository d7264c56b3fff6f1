package io.flowcut.activities.flow;

import io.flowcut.workflows.video.FrameRange;
import java.util.TreeMap;
import java.util.function.IntFunction;

/**
 * The frames that the flow of a range needs: each is decoded once, in the order of the video, and held only until the
 * last pair that it belongs to: 2 * stride + 1 frames at a time.
 */
public final class PairFrames<F> {
    private final IntFunction<F> source;
    private final TreeMap<Integer, Integer> lastUse = new TreeMap<>();
    final TreeMap<Integer, F> decoded = new TreeMap<>();

    /** Frames of {@code range} and the ends of their pairs, which {@code source} decodes. */
    public PairFrames(IntFunction<F> source, FramePairing pairing, FrameRange range) {
        this.source = source;
        for (int frame = range.first(); frame < range.end(); frame++) {
            int user = frame;
            lastUse.merge(frame, user, Math::max);
            pairing.next(frame).ifPresent(target -> lastUse.merge(target, user, Math::max));
            pairing.previous(frame).ifPresent(target -> lastUse.merge(target, user, Math::max));
        }
    }

    /** A frame of the range or a target of one; frames before it that are needed later are decoded on the way. */
    public F get(int frame) {
        while (!decoded.containsKey(frame)) {
            int next = decoded.isEmpty() ? lastUse.firstKey() : lastUse.higherKey(decoded.lastKey());
            decoded.put(next, source.apply(next));
        }
        return decoded.get(frame);
    }

    /** Lets go of what no frame after this one needs; frames are to be done in order. */
    public void done(int frame) {
        lastUse.values().removeIf(last -> last <= frame);
        decoded.keySet().retainAll(lastUse.keySet());
    }
}
