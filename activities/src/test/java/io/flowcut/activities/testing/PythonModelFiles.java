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

    /** The line of {@link #trainer} that has the code for each step. */
    public static final int LINE_IN_STEP = 19;

    /**
     * A trainer of {@code steps} steps that saves after each of them. Its model finds a square whose side is the parameter {@code side}.
     *
     * @param journal gets a line "start STEP PID DATA" for each call of train
     * @param inStep a line of code that runs before each step is logged
     */
    public static String trainer(Path journal, String inStep) {
        return """
                import json, os, pickle, signal, sys, time
                from pathlib import Path
                import numpy as np

                FORMAT = "yolo"

                def note(line):
                    with open("%s", "a") as journal:
                        print(line, file=journal)

                def first_time(word):
                    return word not in Path("%1$s").read_text().split() and not note(word + " here")

                def train(data, out, run):
                    done = int((run.restored / "inner/step").read_text()) if run.restored else 0
                    note(f"start {done} {os.getpid()} {(data / 'data.yaml').stat().st_mtime_ns}")
                    for step in range(done + 1, run.params.get("steps", 3) + 1):
                        loss, saves = 1 / step, True
                        %s
                        run.log({"loss": loss, "metrics/mAP50(B)": step / 100}, step)
                        Path("state/inner").mkdir(parents=True, exist_ok=True)
                        Path("state/inner/step").write_text(str(step))
                        if saves:
                            run.save("state")
                    (out / "side.json").write_text(json.dumps(run.params.get("side", 16)))

                def load(device, classes):
                    side = json.loads(Path("side.json").read_text())
                    def detect(image):
                        mask = np.zeros((1, *image.shape[:2]), bool)
                        mask[0, :side, :side] = True
                        return dict(xyxy=[[0, 0, side, side]], confidence=[0.9], class_id=[0], mask=mask)
                    return lambda images: [detect(image) for image in images]
                """.formatted(journal, inStep);
    }
}
