package io.flowcut.activities.track;

import io.flowcut.activities.flow.Median;
import io.flowcut.activities.flow.Ramp;
import io.flowcut.activities.objects.Ellipse;
import io.flowcut.activities.objects.TrackMask;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Scores the tracks of a shot by the evidence that they show objects, where all that differs from a background was tracked. A score is the product of
 *
 * <ul>
 *   <li>clarity: the mean score of the masks, which says how far they are above the noise;
 *   <li>life: the track travels, or it stirs in its place, or at least it looks like one that travels;
 *   <li>steadiness: it keeps its area from one frame to the next;
 *   <li>continuity: it does not leap about while its area changes, as a chain of unrelated raindrops or snowflakes does;
 *   <li>permanence: it does not appear and vanish inside the frame after a moment, as noise does;
 *   <li>independence: it does not come and go beside a clearer track, as shadows and reflections do.
 * </ul>
 */
final class TrackEvidence {
    /** The life of what shows no sign of it, and the most that a track can have which stays in its place. */
    private static final double LIFELESS = 0.2;

    private static final double IF_ACTIVE = 0.8;
    private static final double IF_ALIKE = 0.55;

    /** So many of its diameters are a journey. A stone that is pushed about stays within one. */
    private static final double JOURNEY = 3;

    /** The evidence from which on a track is an example for the others, and how many examples are kept. */
    private static final double CERTAIN = 0.6;

    private static final int EXAMPLES = 50;

    /** The independence of a track that has this share of another's clarity, and is within so many of its lengths in all of so many frames. */
    private static final double DEPENDENT = 0.3;

    private static final double FAINTER = 0.92;
    private static final double BESIDE = 1.5;
    private static final int COMPARED = 8;

    /** The frames that each sudden end of a track counts against it, unless the shot is very short. */
    private static final int MOMENT = 5;

    /** The tracks of the same size and shape count for the continuity of a track as much as so many of its own frames. */
    private static final int OF_ITS_KIND = 20;

    /** The longest tracks. */
    private final List<Fragment> longest;

    /** The tracks that plainly live. */
    private final List<Fragment> examples;

    /** How far these usually get, in their diameters. */
    private final double pace;

    private final double usualArea;
    private final int frames;

    private TrackEvidence(List<Fragment> all, int frames) {
        this.frames = frames;
        usualArea = Fragment.usualArea(all);
        longest = all.stream()
                .sorted(Comparator.comparingInt(Fragment::length).reversed())
                .limit(EXAMPLES)
                .toList();
        examples = all.stream()
                .filter(one -> Math.max(travel(one, JOURNEY), activity(one))
                                * wholeness(one)
                                * steadiness(one)
                                * permanence(one)
                        > CERTAIN)
                .sorted(Comparator.comparingInt(Fragment::length).reversed())
                .limit(EXAMPLES)
                .toList();
        pace = examples.isEmpty()
                ? 0
                : Median.of(examples.stream()
                        .mapToDouble(one -> one.course().range())
                        .toArray());
    }

    /** @param all with the mean score of their masks as their score */
    static List<Fragment> scored(List<Fragment> all, int frames) {
        TrackEvidence evidence = new TrackEvidence(all, frames);
        return all.stream()
                .map(one -> one.with(one.track().scored(evidence.score(one))))
                .toList();
    }

    private double score(Fragment one) {
        return one.track().score()
                * life(one)
                * steadiness(one)
                * continuity(one)
                * permanence(one)
                * independence(one);
    }

    private double life(Fragment one) {
        // Where all rest or drift, as sleeping mice and nuclei do, to stay in place says nothing against a track.
        double keepsPace = Math.max(Ramp.of(pace, 1.2, 0.6), travel(one, Math.max(0.5, Math.min(JOURNEY, pace))));
        double inPlace = Math.max(IF_ACTIVE * Math.max(keepsPace, activity(one)), IF_ALIKE * resemblance(one));
        return Math.max(LIFELESS, Math.max(travel(one, JOURNEY), wholeness(one) * inPlace));
    }

