package io.flowcut.activities.training.input;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.training.input.DatasetFile.Span;
import java.util.List;

/**
 * Where the labels of each example lie in {@code train.json} or {@code val.json}. It is kept in the artifact store, so that only the first interval of a
 * training reads the whole file.
 *
 * @param segments an {@link Entry} for each segment with objects and each background image, in the order of the file
 * @param frames one for each frame of these, with the objects of all segments that hold it
 */
record SideIndex(List<VisFile.Category> categories, StoredList.Pages segments, StoredList.Pages frames) {

    /** @param complete whether a person says that there are no other objects */
    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    record Entry(String video, List<Integer> frames, List<Run> runs, boolean complete) {}

    /**
     * Annotations of one segment that follow each other in the file.
     *
     * @param segment its id, with the frames of the video that it has
     * @param first index of the first one among all annotations
     */
    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    record Run(long segment, List<Integer> frames, int first, int count, Span span) {}
}
