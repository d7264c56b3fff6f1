package io.flowcut.activities.output;

import io.flowcut.activities.base.storage.Content;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The folder that a run's results go to. Paths are relative, with {@code /} between their parts; a part that could lead out
 * of the folder is refused with BadInput. Failures to write throw {@link FlowCutException} of type Storage.
 */
public final class OutputFolder {
    private final FileSystem files;
    private final Location root;

    private Consumer<String> written = path -> {};

    /** @param uri a path, a {@code file:} URI or {@code s3://bucket/prefix} */
    public OutputFolder(FileSystem files, String uri) {
        this(files, Location.of(uri));
    }

    OutputFolder(FileSystem files, Location root) {
        this.files = files;
        this.root = root;
    }

    /** A folder of this machine. */
    public static OutputFolder of(Path folder) {
        return new OutputFolder(DiskFiles.FAST, Location.of(folder));
    }

    /** Tells a listener, on any thread, the path of each file that is written at once from now on. */
    OutputFolder telling(Consumer<String> listener) {
        written = listener;
        return this;
    }

    /** Writes a small file at once; one on a disk that has this content already is left alone. */
    public void write(String path, byte[] content) {
        Location file = resolve(path);
        if (file.path().filter(there -> holds(there, content)).isEmpty()) {
            files.write(file, out -> out.write(content));
        }
        written.accept(path);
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
        written.accept(path);
    }

    private static boolean holds(Path file, byte[] content) {
        try {
            return Files.isRegularFile(file)
                    && Files.size(file) == content.length
                    && Arrays.equals(Files.readAllBytes(file), content);
        } catch (IOException e) {
            // It is written again.
            return false;
        }
    }

    /** The paths of all its files. */
    public Set<String> paths() {
        return RecordedFiles.stagedIn(files, root, root).keySet();
    }

    public void copy(Location from, String path) {
        files.copy(from, resolve(path));
        written.accept(path);
    }

    /** Begins a file that stays invisible until it is committed. */
    public FileSystem.Draft stage(String path) {
        return files.create(resolve(path));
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
