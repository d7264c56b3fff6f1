package io.flowcut.activities.training.input;

import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.objects.Segment.SegmentObject;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import java.util.ArrayList;
import java.util.List;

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
