package io.flowcut.activities.testing;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;

/**
 * Real footage and the golden data made from it, which cannot be in the repository. Tests that need them are skipped
 * where they are missing. Generated data is in {@link TestData}.
 */
public final class Golden {
    private static final Path SHARED = Path.of(System.getProperty("flowcut.shared", "../../shared"));

    private Golden() {}

    /** The shared folder; skips the calling test with a message when it is missing. */
    public static Path shared() {
        Assumptions.assumeTrue(
                Files.isDirectory(SHARED),
                () -> "skipped: no shared data at " + SHARED.toAbsolutePath().normalize());
        return SHARED;
    }

    /** One folder of golden data. */
    public static Path folder(String name) {
        return shared().resolve("golden").resolve(name);
    }

    /** The generated golden data of this name, and that of real footage where it is present. */
    public static List<Path> folders(String name) {
        return Files.isDirectory(SHARED)
                ? List.of(TestData.golden(name), folder(name))
                : List.of(TestData.golden(name));
    }
}
