package io.flowcut.activities.output;

import io.flowcut.activities.base.storage.Content;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OwnOutputs;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The folder that a run's results go to. Paths are relative, with {@code /} between their parts; a part that could lead out
 * of the folder is refused with BadInput. Failures to write throw {@link FlowCutException} of type Storage.
 */
public final class OutputFolder {
    private final FileSystem files;
    private final Location root;
    /** Whether what is written is remembered as an export. */
    private final boolean exports;
    /** What is remembered already: an export may have a hundred thousand files in one folder. */
    private final Set<String> remembered = ConcurrentHashMap.newKeySet();

    private Consumer<String> touched = path -> {};

    /** @param uri a path, a {@code file:} URI or {@code s3://bucket/prefix} */
    public OutputFolder(FileSystem files, String uri) {
        this(files, Location.of(uri), /* exports= */ false);
    }

    private OutputFolder(FileSystem files, Location root, boolean exports) {
        this.files = files;
        this.root = root;
        this.exports = exports;
    }

    /** A folder of this machine. */
    public static OutputFolder of(Path folder) {
        return new OutputFolder(DiskFiles.FAST, Location.of(folder), /* exports= */ false);
    }

    /** A folder of this machine for exports. It may be one that is labelled; they are not labelled with it. */
    public static OutputFolder ofExports(Path folder) {
        return ofExports(DiskFiles.FAST, Location.of(folder));
    }

    /** The same on a disk or in S3. */
    public static OutputFolder ofExports(FileSystem files, Location folder) {
        return new OutputFolder(files, folder, /* exports= */ true);
    }

    /** Tells a listener, on any thread, the path of each file that is written or asked for from now on. */
    public OutputFolder telling(Consumer<String> listener) {
        touched = listener;
        return this;
    }

    /** The folder of an exported file. */
    public static OutputFolder around(Path file) {
        return ofExports(file.toAbsolutePath().normalize().resolveSibling(""));
    }

    /** Writes a small file at once; one on a disk that has this content already is left alone. */
    public void write(String path, byte[] content) {
        Location file = resolve(path);
        if (file.path().filter(there -> holds(there, content)).isEmpty()) {
            files.write(file, out -> out.write(content));
        }
    }

    /** Writes small files by their paths, many at a time in S3. */
    public void writeAll(Map<String, byte[]> contents) {
        Parallel.forEach(root, contents.entrySet(), file -> write(file.getKey(), file.getValue()));
    }

    public void write(String path, String text) {
        write(path, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Writes a file, which appears when it is whole. */
    public void write(String path, Content content) {
        files.write(resolve(path), content);
    }

    private static boolean holds(Path file, byte[] content) {
        try {
            return Files.isRegularFile(file)
                    && Files.size(file) == content.length
                    && Arrays.equals(Files.readAllBytes(file), content);
        } catch (IOException e) {
            // It is written anew.
            return false;
        }
    }

    public boolean has(String path) {
        return files.stat(resolve(path)).isPresent();
    }

    /** Copies a file of this machine. */
    public void copy(Path from, String path) {
        files.copy(Location.of(from), resolve(path));
    }

    /** Begins a file that stays invisible until it is committed. */
    public FileSystem.Draft stage(String path) {
        return files.create(resolve(path));
    }

    /** Deletes a file that may be there. */
    public void delete(String path) {
        files.delete(resolve(path));
    }

    /** Deletes the files below a folder, but for those of some names. */
    public void keepOnly(String folder, Predicate<String> names) {
        Location place = resolve(folder);
        List<Location> others = new ArrayList<>();
        files.walk(place, file -> {
            if (!names.test(file.location().in(place))) {
                others.add(file.location());
            }
        });
        files.delete(others);
    }

    /**
     * Removes what killed writers left unfinished in a folder; only for a step that has it to itself.
     *
     * @param path the folder; empty for the whole output's own files
     */
    public void tidy(String path) {
        files.tidy(path.isEmpty() ? root : resolve(path));
    }

    private Location resolve(String path) {
        touched.accept(path);
        if (exports && remembered.add(path.replaceFirst("/.*", "/"))) {
            OwnOutputs.exported(files, root, path);
        }
        try {
            Location target = root;
            for (String part : path.split("/", -1)) {
                target = target.resolve(SafeNames.require(part, path));
            }
            return target;
        } catch (InvalidPathException e) {
            // Half a character, or one beyond the encoding of this machine's file names.
            throw FlowCutException.badInput(path, "cannot be a file name here: " + e.getReason());
        }
    }
}
