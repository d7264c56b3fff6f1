package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.image.Plane;
import io.flowcut.activities.objects.HungarianAssignment;
import io.flowcut.workflows.video.FrameRange;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * The individuals of a shot, which outlast its parts. A fragment belongs to one that is not seen meanwhile, and whose last place and
 * appearance fit. If the user has counted them, it has to belong to one of those; otherwise it may be a new one.
 */
final class Individuals {
    /** Frames for which an individual that is not counted may stay hidden. */
    private static final int REMEMBERED = 240;

    /** A fragment that fits no individual at a lower cost is a new one. */
    private static final double NEW = 4;

    /** A shorter fragment is noise, unless it continues an individual. */
    private static final int FEWEST_FRAMES = 5;

    /**
     * @param seen the last frame of the video that it was seen in
     * @param left whether it was at the border of the frame then
     */
    record Individual(int number, Body body, Appearance appearance, int seen, boolean left) {}

    /** All that the next part has to know. */
    record State(List<Individual> known, int numbered) {
        static final State NONE = new State(List.of(), 0);
    }

    private final int count;
    private final double usualArea;
    private final Plane frame;
    private final Map<Integer, Individual> known = new TreeMap<>();
    private int numbered;

    /** @param count 0 if it is not known */
    Individuals(State state, int count, double usualArea, Plane frame) {
        this.count = count;
        this.usualArea = usualArea;
        this.frame = frame;
        state.known().forEach(one -> known.put(one.number(), one));
        numbered = state.numbered();
    }

    State state() {
        return new State(List.copyOf(known.values()), numbered);
    }

    /** The fragments in the blobs of the next part, each with its individual. */
    List<Fragment> process(FrameRange part, List<List<Blob>> blobs) {
        Map<Integer, Body> present = new TreeMap<>();
        known.values().stream()
                .filter(one -> one.seen() == part.first() - 1)
                .forEach(one -> present.put(one.number(), one.body()));
        List<Fragment> fragments = BodyFollower.follow(blobs, present, usualArea, count);
        Crossings.resolve(fragments, part.size(), this::appearance);
        fragments.removeIf(fragment -> !isObject(fragment, part));
        if (count > 0) {
            dropSurplus(fragments, part.size());
        }
        fragments.stream().filter(one -> one.individual != Fragment.UNKNOWN).forEach(one -> remember(one, part));
        Map<Integer, List<Fragment>> byStart = fragments.stream()
                .filter(one -> one.individual == Fragment.UNKNOWN)
                .collect(Collectors.groupingBy(one -> one.first().frame(), TreeMap::new, Collectors.toList()));
        byStart.forEach((start, appearing) -> identify(appearing, part.first() + start, part));
        known.values().removeIf(one -> count == 0 && part.end() - one.seen() > REMEMBERED);
        return fragments;
    }

    private Appearance appearance(Fragment fragment) {
        Individual one = known.get(fragment.individual);
        return one == null ? Appearance.NONE : one.appearance();
    }

    /** What stays in its place must be of the usual size and steadily there, unlike a blinking light. What is far smaller must last, unlike a crumb that is kicked. */
    private boolean isObject(Fragment fragment, FrameRange part) {
        int seen = fragment.sightings.size();
        if (fragment.individual != Fragment.UNKNOWN) {
            return true;
        }
        int span = fragment.last().frame() - fragment.first().frame() + 1;
        boolean steady = fragment.last().body().area() > BodyFollower.NEW * usualArea && seen > 0.8 * span;
        boolean crumb = fragment.last().body().area() < Subtraction.SMALLEST * usualArea;
        return seen >= Math.min(crumb ? part.size() : FEWEST_FRAMES, part.size() / 2) && (steady || fragment.travels());
    }

    /** Leaves no more fragments at a time than were counted. Long ones of the usual size go first, and the others keep what room is left. */
    private void dropSurplus(List<Fragment> fragments, int frames) {
        Map<Fragment, Double> weights = new HashMap<>();
        for (Fragment one : fragments) {
            double pixels = one.sightings.values().stream()
                    .mapToDouble(seen -> Math.min(usualArea, seen.pixels().area()))
                    .sum();
            weights.put(one, one.travels() ? 2 * pixels : pixels);
        }
        fragments.sort(Comparator.<Fragment>comparingDouble(weights::get).reversed());
        int[] taken = new int[frames];
        for (Fragment one : fragments) {
            // One that continues an individual holds it from the first frame on.
            int first = one.individual == Fragment.UNKNOWN ? one.first().frame() : 0;
            int from = first;
            int end = first;
            for (int t = first, start = first; t <= one.last().frame(); t++) {
                if (taken[t] == count) {
                    start = t + 1;
                } else if (t + 1 - start > end - from) {
                    from = start;
                    end = t + 1;
                }
            }
            one.sightings.headMap(from).clear();
            one.sightings.tailMap(end).clear();
            IntStream.range(from, end).forEach(t -> taken[t]++);
            if (from > first) {
                one.individual = Fragment.UNKNOWN;
            }
        }
        fragments.removeIf(one -> one.sightings.isEmpty());
    }

    /** Gives individuals to the fragments that begin in one frame of the video. */
    private void identify(List<Fragment> appearing, int start, FrameRange part) {
        List<Individual> hidden =
                known.values().stream().filter(one -> one.seen() < start).toList();
        int unused = count == 0 ? appearing.size() : count - known.size();
        double[][] costs = new double[appearing.size()][hidden.size() + Math.min(unused, appearing.size())];
        for (int i = 0; i < costs.length; i++) {
            Fragment fragment = appearing.get(i);
            Appearance appearance = Appearance.NONE.with(fragment.sightings.values());
            Arrays.setAll(costs[i], j -> j < hidden.size() ? cost(hidden.get(j), fragment, appearance, start) : NEW);
        }
        int[] partners = HungarianAssignment.solve(costs);
        for (int i = 0; i < partners.length; i++) {
            Fragment fragment = appearing.get(i);
            int partner = partners[i];
            double cost = costs[i][partner];
            fragment.individual = partner < hidden.size() ? hidden.get(partner).number() : ++numbered;
            DoubleStream rivals = Arrays.stream(costs[i], 0, hidden.size()).filter(other -> other < cost + 1);
            if (partner < hidden.size() && rivals.count() > 1) {
                fragment.doubtful.add(fragment.first().frame());
            }
            remember(fragment, part);
        }
    }

    private double cost(Individual one, Fragment fragment, Appearance appearance, int start) {
        int gap = start - one.seen();
        // What has left the frame is not what enters it next, unless all were counted.
        boolean passing = one.left() || frame.cuts(fragment.first().pixels().box());
        if (count == 0 && (passing || gap > REMEMBERED)) {
            return 2 * NEW;
        }
        double reach =
                BodyFollower.REACH * Math.sqrt(Math.max(usualArea, one.body().area()));
        double distance = one.body().expected().apart(fragment.first().pixels().ellipse()) / reach;
        return distance * distance / Math.sqrt(gap) / 2
                + Math.log1p(one.appearance().distance(appearance));
    }

    private void remember(Fragment fragment, FrameRange part) {
        Sighting last = fragment.last();
        Appearance appearance = appearance(fragment).with(fragment.sightings.values());
        boolean left = frame.cuts(last.pixels().box());
        int number = fragment.individual;
        known.put(number, new Individual(number, last.body(), appearance, part.first() + last.frame(), left));
    }
}
