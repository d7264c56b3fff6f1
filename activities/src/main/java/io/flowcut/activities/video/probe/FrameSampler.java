package io.flowcut.activities.video.probe;

import io.flowcut.workflows.video.LabelledFrames;
import java.util.Comparator;
import java.util.NavigableMap;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

/** Chooses so many frames a second of a range, by the time of each frame where the frame rate varies. */
record FrameSampler(LabelledFrames range, IntToDoubleFunction seconds, double fps) {
    /** The choice travels in every request about the video, so its size is bounded. Beyond so many changes of rate, it is approximate. */
    private static final int MOST_KNOTS = 256;

    /** The chosen frames between two knots, and the one among them that an even spread misses by the longest time. */
    private record Span(int from, int to, int worst, double error) {}

    /** Whether the rate of a video changed too often for the choice to be exact. */
    static boolean isApproximate(LabelledFrames labelled) {
        return labelled.knots().size() == MOST_KNOTS;
    }

    /** All frames where the rate is 0. */
    LabelledFrames process() {
        if (fps == 0) {
            return range;
        }
        double rate = Selection.rate(range, seconds);
        if (isSteady(rate)) {
            double step = Math.max(1, rate / fps);
            // 10 of 29.97 frames a second are every third.
            boolean whole = Math.abs(step - Math.rint(step)) < 0.01 * step;
            return new LabelledFrames(range.first(), range.end(), whole ? Math.rint(step) : step);
        }
        int[] chosen = byTime();
        return chosen.length == range.count() ? range : knots(chosen);
    }

    /** Whether a constant rate misplaces no frame by half of the time between two labelled ones. */
    private boolean isSteady(double rate) {
        return range.frames()
                .allMatch(frame -> Math.abs(time(frame) - (frame - range.first()) / rate) <= 0.5 / Math.min(fps, rate));
    }

    private double time(int frame) {
        return seconds.applyAsDouble(frame) - seconds.applyAsDouble(range.first());
    }

    /** The frame nearest to each time that is due. After a pause, the times start again. */
    private int[] byTime() {
        IntStream.Builder chosen = IntStream.builder();
        double period = 1 / fps;
        double due = 0;
        for (int frame = range.first(); frame < range.end(); frame++) {
            double now = time(frame);
            double toNext = frame + 1 < range.end() ? time(frame + 1) - now : 0;
            if (now + Math.min(period, toNext) / 2 >= due) {
                chosen.add(frame);
                due = now - due > period / 2 ? now + period : due + period;
            }
        }
        return chosen.build().toArray();
    }

    /** Douglas and Peucker's simplification of a line, with the worst span divided first. */
    private LabelledFrames knots(int[] chosen) {
        int last = chosen.length - 1;
        NavigableMap<Integer, Integer> knots = new TreeMap<>();
        knots.put(0, chosen[0]);
        knots.put(last, chosen[last]);
        PriorityQueue<Span> spans = new PriorityQueue<>(
                Comparator.comparingDouble(Span::error).reversed().thenComparingInt(Span::from));
        spans.add(span(chosen, 0, last));
        while (knots.size() < MOST_KNOTS && spans.element().error() > 0) {
            Span span = spans.remove();
            knots.put(span.worst(), chosen[span.worst()]);
            spans.add(span(chosen, span.from(), span.worst()));
            spans.add(span(chosen, span.worst(), span.to()));
        }
        return new LabelledFrames(range.first(), range.end(), (double) range.count() / chosen.length, knots);
    }

    private Span span(int[] chosen, int from, int to) {
        Span span = new Span(from, to, from, 0);
        for (int i = from + 1; i < to; i++) {
            int spread = chosen[from] + (int) ((long) (i - from) * (chosen[to] - chosen[from]) / (to - from));
            double error = Math.abs(time(spread) - time(chosen[i]));
            span = error > span.error() ? new Span(from, to, i, error) : span;
        }
        return span;
    }
}
