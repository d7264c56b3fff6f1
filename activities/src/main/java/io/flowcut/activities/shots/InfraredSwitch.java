package io.flowcut.activities.shots;

import io.flowcut.activities.flow.Median;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** A camera's switch from colour to infrared, or back. All colours change at once, as in a cut, but the scene and its objects stay. */
public final class InfraredSwitch {
    /** The median chroma, in units of Lab, up to which a frame is grey. Compression leaves a little. */
    private static final double GREY = 1.5;

    /** The agreement of their edges from which two frames show the same scene. Unrelated ones have about 0, and equal ones 1. */
    private static final double SAME_EDGES = 0.4;

    /** Frames between the samples of a search. A camera keeps its mode for minutes at least. */
    private static final int SAMPLED_EVERY = 2000;

    private InfraredSwitch() {}

    /** Whether one lies between two frames that are close in time. */
    static boolean isBetween(FrameTokens before, FrameTokens after) {
        return isGrey(before) != isGrey(after) && edgeAgreement(before, after) > SAME_EDGES;
    }

    /**
     * Divides some frames at each switch. It reads a few samples, and bisects between those of which only one is grey.
     *
     * @param read gives a frame of the video
     */
    public static List<FrameRange> divide(FrameRange frames, IntFunction<RgbImage> read) {
        IntFunction<FrameTokens> colours = frame -> TokensStep.coloursOf(read.apply(frame));
        List<FrameRange> periods = new ArrayList<>();
        int start = frames.first();
        FrameTokens sample = colours.apply(start);
        for (int from = start; from < frames.end() - 1; from += SAMPLED_EVERY) {
            int low = from;
            int high = Math.min(frames.end() - 1, from + SAMPLED_EVERY);
            FrameTokens before = sample;
            sample = colours.apply(high);
            FrameTokens after = sample;
            while (isGrey(before) != isGrey(after) && high - low > 1) {
                int middle = (low + high) >>> 1;
                FrameTokens between = colours.apply(middle);
                if (isGrey(between) == isGrey(before)) {
                    low = middle;
                    before = between;
                } else {
                    high = middle;
                    after = between;
                }
            }
            // Colours that fade at dusk cross the limit too, but not in one step.
            if (isBetween(before, after) && Math.abs(chroma(before) - chroma(after)) > GREY) {
                periods.add(new FrameRange(start, high));
                start = high;
            }
        }
        periods.add(new FrameRange(start, frames.end()));
        return periods;
    }

    private static boolean isGrey(FrameTokens frame) {
        return chroma(frame) <= GREY;
    }

    /** A median, so that a coloured object or a caption does not count. */
    private static double chroma(FrameTokens frame) {
        float[] colours = frame.colours();
        return Median.of(IntStream.range(0, frame.rows() * frame.columns())
                .mapToDouble(
                        i -> Math.hypot(colours[FrameTokens.CHANNELS * i + 1], colours[FrameTokens.CHANNELS * i + 2]))
                .toArray());
    }

    /** The weighted mean cosine of twice the angle between their gradients. It ignores the sign, since leaves are dark in colour and light in infrared. */
    private static double edgeAgreement(FrameTokens one, FrameTokens other) {
        double sum = 0;
        double weights = 0;
        for (int row = 1; row < one.rows() - 1; row++) {
            for (int column = 1; column < one.columns() - 1; column++) {
                int token = row * one.columns() + column;
                double[] first = gradient(one, token);
                double[] second = gradient(other, token);
                double weight = Math.hypot(first[0], first[1]) * Math.hypot(second[0], second[1]);
                sum += weight * Math.cos(2 * (Math.atan2(first[1], first[0]) - Math.atan2(second[1], second[0])));
                weights += weight;
            }
        }
        return weights == 0 ? 0 : sum / weights;
    }

    private static double[] gradient(FrameTokens frame, int token) {
        float[] colours = frame.colours();
        int at = FrameTokens.CHANNELS * token;
        int row = FrameTokens.CHANNELS * frame.columns();
        return new double[] {
            colours[at + FrameTokens.CHANNELS] - colours[at - FrameTokens.CHANNELS],
            colours[at + row] - colours[at - row]
        };
    }
}
