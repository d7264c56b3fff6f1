package io.flowcut.worker.review;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Notices when somebody else changes the labels or the corrections of an output folder, from this machine or another. Not thread-safe. */
final class Stamps {
    /** The part that stands for the labels in either layout. */
    static final String LABELS = OutputNames.ANNOTATIONS;

    private static final List<String> PARTS =
            List.of(LABELS, OutputNames.SUMMARY, OutputNames.COMPARED, OutputNames.CHECKED);

    private final FileSystem files;
    private final Location root;

    /** Lacks the parts that this process is changing. */
    private final Map<String, Set<FileSystem.Entry>> known = new LinkedHashMap<>();

    private final Set<String> distrusted = new HashSet<>();

    Stamps(FileSystem files, Location root) {
        this.files = files;
        this.root = root;
        resume();
    }

    /** Takes a part as it is now. */
    void watch(String part) {
        known.put(part, look(part));
        distrusted.remove(part);
    }

    /** Disregards a part until it is watched again. */
    void ignore(String part) {
        known.remove(part);
    }

    /** Watches all parts that are not watched. */
    void resume() {
        PARTS.stream().filter(part -> !known.containsKey(part)).forEach(this::watch);
    }

    /** Takes a part for changed until it is watched again. */
    void distrust(String part) {
        distrusted.add(part);
    }

    boolean haveChanged() {
        return !distrusted.isEmpty()
                || known.keySet().stream().anyMatch(part -> !look(part).equals(known.get(part)));
    }

    private Set<FileSystem.Entry> look(String part) {
        Set<FileSystem.Entry> entries = new HashSet<>();
        if (part.equals(OutputNames.CHECKED)) {
            files.list(root.resolve(part), entries::add);
        } else if (part.equals(LABELS)) {
            files.stat(root.resolve(part))
                    .or(() -> files.stat(root.resolve(OutputNames.PACKED)))
                    .ifPresent(entries::add);
        } else {
            files.stat(root.resolve(part)).ifPresent(entries::add);
        }
        return entries;
    }
}
