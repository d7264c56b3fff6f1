package io.flowcut.worker.review;

import io.flowcut.activities.objects.Ellipse;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.video.LabelledFrames;
import java.util.ArrayList;
import java.util.List;

/**
 * The path of a track's centroid, for the page to draw.
 *
 * @param pieces a new one begins after each gap and cut, where the object may have taken any way
 */
record Trail(int track, List<List<Point>> pieces) {
    /** The paths of a video with more masks are thinned out. */
    private static final int MOST_POINTS = 50_000;

    record Point(int frame, float x, float y) {}

    static List<Trail> of(OpenVideo video) {
        int masks =
                video.tracks().stream().mapToInt(track -> track.masks().size()).sum();
        int step = 1 + masks / MOST_POINTS;
        return video.tracks().stream().map(track -> of(video, track, step)).toList();
    }

    private static Trail of(OpenVideo video, Track track, int step) {
        LabelledFrames labelled = video.info().labelled();
        List<List<Point>> pieces = new ArrayList<>();
        int before = Integer.MIN_VALUE;
        for (TrackMask mask : track.masks()) {
            if (mask.mask().area() == 0 || !labelled.contains(mask.frame())) {
                continue;
            }
            int time = labelled.before(mask.frame());
            boolean begins = time != before + 1 || video.result().shots().contains(mask.frame());
            if (begins) {
                pieces.add(new ArrayList<>());
            }
            if (begins || time % step == 0) {
                Ellipse shape = Ellipse.of(mask.mask());
                pieces.getLast().add(new Point(mask.frame(), (float) shape.x(), (float) shape.y()));
            }
            before = time;
        }
        return new Trail(track.id(), pieces);
    }
}
