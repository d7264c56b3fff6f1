package io.flowcut.activities.video.probe;

import java.util.Arrays;
import java.util.OptionalLong;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

/**
 * A SMPTE timecode, as video editors write it. It numbers frames instead of measuring time: at 29.97 frames per second, each of its seconds has 30 frames.
 *
 * @param dropFrame whether frame numbers are skipped to keep up with the clock, which a semicolon shows
 */
record Timecode(int minutes, int seconds, int frames, boolean dropFrame) {
    /** The share by which a frame rate may differ from a whole number. */
    private static final double RATE_TOLERANCE = 0.01;

    static Timecode parse(String text) {
        int[] parts =
                Arrays.stream(text.split("[:;]")).mapToInt(Integer::parseInt).toArray();
        return new Timecode(60 * parts[0] + parts[1], parts[2], parts[3], text.contains(";"));
    }

    /** The number of its frame, from 0. Empty if the video's frame rate varies, or has no such timecode. */
    OptionalLong frameIn(int length, IntToDoubleFunction times) {
        double step = length < 2 ? 0 : times.applyAsDouble(length - 1) / (length - 1);
        long rate = step > 0 ? Math.round(1 / step) : 0;
        boolean constant = Math.abs(rate * step - 1) < RATE_TOLERANCE
                && IntStream.range(0, length)
                        .allMatch(frame -> Math.abs(times.applyAsDouble(frame) - frame * step) < step);
        if (!constant || frames >= rate || (dropFrame && rate % 30 != 0)) {
            return OptionalLong.empty();
        }
        // Two of every 30 numbers in a second are skipped at the start of each minute, except every tenth minute.
        long skipped = dropFrame ? rate / 15 * (minutes - minutes / 10) : 0;
        return OptionalLong.of((60L * minutes + seconds) * rate + frames - skipped);
    }
}
