package io.flowcut.activities.track;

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

    /** Whether the masks are those of finished tracks. Others are matched as in the paper, on which workers of all releases agree. */
    private final boolean tracked;
    /** The last frames, the latest first. */
    private final Deque<FrameObjects> window = new ArrayDeque<>();

    /**
     * @param sink receives the segments, ordered by their last frame
     */
    public SegmentBuilder(MatchingConfig config, Consumer<Segment> sink) {
        this(config, sink, false);
    }

    private SegmentBuilder(MatchingConfig config, Consumer<Segment> sink, boolean tracked) {
        this.tracked = tracked;
        this.maxGap = config.maxGap();
        this.sink = sink;
        matcher = new MaskMatcher(config.minIou());
    }

    /**
     * Builds the segments of tracks; only the frames of the view are in one.
     *
     * @param shots the first frame of each shot
     * @return masks over all frames
     */
    public static int build(
            VideoTracks video, View view, List<Integer> shots, MatchingConfig config, Consumer<Segment> sink) {
        SegmentBuilder builder = new SegmentBuilder(config, segment -> sink.accept(view.renumbered(segment)), true);
        MasksByFrame<Track> masks = new MasksByFrame<>(video.tracks(), Track::masks);
        Set<Integer> cuts = new HashSet<>(shots);
        for (int distinct = 0; distinct < view.frames(); distinct++) {
            if (cuts.contains(view.start(distinct))) {
                builder.cut();
            }
            List<FrameObject> inFrame = ofTracks(masks, view.place(distinct));
            builder.add(new FrameObjects(distinct, video.width(), video.height(), inFrame));
        }
        return video.tracks().stream().mapToInt(track -> track.masks().size()).sum();
    }

    /** The masks that tracks have in a frame, each with the identity, the score and the class of its track. */
    private static List<FrameObject> ofTracks(MasksByFrame<Track> masks, int frame) {
        return masks.at(frame).stream()
                .map(seen -> new FrameObject(seen.mask().mask(), seen.track().score())
                        .with(
                                new Identity(0, seen.track().id(), true),
                                seen.track().className(),
                                null))
                .toList();
    }

    /**
     * Takes the next frame of the video.
     *
     * @param masks frames must come in order without holes
     */
    public void add(FrameObjects masks) {
        if (!window.isEmpty() && window.getFirst().frame() + 1 != masks.frame()) {
            throw new IllegalArgumentException("frame " + masks.frame() + " is not the next one");
        }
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
        int[] partners = tracked
                ? matcher.matchObjects(earlier, later)
                : matcher.match(MaskMatcher.masks(earlier), MaskMatcher.masks(later));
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
