package io.flowcut.activities.doubts;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.Plane;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Optional;

/** Finds where the masks cover little of what changes before a still camera. It compares a few pairs of neighbouring frames. */
final class UnexplainedChange {
    private static final int PIXELS = 320 * 240;

    /** Changed pixels of the reduced image below which nothing has happened. */
    private static final int LEAST_CHANGED = 8;

    /** Pixels of the reduced image by which a change may lie beside the box of a mask. */
    private static final int MARGIN = 2;

    /** Share of the change that the masks must cover. */
    private static final double LITTLE = 0.4;

    /** Share of the pairs that may fall short of that, as when a hand reaches in. */
    private static final double TOLERATED = 0.25;

    private final View view;
    private final FrameSize size;
    private final List<Pair> pairs = new ArrayList<>();

    /**
     * @param first the earlier of its two frames of the view
     * @param nearest the frames that it stands for
     * @param covered the boxes of the masks of both frames
     */
    private record Pair(int first, FrameRange nearest, BinaryMask covered) {}

    /** @param firstFrames of the pairs, ascending */
    UnexplainedChange(View view, int[] firstFrames) {
        this.view = view;
        size = new FrameSize(view.region().width(), view.region().height()).withinPixels(PIXELS);
        int start = 0;
        for (int i = 0; i < firstFrames.length; i++) {
            int end = i + 1 < firstFrames.length ? (firstFrames[i] + firstFrames[i + 1]) / 2 + 1 : view.frames();
            pairs.add(new Pair(
                    firstFrames[i], new FrameRange(start, end), BinaryMask.empty(size.width(), size.height())));
            start = end;
        }
    }

    void add(Track track) {
        Box region = view.region();
        double scale = (double) size.width() / region.width();
        for (Pair pair : pairs) {
            for (int frame : List.of(pair.first(), pair.first() + 1)) {
                TrackMask.at(track.masks(), view.place(frame)).ifPresent(shown -> {
                    Box box = view.inView(shown.mask()).box();
                    View.paint(box.scaled(scale, scale).grown(MARGIN, MARGIN), pair.covered(), 1);
                });
            }
        }
    }

    /** @param source the frames of the view */
    Optional<Finding> finding(FrameSource source, StepProgress progress) {
        StepProgress compared = progress.tally("frames compared");
        DoubleSummaryStatistics poor = new DoubleSummaryStatistics();
        BitSet frames = new BitSet();
        for (Pair pair : pairs) {
            double covered = coveredShare(pair, source);
            if (covered < LITTLE) {
                poor.accept(covered);
                frames.set(pair.nearest().first(), pair.nearest().end());
            }
            compared.finished(0);
        }
        if (poor.getCount() <= TOLERATED * pairs.size()) {
            return Optional.empty();
        }
        double severity = (1 - poor.getAverage()) * frames.cardinality() / view.frames();
        String message = "the masks cover only " + (int) (100 * poor.getAverage()) + "% of what changes in the image";
        return Optional.of(new Finding(Cause.UNEXPLAINED_CHANGE, frames, severity, message));
    }

    /** It is 1 where there is nothing to explain, or the camera moves. */
    private double coveredShare(Pair pair, FrameSource source) {
        RgbImage before = source.read(pair.first()).downsampled(size);
        RgbImage after = source.read(pair.first() + 1).downsampled(size);
        Plane changed = FrameChange.between(before, after).orElse(null);
        if (changed == null || FrameChange.area(changed) < LEAST_CHANGED) {
            return 1;
        }
        Plane covered =
                changed.where(pixel -> changed.has(pixel) && pair.covered().pixels()[pixel] != 0);
        return (double) FrameChange.area(covered) / FrameChange.area(changed);
    }
}
