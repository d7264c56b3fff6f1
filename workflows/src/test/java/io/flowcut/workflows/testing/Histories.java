package io.flowcut.workflows.testing;

import io.temporal.common.WorkflowExecutionHistory;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** The histories that the last release recorded. They are replaced at a release, and at no other time. */
public final class Histories {
    private static final Path FOLDER = Path.of("src", "test", "resources", "histories");
    private static final String EXTENSION = ".json.gz";

    private Histories() {}

    public static void write(String name, WorkflowExecutionHistory history) throws IOException {
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(FOLDER.resolve(name + EXTENSION)))) {
            out.write(history.toJson(true).getBytes(StandardCharsets.UTF_8));
        }
    }

    static List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(FOLDER)) {
            return files.map(file -> file.getFileName().toString().replace(EXTENSION, ""))
                    .sorted()
                    .toList();
        }
    }

    static String read(String name) throws IOException {
        try (InputStream in = new GZIPInputStream(Files.newInputStream(FOLDER.resolve(name + EXTENSION)))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
