package io.flowcut.activities.formats.labels;

import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/**
 * Labels in some format, which are read one by one so that they may be larger than memory. A reader decides on the variant of its format when
 * it is made. What is malformed throws a {@link FlowCutException} of type BadInput that names the file and the place.
 */
interface LabelReader {
    /** Takes labels as they are read. */
    interface LabelSink {
        /** @param file has the label, or stands for its image */
        void accept(LabelFile file, Label label);

        /** Is told of each shape that becomes no object. The reason is a noun in the plural, such as "crowds". */
        default void leaveOut(String reason) {}
    }

    /** What it has decided, as clauses, of which empty ones are left out. Where another reading is possible, a clause names the option for that. */
    default List<String> variant() {
        return List.of();
    }

    /** The classes that the labels list, in their order; empty where they have no list. */
    default List<String> classes() {
        return List.of();
    }

    /** The number of a video's first frame, where the format or the labels define it. */
    default OptionalInt firstFrame() {
        return OptionalInt.empty();
    }

    /** Whether tracks say themselves where they end. In other formats, an object is gone where an image with labels lacks it. */
    default boolean marksOutside() {
        return false;
    }

    /** By identity, the object that one of a file's objects divided from. */
    default Map<Long, Long> parents(LabelFile file) {
        return Map.of();
    }

    /** Hands over all labels, in no particular order of frames. */
    void read(LabelSink sink);
}
