package io.flowcut.activities.propose.crowd;

import io.flowcut.activities.base.step.ChunkedRecords;
import io.flowcut.activities.flow.CoarseFlow.Motion;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.Plane;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.BoxedMask;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.propose.crowd.SmallMovers.Neighbour;
import io.flowcut.activities.shots.FrameTokens;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.track.FlowPath;
import io.flowcut.activities.track.VideoMotion;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.IntToDoubleFunction;

/**
 * The cheap signs of objects in a part of a video: the masks of motion, regions of objectness, and {@link SmallMovers}. Frames count from the first of
 * the part, and masks have the size of its images. Not thread-safe.
 */
final class Candidates implements AutoCloseable {
    /** The objectness, in percent, that all tokens of a region exceed, and that some do. */
    private static final int RIM = 40;

    private static final int SEED = 50;

    private static final int MOST_REGIONS = 32;

    private final FrameRange part;
    private final FrameSize size;
    private final double rate;
    private final List<List<FrameObject>> moving;
    private final List<Motion> motion = new ArrayList<>();
    private final NavigableMap<Integer, Plane> objectness = new TreeMap<>();
    private final FrameSource source;
    /** The images of the last call, which the next one shares. Going back in a video file would decode it again. */
    private final Map<Integer, RgbImage> recent = new HashMap<>();

    /** @param moving what motion found in each frame, on its own grid */
    Candidates(Host host, VideoKeys keys, FrameRange part, List<List<FrameObject>> moving) {
        this.part = part;
        this.moving = moving;
        size = WorkingFrames.size(keys.video().width(), keys.video().height());
        IntToDoubleFunction seconds = VideoIndex.seconds(keys.video(), host.store());
        double duration = seconds.applyAsDouble(part.end() - 1) - seconds.applyAsDouble(part.first());
        rate = duration > 0 ? (part.size() - 1) / duration : 0;
        try (VideoMotion motions = new VideoMotion(keys.records(host.store(), part.first(), keys::coarseFlow));
                ChunkedRecords records = keys.records(host.store(), part.first(), keys::tokens)) {
            for (int frame = 0; frame < part.size(); frame++) {
                motion.add(motions.next());
                FrameTokens tokens = FrameTokens.decode(records.next());
                if (tokens.objectness().length > 0) {
                    objectness.put(frame, inPercent(tokens));
                }
            }
        }
        source = host.videos().apply(keys.video());
    }

    private static Plane inPercent(FrameTokens tokens) {
        Plane plane = Plane.empty(tokens.columns(), tokens.rows());
        for (int i = 0; i < plane.values().length; i++) {
            plane.values()[i] = (byte) Math.round(100 * tokens.objectness()[i]);
        }
        return plane;
    }

    FrameSize size() {
        return size;
    }

    int frames() {
        return part.size();
    }

    /** The frames that pass in so many seconds, within bounds. */
    int framesIn(double seconds, int least, int most) {
        return (int) Math.max(least, Math.min(most, Math.round(seconds * rate)));
    }

    /** The nearest frame whose objectness is known; the frame itself where there is none. */
    int nearestWithObjectness(int frame) {
        return objectness.keySet().stream()
                .min(Comparator.comparingInt(known -> Math.abs(known - frame)))
                .orElse(frame);
    }

    /** @param gap the frames to each side over which small movers are seen to move */
    FrameCandidates at(int frame, int gap) {
        int before = Math.max(0, frame - gap);
        int after = Math.min(frames() - 1, frame + gap);
        recent.keySet().removeIf(known -> known < before || known > after);
        List<Neighbour> neighbours = new ArrayList<>();
        FlowPath.chain(motion.subList(before + 1, frame + 1).reversed(), FlowPair::backward)
                .ifPresent(flow -> neighbours.add(new Neighbour(image(before), flow)));
        RgbImage image = image(frame);
        FlowPath.chain(motion.subList(frame, after), FlowPair::forward)
                .ifPresent(flow -> neighbours.add(new Neighbour(image(after), flow)));
        List<FrameObject> masks = moving.get(frame).stream()
                .map(one -> one.resized(size.width(), size.height()))
                .filter(one -> one.mask().area() > 0)
                .toList();
        return new FrameCandidates(image, masks, regions(frame), SmallMovers.find(image, neighbours));
    }

    private RgbImage image(int frame) {
        return recent.computeIfAbsent(frame, missing -> source.read(part.first() + missing));
    }

    private List<FrameObject> regions(int frame) {
        int known = nearestWithObjectness(frame);
        Plane plane = objectness.get(known);
        if (plane == null) {
            return List.of();
        }
        List<FrameObject> regions = Peaks.of(plane, plane.above(RIM), SEED, MOST_REGIONS).stream()
                .map(peak -> new FrameObject(peak.region(), peak.height() / 100.0).resized(size.width(), size.height()))
                .filter(region -> region.mask().area() > 0)
                .toList();
        return carry(regions, known, frame);
    }

    /** Moves objects along the flow to another frame. Those that leave the image are left out. */
    List<FrameObject> carry(List<FrameObject> objects, int from, int to) {
        List<Motion> between = motion.subList(Math.min(from, to), Math.max(from, to) + 1);
        return objects.stream()
                .map(one -> {
                    BoxedMask mask = BoxedMask.of(one.mask());
                    double[] shift = FlowPath.of(mask, between, size.width(), from < to)[Math.max(0, to - from)];
                    return one.with(mask.moved(shift[0], shift[1]).inFrame(size.width(), size.height()));
                })
                .filter(one -> one.mask().area() > 0)
                .toList();
    }

    @Override
    public void close() {
        source.close();
    }
}
