package io.flowcut.activities.training.input;

import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment.SegmentObject;
import io.flowcut.activities.output.LayeredMasks;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * What training clips are made of: frames of a video, and objects with a mask in each of them.
 *
 * @param complete whether a person says that there are no others
 */
public record Example(DatasetVideo video, List<Integer> frames, List<SegmentObject> objects, boolean complete) {

    /** At most so many examples, spread evenly over all. Each is read when it is asked for. */
    public static List<Example> spread(List<Example> all, int most) {
        int count = Math.min(most, all.size());
        return new ComputedList<>(count, i -> all.get((int) ((long) i * all.size() / count)));
    }

    /**
     * This example with disjoint masks, as FlowCut's models predict them: a helmet is cut out of its person, and a pizza out of its plate. An object
     * that others hide completely is left out.
     */
    public Example flattened() {
        List<List<Rle>> byFrame = IntStream.range(0, frames.size())
                .mapToObj(t -> LayeredMasks.visible(
                        ComputedList.of(objects, object -> object.masks().get(t))))
                .toList();
        List<SegmentObject> visible = IntStream.range(0, objects.size())
                .mapToObj(i -> new SegmentObject(
                        objects.get(i).score(),
                        ComputedList.of(byFrame, masks -> masks.get(i)),
                        objects.get(i).category()))
                .filter(object -> object.masks().stream().anyMatch(mask -> mask.area() > 0))
                .toList();
        return new Example(video, frames, visible, complete);
    }

    /** So many of its frames, from the one at an index. */
    public Example part(int first, int count) {
        List<SegmentObject> parts = new ArrayList<>();
        for (SegmentObject object : objects) {
            parts.add(
                    new SegmentObject(object.score(), object.masks().subList(first, first + count), object.category()));
        }
        return new Example(video, frames.subList(first, first + count), parts, complete);
    }
}
