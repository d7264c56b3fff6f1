package io.flowcut.activities.image;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * When the frames of a time-lapse were taken. The time stamps of its planes win over its interval, which is only what the microscope was asked for.
 *
 * @param interval the mean seconds from one frame to the next; 0 where nothing says
 * @param seconds of each frame since the first; none where the frames are evenly spaced
 */
public record FrameTimes(double interval, double[] seconds, Optional<String> warning) {
    /** The share by which the stamps may differ from the stated interval without a warning. */
    private static final double TOLERATED = 0.1;

    /**
     * @param frames at least one; a stack may lack some between them
     * @param stamps the seconds of all planes that have a time stamp
     * @param stated the interval in the metadata, or 0
     */
    public static FrameTimes of(
            List<TiffStack.Position> frames, Map<TiffStack.Position, Double> stamps, double stated) {
        // Some programs stamp only the first plane of each time.
        double[] stamped = frames.stream()
                .mapToDouble(frame -> stamps.getOrDefault(
                        frame, stamps.getOrDefault(new TiffStack.Position(0, 0, frame.frame()), Double.NaN)))
                .toArray();
        int last = stamped.length - 1;
        if (last > 0 && IntStream.range(0, last).allMatch(i -> stamped[i] < stamped[i + 1])) {
            double real = (stamped[last] - stamped[0])
                    / (frames.get(last).frame() - frames.get(0).frame());
            String differs = String.format(
                    Locale.ROOT,
                    "its planes were taken %.4g s apart, although its interval is %.4g s; the times of the planes are used",
                    real,
                    stated);
            boolean agrees = stated == 0 || Math.abs(real - stated) <= TOLERATED * stated;
            return of(stamped, agrees ? Optional.empty() : Optional.of(differs));
        }
        boolean some =
                Arrays.stream(stamped).filter(Double::isFinite).distinct().count() > 1;
        Optional<String> warning = Optional.of(
                        "the time stamps of its planes are not used, since some are missing or do not rise")
                .filter(any -> some);
        if (stated == 0 || frames.get(last).frame() - frames.get(0).frame() == last) {
            return new FrameTimes(stated, new double[0], warning);
        }
        return of(frames.stream().mapToDouble(frame -> frame.frame() * stated).toArray(), warning);
    }

    private static FrameTimes of(double[] times, Optional<String> warning) {
        double[] seconds = Arrays.stream(times).map(time -> time - times[0]).toArray();
        double mean = seconds[seconds.length - 1] / (seconds.length - 1);
        boolean even = IntStream.range(0, seconds.length).allMatch(i -> Math.abs(seconds[i] - i * mean) < 1e-6 * mean);
        return new FrameTimes(mean, even ? new double[0] : seconds, warning);
    }
}
