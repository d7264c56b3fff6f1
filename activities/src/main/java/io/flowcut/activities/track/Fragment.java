package io.flowcut.activities.track;

import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.flow.Median;
import io.flowcut.activities.objects.Ellipse;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A finished track that may be one individual, a part of its path, or none.
 *
 * @param activity the mean of {@link FrameObject#activity}
 */
record Fragment(Track track, Traits traits, Course course, double activity) {
    private static final int SHORTEST_REST = 20;

    Fragment(Track track, Traits traits, double activity) {
        this(track, traits, Course.of(track.masks()), activity);
    }

    /**
     * What a sample of its masks shows.
     *
     * @param area the median
     * @param length the median, along its longer axis
     * @param range the longest way between two of its places, in diameters of a disc of its area
     * @param jitter the mean change of the logarithm of its area from one mask to the next
     * @param leaps the share of its steps that are neither short for its size nor similar to the step before
     */
    record Course(double area, double length, double range, double jitter, double leaps) {
        private static final int SAMPLES = 64;

        /** A step is similar to the one before if it differs from it by less than this share of its length. */
        private static final double PREDICTED = 0.7;

        /** The squared Mahalanobis distance of two discs that lie one root of their area apart. A thin streak leaps by a far shorter step to its side. */
        private static final double APART = 4 * Math.PI;

        static Course of(List<TrackMask> masks) {
            int count = Math.min(SAMPLES, masks.size());
            List<Ellipse> places = new ArrayList<>();
            double[] areas = new double[count];
            double jitter = 0;
            double range = 0;
            int leaps = 0;
            for (int i = 0; i < count; i++) {
                int index = (int) ((masks.size() - 1L) * i / Math.max(1, count - 1));
                double before =
                        (double) masks.get(Math.max(0, index - 1)).mask().area();
                Rle mask = masks.get(index).mask();
                areas[i] = (double) mask.area();
                jitter += Math.abs(Math.log(areas[i] / before)) / Math.max(1, count - 1);
                leaps += isLeap(masks, index) ? 1 : 0;
                places.add(Ellipse.of(mask));
                range = places.stream().mapToDouble(places.get(i)::apart).reduce(range, Math::max);
            }
            double length = 4
                    * Math.sqrt(Median.of(
                            places.stream().mapToDouble(Ellipse::major).toArray()));
            return new Course(
                    Median.of(areas),
                    length,
                    range / (2 * Math.sqrt(Median.of(areas) / Math.PI)),
                    jitter,
                    (double) leaps / Math.max(1, count - 2));
        }

        private static boolean isLeap(List<TrackMask> masks, int index) {
            if (index < 2) {
                return false;
            }
            Ellipse first = Ellipse.of(masks.get(index - 2).mask());
            Ellipse second = Ellipse.of(masks.get(index - 1).mask());
            Ellipse third = Ellipse.of(masks.get(index).mask());
            double miss =
                    second.moved(second.x() - first.x(), second.y() - first.y()).apart(third);
            double step = second.apart(third);
            return second.separation(third) > APART && miss > PREDICTED * step;
        }

        /** The mean, across its longer axis. */
        double width() {
            return area / length;
        }
    }

    /** So many masks, evenly spread. */
    static List<TrackMask> sample(List<TrackMask> masks, int count) {
        return new ComputedList<>(count, i -> masks.get((int) ((long) i * masks.size() / count)));
    }

    /** The area up to which the smaller fragments hold a third of all pixels. */
    static double usualArea(List<Fragment> all) {
        double left =
                all.stream().mapToDouble(one -> one.course.area * one.length()).sum() / 3;
        for (Fragment one : all.stream()
                .sorted(Comparator.comparingDouble(any -> any.course.area))
                .toList()) {
            left -= one.course.area * one.length();
            if (left <= 0) {
                return one.course.area;
            }
        }
        return 1;
    }

    /** This fragment with another score. */
    Fragment with(Track scored) {
        return new Fragment(scored, traits, course, activity);
    }

    /** Some of its masks, by their indices. */
    Fragment part(int from, int end, MaskSpill spill) {
        if (end - from == length()) {
            return this;
        }
        MaskSpill.Builder masks = spill.builder();
        track.masks().subList(from, end).forEach(masks::add);
        return new Fragment(new Track(track.id(), track.score(), masks.build(), track.named()), traits, activity);
    }

    /**
     * Its way, and apart from that the rest at its end. The tracker may have stayed with a trace that the individual left there, such as a bare
     * patch in the bedding.
     */
    List<Fragment> wayAndRest(MaskSpill spill) {
        List<TrackMask> masks = track.masks();
        Ellipse end = Ellipse.of(masks.get(length() - 1).mask());
        int rest = length();
        while (rest > 0 && Ellipse.of(masks.get(rest - 1).mask()).apart(end) < course.length / 2) {
            rest--;
        }
        // It takes a few frames to arrive.
        while (rest > 0 && Ellipse.of(masks.get(rest).mask()).apart(end) > course.length / 8) {
            rest++;
        }
        boolean rests = travels() && rest > 0 && length() - rest >= SHORTEST_REST;
        return rests ? List.of(part(0, rest, spill), part(rest, length(), spill)) : List.of(this);
    }

    boolean travels() {
        return course.range > 1;
    }

    int first() {
        return track.span().first();
    }

    /** The number of its masks. */
    int length() {
        return track.masks().size();
    }
}
