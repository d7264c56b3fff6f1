package io.flowcut.activities.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** Runs a script of the tests in a Python that has other people's tools. Without that Python the test is skipped, except in CI. */
public final class MakersPython {
    public static final String READERS = "FLOWCUT_READERS_PYTHON";

    private MakersPython() {}

    /**
     * @param variable names the Python
     * @param script a resource, whose first argument is the folder that it writes into
     */
    public static void run(String variable, String script, Path folder, String... arguments) throws Exception {
        String python = python(variable);
        Path file = Path.of(MakersPython.class.getResource(script).toURI());
        Path log = folder.resolve("log.txt");
        Stream<String> start = Stream.of(python, "-B", file.toString(), folder.toString());
        Process process = new ProcessBuilder(
                        Stream.concat(start, Stream.of(arguments)).toList())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        assertThat(process.waitFor()).as(Files.readString(log)).isZero();
    }

    /** The Python that a variable names. */
    public static String python(String variable) {
        String python = System.getenv(variable);
        if (python == null && "1".equals(System.getenv("FLOWCUT_REQUIRE_SERVICES"))) {
            throw new IllegalStateException(variable + " is not set");
        }
        Assumptions.assumeTrue(python != null, "skipped: " + variable + " names no Python with the makers' tools");
        return python;
    }
}
