package io.flowcut.activities.training.rounds;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.objects.Segment.SegmentObject;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import io.flowcut.activities.training.input.DatasetSide;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The segments of one video in the next round. A frame keeps what a person gave: the labels with the score 1, and all labels if it is complete.
 * Unless it is complete, it gets the predicted masks that show other objects. As in an assembled dataset, a segment has all objects of its
 * frames, and a frame that is in no such pair is a segment of its own. First the predicted pairs are offered, and then it is finished.
 */
final class VideoLabels {
    /** Masks of this IoU in two segments show one object. They differ where a video was labelled more than once. */
    private static final double SAME = 0.5;

    private final DatasetSide train;
    private final DatasetVideo video;
    private final MasksByFrame<Track> predicted;
    private final IntPredicate wanted;
    private final Consumer<Segment> sink;
    private final Runnable alive;

    /** The present segments with something that a person gave, by their numbers: those of each frame, and the pairs that still wait. */
    private final Map<Integer, List<Integer>> givenIn = new TreeMap<>();

    private final Map<List<Integer>, Integer> givenPairs = new LinkedHashMap<>();
    private final BitSet paired = new BitSet();

    /** Pairs come nearly in order, and a frame is in several. */
    private final LoadingCache<Integer, Frame> frames =
            Caffeine.newBuilder().maximumSize(100).executor(Runnable::run).build(this::frame);

    /**
     * The objects of a frame, each with its mask twice.
     *
     * @param added by their masks as they were predicted
     */
    private record Frame(List<SegmentObject> given, Map<Rle, SegmentObject> added) {
        List<SegmentObject> all() {
            return Stream.concat(given.stream(), added.values().stream()).toList();
        }
    }

    /**
     * @param segments the numbers of the video's present segments
     * @param wanted the frames that may get predictions
     */
    VideoLabels(
            DatasetSide train,
            DatasetVideo video,
            List<Integer> segments,
            List<Track> predicted,
            IntPredicate wanted,
            Consumer<Segment> sink,
            Runnable alive) {
        this.train = train;
        this.video = video;
        this.predicted = new MasksByFrame<>(predicted, Track::masks);
        this.wanted = wanted;
        this.sink = sink;
        this.alive = alive;
        for (int index : segments) {
            alive.run();
            Segment segment = train.segment(index).segment();
            List<Integer> distinct = segment.frames().stream().distinct().toList();
            distinct.stream()
                    .filter(frame -> !given(segment, List.of(frame)).isEmpty())
                    .forEach(frame -> givenIn.computeIfAbsent(frame, none -> new ArrayList<>())
                            .add(index));
            if (distinct.size() > 1 && !given(segment, distinct).isEmpty()) {
                givenPairs.putIfAbsent(segment.frames(), index);
            }
        }
    }

    private boolean isComplete(int frame) {
        return video.complete() != null && FrameRanges.contain(video.complete(), frame);
    }

    /** The objects of a segment that a person vouches for in these of its frames. */
    private List<SegmentObject> given(Segment segment, List<Integer> in) {
        boolean complete = in.stream().allMatch(this::isComplete);
        return segment.objects().stream()
                .filter(object -> complete || object.isTrue())
                .toList();
    }

    private Frame frame(int frame) {
        alive.run();
        List<SegmentObject> given = new ArrayList<>();
        for (int index : givenIn.getOrDefault(frame, List.of())) {
            Segment segment = train.segment(index).segment();
            List<Rle> known = masks(given).toList();
            for (SegmentObject object : given(segment, List.of(frame))) {
                Rle mask = object.masks().get(segment.frames().indexOf(frame));
                if (known.stream().noneMatch(other -> other.iou(mask) > SAME)) {
                    given.add(new SegmentObject(object.score(), List.of(mask, mask), object.category()));
                }
            }
        }
        return new Frame(given, isComplete(frame) || !wanted.test(frame) ? Map.of() : added(frame, given));
    }

    private static Stream<Rle> masks(List<SegmentObject> objects) {
        return objects.stream().map(object -> object.masks().get(0));
    }

    /** What is predicted beside the given objects, and where the user wanted objects to be looked for. */
    private Map<Rle, SegmentObject> added(int frame, List<SegmentObject> given) {
        List<Rle> taken =
                Stream.concat(masks(given), Stream.ofNullable(video.ignored())).toList();
        Map<Rle, SegmentObject> added = new LinkedHashMap<>();
        for (MasksByFrame.Seen<Track> seen : predicted.at(frame)) {
            Rle found = seen.pixels();
            Rle own = taken.stream().reduce(found, Rle::without);
            if (2 * own.area() > found.area() && masks(given).noneMatch(mask -> mask.liesMostlyIn(found))) {
                added.put(
                        found,
                        new SegmentObject(
                                pseudoScore(seen.track()),
                                List.of(own, own),
                                seen.track().className()));
            }
        }
        return added;
    }

    /** The score 1 would make it a person's label in the round after. */
    private static double pseudoScore(Track track) {
        return Math.min(track.score(), 0.999);
    }

    /** Takes a pair of frames with the predicted tracks that match in it. */
    void offer(Segment pair) {
        write(pair.frames(), pair.objects());
    }

    private void write(List<Integer> pair, List<SegmentObject> matched) {
        List<Frame> both = pair.stream().map(frames::get).toList();
        Integer present = givenPairs.remove(pair);
        List<SegmentObject> objects = new ArrayList<>(
                present == null ? List.of() : given(train.segment(present).segment(), pair));
        for (SegmentObject object : matched) {
            List<SegmentObject> sides = IntStream.range(0, both.size())
                    .mapToObj(side -> both.get(side).added().get(object.masks().get(side)))
                    .filter(Objects::nonNull)
                    .toList();
            if (sides.size() == both.size()) {
                objects.add(new SegmentObject(sides.get(0).score(), masks(sides).toList(), object.category()));
            }
        }
        if (!objects.isEmpty() && both.stream().allMatch(frame -> frame.all().size() == objects.size())) {
            sink.accept(new Segment(pair, objects));
            pair.forEach(paired::set);
        }
    }

    /**
     * Writes the present pairs that no prediction shares, and the single frames.
     *
     * @param distinct the frames that were predicted, without those that repeat them
     */
    void finish(IntStream distinct) {
        List.copyOf(givenPairs.keySet()).forEach(pair -> write(pair, List.of()));
        IntStream.concat(distinct, givenIn.keySet().stream().mapToInt(Integer::intValue))
                .filter(frame -> !paired.get(frame))
                .sorted()
                .distinct()
                .forEach(frame -> {
                    List<SegmentObject> objects = frames.get(frame).all();
                    if (!objects.isEmpty()) {
                        sink.accept(new Segment(List.of(frame, frame), objects));
                    }
                });
    }
}
