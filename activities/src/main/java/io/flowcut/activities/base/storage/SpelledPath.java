package io.flowcut.activities.base.storage;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.text.Normalizer;

/**
 * Finds files whatever way their names are spelled in Unicode. A Mac stores é as e and an accent (decomposed), while people
 * type it as one character (composed); most other systems take these for two names.
 */
public final class SpelledPath {
    private SpelledPath() {}

    /** The path under the names that the disk has: itself where it exists, or where nothing there is spelled otherwise. */
    public static Path onDisk(Path path) {
        Path name = path.getFileName();
        if (name == null
                || path.toString().chars().allMatch(c -> c < 128)
                || Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            return path;
        }
        Path parent = path.getParent();
        Path folder = parent == null ? Path.of("") : onDisk(parent);
        String wanted = composed(name.toString());
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
            for (Path file : files) {
                if (composed(file.getFileName().toString()).equals(wanted)) {
                    return parent == null ? file.getFileName() : folder.resolve(file.getFileName());
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            // Who opens the path is told what is wrong with it.
            return path;
        }
        return parent == null ? path : folder.resolve(name);
    }

    /** The spelling that names are compared and written by. */
    public static String composed(String name) {
        return Normalizer.normalize(name, Normalizer.Form.NFC);
    }
}
