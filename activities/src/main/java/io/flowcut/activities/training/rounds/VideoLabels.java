package io.flowcut.activities.training.rounds;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.objects.Segment.SegmentObject;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import io.flowcut.activities.training.input.DatasetSide;
import io.flowcut.activities.training.input.Example;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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

    private final List<Example> present;
    private final DatasetVideo video;
    private final MasksByFrame<Track> predicted;
    private final IntPredicate wanted;
    private final Consumer<Segment> sink;
    private final Runnable alive;

    /** The present segments with something that a person gave, by their numbers: those of each frame, and the pairs that still wait. */
    private final ListMultimap<Integer, Integer> givenIn = ArrayListMultimap.create();

    private final Map<List<Integer>, Integer> givenPairs = new LinkedHashMap<>();
    /** The examples of background, which are complete frames. */
    private final List<Segment> background = new ArrayList<>();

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
     * @param present the segments that the video has now
     * @param wanted the frames that may get predictions
     */
    VideoLabels(
            DatasetVideo video,
            List<Example> present,
            List<Track> predicted,
            IntPredicate wanted,
            Consumer<Segment> sink,
            Runnable alive) {
        this.present = present;
        this.video = video;
        this.predicted = new MasksByFrame<>(predicted, Track::masks);
        this.wanted = wanted;
        this.sink = sink;
        this.alive = alive;
        for (int index = 0; index < present.size(); index++) {
            alive.run();
            Example segment = present.get(index);
            List<Integer> distinct = segment.frames().stream().distinct().toList();
            for (int frame : distinct) {
                if (!given(segment, List.of(frame)).isEmpty()) {
                    givenIn.put(frame, index);
                }
            }
            if (segment.objects().isEmpty()) {
                background.add(new Segment(segment.frames(), List.of()));
            }
            if (distinct.size() > 1 && !given(segment, distinct).isEmpty()) {
                givenPairs.putIfAbsent(segment.frames(), index);
            }
        }
    }

    int backgroundExamples() {
        return background.size();
    }

    /** The objects of a segment that a person vouches for in these of its frames. */
    private List<SegmentObject> given(Example segment, List<Integer> in) {
        boolean complete = video.isComplete(in);
        return segment.objects().stream()
                .filter(object -> complete || object.isTrue())
                .toList();
    }

    private Frame frame(int frame) {
        alive.run();
        List<SegmentObject> given = new ArrayList<>();
        for (int index : givenIn.get(frame)) {
            Example segment = present.get(index);
            List<Rle> known = masks(given).toList();
            for (SegmentObject object : given(segment, List.of(frame))) {
                Rle mask = object.masks().get(segment.frames().indexOf(frame));
                if (known.stream().noneMatch(other -> other.iou(mask) > DatasetSide.SAME)) {
                    given.add(new SegmentObject(object.score(), List.of(mask, mask), object.category()));
                }
            }
        }
        boolean open = wanted.test(frame) && !video.isComplete(List.of(frame));
        return new Frame(given, open ? added(frame, given) : Map.of());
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
                Track track = seen.track();
                // The score 1 would make it a person's label in the round after.
                added.put(
                        found, new SegmentObject(Math.min(track.score(), 0.999), List.of(own, own), track.className()));
            }
        }
        return added;
    }

    /** Takes a pair of frames with the predicted tracks that match in it. */
    void offer(List<Integer> pair, List<SegmentObject> matched) {
        List<Frame> both = pair.stream().map(frames::get).toList();
        Integer index = givenPairs.remove(pair);
        List<SegmentObject> objects = new ArrayList<>(index == null ? List.of() : given(present.get(index), pair));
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
        background.forEach(sink);
        List.copyOf(givenPairs.keySet()).forEach(pair -> offer(pair, List.of()));
        BitSet single = new BitSet();
        distinct.forEach(single::set);
        givenIn.keySet().forEach(single::set);
        single.andNot(paired);
        single.stream().forEach(frame -> {
            List<SegmentObject> objects = frames.get(frame).all();
            if (!objects.isEmpty()) {
                sink.accept(new Segment(List.of(frame, frame), objects));
            }
        });
    }
}
