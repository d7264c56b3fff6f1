package io.flowcut.activities.matching;

import io.flowcut.activities.mask.ColourHistogram;
import io.flowcut.activities.mask.FrameMask;
import io.flowcut.activities.mask.Identity;
import io.flowcut.activities.mask.Rle;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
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

    /** Share of its frames in which a piece touches the rest of its object. */
    private static final double ATTACHED = 0.8;

    /** Frames of a piece, at most, as a share of those of the rest: two who walk arm in arm are both seen all the time. */
    private static final double FLEETING = 0.5;

    /** Share of their area that pieces hand to each other from frame to frame, at least: two objects side by side have less than 0.02. */
    private static final double RESTLESS = 0.025;

    private final NavigableMap<Integer, Sighting> sightings = new TreeMap<>();

    /** Of each identity that it has, since when that holds. */
    private final Set<Integer> identified = new HashSet<>();

    void identify(Identity identity) {
        identified.add(identity.since());
    }

    /** Whether it may go on with a mask that has none of its identities. */
    boolean mayBe(@Nullable Identity other) {
        return other == null || !identified.contains(other.since());
    }

    void see(Sighting sighting) {
        sightings.merge(sighting.frame(), sighting, Sighting::with);
    }

    /**
     * Whether both may be parts of one object. What was followed before the matching is whole; and parts are seen at the same time, as few
     * tracklets of a long shot are.
     */
    boolean mayShareAnObjectWith(Tracklet other) {
        return identified.isEmpty() && other.identified.isEmpty() && first() <= other.last() && other.first() <= last();
    }

    /**
     * Whether both are parts of one object: beside each other, the one grows by what the other one loses. So do the ends of what
     * passes behind something, and parts that are found as one from some frame on. Of two objects that pass each other the centres
     * meet; and what is found again had not become a part of the other one.
     */
    boolean isPartOfOneWith(Tracklet other) {
        int from = Math.max(first(), other.first());
        int to = Math.min(last(), other.last());
        int around = Math.max(FEWEST_FRAMES, (to - from) / 2);
        List<Double> mine = new ArrayList<>();
        List<Double> others = new ArrayList<>();
        double whole = 0;
        double nearest = Double.POSITIVE_INFINITY;
        for (int t = Math.max(from - around, Math.min(first(), other.first()));
                t <= Math.min(to + around, Math.max(last(), other.last()));
                t++) {
            Sighting here = sightings.get(t);
            Sighting there = other.sightings.get(t);
            if (isHidden(t) || other.isHidden(t)) {
                continue;
            }
            double area = here == null ? 0 : here.area();
            double otherArea = there == null ? 0 : there.area();
            mine.add(area);
            others.add(otherArea);
            whole = Math.max(whole, area + otherArea);
            if (here != null && there != null) {
                nearest = Math.min(nearest, Math.hypot(here.x() - there.x(), here.y() - there.y()));
            }
        }
        double lost = Math.sqrt(covariance(mine, mine));
        double gained = Math.sqrt(covariance(others, others));
        return covariance(mine, others) < -LEAST_EXCHANGED * lost * gained
                && Math.min(lost, gained) > Math.max(LEAST_CHANGE * whole, Math.max(lost, gained) / 2)
                && nearest > NEAREST * Math.sqrt(whole)
                && nearest < FARTHEST * Math.sqrt(whole);
    }

    /**
     * Whether it is a piece of another one, as a leg that swings. It is hardly ever away from it, and either is found by itself only for a
     * while, or the border between them jumps about.
     */
    boolean isPieceOf(Tracklet rest) {
        if (seen() > FLEETING * rest.seen() && handedOver(rest) < RESTLESS) {
            return false;
        }
        int away = 0;
        for (Sighting piece : sightings.values()) {
            Sighting beside = rest.sightings.get(piece.frame());
            away += beside != null && Nearness.touch(piece.mask(), beside.mask()) ? 0 : 1;
            if (seen() - away < ATTACHED * seen()) {
                return false;
            }
        }
        return true;
    }

    /**
     * The mean share of their area that one of the two loses from a frame to the next, and the other one gains. What both gain or lose
     * counts against it, so that masks which are merely unsteady have none.
     */
    private double handedOver(Tracklet other) {
        double sum = 0;
        for (Sighting mine : sightings.values()) {
            Sighting theirs = other.sightings.get(mine.frame());
            Sighting myNext = sightings.get(mine.frame() + 1);
            Sighting theirNext = other.sightings.get(mine.frame() + 1);
            if (theirs != null && myNext != null && theirNext != null) {
                double gained = myNext.area() - mine.area();
                double lost = theirs.area() - theirNext.area();
                double common = Math.min(Math.abs(gained), Math.abs(lost)) / (mine.area() + theirs.area());
                sum += Math.signum(gained * lost) * common;
            }
        }
        return sum / seen();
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

    /** Takes all that is known of another one, which is used up. */
    void join(Tracklet other) {
        identified.addAll(other.identified);
        other.sightings.values().forEach(this::see);
    }

    /** By frame, at least one. */
    NavigableMap<Integer, Sighting> sightings() {
        return sightings;
    }

    int seen() {
        return sightings.size();
    }

    int first() {
        return sightings.firstKey();
    }

    int last() {
        return sightings.lastKey();
    }

    /** Mean score of its masks times the square root of the share of the video's frames that it was seen in. */
    double score(int frames) {
        double sum = 0;
        for (Sighting sighting : sightings.values()) {
            sum += sighting.score();
        }
        return sum / seen() * Math.sqrt((double) seen() / frames);
    }

    /** Its masks by frame. */
    List<TrackMask> masks() {
        return sightings.values().stream()
                .map(one -> new TrackMask(one.frame(), one.mask(), one.score()))
                .toList();
    }

    /**
     * An object's mask in one frame.
     *
     * @param mask the mask at the size of the frame
     * @param score quality score of the mask, in [0, 1]
     * @param area cells of the grid that it covers
     * @param x centre of the mask in cells
     * @param y centre of the mask in cells
     */
    record Sighting(int frame, Rle mask, double score, ColourHistogram colours, double area, double x, double y) {
        /** Counts a cell that stand for its colour when histograms are mixed. */
        private static final double COUNTS = 256;

        /**
         * @param found the object's mask
         * @param cells the same on the grid, not empty
         */
        static Sighting of(int frame, FrameMask found, GridMask cells) {
            double x = 0;
            double y = 0;
            double sum = 0;
            for (int i = 0; i < cells.values().length; i++) {
                sum += cells.values()[i];
                x += cells.values()[i] * (i % cells.width());
                y += cells.values()[i] * (i / cells.width());
            }
            return new Sighting(frame, found.mask(), found.score(), found.colours(), cells.area(), x / sum, y / sum);
        }

        /** Both masks of one frame as one. */
        Sighting with(Sighting other) {
            double both = area + other.area;
            double[] shares = colours.shares();
            double[] others = other.colours.shares();
            int[] counts = new int[shares.length];
            for (int i = 0; i < counts.length; i++) {
                counts[i] = (int) Math.round(COUNTS * (area * shares[i] + other.area * others[i]));
            }
            return new Sighting(
                    frame,
                    Rle.merge(List.of(mask, other.mask), false),
                    Math.max(score, other.score),
                    ColourHistogram.ofCounts(counts),
                    both,
                    (area * x + other.area * other.x) / both,
                    (area * y + other.area * other.y) / both);
        }
    }
}
