package io.flowcut.activities.output.packed;

import com.google.common.base.Suppliers;
import com.google.common.collect.Maps;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.activities.output.StagingFolder;
import io.flowcut.activities.video.input.KnownVideos;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The files of the packed layout in an output folder. New parts have other names than those that they replace, so the earlier labels
 * stay readable until the manifest changes. Each change can be repeated after a failure.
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

    private Map<String, FileSystem.Entry> partFiles() {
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

    /**
     * Moves staged labels here. They may lack parts that are here already.
     *
     * @param described the folder that has their manifest
     * @param moved run after each part, by any thread
     */
    public void publish(PackedFolder staged, PackedFolder described, Runnable moved) {

        Parallel.forEach(root, staged.partFiles().entrySet(), part -> {
            files.move(part.getValue(), root.resolve(part.getKey()));
            moved.run();
        });

        files.copy(described.root.resolve(OutputNames.PACKED), root.resolve(OutputNames.PACKED));
        removeEarlierLabels();
        // It goes last, since it tells the next attempt that something is left to do.
        files.delete(described.root.resolve(OutputNames.PACKED));
    }

    /** Removes the parts that the manifest does not name, and labels in the other layout. */
    public void removeEarlierLabels() {
        PackedManifest manifest = manifest();
        Set<String> others = parts();
        manifest.parts().forEach(part -> others.remove(part.path()));
        files.delete(others.stream().map(root::resolve).toList());

        if (has(OutputNames.SEGMENTS)) {
            removeMaskImages(manifest);
            files.delete(root.resolve(OutputNames.ANNOTATIONS));
            files.delete(root.resolve(OutputNames.SEGMENTS));
        }
    }

    /** Removes the unfinished parts of a writer that was killed. */
    public void tidy() {
        Parallel.forEach(root, PackedManifest.TABLES, table -> files.tidy(root.resolve(table)));
    }

    /** Those of labelled videos alone, since the folder may hold masks of the user's own. */
    private void removeMaskImages(PackedManifest manifest) {
        Set<String> ids = new HashSet<>(
                KnownVideos.read(files, root).orElseGet(KnownVideos::new).ids());
        manifest.videos().forEach(video -> ids.add(video.id()));
        List<Location> folders = new ArrayList<>();
        files.list(root.resolve(OutputNames.MASKS), entry -> folders.add(entry.location()));
        folders.stream().filter(folder -> ids.contains(folder.name())).forEach(files::deleteAll);
        removeIfEmpty(OutputNames.MASKS);
    }

    /** Removes packed labels, if there are any. */
    public void remove() {
        if (has(OutputNames.PACKED)) {
            files.delete(parts().stream().map(root::resolve).toList());
            PackedManifest.TABLES.forEach(this::removeIfEmpty);
            files.delete(root.resolve(OutputNames.PACKED));
        }
    }

    private void removeIfEmpty(String folder) {
        List<FileSystem.Entry> left = new ArrayList<>();
        files.list(root.resolve(folder), left::add);
        if (left.isEmpty()) {
            files.deleteAll(root.resolve(folder));
        }
    }
}
