package io.flowcut.activities.propose.motion;

import io.flowcut.activities.flow.Ramp;
import io.flowcut.activities.propose.motion.TrackMotion.Measured;
import io.flowcut.workflows.video.FrameRange;
import java.util.BitSet;
import java.util.List;

/**
 * Tells which tracks of motion lie on the still scene, such as a hedge that only parallax moves. A track keeps a share of its score
 * for the best reason to take it for an object, and is left out if that is less than {@code matching.minTrackScore}. Otherwise its
 * score stays as it was. The reasons are:
 *
 * <ul>
 *   <li>It moves: it departs from a rigid scene, or the flow cannot follow it, as on water. What has little objectness must depart further,
 *       since the flow errs most on plain or glossy walls and floors.
 *   <li>It has the objectness of a whole, clear object. A vehicle that keeps its distance from the camera looks like a still thing
 *       far away, so nothing else tells it from the scene.
 *   <li>It has some objectness while another object moves, as a person has who waits among others.
 * </ul>
 *
 * @param movingOnly whether only the first reason counts
 */
record StillTracks(double minScore, boolean movingOnly) {
    /** The departures from which a track begins to count as moving, and counts in full. */
    private static final double MOVING_FROM = 1.5;

    private static final double MOVING_FULLY = 4;

    /** The objectness up to which a departure counts half, and from which it counts in full. */
    private static final double SURFACE = 0.2;

    private static final double NO_SURFACE = 0.4;

    /** The objectness from which a still track begins to count: alone, and beside one that moves. */
    private static final double ALONE_FROM = 0.55;

    private static final double IN_COMPANY_FROM = 0.15;

    /** The objectness that whole objects have. */
    private static final double OBJECT = 0.75;

    /** Taken where objectness is not known. */
    private static final double UNDECIDED = 0.5;

    /** The ids of those that are left out, ascending. */
    List<Integer> among(List<Measured> tracks) {
        BitSet withMotion = new BitSet();
        for (Measured one : tracks) {
            if (one.departure().isPresent() && motion(one) >= UNDECIDED && isKept(one, ALONE_FROM)) {
                withMotion.set(one.track().span().first(), one.track().span().end());
            }
        }
        return tracks.stream()
                .filter(one -> !isKept(one, meets(one.track().span(), withMotion) ? IN_COMPANY_FROM : ALONE_FROM))
                .map(one -> one.track().id())
                .sorted()
                .toList();
    }

    private boolean isKept(Measured one, double leastObjectness) {
        if (movingOnly && motion(one) == 0) {
            return false;
        }
        double asObject = movingOnly ? 0 : Ramp.of(one.objectness().orElse(UNDECIDED), leastObjectness, OBJECT);
        return one.track().score() * Math.max(motion(one), asObject) >= minScore;
    }

    private static double motion(Measured one) {
        if (one.departure().isEmpty()) {
            return 1;
        }
        double trust = (1 + Ramp.of(one.objectness().orElse(UNDECIDED), SURFACE, NO_SURFACE)) / 2;
        return Ramp.of(Math.log(trust * one.departure().getAsDouble()), Math.log(MOVING_FROM), Math.log(MOVING_FULLY));
    }

    private static boolean meets(FrameRange span, BitSet frames) {
        int next = frames.nextSetBit(span.first());
        return next >= 0 && next < span.end();
    }
}
