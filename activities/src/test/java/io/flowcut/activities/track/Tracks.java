package io.flowcut.activities.track;

import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Track;
import io.flowcut.workflows.config.MatchingConfig;
import java.util.List;
import java.util.Optional;

/** Runs the tracker on objects that are known in every frame, without optical flow. */
public final class Tracks {
    private Tracks() {}

    public static List<Track> of(List<FrameObjects> frames, TrackingRules rules, ObjectCount count) {
        MaskSpill spill = MaskSpill.temporary();
        TrackingRules counting = rules.counting(count.each());
        KeyFrameTracking tracking = new KeyFrameTracking(MatchingConfig.DEFAULT, counting, count, spill);
        VideoMotion still = new VideoMotion(null);
        frames.forEach(frame -> tracking.add(Optional.of(frame), still.next()));
        List<Track> tracks = tracking.finish(still::next);
        return counting.findsDivisions() ? Divisions.process(tracks, counting, spill, () -> {}) : tracks;
    }
}
