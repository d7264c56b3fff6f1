package io.flowcut.activities.models.python;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.store.PythonSource;
import io.flowcut.activities.testing.Pictures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Prints the CPU time of handing a frame of 1080p to Python and taking 20 masks back, for tools/benchmarks/benchmarks.py. It counts all threads of both
 * processes. The model does no work, and the property flowcut.python names its Python.
 */
class HandoverBenchmark {
    private static final int FRAMES = 480;

    /** Each image of a batch has masks of its own, so that none of them is in the CPU's cache. */
    private static final String MODEL = """
            import numpy as np

            def result(random):
                y, x = np.ogrid[:1080, :1920]
                centres = random.uniform((0.2, 0.3), (0.8, 0.7), (20, 2)) * (1920, 1080)
                masks = np.stack([((x - cx) / WIDTH) ** 2 + ((y - cy) / HEIGHT) ** 2 < 0.25 for cx, cy in centres])
                boxes = np.hstack([centres - (WIDTH / 2, HEIGHT / 2), centres + (WIDTH / 2, HEIGHT / 2)])
                return {"xyxy": boxes, "confidence": np.full(20, 0.9), "class_id": np.zeros(20, int), "mask": masks}

            def load(device, classes):
                random = np.random.default_rng(0)
                results = [result(random) for _ in range(16)]
                return lambda images: results[: len(images)]
            """;

    @TempDir
    Path folder;

    private static double milliseconds(Stream<ProcessHandle> processes) {
        return processes
                .map(process -> process.info().totalCpuDuration().orElseThrow())
                .mapToLong(Duration::toMillis)
                .sum();
    }

    @ParameterizedTest
    @CsvSource({"150, 400, 3", "150, 400, 16", "800, 600, 3"})
    void handOver(int width, int height, int batch) throws IOException {
        String code = MODEL.replace("WIDTH", String.valueOf(width)).replace("HEIGHT", String.valueOf(height));
        PythonSource source = new PythonSource(Files.writeString(folder.resolve("model.py"), code));
        Interpreter python =
                new Interpreter(System.getProperty("flowcut.python", "python3"), "cpu", 0, Duration.ofMinutes(5));
        List<RgbImage> images = IntStream.range(0, batch)
                .mapToObj(frame -> Pictures.moving(1920, 1080, frame, 1, 0))
                .toList();
        ProcessHandle java = ProcessHandle.current();
        try (PythonDetector detector = new PythonDetector(python, source, source.digest(), List.of("person"))) {
            run(detector, images);
            double javaBefore = milliseconds(Stream.of(java));
            double pythonBefore = milliseconds(java.descendants());
            run(detector, images);
            double inJava = (milliseconds(Stream.of(java)) - javaBefore) / FRAMES;
            double inPython = (milliseconds(java.descendants()) - pythonBefore) / FRAMES;
            System.out.printf(
                    Locale.ROOT,
                    "masks of %dx%d, batches of %d: %.1f ms of CPU a frame (Java %.1f, Python %.1f)%n",
                    width,
                    height,
                    batch,
                    inJava + inPython,
                    inJava,
                    inPython);
        }
    }

    private static void run(PythonDetector detector, List<RgbImage> images) {
        for (int frames = 0; frames < FRAMES; frames += images.size()) {
            assertThat(detector.detectAll(images).get(0)).hasSize(20);
        }
    }
}
