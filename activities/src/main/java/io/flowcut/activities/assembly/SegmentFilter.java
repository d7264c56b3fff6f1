package io.flowcut.activities.assembly;

import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.track.MaskMatcher;
import io.flowcut.workflows.assembly.AssemblyResult.Dropped;
import io.flowcut.workflows.config.AssemblyConfig;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.LabelledFrames;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Stage 2's filters (FlowCut, arXiv 2505.13174, section 3.2: frames at most four apart, masks that match with an IoU
 * above 0.5, here also after alignment), and those on quality and size. What people checked is not filtered.
 * Segments come video by video.
 */
final class SegmentFilter {
    private final AssemblyConfig config;
    private final boolean prompted;
    /** Digests alone, for the masks of a long video do not fit in memory. */
    private final Set<String> seen = new HashSet<>();

    private IntToDoubleFunction place = frame -> frame;
    private List<FrameRange> complete = List.of();
    private long gap;
    private long score;
    private long area;
    private long iou;
    private long empty;
    private long duplicates;

    /** What the filters on quality and size say about an object. */
    enum Verdict {
        KEPT,
        LOW_SCORE,
        SMALL
    }

    /** @param prompted whether the tracks were made from prompts */
    SegmentFilter(AssemblyConfig config, boolean prompted) {
        this.prompted = prompted;
        this.config = config;
    }

    /**
     * Gaps count the frames that were labelled, and in slow motion their spans, as the matching does.
     *
     * @param complete frames that keep all their objects, since what they lack is learned as background
     */
    void nextVideo(LabelledFrames labelled, double stride, List<FrameRange> complete) {
        this.complete = complete;
        seen.clear();
        place = frame -> labelled.before(frame) / stride;
    }

    /** The segment with the objects that pass; empty when none does. */
    Optional<Segment> process(Segment segment) {
        List<Integer> frames = segment.frames();
        for (int i = 1; i < frames.size(); i++) {
            if (Math.round(place.applyAsDouble(frames.get(i)) - place.applyAsDouble(frames.get(i - 1)))
                    > config.maxGap()) {
                gap++;
                return Optional.empty();
            }
        }
        List<Segment.SegmentObject> kept = new ArrayList<>();
        for (Segment.SegmentObject object : segment.objects()) {
            Verdict verdict = judge(object, frames);
            if (verdict == Verdict.LOW_SCORE) {
                score++;
            } else if (verdict == Verdict.SMALL) {
                area++;
            } else if (!matches(object)) {
                iou++;
            } else {
                kept.add(object);
            }
        }
        if (kept.isEmpty()) {
            empty++;
            return Optional.empty();
        }
        return Optional.of(new Segment(frames, kept));
    }

    /** Segments of a video whose objects have the very masks of an earlier one, as in a video that stands still, count once. */
    boolean isNew(Segment segment) {
        Sha256 digest = new Sha256();
        for (Segment.SegmentObject object : segment.objects()) {
            digest.text("object " + object.score());
            for (Rle mask : object.masks()) {
                digest.text(mask.width() + "x" + mask.height()).text(mask.compressed());
            }
        }
        boolean first = seen.add(digest.hex());
        duplicates += first ? 0 : 1;
        return first;
    }

    Verdict judge(Segment.SegmentObject object, List<Integer> frames) {
        if (object.isTrue() || frames.stream().allMatch(frame -> FrameRanges.contain(complete, frame))) {
            return Verdict.KEPT;
        }
        if (object.score() < config.minScore()) {
            return Verdict.LOW_SCORE;
        }
        boolean small = object.masks().stream()
                .anyMatch(mask -> mask.area() == 0 || mask.area() < config.minArea() * mask.width() * mask.height());
        return small ? Verdict.SMALL : Verdict.KEPT;
    }

    /** Whether the masks of an object can be trusted to show the same thing. */
    boolean matches(Segment.SegmentObject object) {
        List<Rle> masks = object.masks();
        MaskMatcher matcher = new MaskMatcher(config.minIou());
        return hasGivenIdentity(object)
                || IntStream.range(1, masks.size())
                        .allMatch(i -> matcher.alignedIou(masks.get(i - 1), masks.get(i)) > config.minIou());
    }

    boolean hasGivenIdentity(Segment.SegmentObject object) {
        return prompted || object.isTrue();
    }

    Dropped dropped() {
        return new Dropped(gap, score, area, iou, empty, duplicates, 0);
    }
}
