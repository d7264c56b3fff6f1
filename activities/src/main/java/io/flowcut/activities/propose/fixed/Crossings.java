package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.objects.Ellipse;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Checks by appearance who is who after two objects have overlapped. Motion has decided that once, and is the surer the further their centres
 * stayed apart. Where the frames that follow say otherwise more surely, the fragments exchange their ends.
 */
final class Crossings {
    /** Objects overlap while the centre of one is within this squared Mahalanobis distance of the other. Side by side they have 16. */
    private static final double OVERLAP = 9;

    /** The logarithm of the odds that motion is right when the centres have met. */
    private static final double MOTION = 1;

    /** A decision with a smaller logarithm of its odds is doubtful. */
    private static final double SURE = 3;

    private Crossings() {}

    /** @param before the appearance of a fragment's individual before these frames */
    static void resolve(List<Fragment> fragments, int frames, Function<Fragment, Appearance> before) {
        for (int frame = 0; frame < frames; frame++) {
            int now = frame;
            List<Fragment> touching = fragments.stream()
                    .filter(one -> one.sightings.containsKey(now)
                            && !one.sightings.get(now).alone())
                    .toList();
            for (int i = 0; i < touching.size(); i++) {
                for (Fragment other : touching.subList(0, i)) {
                    if (distance(touching.get(i), other, frame) < OVERLAP
                            && distance(touching.get(i), other, frame + 1) >= OVERLAP) {
                        decide(touching.get(i), other, frame, before);
                    }
                }
            }
        }
    }

    private static double distance(Fragment one, Fragment other, int frame) {
        Sighting first = one.sightings.get(frame);
        Sighting second = other.sightings.get(frame);
        if (first == null || second == null || first.blob() != second.blob()) {
            return Double.POSITIVE_INFINITY;
        }
        Ellipse a = first.body().ellipse();
        Ellipse b = second.body().ellipse();
        return Math.min(a.distance(b.x(), b.y()), b.distance(a.x(), a.y()));
    }

    /** @param end the last frame of the overlap */
    private static void decide(Fragment one, Fragment other, int end, Function<Fragment, Appearance> before) {
        int nearest = end;
        for (int frame = end; distance(one, other, frame) < OVERLAP; frame--) {
            nearest = distance(one, other, frame) < distance(one, other, nearest) ? frame : nearest;
        }
        Appearance first = before.apply(one).with(one.sightings.headMap(nearest).values());
        Appearance second =
                before.apply(other).with(other.sightings.headMap(nearest).values());
        Appearance firstAfter = after(one, end);
        Appearance secondAfter = after(other, end);
        double odds = MOTION + distance(one, other, nearest);
        if (Stream.of(first, second, firstAfter, secondAfter).allMatch(known -> known.frames() > 0)) {
            odds += first.distance(secondAfter)
                    + second.distance(firstAfter)
                    - first.distance(firstAfter)
                    - second.distance(secondAfter);
        }
        if (odds < 0) {
            Map<Integer, Sighting> ends = new TreeMap<>(one.sightings.tailMap(nearest));
            one.sightings.tailMap(nearest).clear();
            one.sightings.putAll(other.sightings.tailMap(nearest));
            other.sightings.tailMap(nearest).clear();
            other.sightings.putAll(ends);
        }
        if (Math.abs(odds) < SURE) {
            one.doubtful.add(nearest);
            other.doubtful.add(nearest);
        }
    }

    /** The appearance in the next run of frames in which an object is alone. */
    private static Appearance after(Fragment fragment, int frame) {
        return Appearance.NONE.with(fragment.sightings.tailMap(frame, false).values().stream()
                .dropWhile(seen -> !seen.alone())
                .takeWhile(Sighting::alone)
                .toList());
    }
}
