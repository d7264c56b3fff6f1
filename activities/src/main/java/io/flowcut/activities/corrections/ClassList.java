package io.flowcut.activities.corrections;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The classes of an output folder in the order of their numbers, used or not. They follow the label list of the CVAT task, so that batches of
 * one project can be trained on together.
 */
record ClassList(List<String> classes) {
    static final ClassList NONE = new ClassList(List.of(Corrections.OBJECT));

    /** No video id begins like it. */
    static final String FILE = "_classes.json";

    ClassList {
        classes = List.copyOf(new LinkedHashSet<>(classes));
    }

    static ClassList read(FileSystem files, Location folder) {
        Location file = folder.resolve(FILE);
        Optional<byte[]> content = files.read(file);
        try {
            return content.isEmpty()
                    ? NONE
                    : Json.COMPACT.readValue(content.get(), ClassList.class).and(NONE.classes);
        } catch (IOException e) {
            throw badInput(file, "not a list of classes, such as {\"classes\": [\"car\", \"object\"]}");
        }
    }

    void write(FileSystem files, Location folder) {
        files.write(folder.resolve(FILE), out -> out.write(Json.READABLE.writeValueAsBytes(this)));
    }

    /** With those of some classes that it lacks at the end. */
    ClassList and(Collection<String> more) {
        return new ClassList(Stream.concat(classes.stream(), more.stream()).toList());
    }

    /** After the import of a task. A label list that has all classes gives the order; any other one changes no number. */
    ClassList following(List<String> labels) {
        ClassList given = new ClassList(labels).and(NONE.classes);
        return given.classes.containsAll(classes) ? given : and(labels);
    }
}
