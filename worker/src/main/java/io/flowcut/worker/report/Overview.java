package io.flowcut.worker.report;

import io.flowcut.activities.objects.Ellipse;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.video.FrameClock;
import io.flowcut.workflows.video.LabelledFrames;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.stream.IntStream;

/**
 * What happened in a video, in a size that does not grow with it: the paths of its tracks, and the number of its objects over time.
 *
 * @param step the paths go through one mask in so many
 * @param timed whether the video tells the seconds of its frames
 */
record Overview(List<TrackPath> paths, int step, List<Count> counts, boolean timed) {
    /** The points of a video's paths, and those of all videos of a page. */
    private static final int POINTS = 20_000;

    private static final int POINTS_OF_PAGE = 100_000;

    /** Paths have whole coordinates, on a frame that is this wide. */
    private static final double WIDTH = 2000;

    /** Frames without a mask that a path goes on through. */
    private static final int BRIDGED = 2;

    /** @param pieces x and y in turn, from one gap to the next */
    record TrackPath(int id, List<int[]> pieces) {}

    /** The objects in some labelled frames, of which the first is named. */
    record Count(int frame, float seconds, int least, float mean, int most) {}

    /**
     * @param drawn the tracks that get a path; all are counted
     * @param videos how many share the page
     */
    static Overview of(List<Track> all, List<Track> drawn, LabelledFrames labelled, FrameClock clock, int videos) {
        int points = Math.min(POINTS, POINTS_OF_PAGE / videos);
        long masks = drawn.stream().mapToLong(track -> track.masks().size()).sum();
        int step = (int) Math.max(1, (masks + points - 1) / points);
        return new Overview(
                drawn.stream().map(track -> path(track, labelled, step)).toList(),
                step,
                counts(all, labelled, clock, Math.min(400, points / 4)),
                clock.isKnown());
    }

    private static TrackPath path(Track track, LabelledFrames labelled, int step) {
        List<IntStream.Builder> pieces = new ArrayList<>();
        int last = track.masks().size() - 1;
        int missed = 0;
        for (int i = 0; i < last + step; i += step) {
            TrackMask mask = track.masks().get(Math.min(i, last));
            if (mask.mask().area() > 0) {
                int missing = labelled.before(mask.frame()) - Math.min(i, last);
                if (pieces.isEmpty() || missing - missed > BRIDGED * step) {
                    pieces.add(IntStream.builder());
                }
                missed = missing;
                double scale = WIDTH / mask.mask().width();
                Ellipse centre = Ellipse.of(mask.mask()).scaled(scale, scale);
                pieces.getLast().add((int) centre.x()).add((int) centre.y());
            }
        }
        return new TrackPath(
                track.id(),
                pieces.stream().map(piece -> piece.build().toArray()).toList());
    }

    private static List<Count> counts(List<Track> tracks, LabelledFrames labelled, FrameClock clock, int most) {
        int[] objects = new int[labelled.count()];
        tracks.stream()
                .flatMap(track -> track.masks().stream())
                .filter(mask -> mask.mask().area() > 0 && labelled.contains(mask.frame()))
                .forEach(mask -> objects[labelled.before(mask.frame())]++);
        int step = (objects.length + most - 1) / most;
        List<Count> counts = new ArrayList<>();
        for (int from = 0; from < objects.length; from += step) {
            IntSummaryStatistics seen = Arrays.stream(objects, from, Math.min(objects.length, from + step))
                    .summaryStatistics();
            int frame = labelled.frame(from);
            counts.add(new Count(
                    frame, (float) clock.seconds(frame), seen.getMin(), (float) seen.getAverage(), seen.getMax()));
        }
        return counts;
    }
}
