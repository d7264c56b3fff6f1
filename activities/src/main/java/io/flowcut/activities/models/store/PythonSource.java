package io.flowcut.activities.models.store;

import static io.flowcut.workflows.error.FlowCutException.missingModel;

import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The files of a model in Python: one file, or a folder with model.py and whatever that reads. */
public record PythonSource(Path path) {
    public static final String MAIN = "model.py";

    /** The model that a path names, if it is written like a Python file or is such a folder. The file need not exist. */
    public static Optional<PythonSource> at(Path path) {
        boolean isPython = DiskFiles.FAST.isFolder(Location.of(path))
                ? DiskFiles.FAST.isFile(Location.of(path.resolve(MAIN))) && !hasOtherModel(path)
                : path.toString().endsWith(".py");
        return isPython ? Optional.of(new PythonSource(path.toAbsolutePath().normalize())) : Optional.empty();
    }

    private static boolean hasOtherModel(Path folder) {
        return ModelFolder.isModelFolder(folder) && ModelFolder.open(folder).engine() != ModelFolder.Engine.PYTHON;
    }

    /** Whether a file of a folder belongs to the model. Hidden files, Python's caches and FlowCut's card do not. */
    public static boolean belongs(String relative) {
        return !relative.equals(ModelFolder.CARD)
                && Stream.of(relative.split("/")).noneMatch(name -> name.startsWith(".") || name.equals("__pycache__"));
    }

    public boolean isOneFile() {
        return !DiskFiles.FAST.isFolder(Location.of(path));
    }

    /** The file that has the function load. */
    public Path main() {
        return isOneFile() ? path : path.resolve(MAIN);
    }

    /**
     * The SHA-256 of the only file, or else of what {@code sha256sum} prints for all files in the order of their names. It does not depend on where
     * the model lies, or on what it is called.
     *
     * @throws io.flowcut.workflows.error.FlowCutException of type MissingModel when a file cannot be read
     */
    public String digest() {
        SortedMap<String, Path> files = files();
        try {
            if (files.size() == 1) {
                return Sha256.of(main());
            }
            StringBuilder listing = new StringBuilder();
            for (String name : files.keySet()) {
                listing.append(Sha256.of(path.resolve(name)) + "  " + name + "\n");
            }
            return Sha256.of(listing.toString());
        } catch (IOException e) {
            throw missingModel(path, "cannot be read: " + e.getMessage(), e);
        }
    }

    /** @throws io.flowcut.workflows.error.FlowCutException of type MissingModel when the files have another digest than a job needs */
    public void requireDigest(String digest) {
        String found = digest();
        if (!found.equals(digest)) {
            throw missingModel(path, "has changed: its SHA-256 is " + found + ", but the job needs " + digest);
        }
    }

    /** The files by the names that they have in a model's folder. */
    public SortedMap<String, Path> files() {
        if (!DiskFiles.FAST.isFile(Location.of(main()))) {
            throw missingModel(main(), "no such file");
        }
        SortedMap<String, Path> files = new TreeMap<>();
        files.put(MAIN, main());
        if (!isOneFile()) {
            try {
                // Weights are often links into the cache of a hub.
                Files.walkFileTree(path, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, new Listing(files));
            } catch (IOException | UncheckedIOException e) {
                throw missingModel(path, "cannot be listed: " + e.getMessage(), e);
            }
        }
        return files;
    }

    private final class Listing extends SimpleFileVisitor<Path> {
        private final SortedMap<String, Path> files;

        Listing(SortedMap<String, Path> files) {
            this.files = files;
        }

        @Override
        public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            return belongs(path.relativize(folder).toString())
                    ? FileVisitResult.CONTINUE
                    : FileVisitResult.SKIP_SUBTREE;
        }

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            String name = path.relativize(file).toString();
            if (attributes.isRegularFile() && belongs(name)) {
                files.put(name, file);
            }
            return FileVisitResult.CONTINUE;
        }
    }
}
