package io.flowcut.activities.track;

import io.flowcut.activities.objects.Ellipse;
import io.flowcut.activities.objects.HungarianAssignment;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Makes as many tracks of the fragments of a video as the user has counted individuals. Fragments that are seen at one time differ. So the least
 * convincing ones are left out where there are too many, and each of the others goes on an individual that is not seen meanwhile, and whose last place
 * and {@link Traits} fit best.
 */
final class Individuals {
    /** How far an individual is looked for after one frame, in sides of a square of its area. */
    private static final double REACH = 3;

    /** A fragment that fits no hidden individual at a lower cost is one that was not seen yet, if any is left. */
    private static final double NEW = 4;

    private static final double OTHER_CLASS = 1;

    /** A choice is doubtful if another one costs less than this more. */
    private static final double SURE = 1;

    private final TrackingRules rules;
    private final int count;
    private final MaskSpill spill;
    private final List<Individual> known = new ArrayList<>();

    private final class Individual {
        private final MaskSpill.Builder masks = spill.builder();
        private Traits traits = Traits.NONE;
        private double scores;

        /** Its longest fragment gives the class. */
        private Track longest;

        private TrackMask last;

        /** Where it would have been in the frame after its last. */
        private Ellipse expected;

        Individual(Fragment first) {
            longest = first.track();
            add(first, false);
        }

        void add(Fragment fragment, boolean doubtful) {
            Track track = fragment.track();
            List<TrackMask> own = track.masks();
            masks.add(doubtful ? rules.doubted(own.get(0)) : own.get(0));
            own.subList(1, own.size()).forEach(masks::add);
            traits = traits.with(fragment.traits());
            scores += track.score() * own.size();
            longest = own.size() > longest.masks().size() ? track : longest;
            last = own.getLast();
            Ellipse end = Ellipse.of(last.mask());
            Ellipse before = Ellipse.of(own.get(Math.max(0, own.size() - 2)).mask());
            expected = end.moved(end.x() - before.x(), end.y() - before.y());
        }

        double cost(Fragment fragment) {
            Rle start = fragment.track().masks().get(0).mask();
            double size = Math.sqrt((double) Math.max(start.area(), last.mask().area()));
            double distance = expected.apart(Ellipse.of(start)) / (REACH * size);
            return distance * distance / Math.sqrt(fragment.first() - last.frame()) / 2
                    + Math.log1p(traits.distance(fragment.traits()))
                    + (longest.className().equals(fragment.track().className()) ? 0 : OTHER_CLASS);
        }

        Track track(int id) {
            return new Track(id, Math.min(1, scores / masks.size()), masks.build(), longest.named());
        }
    }

    private Individuals(TrackingRules rules, MaskSpill spill) {
        this.rules = rules;
        count = rules.count();
        this.spill = spill;
    }

    /** At most as many tracks as the rules count. */
    static List<Track> of(List<Fragment> fragments, TrackingRules rules, MaskSpill spill) {
        Individuals individuals = new Individuals(rules, spill);
        List<Fragment> pieces = fragments.stream()
                .flatMap(one -> one.wayAndRest(spill).stream())
                .toList();
        individuals.withoutSurplus(pieces).stream()
                .collect(Collectors.groupingBy(Fragment::first, TreeMap::new, Collectors.toList()))
                .forEach(individuals::identify);
        return IntStream.range(0, individuals.known.size())
                .mapToObj(i -> individuals.known.get(i).track(i + 1))
                .toList();
    }

    /** Leaves no more fragments at a time than were counted. The most convincing go first, and the others keep their longest run that has room. */
    private List<Fragment> withoutSurplus(List<Fragment> fragments) {
        int frames = fragments.stream()
                .mapToInt(one -> one.track().span().end())
                .max()
                .orElse(0);
        int[] taken = new int[frames];
        List<Fragment> kept = new ArrayList<>();
        for (Fragment one : byWeight(fragments)) {
            Track track = one.track();
            FrameRange span = track.span();
            int from = span.first();
            int end = from;
            for (int t = from, start = from; t < span.end(); t++) {
                if (taken[t] == count) {
                    start = t + 1;
                } else if (t + 1 - start > end - from) {
                    from = start;
                    end = t + 1;
                }
            }
            int firstMask = TrackMask.before(track.masks(), from);
            int endMask = TrackMask.before(track.masks(), end);
            if (firstMask < endMask) {
                Fragment part = one.part(firstMask, endMask, spill);
                IntStream.range(part.first(), part.track().span().end()).forEach(t -> taken[t]++);
                kept.add(part);
            }
        }
        return kept;
    }

    /** A fragment convinces by its length and its score, by being as large as most are, and doubly if it travels. */
    private static List<Fragment> byWeight(List<Fragment> fragments) {
        double logarithms = 0;
        double masks = 0;
        for (Fragment one : fragments) {
            logarithms += Math.log(one.course().area()) * one.track().masks().size();
            masks += one.track().masks().size();
        }
        double usualArea = Math.exp(logarithms / masks);
        IdentityHashMap<Fragment, Double> weights = new IdentityHashMap<>();
        for (Fragment one : fragments) {
            double size = Math.min(1, one.course().area() / usualArea);
            weights.put(one, one.track().masks().size() * one.track().score() * size * (one.travels() ? 2 : 1));
        }
        return fragments.stream()
                .sorted(Comparator.<Fragment>comparingDouble(weights::get).reversed())
                .toList();
    }

    /** Gives individuals to the fragments that begin in one frame. */
    private void identify(int frame, List<Fragment> appearing) {
        List<Individual> hidden =
                known.stream().filter(one -> one.last.frame() < frame).toList();
        int unused = Math.min(count - known.size(), appearing.size());
        double[][] costs = new double[appearing.size()][hidden.size() + unused];
        for (int i = 0; i < costs.length; i++) {
            Fragment fragment = appearing.get(i);
            Arrays.setAll(costs[i], j -> j < hidden.size() ? hidden.get(j).cost(fragment) : NEW);
        }
        int[] partners = HungarianAssignment.solve(costs);
        for (int i = 0; i < partners.length; i++) {
            if (partners[i] < hidden.size()) {
                double cost = costs[i][partners[i]];
                long fitting = Arrays.stream(costs[i], 0, hidden.size())
                        .filter(other -> other < cost + SURE)
                        .count();
                hidden.get(partners[i]).add(appearing.get(i), fitting > 1);
            } else {
                known.add(new Individual(appearing.get(i)));
            }
        }
    }
}
