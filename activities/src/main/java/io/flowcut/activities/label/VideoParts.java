package io.flowcut.activities.label;

import io.flowcut.activities.storage.ComputedList;
import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Divides a long video for annotations.json. In YouTube-VIS, an object has a value for each frame of its video, also where it is
 * not seen. So the labels of an hour of film would take gigabytes, nearly all of them nulls. Parts end where no track goes on. Only where
 * there is no such frame for so long that the nulls would grow with the square of the length, tracks are cut.
 */
final class VideoParts {
    /** Frames of the longest video that is not divided. */
    static final int LONGEST = 10_000;

    /** Frames that a part has at least, but for the last one. */
    static final int SHORTEST = 1_000;

    /** Tracks times frames of a part whose tracks stay whole, at most; and of one that has to cut them. */
    private static final long MOST_VALUES = 10_000_000;

    private static final long MOST_VALUES_IF_CUT = 1_000_000;

    private VideoParts() {}

    /**
     * Parts of a video, in order.
     *
     * @param tracks the span of each
     */
    static List<FrameRange> of(int frames, List<FrameRange> tracks) {
        BitSet crossed = new BitSet(frames);
        tracks.forEach(track -> crossed.set(track.first() + 1, track.end()));
        int[] firsts = tracks.stream().mapToInt(FrameRange::first).sorted().toArray();
        int[] lasts =
                tracks.stream().mapToInt(track -> track.end() - 1).sorted().toArray();
        ToLongFunction<FrameRange> values =
                part -> (long) part.size() * (below(firsts, part.end()) - below(lasts, part.first()));
        List<FrameRange> parts = new ArrayList<>();
        for (int first = 0; first < frames; ) {
            FrameRange part = new FrameRange(first, Math.min(frames, crossed.nextClearBit(first + SHORTEST)));
            if (values.applyAsLong(part) > MOST_VALUES) {
                while (part.size() >= 2 * SHORTEST && values.applyAsLong(part) > MOST_VALUES_IF_CUT) {
                    part = new FrameRange(first, first + part.size() / 2);
                }
            }
            parts.add(part);
            first = part.end();
        }
        return parts;
    }

    /** How many of some sorted numbers are below a limit. */
    private static int below(int[] sorted, int limit) {
        // Twice the numbers, so that none is the odd one which is looked for.
        return -1 - Collections.binarySearch(new ComputedList<>(sorted.length, i -> 2L * sorted[i]), 2L * limit - 1);
    }

    /** The index of the part that has a frame. */
    static int partOf(int frame, List<FrameRange> parts) {
        int at = Collections.binarySearch(ComputedList.of(parts, FrameRange::first), frame);
        return at >= 0 ? at : -at - 2;
    }
}
