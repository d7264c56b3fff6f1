package io.flowcut.activities.segment.sam;

import com.google.common.primitives.Ints;
import io.flowcut.activities.objects.ColumnMask;
import io.flowcut.activities.objects.Rle;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/** Spends what is left of a budget on frames between the key frames, first where interpolation would lose most. */
final class FurtherFrames {
    /** The change of a mask, times the frames between, below which interpolation is good enough. */
    private static final double LEAST_GAIN = 0.6;

    /** An object, or several that are segmented together. */
    interface Subject {
        /** How much it changes between two frames in which it was segmented, from 0 to 1. */
        double change(int from, int to);
    }

    /** The frames between two in which a subject was segmented. */
    record Gap<S extends Subject>(S subject, int from, int to, double gain) {
        private static <S extends Subject> Gap<S> of(S subject, int from, int to) {
            return new Gap<>(subject, from, to, to - from < 2 ? 0 : (to - from - 1) * subject.change(from, to));
        }

        int middle() {
            return (from + to) / 2;
        }
    }

    private FurtherFrames() {}

    /**
     * @param together how many gaps the next round may have; 0 when the budget is spent
     * @param segment segments each subject in the middle of its gap
     */
    static <S extends Subject> void segment(
            List<S> subjects, NavigableSet<Integer> keyFrames, IntSupplier together, Consumer<List<Gap<S>>> segment) {
        PriorityQueue<Gap<S>> gaps = new PriorityQueue<>(
                Comparator.<Gap<S>>comparingDouble(Gap::gain).reversed());
        int[] keys = Ints.toArray(keyFrames);
        for (S subject : subjects) {
            for (int i = 1; i < keys.length; i++) {
                gaps.add(Gap.of(subject, keys[i - 1], keys[i]));
            }
        }
        while (true) {
            List<Gap<S>> round = new ArrayList<>();
            while (round.size() < together.getAsInt()
                    && !gaps.isEmpty()
                    && gaps.element().gain() >= LEAST_GAIN) {
                round.add(gaps.remove());
            }
            if (round.isEmpty()) {
                return;
            }
            segment.accept(round);
            for (Gap<S> gap : round) {
                gaps.add(Gap.of(gap.subject(), gap.from(), gap.middle()));
                gaps.add(Gap.of(gap.subject(), gap.middle(), gap.to()));
            }
        }
    }

    /** The change of the shape and of the place of a mask; 1 where an object comes or goes. */
    static double change(Optional<Rle> from, Optional<Rle> to) {
        if (from.isEmpty() || to.isEmpty()) {
            return from.isEmpty() && to.isEmpty() ? 0 : 1;
        }
        return 1 - (2 * ColumnMask.shapeIou(from.get(), to.get()) + from.get().iou(to.get())) / 3;
    }
}
