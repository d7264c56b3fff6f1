package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.Plane;
import io.flowcut.activities.objects.Ellipse;
import io.flowcut.activities.track.Blob;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Measures whether the pixels of an object change, as those of a resting animal or a cell do, and those of a stone do not. Not thread-safe. */
final class PixelActivity {
    /** Frames are compared that lie so far apart. */
    private static final int LAG = 3;

    /** About so many pixels of a blob are compared. */
    private static final int PIXELS = 64;

    /** The change of what plainly stirs, relative to its contrast. */
    private static final double PLAINLY = 0.07;

    /** The largest factor by which light changes within a few frames. */
    private static final double FLICKER = 1.25;

    private final List<Seen> recent = new ArrayList<>();
    private final Levels levels;

    /** The noise of the levels is that of the largest difference of so many channels. */
    private int channels = 1;

    private record Seen(Plane frame, Pose pose) {
        /** What it shows at some pixels of a blob, which was found in another pose. */
        double[] values(Blob blob, Pose found) {
            Pose back = found.inverse();
            double[] values = new double[Math.min(PIXELS, blob.area())];
            for (int i = 0; i < values.length; i++) {
                int pixel = i * blob.area() / values.length;
                values[i] = at(back.x(blob.x(pixel), blob.y(pixel)), back.y(blob.x(pixel), blob.y(pixel)));
            }
            return values;
        }

        /** The mean of 3 x 3 pixels around a place of the background. */
        double at(double x, double y) {
            double sum = 0;
            for (int down = -1; down <= 1; down++) {
                for (int across = -1; across <= 1; across++) {
                    sum += frame.between(pose.x(x, y) + across, pose.y(x, y) + down);
                }
            }
            return sum / 9;
        }
    }

    PixelActivity(Levels levels) {
        this.levels = levels;
    }

    void add(Subtraction.Compared next) {
        channels = next.frame().channels();
        recent.add(new Seen(next.frame().green(), next.pose()));
        if (recent.size() > 2 * LAG + 1) {
            recent.remove(0);
        }
    }

    /** From 0 to 1, for a candidate of the last frame. It must have changed twice in a row, unlike a stone that is pushed. */
    double of(Candidate candidate) {
        Seen now = recent.getLast();
        double[] middle = recent.get(recent.size() / 2).values(candidate.blob(), now.pose);
        double variance = Math.min(
                change(recent.get(0).values(candidate.blob(), now.pose), middle),
                change(middle, now.values(candidate.blob(), now.pose)));
        FrameSize size = new FrameSize(now.frame.width(), now.frame.height());
        Ellipse place = candidate.blob().ellipse();
        double noise =
                levels.noise().at(place.x(), place.y(), size) * (2 * levels.smoothing() + 1) / 3 / Math.sqrt(channels);
        // Both frames have noise, and objects have more than the ground.
        return Math.min(1, Math.sqrt(Math.max(0, variance - 4 * noise * noise)) / (PLAINLY * candidate.contrast()));
    }

    /** The mean square of what a change of light does not explain. */
    private static double change(double[] before, double[] after) {
        double ratio = (Arrays.stream(after).sum() + 1) / (Arrays.stream(before).sum() + 1);
        double gain = Math.max(1 / FLICKER, Math.min(FLICKER, ratio));
        double squares = 0;
        for (int i = 0; i < before.length; i++) {
            squares += (after[i] - gain * before[i]) * (after[i] - gain * before[i]);
        }
        return squares / before.length;
    }
}
