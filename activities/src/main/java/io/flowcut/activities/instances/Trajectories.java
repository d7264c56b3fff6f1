package io.flowcut.activities.instances;

import io.flowcut.activities.flow.BilinearSampler;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.FlowPair;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Points on objects, followed through a shot and grouped by object (Brox and Malik, Object Segmentation by Long Term Analysis
 * of Point Trajectories, ECCV 2010).
 *
 * <p>Points of one object keep their distance. Those of two objects do not, if these move apart anywhere in the shot. Groups are
 * joined, the surest first, while more speaks for it than against (Keuper, Andres and Brox, Motion Trajectory Segmentation via
 * Minimum Cost Multicuts, ICCV 2015). What moves too fast to be followed for long belongs to what is beside it, if nothing
 * speaks against that. Groups that never part are one object if they look like one.
 */
final class Trajectories {
    /** Cells between points. */
    private static final int SPACING = 2;
    /** Distances from there to back, in cells and in units of the motion, from which a point is lost. */
    private static final double LOST = 0.1;
    /** Points that are never nearer are not compared. */
    private static final double NEAR = 6;
    /** Frames that tell whether two points keep their distance; for fewer, it counts that they are beside each other. */
    private static final int FEWEST_FRAMES = 4;

    private static final double BESIDE = 3;
    private static final double IN_DOUBT = 3;
    /** Distance within which places are not known. */
    private static final double NOISE = 0.5;
    /** Cells a frame from which flow errs by a share of the motion, and the share. */
    private static final double FAST = 1;

    private static final double FAST_ERROR = 0.15;
    /** Cells within which points have to come to be compared by their embeddings. */
    private static final double NEAR_EMBEDDINGS = 12;
    /** Share of their frames in which two groups are beside each other that never part. */
    private static final double NEVER_PART = 0.9;

    private final int width;
    private final int height;

    /** @param width of the grid; lengths are in its cells */
    Trajectories(int width, int height) {
        this.width = width;
        this.height = height;
    }

    /** Where a point is seen, from its first frame on. */
    static final class Trajectory {
        private final int first;
        private float x;
        private float y;
        private float[] places = new float[16];
        private int frames;

        private Trajectory(int first, int x, int y) {
            this.first = first;
            this.x = x;
            this.y = y;
        }

        private void see() {
            if (2 * frames == places.length) {
                places = Arrays.copyOf(places, 2 * places.length);
            }
            places[2 * frames] = x;
            places[2 * frames + 1] = y;
            frames++;
        }

        private int end() {
            return first + frames;
        }

        int first() {
            return first;
        }

        int frames() {
            return frames;
        }

        boolean isSeen(int frame) {
            return frame >= first && frame < end();
        }

        /** The way gone in some frames, as far as it was fast. */
        private double fastWay(int from, int end) {
            double way = 0;
            for (int t = from + 1; t < end; t++) {
                way += Math.max(0, FlowField.length(x(t) - x(t - 1), y(t) - y(t - 1)) - FAST);
            }
            return way;
        }

        double distance(Trajectory other, int frame) {
            float dx = other.x(frame) - x(frame);
            float dy = other.y(frame) - y(frame);
            return Math.sqrt(dx * dx + dy * dy);
        }

        float x(int frame) {
            return places[2 * (frame - first)];
        }

        float y(int frame) {
            return places[2 * (frame - first) + 1];
        }
    }

    /**
     * The points of each object.
     *
     * @param objects by frame and cell; above 0.5 is an object
     * @param flows on the same grid
     * @param embeddings of the tokens of the shot
     */
    List<List<Trajectory>> process(float[][] objects, List<FlowPair> flows, InstanceEmbeddings embeddings) {
        List<Trajectory> all = new ArrayList<>();
        List<Trajectory> live = new ArrayList<>();
        BilinearSampler place = new BilinearSampler(width, height);
        for (int t = 0; t < objects.length; t++) {
            live = cover(live, objects[t], t, place);
            for (Trajectory one : live) {
                if (one.first == t) {
                    all.add(one);
                }
                one.see();
            }
            if (t + 1 < objects.length) {
                move(live, flows.get(t).forward(), flows.get(t + 1).backward(), place);
            }
        }
        all.removeIf(one -> one.frames < 2);
        return group(all, embeddings);
    }

