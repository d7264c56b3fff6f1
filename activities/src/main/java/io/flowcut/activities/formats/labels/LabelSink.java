package io.flowcut.activities.formats.labels;

/** Takes labels as they are read. */
public interface LabelSink {
    /** @param file has the label, or stands for its image */
    void accept(LabelFile file, Label label);

    /** Is told of each shape that becomes no object. The reason is a noun in the plural, such as "crowds". */
    default void leaveOut(String reason) {}
}
