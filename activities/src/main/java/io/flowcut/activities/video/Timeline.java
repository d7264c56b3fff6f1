package io.flowcut.activities.video;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Makes times that rise of the time stamps of a video file. Stamps may be missing, as in the last frames of an AVI file with B-frames. They may
 * repeat, be out of place, wrap around, or start again where files were joined. All others count as they are, however unevenly they are spaced.
 */
final class Timeline {
    /** The stamp of a frame that has none. */
    private static final long NONE = Long.MIN_VALUE;

    /** MPEG's clock counts 90,000 ticks a second in 33 bits. */
    private static final double MPEG_TICK = 1.0 / 90_000;

    private static final long MPEG_WRAP = 1L << 33;

    /** A step that no stamps tell is the median of so many before it. */
    private static final int NEIGHBOURS = 9;

    /** By the identity of the stamps. Each chunk asks for times, so to go through all stamps each time would cost the square of the length. */
    private static final Cache<long[], Timeline> known =
            Caffeine.newBuilder().weakKeys().executor(Runnable::run).build();

    private final double tick;

    /** The ticks of each frame since the first; empty where the stamps give them as they are. */
    private final double[] repaired;

    private final List<String> warnings = new ArrayList<>();
    private final boolean timed;

    /** @param tick the unit of the stamps in seconds */
    static Timeline of(long[] stamps, double tick) {
        return known.get(stamps, key -> new Timeline(key, tick));
    }

    private Timeline(long[] stamps, double tick) {
        this.tick = tick;
        double[] steps = steps(stamps);
        int firstKnown = IntStream.range(0, steps.length)
                .filter(i -> !Double.isNaN(steps[i]))
                .findFirst()
                .orElse(-1);
        timed = firstKnown >= 0 || (stamps.length == 1 && stamps[0] != NONE);
        boolean asTheyAre = IntStream.range(0, steps.length).allMatch(i -> steps[i] == stamps[i + 1] - stamps[i]);
        repaired = new double[asTheyAre || !timed ? 0 : stamps.length];
        for (int i = 0; i + 1 < repaired.length; i++) {
            if (Double.isNaN(steps[i])) {
                steps[i] = i < firstKnown ? steps[firstKnown] : usualBefore(steps, i);
            }
            repaired[i + 1] = repaired[i] + steps[i];
        }
        warnOfPauses(steps);
    }

    /** The ticks from each frame to the next; NaN where the stamps do not tell. Frames without a usable stamp are spread evenly. */
    private double[] steps(long[] stamps) {
        double[] steps = new double[Math.max(0, stamps.length - 1)];
        Arrays.fill(steps, Double.NaN);
        IntStream.Builder restarts = IntStream.builder();
        int last = -1;
        for (int frame = 0; frame < stamps.length; frame++) {
            if (stamps[frame] == NONE || (last >= 0 && isOutOfPlace(stamps, last, frame))) {
                continue;
            }
            long ticks = last < 0 ? 0 : between(stamps[last], stamps[frame]);
            if (ticks > 0) {
                Arrays.fill(steps, last, frame, (double) ticks / (frame - last));
            } else if (ticks < 0) {
                restarts.add(frame);
            }
            last = frame;
        }
        int[] frames = restarts.build().toArray();
        if (frames.length > 0) {
            warnings.add("the time stamps start again at " + named(frames)
                    + ", as in joined files; the parts are treated as consecutive, without a pause");
        }
        return steps;
    }

    /** Whether a stamp repeats the last good one, or does not lie between that and the next although these two rise. */
    private boolean isOutOfPlace(long[] stamps, int last, int frame) {
        long own = between(stamps[last], stamps[frame]);
        long next =
                frame + 1 < stamps.length && stamps[frame + 1] != NONE ? between(stamps[last], stamps[frame + 1]) : 0;
        return own == 0 || (next > 0 && (own < 0 || own > next));
    }

    /** FFmpeg undoes only the first wrap of MPEG's clock, and takes a restart at an earlier time for one. */
    private long between(long earlier, long later) {
        long ticks = later - earlier;
        return tick == MPEG_TICK ? Math.floorMod(ticks + MPEG_WRAP / 2, MPEG_WRAP) - MPEG_WRAP / 2 : ticks;
    }

    private static double usualBefore(double[] steps, int end) {
        double[] some = Arrays.copyOfRange(steps, Math.max(0, end - NEIGHBOURS), end);
        Arrays.sort(some);
        return some[some.length / 2];
    }

    private void warnOfPauses(double[] steps) {
        int[] frames = IntStream.range(1, steps.length)
                .filter(i -> steps[i] * tick >= 1 && steps[i] >= Pauses.FACTOR * usualBefore(steps, i))
                .map(i -> i + 1)
                .toArray();
        if (frames.length > 0) {
            warnings.add(String.format(
                    Locale.ROOT,
                    "the time stamps skip %.1f seconds at %s, which count as elapsed time",
                    steps[frames[0] - 1] * tick,
                    named(frames)));
        }
    }

    private static String named(int[] frames) {
        return "frame " + frames[0] + (frames.length > 1 ? " (and at " + (frames.length - 1) + " more)" : "");
    }

    /** Whether the stamps tell any time. */
    boolean isTimed() {
        return timed;
    }

    /**
     * The seconds since the first frame, if {@link #isTimed}.
     *
     * @param stamps those that this was made of; it does not hold them, or the cache would never let them go
     */
    IntToDoubleFunction seconds(long[] stamps, int numerator, int denominator) {
        return frame -> (repaired.length > 0 ? repaired[frame] : stamps[frame] - stamps[0]) * numerator / denominator;
    }

    /** Where the stamps allow other times as well, a line each. */
    List<String> warnings() {
        return List.copyOf(warnings);
    }
}