    /** Those points that are still on an object, one in each place, and new ones where there are none. */
    private List<Trajectory> cover(List<Trajectory> live, float[] objects, int frame, BilinearSampler place) {
        List<Trajectory> next = new ArrayList<>();
        int across = width / SPACING + 2;
        boolean[] taken = new boolean[across * (height / SPACING + 2)];
        boolean[] covered = new boolean[taken.length];
        for (Trajectory one : live) {
            boolean inside = one.x >= 0 && one.y >= 0 && one.x <= width - 1 && one.y <= height - 1;
            place.moveTo(one.x, one.y);
            int nearest = Math.round(one.y / SPACING) * across + Math.round(one.x / SPACING);
            if (inside && place.value(objects, 1, 0) > 0.5f && !taken[nearest]) {
                taken[nearest] = true;
                next.add(one);
                int corner = (int) one.y / SPACING * across + (int) one.x / SPACING;
                for (int around : new int[] {corner, corner + 1, corner + across, corner + across + 1}) {
                    double away =
                            FlowField.length(one.x - SPACING * (around % across), one.y - SPACING * (around / across));
                    covered[around] |= away < 0.8 * SPACING;
                }
            }
        }
        for (int y = 0; y < height; y += SPACING) {
            for (int x = 0; x < width; x += SPACING) {
                if (objects[y * width + x] > 0.5f && !covered[y / SPACING * across + x / SPACING]) {
                    next.add(new Trajectory(frame, x, y));
                }
            }
        }
        return next;
    }

    /** Moves points to the next frame; those that the flow there does not lead back leave the grid. */
    private static void move(
            List<Trajectory> live, Optional<FlowField> forward, Optional<FlowField> backward, BilinearSampler place) {
        if (forward.isEmpty() || backward.isEmpty()) {
            return;
        }
        float[] there = forward.get().vectors();
        float[] back = backward.get().vectors();
        for (Trajectory one : live) {
            place.moveTo(one.x, one.y);
            float dx = place.value(there, 2, 0);
            float dy = place.value(there, 2, 1);
            one.x += dx;
            one.y += dy;
            place.moveTo(one.x, one.y);
            double off = FlowField.length(dx + place.value(back, 2, 0), dy + place.value(back, 2, 1));
            if (off > LOST * (1 + FlowField.length(dx, dy))) {
                one.x = -1;
            }
        }
    }

    /**
     * What tells whether two groups are one object.
     *
     * @param evidence above 0 for it, below against it
     * @param doubt from 0 on, how much of them is beside each other for too short a time to tell
     */
    private record Bond(double evidence, double doubt) {
        static final Bond NONE = new Bond(0, 0);

        Bond and(Bond other) {
            return new Bond(evidence + other.evidence, doubt + other.doubt);
        }
    }

    private record Link(int one, int other, Bond bond, double sum) {}

    private static List<List<Trajectory>> group(List<Trajectory> all, InstanceEmbeddings embeddings) {
        List<Map<Integer, Bond>> bonds = new ArrayList<>();
        List<List<Trajectory>> groups = new ArrayList<>();
        for (Trajectory one : all) {
            bonds.add(new HashMap<>());
            groups.add(new ArrayList<>(List.of(one)));
        }
        for (int i = 0; i < all.size(); i++) {
            // They are in the order of their first frames.
            for (int j = i + 1; j < all.size() && all.get(j).first < all.get(i).end(); j++) {
                Bond bond = bond(all.get(i), all.get(j), embeddings);
                if (!bond.equals(Bond.NONE)) {
                    bonds.get(i).put(j, bond);
                    bonds.get(j).put(i, bond);
                }
            }
        }
        join(groups, bonds, false);
        join(groups, bonds, true);
        joinPieces(groups, bonds, embeddings);
        groups.removeIf(List::isEmpty);
        return groups;
    }

    /** Joins groups that never part and look like one object: the ends of a car that comes near fast. */
    private static void joinPieces(
            List<List<Trajectory>> groups, List<Map<Integer, Bond>> bonds, InstanceEmbeddings embeddings) {
        List<Integer> largestFirst = IntStream.range(0, groups.size())
                .boxed()
                .sorted(Comparator.comparingInt(i -> -groups.get(i).size()))
                .toList();
        for (int i : largestFirst) {
            List<Trajectory> whole = groups.get(i);
            for (int j : new TreeSet<>(bonds.get(i).keySet())) {
                List<Trajectory> piece = groups.get(j);
                if (shareBeside(whole, piece) >= NEVER_PART && embeddings.together(whole, piece, NEAR_EMBEDDINGS)) {
                    whole.addAll(piece);
                    piece.clear();
                }
            }
        }
    }

