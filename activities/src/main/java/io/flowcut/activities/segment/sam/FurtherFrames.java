package io.flowcut.activities.segment.sam;

import com.google.common.primitives.Ints;
import io.flowcut.activities.objects.BoxedMask;
import io.flowcut.activities.objects.Rle;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;

/** Spends what is left of a budget on frames between the key frames, first where interpolation would lose most. */
final class FurtherFrames {
    /** The change of a mask, times the frames between, below which interpolation is good enough. */
    private static final double LEAST_GAIN = 0.6;

    /** An object, or several that are segmented together. */
    interface Subject {
        /** How much it changes between two frames in which it was segmented, from 0 to 1. */
        double change(int from, int to);

        void segmentBetween(int from, int frame, int to);
    }

    private record Gap(Subject subject, int from, int to, double gain) {
        static Gap of(Subject subject, int from, int to) {
            return new Gap(subject, from, to, to - from < 2 ? 0 : (to - from - 1) * subject.change(from, to));
        }
    }

    private FurtherFrames() {}

    static void segment(List<? extends Subject> subjects, NavigableSet<Integer> keyFrames, BooleanSupplier spent) {
        PriorityQueue<Gap> gaps =
                new PriorityQueue<>(Comparator.comparingDouble(Gap::gain).reversed());
        int[] keys = Ints.toArray(keyFrames);
        for (Subject subject : subjects) {
            for (int i = 1; i < keys.length; i++) {
                gaps.add(Gap.of(subject, keys[i - 1], keys[i]));
            }
        }
        while (!gaps.isEmpty() && gaps.element().gain() >= LEAST_GAIN && !spent.getAsBoolean()) {
            Gap gap = gaps.remove();
            int middle = (gap.from() + gap.to()) / 2;
            gap.subject().segmentBetween(gap.from(), middle, gap.to());
            gaps.add(Gap.of(gap.subject(), gap.from(), middle));
            gaps.add(Gap.of(gap.subject(), middle, gap.to()));
        }
    }

    /** The change of the shape and of the place of a mask; 1 where an object comes or goes. */
    static double change(Optional<Rle> from, Optional<Rle> to) {
        if (from.isEmpty() || to.isEmpty()) {
            return from.isEmpty() && to.isEmpty() ? 0 : 1;
        }
        return 1 - (2 * BoxedMask.shapeIou(from.get(), to.get()) + from.get().iou(to.get())) / 3;
    }
}
