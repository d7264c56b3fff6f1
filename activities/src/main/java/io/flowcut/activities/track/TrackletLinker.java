package io.flowcut.activities.track;

import io.flowcut.activities.flow.CameraMotion.Homography;
import io.flowcut.activities.flow.Median;
import io.flowcut.activities.objects.ColourHistogram;
import io.flowcut.activities.objects.Embedding;
import io.flowcut.activities.track.Tracklet.Sighting;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.IntToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Joins tracklets that are one object which was not seen for a while, the most alike pair first. The later one starts at
 * most {@code matching.relinkGap} frames after a sighting of the earlier one, which was not seen together with the later one.
 * What passes behind something narrow is seen at both sides of it for a while, so sightings much smaller than usual do not
 * count. Their likeness is the product of
 *
 * <ul>
 *   <li>colour: the Bhattacharyya coefficient of their mean histograms, or the similarity of their mean embeddings to {@linkplain TrackingRules#embeddingPower a power}; either to the power of 1.5,
 *   <li>size: the ratio of their areas, to the power of 1/4,
 *   <li>place: a Gaussian of the distance between where the later one starts and where the earlier one is expected then
 *       by the camera's motion and by the own motion of either, of both or of none,
 *   <li>a decay over the gap.
 * </ul>
 *
 * <p>Individuals do not vanish inside the frame. They may hide for longer, and those that roam may turn up far away. But one that enters at the border is
 * seldom the one that has left there.
 *
 * @param clock the time of each frame, in the unit of the gap
 * @param camera the camera's motion from each frame to the next
 */
record TrackletLinker(
        int relinkGap,
        TrackingRules rules,
        IntToDoubleFunction clock,
        IntFunction<Homography> camera,
        DetectionTally tally) {
    /** Share of the usual area from which a sighting counts. */
    private static final double WHOLE = 1.0 / 3;

    private static final double COLOUR_POWER = 1.5;
    private static final double SIZE_POWER = 0.25;

    /** Expected miss in units of the object's size, and how it grows a frame. */
    private static final double MISS = 0.8;

    private static final double MISS_PER_FRAME = 0.03;
    /** Sightings at an end of a tracklet that its area is measured on. */
    private static final int AREA_SIGHTINGS = 5;
    /** Sightings at an end of a tracklet that its speed is measured on. */
    private static final int SPEED_SIGHTINGS = 4;
    /** Colours are measured on at least so many sightings, evenly spread. */
    private static final int COLOUR_SIGHTINGS = 8;
    /** A single mask is no evidence of a return. */
    private static final int FEWEST_SIGHTINGS = 2;

    /** Likeness that two parts of one track must exceed. */
    private static final double MIN_LIKENESS = 0.3;

    /** The likeness for a detector's own masks, whose tracklets begin and end with slivers of occluded objects. */
    private static final double MIN_FOR_MASKS = 0.2;

    /** A link is doubtful if another tracklet fits with this share of its likeness. */
    private static final double RIVAL = 0.7;

    /** The longest gap of an individual, in relink gaps: inside the frame, and at its border. */
    private static final int HIDING = 6;

    private static final double PASSING = 0.25;

    /** The expected miss of an individual that roams after one frame, in units of its size. */
    private static final double LEAP = 5;

    /** What of a tracklet as a whole is compared. */
    private static final class Described {
        private final Tracklet tracklet;
        private double[] colours;
        private double area;

        /** The mean of its embeddings; null without them. */
        private @Nullable Embedding embedding;

        /** The diagonal of the box that its centre stays in. */
        private double range;

        /** The sightings that count, by frame. */
        private NavigableMap<Integer, Sighting> whole;

        /** The later tracklet that is most like it, if any is enough so. */
        private @Nullable Described partner;

        private double likeness;

        Described(Tracklet tracklet) {
            this.tracklet = tracklet;
            describe();
        }

        void describe() {
            List<Sighting> all = List.copyOf(tracklet.sightings().values());
            colours = new double[ColourHistogram.BINS];
            int step = Math.max(1, all.size() / COLOUR_SIGHTINGS);
            int samples = (all.size() + step - 1) / step;
            for (int index = 0; index < all.size(); index += step) {
                double[] shares = all.get(index).object().colours().shares();
                Arrays.setAll(colours, i -> colours[i] + shares[i] / samples);
            }
            area = medianArea(all);
            DoubleSummaryStatistics across =
                    all.stream().mapToDouble(Sighting::x).summaryStatistics();
            DoubleSummaryStatistics down = all.stream().mapToDouble(Sighting::y).summaryStatistics();
            range = Math.hypot(across.getMax() - across.getMin(), down.getMax() - down.getMin());
            whole = new TreeMap<>(tracklet.sightings());
            whole.values().removeIf(sighting -> sighting.area() < WHOLE * area);
            List<Embedding> embeddings = whole.values().stream()
                    .flatMap(sighting -> Stream.ofNullable(sighting.object().embedding()))
                    .toList();
            embedding = embeddings.isEmpty() ? null : Embedding.mean(embeddings);
        }
    }

    /** The most frames that a link reaches over. */
    int longestGap() {
        return rules.individuals() && rules.count() == 0 ? HIDING * relinkGap : relinkGap;
    }

    /** Joins what belongs together; the tracklets are used up. */
    List<Tracklet> link(List<Tracklet> all) {
        List<Described> tracklets = new ArrayList<>();
        List<Tracklet> single = new ArrayList<>();
        for (Tracklet tracklet : all) {
            if (tracklet.seen() < (rules.hasOwnMasks() ? 1 : FEWEST_SIGHTINGS)) {
                single.add(tracklet);
            } else {
                tracklets.add(new Described(tracklet));
            }
        }
        tracklets.forEach(one -> findPartner(one, tracklets));
        while (tracklets.stream().anyMatch(one -> one.partner != null)) {
            Described earlier = Collections.max(tracklets, Comparator.comparingDouble(one -> one.likeness));
            Described later = Objects.requireNonNull(earlier.partner);
            if (!rules.prompts() && hasRival(earlier, later, tracklets)) {
                later.tracklet.doubt(later.whole.firstKey());
            }
            tally.duplicates += confidentPairs(earlier.tracklet, later.tracklet);
            earlier.tracklet.join(later.tracklet);
            earlier.describe();
            tracklets.remove(later);
            for (Described one : tracklets) {
                boolean outdated = earlier.equals(one.partner) || later.equals(one.partner);
                if (outdated || likeness(one, earlier) >= one.likeness) {
                    findPartner(one, tracklets);
                }
            }
        }
        return Stream.concat(tracklets.stream().map(one -> one.tracklet), single.stream())
                .toList();
    }

    /** The frames in which both have a confident mask. Joining them unites these masks. */
    private int confidentPairs(Tracklet one, Tracklet other) {
        return (int) other.sightings().values().stream()
                .filter(sighting -> rules.isConfident(sighting.object()))
                .flatMap(sighting -> Stream.ofNullable(one.sightings().get(sighting.frame())))
                .filter(sighting -> rules.isConfident(sighting.object()))
                .count();
    }

    private double leastLikeness() {
        return rules.hasOwnMasks() ? MIN_FOR_MASKS : MIN_LIKENESS;
    }

    private boolean hasRival(Described earlier, Described later, List<Described> tracklets) {
        double least = Math.max(leastLikeness(), RIVAL * earlier.likeness);
        return tracklets.stream().anyMatch(other -> !other.equals(earlier) && likeness(other, later) > least);
    }

    private void findPartner(Described earlier, List<Described> tracklets) {
        earlier.partner = null;
        earlier.likeness = leastLikeness();
        for (Described later : tracklets) {
            double likeness = likeness(earlier, later);
            if (likeness > earlier.likeness) {
                earlier.partner = later;
                earlier.likeness = likeness;
            }
        }
    }

    /** How surely two tracklets are one object, in [0, 1]; 0 if it is too unlikely for a link. */
    private double likeness(Described earlier, Described later) {
        int start = later.whole.firstKey();
        Integer last = earlier.whole.lowerKey(start);
        if (last == null || later.tracklet.hasSettled() || between(last, start) > longestGap()) {
            return 0;
        }
        if (areSeenTogether(earlier, later)) {
            return 0;
        }
        double colour = colourLikeness(earlier, later);
        Collection<Sighting> before =
                earlier.whole.headMap(start, false).descendingMap().values();
        Collection<Sighting> after = later.whole.values();
        double endArea = medianArea(nearest(before, AREA_SIGHTINGS));
        double startArea = medianArea(nearest(after, AREA_SIGHTINGS));
        double size = Math.max(ratio(endArea, startArea), ratio(earlier.area, later.area));
        double own = Math.sqrt(Math.max(Math.max(endArea, startArea), Math.max(earlier.area, later.area)));
        double gap = between(last, start);
        double distance = miss(nearest(before, SPEED_SIGHTINGS), nearest(after, SPEED_SIGHTINGS));
        double spread = own * (MISS + MISS_PER_FRAME * gap);
        double longest = longestGap();
        if (rules.individuals()
                && Stream.of(before, after)
                        .anyMatch(side -> isAtBorder(side.iterator().next()))) {
            longest = PASSING * relinkGap;
        } else if (rules.individuals()) {
            double roaming = Math.max(earlier.range, later.range) / 2;
            spread = Math.max(spread, Math.min(roaming, LEAP * own * Math.pow(gap, 0.25)));
        }
        double miss = distance / spread;
        double likeness = Math.pow(colour, COLOUR_POWER)
                * Math.pow(size, SIZE_POWER)
                * Math.exp(-0.5 * miss * miss - gap / longestGap());
        // The last test reads all sightings, so it is left to the few pairs that could be linked.
        return gap > longest || likeness < leastLikeness() || haveDetectionsInOneFrame(earlier, later) ? 0 : likeness;
    }

    private boolean areSeenTogether(Described earlier, Described later) {
        Set<Integer> meanwhile = earlier.whole
                .subMap(later.whole.firstKey(), true, later.whole.lastKey(), true)
                .keySet();
        if (rules.handover() > 0) {
            // Two tracklets take turns in one object when its appearance flickers.
            return meanwhile.stream().filter(later.whole::containsKey).count() > rules.handover();
        }
        return !meanwhile.isEmpty();
    }

    /** Two detections of one frame are never united, however small one of them is. */
    private boolean haveDetectionsInOneFrame(Described earlier, Described later) {
        return rules.detections()
                && rules.handover() == 0
                && !Collections.disjoint(
                        earlier.tracklet.sightings().keySet(),
                        later.tracklet.sightings().keySet());
    }

    private static boolean isAtBorder(Sighting sighting) {
        return sighting.object().mask().touchesBorder();
    }

    private double colourLikeness(Described earlier, Described later) {
        if (earlier.embedding != null && later.embedding != null) {
            return Math.pow(earlier.embedding.similarity(later.embedding), rules.embeddingPower());
        }
        double shared = 0;
        for (int i = 0; i < earlier.colours.length; i++) {
            shared += Math.sqrt(earlier.colours[i] * later.colours[i]);
        }
        return shared;
    }

    /** The first of some sightings that lead away from a gap: so many, or more where a step has several. */
    private List<Sighting> nearest(Collection<Sighting> sightings, int steps) {
        List<Sighting> nearest = new ArrayList<>();
        for (Sighting one : sightings) {
            if (nearest.size() >= steps && Math.abs(between(nearest.get(0).frame(), one.frame())) >= steps - 1) {
                break;
            }
            nearest.add(one);
        }
        return nearest;
    }

    private double between(int frame, int later) {
        return clock.applyAsDouble(later) - clock.applyAsDouble(frame);
    }

    private static double medianArea(List<Sighting> sightings) {
        return Median.of(sightings.stream().mapToDouble(Sighting::area).toArray());
    }

    /** Least distance between where the later one starts and where the earlier one may be by then. */
    private double miss(List<Sighting> before, List<Sighting> after) {
        Sighting end = before.get(0);
        Sighting start = after.get(0);
        int gap = start.frame() - end.frame();
        double[] out = speed(before.getLast(), end);
        double[] in = speed(start, after.getLast());
        double[] expected = carry(end, start.frame());
        double miss = Double.POSITIVE_INFINITY;
        for (double[] weights : new double[][] {{1, 0}, {0, 1}, {0.5, 0.5}, {0, 0}}) {
            double x = expected[0] + gap * (weights[0] * out[0] + weights[1] * in[0]);
            double y = expected[1] + gap * (weights[0] * out[1] + weights[1] * in[1]);
            miss = Math.min(miss, Math.hypot(x - start.x(), y - start.y()));
        }
        return miss;
    }

    /** Motion a frame beyond the camera's. */
    private double[] speed(Sighting from, Sighting to) {
        int frames = to.frame() - from.frame();
        if (frames == 0) {
            return new double[2];
        }
        double[] still = carry(from, to.frame());
        return new double[] {(to.x() - still[0]) / frames, (to.y() - still[1]) / frames};
    }

    /** Where the centre of a sighting is seen in the frame {@code to}, not before it, if the camera alone moves. */
    private double[] carry(Sighting from, int to) {
        double u = from.x();
        double v = from.y();
        double w = 1;
        for (int t = from.frame(); t < to; t++) {
            double[] m = camera.apply(t).values();
            double nextU = m[0] * u + m[1] * v + m[2] * w;
            double nextV = m[3] * u + m[4] * v + m[5] * w;
            w = m[6] * u + m[7] * v + m[8] * w;
            u = nextU;
            v = nextV;
        }
        return new double[] {u / w, v / w};
    }

    private static double ratio(double a, double b) {
        return Math.max(a, b) == 0 ? 0 : Math.min(a, b) / Math.max(a, b);
    }
}
