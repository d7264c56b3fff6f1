package io.flowcut.activities.objects;

import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Sets of frames as lists of ranges, such as the frames of a video that are complete. */
public final class FrameRanges {

    private FrameRanges() {}

    public static boolean contain(List<FrameRange> ranges, int frame) {
        return ranges.stream().anyMatch(range -> range.first() <= frame && frame < range.end());
    }

    /** What the ranges have from the frame {@code first} to before {@code end}. */
    public static List<FrameRange> within(List<FrameRange> ranges, int first, int end) {
        return ranges.stream()
                .filter(range -> range.first() < end && first < range.end())
                .map(range -> new FrameRange(Math.max(range.first(), first), Math.min(range.end(), end)))
                .toList();
    }

    /** The smallest range that has both. */
    public static FrameRange around(FrameRange one, FrameRange other) {
        return new FrameRange(Math.min(one.first(), other.first()), Math.max(one.end(), other.end()));
    }

    /** The frames of both. They are ascending, and no two touch. */
    public static List<FrameRange> with(List<FrameRange> ranges, List<FrameRange> added) {
        return combined(ranges, added, /* included= */ true);
    }

    public static List<FrameRange> without(List<FrameRange> ranges, List<FrameRange> removed) {
        return combined(ranges, removed, /* included= */ false);
    }

    private static List<FrameRange> combined(List<FrameRange> ranges, List<FrameRange> others, boolean included) {
        BitSet frames = new BitSet();
        ranges.forEach(range -> frames.set(range.first(), range.end()));
        others.forEach(range -> frames.set(range.first(), range.end(), included));
        return of(frames);
    }

    /** The runs of frames in a set, ascending. */
    public static List<FrameRange> of(BitSet frames) {
        List<FrameRange> runs = new ArrayList<>();
        for (int first = frames.nextSetBit(0); first >= 0; first = frames.nextSetBit(frames.nextClearBit(first))) {
            runs.add(new FrameRange(first, frames.nextClearBit(first)));
        }
        return runs;
    }

    /** The shortest range that has all these frames; empty without frames. */
    public static Optional<FrameRange> around(IntStream frames) {
        return Optional.of(frames.summaryStatistics())
                .filter(all -> all.getCount() > 0)
                .map(all -> new FrameRange(all.getMin(), all.getMax() + 1));
    }

    public static boolean overlap(FrameRange one, FrameRange other) {
        return one.first() < other.end() && other.first() < one.end();
    }
}
