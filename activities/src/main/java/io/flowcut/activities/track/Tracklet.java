package io.flowcut.activities.track;

import io.flowcut.activities.objects.ColourHistogram;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Identity;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.TrackClass;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.config.ClassNames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.DoubleSummaryStatistics;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A track in the making: where one object was seen. */
final class Tracklet {
    /** Frames around those with both parts of one object in which they are compared as well, at least. */
    private static final int FEWEST_FRAMES = 3;
    /** How surely, as a correlation, the one of two ends of an object grows while the other one shrinks. */
    private static final double LEAST_EXCHANGED = 0.7;

    /** Deviation of their areas in units of that of the object. */
    private static final double LEAST_CHANGE = 0.05;

    /** Distances of their centres in units of its size. */
    private static final double NEAREST = 0.5;

    private static final double FARTHEST = 1.5;

    /** The distance that their centres never exceed, in the same unit. The ends of an object that is four times as long as wide stay within it. */
    private static final double LONGEST = 2;

    /** The length of the mean direction from one centre to the other. The ends of an object stay on their sides, and 0.9 allows a turn of about 90 degrees. */
    private static final double LEAST_STEADINESS = 0.9;
    /** In fewer frames together, the centre of a piece that appears or vanishes jumps too much to show a turn. */
    private static final int FRAMES_OF_A_TURN = 12;

    /** One of the ends of an object appears or vanishes. Two tracklets that share more than this part of their frames have been told apart all along. */
    private static final double MOST_TOGETHER = 0.8;

    private final NavigableMap<Integer, Sighting> sightings = new TreeMap<>();

    /** Of each identity that it has, since when that holds. */
    private final Set<Integer> identified = new HashSet<>();

    private boolean whole;

    /** The masks of earlier sightings, which nothing can change any more. They may leave memory. */
    private MaskSpill.Builder settled;

    /** The sums of the scores, of the stabilities and of the activity of these. */
    private double settledScore;

    private double settledStability;
    private double settledActivity;

    /** The highest score of these. */
    private double settledBest;

    private Traits settledTraits = Traits.NONE;

    /** The sum of the scores of these, by their class; empty for detections. */
    private final Map<String, Double> votes = new TreeMap<>();

    /** The classes that a detector gave to these, by the frames in which they begin. */
    private NavigableMap<Integer, String> settledClasses = new TreeMap<>();

    private final TrackingRules rules;

    /** The tracklet that it became a part of. */
    private @Nullable Tracklet joinedTo;

    Tracklet(MaskSpill spill, TrackingRules rules) {
        settled = spill.builder();
        this.rules = rules;
    }

    /**
     * Takes its mask in the next frame.
     *
     * @param cells the same on the grid, not empty
     */
    void see(int frame, FrameObject found, Footprint cells, double stability) {
        double[] centre = cells.centre();
        Sighting sighting =
                new Sighting(frame, found, stability, cells.area(), centre[0], centre[1], cells.isAlone(), false);
        sightings.merge(frame, sighting, Sighting::with);
        if (found.identity() != null) {
            whole |= found.identity().whole();
            identified.add(found.identity().since());
        }
    }

    /** The class that most of its settled masks have, with their share as its score; null where that is none. */
    @Nullable
    TrackClass named() {
        double all = votes.values().stream().mapToDouble(Double::doubleValue).sum();
        return votes.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .filter(best -> !best.getKey().equals(ClassNames.NONE))
                .map(best -> new TrackClass(best.getKey(), best.getValue() / all))
                .orElse(null);
    }

    /** Whether it may go on with a mask that has none of its identities. */
    boolean mayBe(@Nullable Identity other) {
        return other == null || !identified.contains(other.since());
    }

    /** Whether both may be parts of one object. Parts are seen at the same time, as few tracklets of a long shot are. */
    boolean mayShareAnObjectWith(Tracklet other) {
        boolean together = first() <= other.last() && other.first() <= last();
        return together && !whole && !other.whole && !(hasSettled() && other.hasSettled());
    }

