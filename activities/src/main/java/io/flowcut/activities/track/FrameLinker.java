package io.flowcut.activities.track;

import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.objects.HungarianAssignment;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The first step of tracking: links objects from each frame to the next. The last footprint of each owner is carried into the frame, and
 * {@link HungarianAssignment} gives it at most one of the objects there, by their {@linkplain Footprint#likeness likeness}.
 *
 * @param <T> what the caller keeps of an object that is followed; compared by its identity
 */
final class FrameLinker<T> {
    /** The likeness that a link must exceed. It is low, since the flow falls behind what is fast. */
    static final double LEAST_LIKENESS = 0.15;

    private final Reach reach;
    private final double leastLikeness;

    /** The owners that go on, with where they are or are expected. */
    private final Map<T, Seen> live = new LinkedHashMap<>();

    private int frame = -1;

    /** Whether what was seen in a frame is still looked for in a later one. */
    interface Reach {
        boolean covers(int frame, int later);
    }

    private record Seen(Footprint footprint, int frame) {}

    /**
     * An object that is linked to its owner.
     *
     * @param expected null where the owner is new
     * @param stability the likeness of the two footprints; 0 where the owner is new
     */
    record Link<T>(T owner, Footprint found, @Nullable Footprint expected, double stability) {}

    /** @param maxGap the frames after which an owner that was not seen is given up */
    FrameLinker(int maxGap) {
        this((frame, later) -> later - frame <= maxGap, LEAST_LIKENESS);
    }

    FrameLinker(Reach reach, double leastLikeness) {
        this.reach = reach;
        this.leastLikeness = leastLikeness;
    }

    /** Goes on to the next frame, with the flow as {@link Footprint#carry} takes it. */
    void advance(Optional<FlowField> forward, Optional<FlowField> back) {
        frame++;
        live.replaceAll((owner, seen) -> new Seen(seen.footprint().carry(forward, back), seen.frame()));
        live.values().removeIf(seen -> seen.footprint().area() == 0 || !reach.covers(seen.frame(), frame));
    }

    /** Those that are expected in this frame, the oldest first. */
    List<T> owners() {
        return List.copyOf(live.keySet());
    }

    Footprint expected(T owner) {
        return Objects.requireNonNull(live.get(owner)).footprint();
    }

    /**
     * By their indices, the owners of the objects that have one. Nothing is changed.
     *
     * @param allowed whether an owner may have the object with an index
     */
    Map<Integer, T> assign(List<? extends Footprint> found, BiPredicate<T, Integer> allowed) {
        List<T> owners = owners();
        double[][] cost = new double[owners.size()][found.size()];
        for (int i = 0; i < cost.length; i++) {
            T owner = owners.get(i);
            Footprint expected = expected(owner);
            Arrays.setAll(cost[i], j -> allowed.test(owner, j) ? 1 - expected.likeness(found.get(j)) : 1);
        }
        int[] partners = HungarianAssignment.solve(cost);
        Map<Integer, T> assigned = new HashMap<>();
        for (int i = 0; i < partners.length; i++) {
            if (partners[i] >= 0 && 1 - cost[i][partners[i]] > leastLikeness) {
                assigned.put(partners[i], owners.get(i));
            }
        }
        return assigned;
    }

    /** Takes the object of an owner in this frame. */
    Link<T> link(T owner, Footprint found) {
        Seen before = live.put(owner, new Seen(found, frame));
        if (before == null) {
            return new Link<>(owner, found, null, 0);
        }
        double stability = before.footprint().likeness(found);
        found.follow(before.footprint());
        return new Link<>(owner, found, before.footprint(), stability);
    }

    /** Hands the footprints to other owners. Of two that get the same one, the older stays. */
    void replaceOwners(UnaryOperator<T> successor) {
        Map<T, Seen> before = new LinkedHashMap<>(live);
        live.clear();
        before.forEach((owner, seen) -> live.putIfAbsent(successor.apply(owner), seen));
    }
}
