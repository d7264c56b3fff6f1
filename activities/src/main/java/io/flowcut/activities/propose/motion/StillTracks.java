package io.flowcut.activities.propose.motion;

import io.flowcut.activities.flow.Ramp;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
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
 *   <li>It moves: it departs from a rigid scene, or the flow cannot follow it, as on water. A large region with little objectness must
 *       depart further, since the flow errs most on plain or glossy walls and floors. A small one need not, since the network misses distant objects.
 *   <li>It has the objectness of a whole, clear object. A vehicle that keeps its distance from the camera looks like a still thing
 *       far away, so nothing else tells it from the scene. A tree trunk that the camera passes outruns the background, and needs far more objectness.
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

    /** The {@linkplain Measured#outrunning outrunning} from which a track begins to count as passed by the camera, and counts in full. */
    private static final double PASSED_FROM = 0.1;

    private static final double PASSED_FULLY = 0.3;

    /** What such a track loses of its objectness, unless another one moves. */
    private static final double PASSED_PENALTY = 0.25;

    /** The share of the frame up to which a track is too small to be a patch of a wall or a floor. */
    private static final double SMALL = 0.005;

    /** Taken where objectness is not known. */
    private static final double UNDECIDED = 0.5;

    /** The ids of those that are left out, ascending. */
    List<Integer> among(List<Measured> tracks) {
        BitSet withMotion = new BitSet();
        for (Measured one : tracks) {
            if (one.departure().isPresent() && motion(one) >= UNDECIDED && isKept(one, false)) {
                withMotion.set(one.track().span().first(), one.track().span().end());
            }
        }
        return tracks.stream()
                .filter(one -> !isKept(one, meets(one.track().span(), withMotion)))
                .map(one -> one.track().id())
                .sorted()
                .toList();
    }

    private boolean isKept(Measured one, boolean inCompany) {
        if (movingOnly && motion(one) == 0) {
            return false;
        }
        return one.track().score() * Math.max(motion(one), movingOnly ? 0 : asObject(one, inCompany)) >= minScore;
    }

    private static double asObject(Measured one, boolean inCompany) {
        double objectness = one.objectness().orElse(UNDECIDED);
        if (inCompany) {
            return Ramp.of(objectness, IN_COMPANY_FROM, OBJECT);
        }
        double passed = Ramp.of(one.outrunning(), PASSED_FROM, PASSED_FULLY);
        return Ramp.of(objectness - PASSED_PENALTY * passed, ALONE_FROM, OBJECT);
    }

    private static double motion(Measured one) {
        if (one.departure().isEmpty()) {
            return 1;
        }
        double trust =
                isSmall(one.track()) ? 1 : (1 + Ramp.of(one.objectness().orElse(UNDECIDED), SURFACE, NO_SURFACE)) / 2;
        return Ramp.of(Math.log(trust * one.departure().getAsDouble()), Math.log(MOVING_FROM), Math.log(MOVING_FULLY));
    }

    private static boolean isSmall(Track track) {
        Rle middle = track.masks().get(track.masks().size() / 2).mask();
        return middle.area() < SMALL * middle.width() * middle.height();
    }

    private static boolean meets(FrameRange span, BitSet frames) {
        int next = frames.nextSetBit(span.first());
        return next >= 0 && next < span.end();
    }
}
