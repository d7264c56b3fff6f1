package io.flowcut.activities.track;

import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.Identity;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.config.MatchingConfig;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Training segments by temporal mask matching (FlowCut, arXiv 2505.13174, section 3.2): every two frames at most
 * {@code matching.maxGap} apart whose masks have at least one match. Frames come one by one, and only those that a segment
 * can still reach are kept.
 */
public final class SegmentBuilder {
    private final int maxGap;
    private final Consumer<Segment> sink;
    private final MaskMatcher matcher;

    /** The last frames, the latest first. */
    private final Deque<FrameObjects> window = new ArrayDeque<>();

    /** @param sink receives the segments, ordered by their last frame */
    public SegmentBuilder(MatchingConfig config, Consumer<Segment> sink) {
        this.maxGap = config.maxGap();
        this.sink = sink;
        matcher = new MaskMatcher(config.minIou());
    }

    /** Builds the segments of tracks, within the shots that begin at some frames. Only the frames of the view are in one. */
    public static void build(
            VideoTracks video, View view, List<Integer> shots, MatchingConfig config, Consumer<Segment> sink) {
        SegmentBuilder builder = new SegmentBuilder(config, segment -> sink.accept(view.renumbered(segment)));
        MasksByFrame<Track> masks = new MasksByFrame<>(video.tracks(), Track::masks);
        Set<Integer> cuts = new HashSet<>(shots);
        for (int distinct = 0; distinct < view.frames(); distinct++) {
            if (cuts.contains(view.start(distinct))) {
                builder.cut();
            }
            List<FrameObject> objects = new ArrayList<>();
            for (MasksByFrame.Seen<Track> seen : masks.at(view.place(distinct))) {
                Track track = seen.track();
                Identity identity = new Identity(0, track.id(), true);
                objects.add(new FrameObject(seen.pixels(), track.score()).with(identity, track.className(), null));
            }
            builder.pair(new FrameObjects(distinct, video.width(), video.height(), objects));
        }
    }

    /** Takes the next frame of the video. Identities do not count here: masks are matched as in the paper, on which workers of all releases agree. */
    public void add(FrameObjects masks) {
        if (!window.isEmpty() && window.getFirst().frame() + 1 != masks.frame()) {
            throw new IllegalArgumentException("frame " + masks.frame() + " is not the next one");
        }
        List<FrameObject> anonymous = ComputedList.of(masks.objects(), one -> one.with(null, one.category(), null));
        pair(new FrameObjects(masks.frame(), masks.width(), masks.height(), anonymous));
    }

    private void pair(FrameObjects masks) {
        for (FrameObjects earlier : window) {
            List<Segment.SegmentObject> objects = objects(earlier.objects(), masks.objects());
            if (!objects.isEmpty()) {
                sink.accept(new Segment(List.of(earlier.frame(), masks.frame()), objects));
            }
        }
        window.addFirst(masks);
        if (window.size() > maxGap) {
            window.removeLast();
        }
    }

    /** Begins a new shot, over which no segment reaches. */
    public void cut() {
        window.clear();
    }

    private List<Segment.SegmentObject> objects(List<FrameObject> earlier, List<FrameObject> later) {
        int[] partners = matcher.match(earlier, later);
        List<Segment.SegmentObject> objects = new ArrayList<>();
        for (int i = 0; i < partners.length; i++) {
            if (partners[i] != MaskMatcher.NONE) {
                FrameObject first = earlier.get(i);
                FrameObject second = later.get(partners[i]);
                objects.add(new Segment.SegmentObject(
                        (first.score() + second.score()) / 2, List.of(first.mask(), second.mask()), first.category()));
            }
        }
        return objects;
    }
}
