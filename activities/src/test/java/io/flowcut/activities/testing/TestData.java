package io.flowcut.activities.testing;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The repository's folder {@code testdata}, whose README says what it holds. Real footage is in {@link Golden}. */
public final class TestData {
    /** Tests run in the folder of their module. */
    private static final Path ROOT = Path.of("..", "testdata").toAbsolutePath().normalize();

    private TestData() {}

    /** A file or folder of the test data. */
    public static Path path(String name) {
        return ROOT.resolve(name);
    }

    /** Results of another implementation on generated inputs. */
    public static Path golden(String name) {
        return path("golden").resolve(name);
    }

    /** Unpacks what a release wrote into a folder, and returns that folder. */
    public static Path unpackRelease(String commit, Path folder) throws IOException {
        try (FileSystem archive = FileSystems.newFileSystem(path("released/" + commit + ".zip"))) {
            copy(archive.getPath("/"), folder);
        }
        return folder;
    }

    /** Copies the files below one folder into another. */
    public static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                Path copy = to.resolve(from.relativize(file).toString());
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy);
            }
        }
    }
}
