package io.flowcut.activities.doubts;

import io.flowcut.activities.objects.Ellipse;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Scores;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.video.Box;
import java.util.stream.IntStream;

/**
 * What the checks need of a track. Time counts frames of the view, so that repeated and idle frames make no track look long or still.
 *
 * @param frames those of the view in which it has a mask, ascending
 * @param jumps how often its area changes abruptly from one mask to the next
 * @param unmoved how many of its masks have the place and the area of its middle one
 * @param endsExplained whether it comes from a division, or begins and ends at the border of the view or with the video
 * @param small whether its middle mask has less than half a percent of the view
 */
record TrackSummary(int[] frames, double score, int jumps, int unmoved, boolean endsExplained, boolean small) {
    /** The ratio of two successive areas from which the change is abrupt. */
    private static final double JUMP = 1.3;

    /** Share of an object's size by which noise moves its mask. Sleeping animals and slow cells move by more. */
    private static final double JITTER = 0.02;

    static TrackSummary of(Track track, View view) {
        Rle middle = track.masks().get(track.masks().size() / 2).mask();
        Ellipse place = Ellipse.of(middle);
        double jitter = JITTER * Math.sqrt((double) middle.area());
        IntStream.Builder frames = IntStream.builder();
        int previousFrame = -1;
        long previousArea = 0;
        int jumps = 0;
        int unmoved = 0;
        for (TrackMask mask : track.masks()) {
            long area = mask.mask().area();
            int frame = view.at(mask.frame());
            // A person's track may reach beyond the labelled range.
            if (area == 0 || frame == previousFrame || !view.labelled().contains(mask.frame())) {
                continue;
            }
            frames.add(frame);
            if (previousArea > 0 && differ(area, previousArea)) {
                jumps++;
            }
            if (!differ(area, middle.area()) && Ellipse.of(mask.mask()).apart(place) <= jitter) {
                unmoved++;
            }
            previousFrame = frame;
            previousArea = area;
        }
        boolean passesThrough =
                isAtEdge(track.masks().get(0), view) && isAtEdge(track.masks().getLast(), view);
        return new TrackSummary(
                frames.build().toArray(),
                track.score(),
                jumps,
                unmoved,
                passesThrough || track.parent() != 0,
                200 * middle.area() < view.region().area());
    }

    private static boolean differ(long area, long other) {
        return Math.max(area, other) > JUMP * Math.min(area, other);
    }

    private static boolean isAtEdge(TrackMask mask, View view) {
        int frame = view.at(mask.frame());
        Box around = mask.mask().box().grown(2, 2);
        return frame == 0
                || frame == view.frames() - 1
                || !around.within(view.region()).equals(around);
    }

    int length() {
        return frames.length;
    }

    /** Tracks that a person gave or checked have the score 1. */
    boolean isChecked() {
        return Scores.isChecked(score);
    }
}
