package io.flowcut.worker.review;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Notices when somebody else changes the labels or the corrections of an output folder, from this machine or another. Not thread-safe. */
final class Stamps {
    enum Part {
        ANNOTATIONS(OutputNames.ANNOTATIONS),
        SUMMARY(OutputNames.SUMMARY),
        COMPARISON(OutputNames.COMPARED),
        CORRECTIONS(OutputNames.CHECKED);

        private final String name;

        Part(String name) {
            this.name = name;
        }
    }

    private final FileSystem files;
    private final Location root;

    /** Lacks the parts that this process is changing. */
    private final Map<Part, Set<FileSystem.Entry>> known = new EnumMap<>(Part.class);

    private final Set<Part> distrusted = EnumSet.noneOf(Part.class);

    Stamps(FileSystem files, Location root) {
        this.files = files;
        this.root = root;
        Stream.of(Part.values()).forEach(this::watch);
    }

    /** Takes a part as it is now. */
    void watch(Part part) {
        known.put(part, look(part));
        distrusted.remove(part);
    }

    /** Disregards a part until it is watched again. */
    void ignore(Part part) {
        known.remove(part);
    }

    /** Watches the parts again that were disregarded. */
    void resume() {
        Stream.of(Part.values()).filter(part -> !known.containsKey(part)).forEach(this::watch);
    }

    /** Takes a part for changed until it is watched again. */
    void distrust(Part part) {
        distrusted.add(part);
    }

    boolean haveChanged() {
        return !distrusted.isEmpty()
                || known.entrySet().stream().anyMatch(part -> !part.getValue().equals(look(part.getKey())));
    }

    private Set<FileSystem.Entry> look(Part part) {
        Set<FileSystem.Entry> entries = new HashSet<>();
        if (part == Part.CORRECTIONS) {
            files.list(root.resolve(part.name), entries::add);
        } else {
            files.stat(root.resolve(part.name)).ifPresent(entries::add);
        }
        return entries;
    }
}
