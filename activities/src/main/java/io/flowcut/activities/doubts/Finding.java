package io.flowcut.activities.doubts;

import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.video.Doubt;
import io.flowcut.workflows.video.FrameRange;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;

/**
 * What a check has found.
 *
 * @param frames of the view, at least one
 */
record Finding(Cause cause, BitSet frames, double severity, String message) {
    /** Doubts travel through workflow histories, so their size must not grow with the video. */
    private static final int MOST_RANGES = 5;

    Doubt toDoubt(View view, String advice) {
        List<FrameRange> inWholeVideo = ranges().stream()
                .map(range -> new FrameRange(
                        view.start(range.first()),
                        view.span(range.end() - 1).max().orElseThrow() + 1))
                .toList();
        return new Doubt(cause.key(), inWholeVideo, Doubts.rounded(severity), message, advice);
    }

    /** A few ranges that hold all the frames: only the widest gaps between them are kept. */
    private List<FrameRange> ranges() {
        List<FrameRange> all = List.of(new FrameRange(frames.nextSetBit(0), frames.length()));
        List<FrameRange> widestGaps = FrameRanges.without(all, FrameRanges.of(frames)).stream()
                .sorted(Comparator.comparingInt(FrameRange::size).reversed())
                .limit(MOST_RANGES - 1)
                .toList();
        return FrameRanges.without(all, widestGaps);
    }
}
