package io.flowcut.activities.segment.sam;

import io.flowcut.activities.flow.FlowEstimator;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.runtime.Model;
import io.flowcut.activities.models.sam2.Sam;
import io.flowcut.activities.objects.ColourHistogram;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Identity;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.segment.crf.ColourMeter;
import io.flowcut.workflows.config.MatchingConfig;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;

/**
 * The masks of a shot by SAM: objects are {@linkplain ShotTracker followed} through key frames and carried through the
 * {@linkplain Span spans} between. A mask of FlowCut's that none of them accounts for stays, with a lower score.
 */
public final class ShotMasks {
    /** Memory for the crops that are kept as SAM sees them, so that further objects need not encode them again. */
    public static final long KEPT_BYTES = 190L << 20;

    /** Masks that SAM predicts between two key frames, for all objects together; what one does not use is left to the next. */
    private static final int MASKS_A_SPAN = 1;

    /** Share of a mask of FlowCut's, or of an object, that they have in common when the object takes its place. */
    private static final double REPLACED = 0.3;

    /** What the score of a mask of FlowCut's is multiplied by when no object accounts for it. Most are spray or parts of a crowd. */
    private static final double UNCONFIRMED = 0.8;

    private final Shot shot;
    private final ShotTracker tracker;
    private final FlowEstimator flow;

    /** Masks that SAM may still predict between key frames. */
    private int allowed;

    ShotMasks(Shot shot, Segmenter segmenter, FlowEstimator flow) {
        this.shot = shot;
        this.flow = flow;
        tracker = new ShotTracker(segmenter, shot);
    }

    /**
     * The masks of each frame, at the size of the images.
     *
     * @param alive run before each question; may throw to end the work
     */
    public static List<List<FrameObject>> of(Shot shot, Model<Sam> sam, FlowEstimator flow, Runnable alive) {
        Segmenter segmenter = new SamSegmenter(sam, Sam::fastSide, shot.images()::get, KEPT_BYTES, alive);
        return new ShotMasks(shot, segmenter, flow).process();
    }

    List<List<FrameObject>> process() {
        List<TrackedObject> objects = tracker.process();
        if (!objects.isEmpty()) {
            return carry(objects);
        }
        // Identities from before say nothing beside those that SAM gives in other windows.
        UnaryOperator<FrameObject> kept = own -> unconfirmed(own, own.mask());
        return shot.masks().stream()
                .map(frame -> frame.stream().map(kept).toList())
                .toList();
    }

    /** While SAM works on one span, another thread counts the votes of the one before, and estimates the flow of the next. */
    private List<List<FrameObject>> carry(List<TrackedObject> objects) {
        List<List<FrameObject>> frames = new ArrayList<>();
        Deque<List<MaskVote.Claim>> uncounted = new ArrayDeque<>();
        Runnable count = () -> {
            while (!uncounted.isEmpty()) {
                frames.add(masks(objects, uncounted.remove(), frames.size()));
            }
        };
        Span next = span(0);
        for (int first : tracker.keyFrames()) {
            Span span = next;
            allowed += MASKS_A_SPAN;
            next = Concurrently.beside(() -> allowed -= span.fill(objects, tracker, allowed), () -> {
                count.run();
                return span(span.last());
            });
            for (int t = first; t < Math.max(span.last(), first + 1); t++) {
                int frame = t;
                uncounted.add(
                        objects.stream().map(one -> span.claim(one, frame)).toList());
            }
        }
        count.run();
        return frames;
    }

    private Span span(int first) {
        int last = Objects.requireNonNullElse(tracker.keyFrames().higher(first), first);
        return new Span(shot.images(), first, last, flow);
    }

    private List<FrameObject> masks(List<TrackedObject> objects, List<MaskVote.Claim> claims, int frame) {
        RgbImage image = shot.images().get(frame);
        List<Rle> voted = MaskVote.on(claims, image.width(), image.height());
        List<FrameObject> masks = new ArrayList<>();
        for (int i = 0; i < voted.size(); i++) {
            Rle segmented = voted.get(i);
            if (segmented.area() > 0) {
                // The masks that led to it were good enough to be matched.
                double score = Math.max(
                        MatchingConfig.DEFAULT.minMaskScore(), objects.get(i).score());
                ColourHistogram colours = ColourMeter.process(image, segmented.decode());
                Identity identity = new Identity(shot.first(), i, /* whole= */ true);
                masks.add(new FrameObject(segmented, score, colours).with(identity, null, null));
            }
        }
        Rle taken = Rle.union(voted);
        for (FrameObject own : shot.masks().get(frame)) {
            if (voted.stream().noneMatch(segmented -> replaces(segmented, own.mask()))
                    && !replaces(taken, own.mask())) {
                masks.add(unconfirmed(own, own.mask().without(taken)));
            }
        }
        return masks;
    }

    private static FrameObject unconfirmed(FrameObject own, Rle left) {
        return new FrameObject(left, UNCONFIRMED * own.score(), own.colours());
    }

    private static boolean replaces(Rle segmented, Rle mask) {
        return Rle.intersection(segmented, mask) > REPLACED * Math.min(segmented.area(), mask.area());
    }
}