    /** Joins groups as long as there is a bond above 0, the strongest first. */
    private static void join(List<List<Trajectory>> groups, List<Map<Integer, Bond>> bonds, boolean inDoubt) {
        PriorityQueue<Link> best = new PriorityQueue<>(Comparator.comparingDouble(Link::sum)
                .reversed()
                .thenComparingInt(Link::one)
                .thenComparingInt(Link::other));
        for (int i = 0; i < bonds.size(); i++) {
            for (Map.Entry<Integer, Bond> other : bonds.get(i).entrySet()) {
                if (i < other.getKey()) {
                    offer(best, i, other.getKey(), other.getValue(), inDoubt);
                }
            }
        }
        while (!best.isEmpty()) {
            Link link = best.remove();
            if (!link.bond.equals(bonds.get(link.one).get(link.other))
                    || areMostlyApart(groups.get(link.one), groups.get(link.other))) {
                continue;
            }
            boolean larger = bonds.get(link.one).size() >= bonds.get(link.other).size();
            int into = larger ? link.one : link.other;
            int gone = larger ? link.other : link.one;
            groups.get(into).addAll(groups.get(gone));
            groups.get(gone).clear();
            bonds.get(into).remove(gone);
            bonds.get(gone).remove(into);
            for (Map.Entry<Integer, Bond> third : bonds.get(gone).entrySet()) {
                int other = third.getKey();
                Bond both = third.getValue().and(bonds.get(into).getOrDefault(other, Bond.NONE));
                bonds.get(other).remove(gone);
                bonds.get(other).put(into, both);
                bonds.get(into).put(other, both);
                offer(best, into, other, both, inDoubt);
            }
            bonds.get(gone).clear();
        }
    }

    /** Only near points have bonds. So a few of them would join a man and the sofa that he brushes against. */
    private static boolean areMostlyApart(List<Trajectory> some, List<Trajectory> others) {
        return shareBeside(some, others) <= 0.5;
    }

    /** Of the frames that show both groups, the share in which they are beside each other. */
    private static double shareBeside(List<Trajectory> some, List<Trajectory> others) {
        BitSet both = new BitSet();
        BitSet beside = new BitSet();
        for (Trajectory one : some) {
            for (Trajectory other : others) {
                int end = Math.min(one.end(), other.end());
                for (int t = beside.nextClearBit(Math.max(one.first, other.first));
                        t < end;
                        t = beside.nextClearBit(t + 1)) {
                    both.set(t);
                    beside.set(t, one.distance(other, t) < NEAR);
                }
            }
        }
        return (double) beside.cardinality() / Math.max(1, both.cardinality());
    }

    private static void offer(PriorityQueue<Link> best, int one, int other, Bond bond, boolean inDoubt) {
        double sum = bond.evidence + (inDoubt ? bond.doubt : 0);
        if (sum > 0) {
            best.add(new Link(Math.min(one, other), Math.max(one, other), bond, sum));
        }
    }

    /** By a logistic regression on points of known objects; near ones count more. */
    private static Bond bond(Trajectory one, Trajectory other, InstanceEmbeddings embeddings) {
        int from = Math.max(one.first, other.first);
        int frames = Math.min(one.end(), other.end()) - from;
        double nearest = Double.POSITIVE_INFINITY;
        double farthest = 0;
        double sum = 0;
        for (int t = from; t < from + frames; t++) {
            double distance = one.distance(other, t);
            nearest = Math.min(nearest, distance);
            farthest = Math.max(farthest, distance);
            sum += distance;
        }
        double distance = sum / frames + NOISE;
        double appearance =
                nearest < NEAR_EMBEDDINGS ? -embeddings.apart(one, other, from, from + frames) / distance : 0;
        if (nearest > (frames < FEWEST_FRAMES ? BESIDE : NEAR)) {
            return appearance == 0 ? Bond.NONE : new Bond(appearance, 0);
        }
        if (frames < FEWEST_FRAMES) {
            return new Bond(appearance, IN_DOUBT / distance);
        }
        double changed = Math.max(0, farthest - nearest - FAST_ERROR * one.fastWay(from, from + frames));
        double surely = 2.2 * Math.log(frames) - 1.6 * Math.log(changed + NOISE / 2) - 1.4 * Math.log(distance) - 0.8;
        return new Bond(surely / distance + appearance, 0);
    }
}
