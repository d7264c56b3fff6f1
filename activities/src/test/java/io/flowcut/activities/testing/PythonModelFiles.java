package io.flowcut.activities.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;

/** Detectors in Python for tests, and the Python that runs them. */
public final class PythonModelFiles {
    /** Finds one object with a mask in every image. It notes each load and each batch in the file JOURNAL, and runs the line BEFORE for each batch. */
    private static final String SQUARE = """
            import ctypes, os, subprocess, sys, time
            from pathlib import Path
            import numpy as np

            def note(line):
                with open("JOURNAL", "a") as journal:
                    journal.write(line + "\\n")

            def first_time(event):
                seen = event in Path("JOURNAL").read_text()
                note(event)
                return not seen

            def find(image):
                mask = np.zeros(image.shape[:2], bool)
                mask[10:40, 20:60] = True
                return {"xyxy": [[20, 10, 60, 40]], "confidence": [0.9], "class_id": [0], "mask": [mask]}

            def load(device, classes):
                note(f"load {os.getpid()} {device} {','.join(classes)}")
                def detect(images):
                    is_test_image = images[0].shape == (360, 640, 3)
                    BEFORE
                    note(f"batch {len(images)}")
                    return [find(image) for image in images]
                return detect
            """;

    /** The line of {@link #square} that its argument takes. */
    public static final int LINE_BEFORE_BATCH = 23;

    private PythonModelFiles() {}

    /** A Python with NumPy. Without one the test is skipped, except in CI. */
    public static String python() {
        String python = System.getenv("FLOWCUT_REFERENCE_PYTHON");
        if (python == null && "1".equals(System.getenv("FLOWCUT_REQUIRE_SERVICES"))) {
            throw new IllegalStateException("FLOWCUT_REFERENCE_PYTHON is not set");
        }
        Assumptions.assumeTrue(python != null, "skipped: FLOWCUT_REFERENCE_PYTHON names no Python with NumPy");
        return python;
    }

    /**
     * The code of a model that takes words, and finds a square of the first of them.
     *
     * @param beforeBatch one line of Python, which may use {@code first_time(EVENT)} and {@code is_test_image}
     */
    public static String square(Path journal, String beforeBatch) {
        return SQUARE.replace("BEFORE", beforeBatch).replace("JOURNAL", journal.toString());
    }

    /** What such a model has noted after a word, such as the sizes of its batches. */
    public static List<String> noted(Path journal, String word) {
        try {
            return (Files.exists(journal) ? Files.readAllLines(journal) : List.<String>of())
                    .stream()
                            .filter(line -> line.startsWith(word + " "))
                            .map(line -> line.substring(word.length() + 1))
                            .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether the process runs whose id a journal's line begins with. One that only waits to be reaped has no command. */
    public static boolean runs(String line) {
        return ProcessHandle.of(Long.parseLong(line.split(" ", 2)[0]))
                .flatMap(process -> process.info().command())
                .isPresent();
    }
}
