package io.flowcut.activities.output.packed;

import com.google.common.base.Suppliers;
import com.google.common.collect.Maps;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.activities.output.StagingFolder;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The files of the packed layout in an output folder. New parts have other names than those that they replace, so the earlier labels
 * stay readable until the manifest changes.
 */
public record PackedFolder(FileSystem files, Location root) {
    public static PackedFolder of(Path folder) {
        return new PackedFolder(DiskFiles.FAST, Location.of(folder));
    }

    /** Whether the folder's labels are packed. If it has the files of both layouts, as while one replaces the other, the default layout counts. */
    public boolean isPacked() {
        return has(OutputNames.PACKED) && !has(OutputNames.SEGMENTS);
    }

    /** The file that stands for the folder's labels in either layout: the manifest, or else annotations.json. */
    public Location labelFile() {
        return root.resolve(isPacked() ? OutputNames.PACKED : OutputNames.ANNOTATIONS);
    }

    private boolean has(String name) {
        return files.isFile(root.resolve(name));
    }

    public PackedManifest manifest() {
        return PackedManifest.read(files, root);
    }

    /** The paths of the parts that are there, whether or not the manifest names them. */
    public Set<String> parts() {
        return partsOlderThan(Instant.MAX);
    }

    /** Those of them that have not changed after some time. */
    public Set<String> partsOlderThan(Instant time) {
        return new TreeSet<>(
                Maps.filterValues(partFiles(), file -> !file.modified().isAfter(time))
                        .keySet());
    }

    /** The files of those parts, by their paths. */
    public Map<String, FileSystem.Entry> partFiles() {
        Map<String, FileSystem.Entry> byPath = new ConcurrentSkipListMap<>();
        Consumer<FileSystem.Entry> note = file -> byPath.put(file.location().in(root), file);
        if (StagingFolder.isOne(root.uri())) {
            // It has little else, so one request lists all tables.
            files.walk(root, note);
        } else {
            Parallel.forEach(root, PackedManifest.TABLES, table -> files.list(root.resolve(table), note));
        }
        byPath.keySet().removeIf(path -> !PackedManifest.isPart(path));
        return byPath;
    }

    /**
     * @param staged the paths of the parts that are yet to be moved here
     * @throws FlowCutException of type Storage when a part is missing that a manifest names
     */
    public void requireParts(PackedManifest manifest, Set<String> staged) {
        Supplier<Set<String>> published = Suppliers.memoize(this::parts);
        for (PackedManifest.Part part : manifest.parts()) {
            if (!staged.contains(part.path()) && !published.get().contains(part.path())) {
                throw FlowCutException.storage(root.resolve(part.path()), "missing; label again", null);
            }
        }
    }

    /** Removes the unfinished parts of a writer that was killed. */
    public void tidy() {
        Parallel.forEach(root, PackedManifest.TABLES, table -> files.tidy(root.resolve(table)));
    }
}