    /**
     * Whether both are parts of one object: beside each other, the one grows by what the other one loses. So do the ends of what
     * passes behind something, and parts that are found as one from some frame on. Of two objects that pass each other the centres
     * meet, or go around each other; and what is found again had not become a part of the other one. An object that covers another one has come from farther away.
     */
    boolean isPartOfOneWith(Tracklet other) {
        int from = Math.max(first(), other.first());
        int to = Math.min(last(), other.last());
        int around = Math.max(FEWEST_FRAMES, (to - from) / 2);
        List<Double> mine = new ArrayList<>();
        List<Double> others = new ArrayList<>();
        double both = 0;
        DoubleSummaryStatistics distances = new DoubleSummaryStatistics();
        double across = 0;
        double down = 0;
        int end = Math.min(to + around, Math.max(last(), other.last()));
        for (int t = Math.max(from - around, Math.min(first(), other.first())); t <= end; t++) {
            Sighting here = sightings.get(t);
            Sighting there = other.sightings.get(t);
            if (isHidden(t) || other.isHidden(t)) {
                continue;
            }
            double area = here == null ? 0 : here.area();
            double otherArea = there == null ? 0 : there.area();
            mine.add(area);
            others.add(otherArea);
            both = Math.max(both, area + otherArea);
            if (here != null && there != null) {
                double direction = Math.atan2(here.y() - there.y(), here.x() - there.x());
                across += Math.cos(direction);
                down += Math.sin(direction);
                distances.accept(Math.hypot(here.x() - there.x(), here.y() - there.y()));
            }
        }
        double lost = Math.sqrt(covariance(mine, mine));
        double gained = Math.sqrt(covariance(others, others));
        return covariance(mine, others) < -LEAST_EXCHANGED * lost * gained
                && Math.min(lost, gained) > Math.max(LEAST_CHANGE * both, Math.max(lost, gained) / 2)
                && distances.getMin() > NEAREST * Math.sqrt(both)
                && distances.getMin() < FARTHEST * Math.sqrt(both)
                && distances.getMax() < LONGEST * Math.sqrt(both)
                && (distances.getCount() < FRAMES_OF_A_TURN
                        || (Math.hypot(across, down) > LEAST_STEADINESS * distances.getCount()
                                && distances.getCount()
                                        <= MOST_TOGETHER * Math.max(sightings.size(), other.sightings.size())));
    }

    /** Whether it was not found in a frame, but before and after it. */
    private boolean isHidden(int frame) {
        return frame > first() && frame < last() && !sightings.containsKey(frame);
    }

    private static double covariance(List<Double> a, List<Double> b) {
        double sumA = 0;
        double sumB = 0;
        double products = 0;
        for (int i = 0; i < a.size(); i++) {
            sumA += a.get(i);
            sumB += b.get(i);
            products += a.get(i) * b.get(i);
        }
        return (products - sumA * sumB / a.size()) / a.size();
    }

    /** Takes all that is known of another one, which is used up. At most one of the two has settled. */
    void join(Tracklet other) {
        other.joinedTo = this;
        settledClasses = hasSettled() ? settledClasses : other.settledClasses;
        settled = hasSettled() ? settled : other.settled;
        settledScore += other.settledScore;
        settledStability += other.settledStability;
        settledActivity += other.settledActivity;
        settledBest = Math.max(settledBest, other.settledBest);
        settledTraits = settledTraits.with(other.settledTraits);
        identified.addAll(other.identified);
        whole |= other.whole;
        other.votes.forEach((name, vote) -> votes.merge(name, vote, Double::sum));
        other.sightings.forEach((frame, sighting) -> sightings.merge(frame, sighting, Sighting::with));
    }

    /** Gives its sightings from a frame on to another one, and takes those of that one. Both are seen in that frame. */
    void exchangeEnds(Tracklet other, int frame) {
        List<Sighting> own = removeFrom(frame);
        other.removeFrom(frame).forEach(this::put);
        own.forEach(other::put);
    }

    private List<Sighting> removeFrom(int frame) {
        List<Sighting> end = List.copyOf(sightings.tailMap(frame).values());
        sightings.tailMap(frame).clear();
        return end;
    }

    private void put(Sighting sighting) {
        sightings.put(sighting.frame(), sighting);
    }

    /** Notes that it may show another object from a frame on. */
    void doubt(int frame) {
        sightings.computeIfPresent(frame, (same, sighting) -> sighting.doubted());
    }

    /** This one, or the one that it has become a part of. */
    Tracklet current() {
        return joinedTo == null ? this : joinedTo.current();
    }