    private static double travel(Fragment one, double lengths) {
        return Ramp.of(one.course().range(), 0.2 * lengths, lengths);
    }

    private static double activity(Fragment one) {
        return Ramp.of(one.activity(), 0.25, 0.75);
    }

    /** What is far smaller than the others is often a piece of one, or the edge of something that was moved. */
    private double wholeness(Fragment one) {
        return Ramp.of(one.course().area() / usualArea, 0.1, 0.4);
    }

    /** It is 1 if half of the examples, or three of them, have its size, its shape and its colours. */
    private double resemblance(Fragment one) {
        double alike = examples.stream()
                .mapToDouble(other ->
                        alikeInShape(one, other) * Ramp.of(one.traits().colourDistance(other.traits()), 0.3, 0.1))
                .sum();
        return Ramp.of(alike / Math.clamp(examples.size(), 1, 5), 0.1, 0.5);
    }

    private static double alikeInShape(Fragment one, Fragment other) {
        return alike(one.course().length(), other.course().length())
                * alike(one.course().width(), other.course().width());
    }

    private static double alike(double size, double other) {
        return Ramp.of(Math.max(size, other) / Math.min(size, other), 1.5, 1.15);
    }

    private static double steadiness(Fragment one) {
        return Math.exp(-one.course().jitter());
    }

    /** Among many raindrops, a few line up by chance. So a short track is doubted if the others of its size and shape leap about. */
    private double continuity(Fragment one) {
        double own = ownContinuity(one);
        double masks = one.length();
        double continuous = own * masks;
        for (Fragment other : longest) {
            double weight = other.length() * alikeInShape(one, other);
            masks += weight;
            continuous += weight * ownContinuity(other);
        }
        double doubt = Math.max(0, own - continuous / masks);
        return own - doubt * OF_ITS_KIND / (OF_ITS_KIND + one.length());
    }

    /** An animal in a time-lapse leaps too, but keeps its size. */
    private static double ownContinuity(Fragment one) {
        return Math.max(
                Ramp.of(one.course().leaps(), 0.6, 0.3), Ramp.of(one.course().jitter(), 0.2, 0.1));
    }

    private double permanence(Fragment one) {
        List<TrackMask> masks = one.track().masks();
        double sudden = Stream.of(masks.get(0), masks.getLast())
                .filter(end -> end.frame() > 0 && end.frame() < frames - 1)
                .mapToDouble(end -> end.mask().touchesBorder() ? 0.5 : 1)
                .sum();
        // The smaller it is, the longer it has to last: crumbs and dust travel too.
        double moment = Math.min(MOMENT, frames / 15.0)
                * Math.max(1, usualArea / one.course().area());
        return one.length() / (one.length() + sudden * moment + missed(one, 2 * moment));
    }

    /** The frames in its gaps. A long one counts no more than two sudden ends, since an animal may spend most of its time in a shelter. */
    private static double missed(Fragment one, double longest) {
        if (one.length() == one.track().span().size()) {
            return 0;
        }
        double missed = 0;
        int expected = one.first();
        for (TrackMask mask : one.track().masks()) {
            missed += Math.min(longest, mask.frame() - expected);
            expected = mask.frame() + 1;
        }
        return missed;
    }

    private double independence(Fragment one) {
        return examples.stream().anyMatch(other -> accompanies(one, other)) ? DEPENDENT : 1;
    }

    private static boolean accompanies(Fragment one, Fragment other) {
        boolean weaker = one.track().score() < FAINTER * other.track().score()
                || 2 * one.course().area() < other.course().area();
        if (!weaker || other.course().range() < JOURNEY || 4 * one.length() > 3 * other.length()) {
            return false;
        }
        return Fragment.sample(one.track().masks(), COMPARED).stream()
                .allMatch(mask -> TrackMask.at(other.track().masks(), mask.frame())
                        .filter(beside -> Ellipse.of(beside.mask()).apart(Ellipse.of(mask.mask()))
                                < BESIDE * other.course().length())
                        .isPresent());
    }
}
