package io.flowcut.activities.training.input;

import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import io.flowcut.activities.training.input.DatasetSide.LabelledSegment;
import java.util.List;

/** What training clips are made of: the segments of a dataset, or its single frames. */
interface Examples {
    int size();

    Example get(int index);

    /** One of so many examples that are spread evenly over all. */
    default Example spread(int index, int count) {
        return get((int) ((long) index * size() / count));
    }

    /**
     * Frames of a video, and objects with a mask in each of them.
     *
     * @param complete whether a person says that there are no others
     */
    record Example(DatasetVideo video, List<Integer> frames, List<Segment.SegmentObject> objects, boolean complete) {}

    static Examples segments(DatasetSide side) {
        return new Examples() {
            @Override
            public int size() {
                return side.size();
            }

            @Override
            public Example get(int index) {
                LabelledSegment labelled = side.segment(index);
                return new Example(
                        labelled.video(),
                        labelled.segment().frames(),
                        labelled.segment().objects(),
                        side.isComplete(index));
            }
        };
    }
}
