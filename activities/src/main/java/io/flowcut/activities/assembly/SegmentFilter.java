package io.flowcut.activities.assembly;

import io.flowcut.activities.dataset.Coverage;
import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.matching.MaskMatcher;
import io.flowcut.activities.matching.Segment;
import io.flowcut.activities.storage.Sha256;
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

/**
 * Stage 2's filters (FlowCut, arXiv 2505.13174, section 3.2: frames at most four apart, masks that match with an IoU
 * above 0.5, here also after alignment), and those on quality and size. Segments of a video whose objects have the very masks of an earlier one,
 * as in a video that stands still, count once. Segments come video by video.
 */
final class SegmentFilter {
    private final AssemblyConfig config;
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

    SegmentFilter(AssemblyConfig config) {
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
        boolean whole = frames.stream().allMatch(frame -> Coverage.has(complete, frame));
        List<Segment.SegmentObject> kept = new ArrayList<>();
        for (Segment.SegmentObject object : segment.objects()) {
            if (whole || passes(object)) {
                kept.add(object);
            }
        }
        if (kept.isEmpty()) {
            empty++;
            return Optional.empty();
        }
        if (!seen.add(digest(kept))) {
            duplicates++;
            return Optional.empty();
        }
        return Optional.of(new Segment(frames, kept));
    }

    private static String digest(List<Segment.SegmentObject> objects) {
        Sha256 digest = new Sha256();
        for (Segment.SegmentObject object : objects) {
            digest.text("object " + object.score());
            for (Rle mask : object.masks()) {
                digest.text(mask.width() + "x" + mask.height()).text(mask.compressed());
            }
        }
        return digest.hex();
    }

    private boolean passes(Segment.SegmentObject object) {
        if (object.score() < config.minScore()) {
            score++;
            return false;
        }
        Rle previous = object.masks().get(0);
        for (Rle mask : object.masks()) {
            if (mask.area() == 0 || mask.area() < config.minArea() * mask.width() * mask.height()) {
                area++;
                return false;
            }
        }
        for (Rle mask : object.masks().subList(1, object.masks().size())) {
            if (!(new MaskMatcher(config.minIou()).alignedIou(previous, mask) > config.minIou())) {
                iou++;
                return false;
            }
            previous = mask;
        }
        return true;
    }

    Dropped dropped() {
        return new Dropped(gap, score, area, iou, empty, duplicates, 0);
    }
}
