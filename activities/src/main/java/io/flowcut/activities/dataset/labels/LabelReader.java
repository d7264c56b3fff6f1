package io.flowcut.activities.dataset.labels;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

/**
 * Labels in some format, which are read one by one so that they may be larger than memory. {@link LabelFormats} opens them. What is malformed
 * throws a {@link FlowCutException} of type BadInput that names the file and the place.
 */
public interface LabelReader {
    /** What people call the format. */
    String format();

    /** The one file of COCO or YouTube-VIS, beside which their images lie. */
    default Optional<Path> json() {
        return Optional.empty();
    }

    /** The classes that the labels list, in their order; empty where they have no list. */
    default List<String> classes() {
        return List.of();
    }

    /** The number of a video's first frame, where the format defines it. */
    default OptionalInt firstFrame() {
        return OptionalInt.empty();
    }

    /** Whether tracks say themselves where they end. In other formats, an object is gone where an image with labels lacks it. */
    default boolean marksOutside() {
        return false;
    }

    /** Hands over all labels, in no particular order of frames. */
    void read(Consumer<Label> sink);
}
