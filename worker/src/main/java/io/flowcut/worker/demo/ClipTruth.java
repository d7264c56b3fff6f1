package io.flowcut.worker.demo;

import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.track.SegmentBuilder;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.workflows.config.MatchingConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The true tracks and segments of a generated clip; takes its frames in order. */
final class ClipTruth {

    private final DemoClip.Options options;
    private final SegmentBuilder segments;
    private final SortedMap<Integer, List<TrackMask>> objects = new TreeMap<>();
    private int frames;
    private int masks;

    /** @param sink receives the segments, as those of a label output */
    ClipTruth(DemoClip.Options options, MatchingConfig matching, Consumer<Segment> sink) {
        this.options = options;
        segments = new SegmentBuilder(matching, sink);
    }

    /** Takes the labels of the next frame. */
    void add(byte[] labels) {
        List<FrameObject> inFrame = new ArrayList<>();
        new LabelMap(options.width(), options.height(), labels).objects().forEach((label, mask) -> {
            objects.computeIfAbsent(label, first -> new ArrayList<>()).add(new TrackMask(frames, mask, 1));
            inFrame.add(new FrameObject(mask, 1));
        });
        masks += inFrame.size();
        segments.add(new FrameObjects(frames, options.width(), options.height(), inFrame));
        frames++;
    }

    /** Masks of all frames so far. */
    int masks() {
        return masks;
    }

    /** The tracks of all objects that were seen. */
    VideoTracks tracks(String videoId) {
        List<Track> tracks = new ArrayList<>();
        objects.forEach((label, seen) -> tracks.add(new Track(label, 1, seen)));
        return new VideoTracks(videoId, frames, options.width(), options.height(), tracks);
    }
}