    /** Lets go of the sightings before a frame, but for their masks and scores. */
    void settle(int before) {
        Collection<Sighting> old = sightings.headMap(before).values();
        for (Sighting sighting : old) {
            FrameObject object = sighting.object();
            TrackMask mask = new TrackMask(sighting.frame(), object.mask(), object.score());
            settled.add(sighting.doubtful() ? rules.doubted(mask) : mask);
            String name = Objects.requireNonNullElse(object.category(), ClassNames.NONE);
            if (!rules.detections()) {
                votes.merge(name, object.score(), Double::sum);
            } else if (settledClasses.isEmpty()
                    || !settledClasses.lastEntry().getValue().equals(name)) {
                settledClasses.put(sighting.frame(), name);
            }
            settledScore += object.score();
            settledBest = Math.max(settledBest, object.score());
            settledStability += sighting.stability();
            settledActivity += object.activity();
        }
        if (rules.individuals() || rules.count() > 0) {
            settledTraits = settledTraits.with(old.stream());
        }
        old.clear();
    }

    /** Those of the sightings that have settled. */
    Traits settledTraits() {
        return settledTraits;
    }

    NavigableMap<Integer, String> settledClasses() {
        return settledClasses;
    }

    /** The mean of those that have settled. */
    double settledActivity() {
        return settledActivity / settled.size();
    }

    boolean hasSettled() {
        return settled.size() > 0;
    }

    /** Those that have not settled, by frame. {@link #first} and {@link #last} speak of these. */
    NavigableMap<Integer, Sighting> sightings() {
        return sightings;
    }

    int seen() {
        return sightings.size() + settled.size();
    }

    int first() {
        return sightings.firstKey();
    }

    int last() {
        return sightings.lastKey();
    }

    /**
     * An estimate of its IoU with the object: the mean score of its masks to a power, times the root of their mean stability. A mask is as stable
     * as the mask before it predicts it along the flow, so a track that flickers or is seen only for a moment scores low. How long the shot is
     * does not count.
     */
    double score(int power) {
        double stability = settledStability / seen();
        for (Sighting sighting : sightings.values()) {
            stability += sighting.stability() / seen();
        }
        return Math.min(1, Math.pow(meanMaskScore(), power) * Math.sqrt(stability));
    }

    double meanMaskScore() {
        double score = settledScore / seen();
        for (Sighting sighting : sightings.values()) {
            score += sighting.object().score() / seen();
        }
        return score;
    }

    double bestMaskScore() {
        return sightings.values().stream()
                .mapToDouble(sighting -> sighting.object().score())
                .reduce(settledBest, Math::max);
    }

    /** All its masks by frame; it is used up. */
    List<TrackMask> masks() {
        settle(Integer.MAX_VALUE);
        return settled.build();
    }

    /**
     * An object's mask in one frame.
     *
     * @param stability its IoU with where the track was expected; 0 where a track begins within the shot
     * @param area cells of the grid that it covers
     * @param x with {@code y} its centre, in cells
     * @param alone as {@link Footprint#isAlone}
     * @param doubtful whether the tracklet may show another object from here on
     */
    record Sighting(
            int frame,
            FrameObject object,
            double stability,
            double area,
            double x,
            double y,
            boolean alone,
            boolean doubtful) {
        /** Counts a cell that stand for its colour when histograms are mixed. */
        private static final double COUNTS = 256;

        Sighting doubted() {
            return new Sighting(frame, object, stability, area, x, y, alone, true);
        }

        /** Both masks of one frame as one. */
        Sighting with(Sighting other) {
            double both = area + other.area;
            double[] shares = object.colours().shares();
            double[] others = other.object.colours().shares();
            int[] counts = new int[shares.length];
            for (int i = 0; i < counts.length; i++) {
                counts[i] = (int) Math.round(COUNTS * (area * shares[i] + other.area * others[i]));
            }
            Rle mask = object.mask().or(other.object.mask());
            double score = Math.max(object.score(), other.object.score());
            FrameObject larger = area >= other.area ? object : other.object;
            FrameObject joined = new FrameObject(mask, score, ColourHistogram.ofCounts(counts))
                    .with(null, larger.category(), larger.embedding());
            double centreX = (area * x + other.area * other.x) / both;
            double centreY = (area * y + other.area * other.y) / both;
            return new Sighting(
                    frame, joined, Math.max(stability, other.stability), both, centreX, centreY, false, false);
        }
    }
}
