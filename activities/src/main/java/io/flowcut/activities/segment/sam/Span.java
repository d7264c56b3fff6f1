package io.flowcut.activities.segment.sam;

import io.flowcut.activities.flow.Correspondence;
import io.flowcut.activities.flow.FlowEstimator;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.image.RgbImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The frames from one key frame to the next. The flow carries masks through them; where it does not bring one mask of an object onto
 * the next, SAM segments a frame between. Not thread-safe.
 */
final class Span {
    /** Square of the distance in pixels of the flow by which it may fail to lead back. */
    private static final double FLOW_NOISE = 1;

    /** What a frame between two masks has to promise, in IoU over all frames between them. */
    private static final double LEAST_GAIN = 0.25;

    /** Power of its score by which an object comes first. */
    private static final int RANK = 3;

    /** IoU with a mask from which the object's track is believed in the frames beside it. */
    private static final double AGREEING = 0.5;

    private final int first;
    private final int last;

    /** By the frames that they lead from and to. */
    private final Map<List<Integer>, Correspondence> flows = new HashMap<>();

    /** @param images of the shot */
    Span(List<RgbImage> images, int first, int last, FlowEstimator flow) {
        this.first = first;
        this.last = last;
        for (int t = first; t < last; t++) {
            FlowField there = flow.estimate(images.get(t), images.get(t + 1));
            FlowField back = flow.estimate(images.get(t + 1), images.get(t));
            flows.put(List.of(t, t + 1), Correspondence.of(there, back, FLOW_NOISE));
            flows.put(List.of(t + 1, t), Correspondence.of(back, there, FLOW_NOISE));
        }
    }

    int last() {
        return last;
    }

    /** Two frames between which an object has no mask. */
    private record Gap(TrackedObject object, int from, int to, double gain) {}

    /**
     * Has objects segmented where that gains most.
     *
     * @return the number of masks, at most as many as allowed
     */
    int fill(List<TrackedObject> objects, ShotTracker tracker, int allowed) {
        List<Gap> gaps = new ArrayList<>();
        objects.forEach(object -> gap(object, first, last).ifPresent(gaps::add));
        int added = 0;
        for (; added < allowed && !gaps.isEmpty(); added++) {
            gaps.sort(Comparator.comparingDouble(
                    (Gap gap) -> -gap.gain() * Math.pow(gap.object().score(), RANK)));
            Gap gap = gaps.remove(0);
            int middle = (gap.from() + gap.to()) / 2;
            TrackedObject object = gap.object();
            tracker.segmentBetween(object, middle, ends(object, gap.from(), gap.to()));
            gap(object, gap.from(), middle).ifPresent(gaps::add);
            gap(object, middle, gap.to()).ifPresent(gaps::add);
        }
        return added;
    }

    private static List<SamMask> ends(TrackedObject object, int from, int to) {
        return Stream.concat(object.at(from).stream(), object.at(to).stream()).toList();
    }

    private Optional<Gap> gap(TrackedObject object, int from, int to) {
        List<SamMask> ends = ends(object, from, to);
        if (to - from < 2 || ends.isEmpty()) {
            return Optional.empty();
        }
        int middle = (from + to) / 2;
        double agreement = ends.size() == 1
                ? 0
                : warp(ends.get(0), middle).mask().iou(warp(ends.get(1), middle).mask());
        double gain = (to - from - 1) * (1 - agreement);
        return gain < LEAST_GAIN ? Optional.empty() : Optional.of(new Gap(object, from, to, gain));
    }

    /** The evidence of an object in a frame: its mask there, or else the next one at each side, and its track. */
    MaskVote.Claim claim(TrackedObject object, int frame) {
        NavigableMap<Integer, SamMask> masks = object.masks().subMap(first, true, last, true);
        List<SamMask> nearest = Stream.of(masks.floorEntry(frame), masks.ceilingEntry(frame))
                .filter(Objects::nonNull)
                .map(Map.Entry::getValue)
                .filter(SamMask::isSeen)
                .distinct()
                .toList();
        PromptTrack prompt = object.prompt();
        Predicate<SamMask> agrees =
                one -> prompt.whole(one.frame()).map(one.mask()::iou).orElse(0.0) >= AGREEING;
        boolean agreeing = !masks.containsKey(frame) && nearest.stream().anyMatch(agrees);
        List<WarpedMask> warped = nearest.stream().map(one -> warp(one, frame)).toList();
        return new MaskVote.Claim(warped, agreeing ? prompt.whole(frame) : Optional.empty());
    }

    private WarpedMask warp(SamMask predicted, int frame) {
        return WarpedMask.of(
                predicted, correspondence(frame, predicted.frame()), 1f / (1 + Math.abs(frame - predicted.frame())));
    }

    private Correspondence correspondence(int from, int to) {
        if (from == to) {
            return Correspondence.staying();
        }
        Correspondence known = flows.get(List.of(from, to));
        if (known == null) {
            int next = from + Integer.signum(to - from);
            known = correspondence(from, next).then(correspondence(next, to));
            flows.put(List.of(from, to), known);
        }
        return known;
    }
}
