package io.flowcut.activities.training.input;

import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.objects.Suppression;
import io.flowcut.activities.training.input.DatasetSide.LabelledSegment;
import io.flowcut.activities.training.input.Examples.Example;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Each labelled frame of a dataset once, with the objects of all segments that hold it. In datasets of earlier releases, a segment lacks the objects that moved too far
 * between its frames, and a model would learn them as background.
 */
final class SingleFrames implements Examples {
    /** Masks of this IoU show one object. They differ where a video was labelled more than once. */
    private static final double SAME = 0.5;

    private final DatasetSide side;
    private final List<Map.Entry<Place, List<Integer>>> segmentsByFrame;

    private record Place(String video, int frame) {}

    private record Found(int segment, Segment.SegmentObject object) {
        /** The objects of one segment are different ones, however much they overlap. */
        boolean repeats(Found other) {
            return segment != other.segment
                    && object.masks().get(0).iou(other.object.masks().get(0)) > SAME;
        }
    }

    SingleFrames(DatasetSide side) {
        this.side = side;
        Map<Place, List<Integer>> segments = new LinkedHashMap<>();
        for (int index = 0; index < side.size(); index++) {
            VisFile.Origin origin = side.origin(index);
            for (int frame : new LinkedHashSet<>(origin.frames())) {
                segments.computeIfAbsent(new Place(origin.videoId(), frame), any -> new ArrayList<>())
                        .add(index);
            }
        }
        segmentsByFrame = List.copyOf(segments.entrySet());
    }

    @Override
    public int size() {
        return segmentsByFrame.size();
    }

    @Override
    public Example get(int index) {
        int frame = segmentsByFrame.get(index).getKey().frame();
        List<LabelledSegment> segments = segmentsByFrame.get(index).getValue().stream()
                .map(side::segment)
                .toList();
        List<Found> bestFirst = IntStream.range(0, segments.size())
                .boxed()
                .flatMap(at -> inFrame(segments.get(at).segment(), frame).map(object -> new Found(at, object)))
                .sorted(Comparator.comparingDouble(
                                (Found found) -> found.object().score())
                        .reversed())
                .toList();
        return new Example(
                segments.get(0).video(),
                List.of(frame),
                Suppression.greedy(bestFirst, Found::repeats).map(Found::object).toList(),
                segments.get(0).video().isComplete(List.of(frame)));
    }

    private static Stream<Segment.SegmentObject> inFrame(Segment segment, int frame) {
        int at = segment.frames().indexOf(frame);
        return segment.objects().stream()
                .map(object -> new Segment.SegmentObject(
                        object.score(), List.of(object.masks().get(at)), object.category()));
    }
}
