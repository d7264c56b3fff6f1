package io.flowcut.activities.track;

import io.flowcut.activities.flow.CoarseFlow.Motion;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.objects.BoxedMask;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntToDoubleFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives the tracks of key frames their masks in all frames of a shot.
 *
 * <ul>
 *   <li>Between two key frames, an object's box follows the flow from both of them, and its shape blends from one mask to the other.
 *   <li>Where it was missed in a few key frames, it moves in a straight line, behind all that was detected.
 *   <li>Where a track begins or ends, flow carries it half of the way to the next key frame.
 * </ul>
 *
 * Where masks overlap, the smaller one is in front: it is a rider, a bag, or the visible part of someone behind. But a detector's masks stay
 * whole, unless SAM has made them and they are of one class.
 *
 * @param keys the key frames, ascending
 * @param partial the indices of those that do not count as a step, since only some objects were looked for
 * @param maxGap the longest step from key frame to key frame that is filled
 * @param clock the time of each key frame, in steps
 */
public record MaskInterpolation(
        int[] keys, BitSet partial, int frames, int maxGap, TrackingRules rules, IntToDoubleFunction clock) {
    public MaskInterpolation(int[] keys, BitSet partial, int frames, int maxGap) {
        this(keys, partial, frames, maxGap, TrackingRules.KEY_FRAMES, key -> key);
    }

    /** Share of a mask that must remain beside those in front of it. */
    private static final double LEAST_VISIBLE = 0.3;

    /** A track, and the masks that it has got so far. */
    private static final class Filling {
        private final Track track;
        private final MaskSpill.Builder masks;
        private @Nullable MaskBlend latest;

        Filling(Track track, MaskSpill.Builder masks) {
            this.track = track;
            this.masks = masks;
        }

        MaskBlend blend(TrackMask before, TrackMask after) {
            MaskBlend blend = latest == null
                    ? new MaskBlend(before.mask(), after.mask())
                    : latest.then(before.mask(), after.mask());
            // A long video has too many finished tracks to keep the distances of each.
            latest = after.frame() + 1 < track.span().end() ? blend : null;
            return blend;
        }
    }

    /** @param missed whether it was not detected in the key frames nearby */
    private record Claim(Filling owner, TrackMask mask, boolean missed) {}

    /**
     * @param tracks whose frames are indices of key frames
     * @param motions is asked once for each frame of the shot, in order
     */
    public List<Track> process(List<Track> tracks, Supplier<Motion> motions, MaskSpill spill) {
        if (rules.detections() && maxGap > 1 && DetectedTracks.jumpAbout(tracks)) {
            return new MaskInterpolation(keys, partial, frames, 1, rules, clock).process(tracks, motions, spill);
        }
        List<Filling> all = tracks.stream()
                .map(track -> new Filling(track, spill.builder()))
                .toList();
        Deque<Filling> coming = all.stream()
                .sorted(Comparator.comparingInt(one -> one.track.span().first()))
                .collect(Collectors.toCollection(ArrayDeque::new));
        List<Filling> active = new ArrayList<>();
        Motion last = motions.get();
        for (int key = -1; key < keys.length; key++) {
            int next = key + 1;
            List<Motion> motion = new ArrayList<>(List.of(last));
            while (motion.size() <= Math.min(start(next), frames - 1) - start(key)) {
                last = motions.get();
                motion.add(last);
            }
            while (!coming.isEmpty() && coming.getFirst().track.span().first() <= next) {
                active.add(coming.removeFirst());
            }
            new Interval(key, motion).fill(active);
            active.removeIf(one -> one.track.span().end() <= next);
        }
        List<Track> filled = new ArrayList<>();
        for (Filling one : all) {
            Track track = one.track;
            List<TrackMask> masks = one.masks.build();
            if (!masks.isEmpty()) {
                filled.add(new Track(track.id(), track.score(), masks, track.named()));
            }
        }
        return filled;
    }

    private boolean isFilled(TrackMask before, TrackMask after) {
        return steps(before, after) <= maxGap
                && (!rules.detections() || TrackingRules.isBrief(clock, before.frame(), after.frame()));
    }

    private int steps(TrackMask before, TrackMask after) {
        int uncounted = partial.get(before.frame() + 1, after.frame()).cardinality();
        return after.frame() - before.frame() - uncounted;
    }

    /** The frame at which an interval begins. One lies before the first key frame, and the last one ends with the shot. */
    private int start(int key) {
        return key < 0 ? 0 : key < keys.length ? keys[key] : frames;
    }

    /** The frames from a key frame to before the next one. */
    private final class Interval {
        private final int key;
        private final int first;
        private final int length;

        /** Of its frames, and of the next key frame. */
        private final List<Motion> motion;

        private final List<List<Claim>> claims;

        /** The flow from a frame to the key frames on both sides. */
        private final Map<Integer, FlowPair> toKeyFrames = new HashMap<>();

        Interval(int key, List<Motion> motion) {
            this.key = key;
            this.motion = motion;
            first = start(key);
            length = start(key + 1) - first;
            claims = Stream.<List<Claim>>generate(ArrayList::new).limit(length).toList();
        }

        void fill(List<Filling> tracks) {
            tracks.forEach(this::claim);
            for (int step = 0; step < length; step++) {
                settle(first + step, claims.get(step));
            }
        }

        private void claim(Filling owner) {
            List<TrackMask> seen = owner.track.masks();
            int index = TrackMask.before(seen, key + 1);
            TrackMask before = index > 0 ? seen.get(index - 1) : null;
            TrackMask after = index < seen.size() ? seen.get(index) : null;
            if (before != null && after != null && isFilled(before, after)) {
                blend(owner, before, after);
                return;
            }
            if (before != null && before.frame() == key) {
                carry(owner, before, true, 0, key + 1 < keys.length ? length / 2 + 1 : length);
            }
            if (after != null && after.frame() == key + 1) {
                carry(owner, after, false, key < 0 ? 0 : length - (length - 1) / 2, length);
            }
        }

        private void carry(Filling owner, TrackMask seen, boolean forward, int from, int to) {
            Rle whole = seen.mask();
            BoxedMask mask = BoxedMask.of(whole);
            double[][] path = FlowPath.of(mask, motion, whole.width(), forward);
            for (int step = from; step < to; step++) {
                Rle moved = mask.moved(path[step][0], path[step][1]).inFrame(whole.width(), whole.height());
                claims.get(step)
                        .add(new Claim(
                                owner,
                                forward && step == 0
                                        ? seen.with(moved)
                                        : seen.with(moved).filledIn(),
                                false));
            }
        }

        private FlowPair chained(int step) {
            return new FlowPair(
                    FlowPath.chain(motion.subList(step, length), FlowPair::forward),
                    FlowPath.chain(motion.subList(1, step + 1).reversed(), FlowPair::backward));
        }

        private void blend(Filling owner, TrackMask before, TrackMask after) {
            int firstBlended = before.frame() == key ? 1 : 0;
            if (firstBlended == 1) {
                claims.get(0).add(new Claim(owner, before, false));
            }
            if (firstBlended == length) {
                return;
            }
            MaskBlend blend = owner.blend(before, after);
            boolean straight = after.frame() - before.frame() > 1;

            double[][] forward = straight ? new double[length + 1][2] : blend.path(motion, true);
            double[][] backward = straight ? forward : blend.path(motion, false);

            double score = Math.min(before.score(), after.score());
            int from = keys[before.frame()];
            for (int step = firstBlended; step < length; step++) {
                double share = (double) (first + step - from) / (keys[after.frame()] - from);
                double[] offset = {
                    (1 - share) * forward[step][0] + share * backward[step][0],
                    (1 - share) * forward[step][1] + share * backward[step][1]
                };
                FlowPair flow = straight || blend.isLostBy(forward[length])
                        ? FlowPair.NONE
                        : toKeyFrames.computeIfAbsent(step, this::chained);
                TrackMask blended = new TrackMask(first + step, blend.at(share, offset, flow), score).filledIn();
                claims.get(step).add(new Claim(owner, blended, steps(before, after) > 1));
            }
        }
    }

    /** Gives the masks of a frame to their tracks. One that is mostly hidden is left out, unless a detector has found it in this frame. */
    private void settle(int frame, List<Claim> claims) {
        claims.sort(Comparator.comparing(Claim::missed)
                .thenComparingLong(claim -> claim.mask().mask().area()));
        List<Claim> inFront = new ArrayList<>();
        for (Claim claim : claims) {
            Rle whole = claim.mask().mask();
            Rle visible = whole.without(inFront.stream()
                    .filter(other -> other.mask().mask().box().meets(whole.box()) && hides(other, claim))
                    .map(other -> other.mask().mask())
                    .toList());
            boolean shows = visible.area() > LEAST_VISIBLE * whole.area();
            if (shows || (rules.detections() && !claim.mask().filled())) {
                claim.owner().masks.add(claim.mask().inFrame(frame).with(shows ? visible : whole));
                inFront.add(claim);
            }
        }
    }

    /** Detections and prompts of different classes may overlap, as a helmet does its person. An object that was missed is behind all but such parts. */
    private boolean hides(Claim front, Claim behind) {
        if (!rules.detections() && !rules.prompts()) {
            return true;
        }
        boolean sameClass =
                front.owner().track.className().equals(behind.owner().track.className());
        return behind.missed()
                ? sameClass || !front.mask().mask().liesMostlyIn(behind.mask().mask())
                : sameClass && !rules.hasOwnMasks();
    }
}
