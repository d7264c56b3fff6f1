package io.flowcut.activities.track;

import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.Parallel;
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
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Training segments by temporal mask matching (FlowCut, arXiv 2505.13174, section 3.2): every two frames at most
 * {@code matching.maxGap} apart whose masks have at least one match. Frames come one by one, and only those that a segment
 * can still reach are kept.
 */
public final class SegmentBuilder {
    /** The frames whose segments one thread builds at a time, and the memory of their masks in a crowd. */
    private static final int BLOCK = 32;

    private static final long BLOCK_BYTES = 4 << 20;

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

    /**
     * Builds the segments of tracks on all cores, within the shots that begin at some frames. Only the frames of the view are in one.
     *
     * @param sink is called by this thread, in the order of the segments' last frames
     */
    public static void build(
            VideoTracks video, View view, List<Integer> shots, MatchingConfig config, Consumer<Segment> sink) {
        MasksByFrame<Track> masks = new MasksByFrame<>(video.tracks(), Track::masks);
        Set<Integer> cuts = new HashSet<>(shots);
        Function<Integer, List<Segment>> ofBlock = first -> {
            List<Segment> segments = new ArrayList<>();
            SegmentBuilder builder = new SegmentBuilder(config, segments::add);
            int end = Math.min(view.frames(), first + BLOCK);
            for (int frame = Math.max(0, first - config.maxGap()); frame < end; frame++) {
                if (cuts.contains(view.start(frame))) {
                    builder.cut();
                }
                FrameObjects seen =
                        new FrameObjects(frame, video.width(), video.height(), objects(masks.at(view.place(frame))));
                if (frame < first) {
                    builder.remember(seen);
                } else {
                    builder.pair(seen);
                }
            }
            return segments;
        };
        IntStream.range(0, Math.ceilDiv(view.frames(), BLOCK))
                .mapToObj(block -> block * BLOCK)
                .gather(Parallel.mapOnAllCores(BLOCK_BYTES, ofBlock))
                .forEach(segments -> segments.forEach(segment -> sink.accept(view.renumbered(segment))));
    }

    private static List<FrameObject> objects(List<MasksByFrame.Seen<Track>> masks) {
        List<FrameObject> objects = new ArrayList<>();
        for (MasksByFrame.Seen<Track> seen : masks) {
            Track track = seen.track();
            Identity identity = new Identity(0, track.id(), true);
            objects.add(new FrameObject(seen.pixels(), track.score()).with(identity, track.className(), null));
        }
        return objects;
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
        remember(masks);
    }

    private void remember(FrameObjects masks) {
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
