package io.flowcut.activities.models.python;

import static io.flowcut.activities.testing.PythonModelFiles.noted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.python.ModelInstances.Machine;
import io.flowcut.activities.models.runtime.BatchSize;
import io.flowcut.activities.models.store.PythonSource;
import io.flowcut.activities.testing.PythonModelFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A stand-in for PyTorch tells how much of a GPU the model takes. */
@Tag("slow")
@Timeout(120)
class ModelInstancesTest {
    private static final long GIB = 1L << 30;
    private static final List<RgbImage> IMAGE = List.of(new RgbImage(80, 50, new byte[3 * 80 * 50]));

    private static final String TORCH = """
            import types
            sys.modules["torch"] = types.ModuleType("torch")
            sys.modules["torch"].cuda = types.SimpleNamespace(
                is_initialized=lambda: True, max_memory_reserved=lambda _: 1 << 30, mem_get_info=lambda _: (%d, 0))
            """;

    @TempDir
    Path folder;

    private Path journal() {
        return folder.resolve("journal");
    }

    private ModelInstances open(Machine machine, long freeOnGpu) throws IOException {
        String beforeBatch =
                "time.sleep(0.02); note(f'by {os.getpid()}'); assert len(images) == 1, 'CUDA out of memory'";
        String code = PythonModelFiles.square(journal(), beforeBatch) + TORCH.formatted(freeOnGpu);
        PythonSource source = new PythonSource(Files.writeString(folder.resolve("model.py"), code));
        Interpreter python = new Interpreter(PythonModelFiles.python(), "gpu", 0, Duration.ofMinutes(1));
        BatchSize batch = new BatchSize("images", 16);
        return new ModelInstances(
                () -> new ModelInstance(python, source, source.digest(), List.of("cat"), Optional.empty(), batch),
                machine);
    }

    private static JsonNode run(ModelInstances instances, List<RgbImage> images) {
        return instances.run(images.get(0), instance -> instance.run(images, ""));
    }

    private static void keepBusy(ModelInstances instances, int threads, BooleanSupplier until) throws Exception {
        try (ExecutorService pool = Executors.newFixedThreadPool(threads)) {
            Runnable work = () -> {
                while (!until.getAsBoolean() && !Thread.currentThread().isInterrupted()) {
                    assertThat(run(instances, IMAGE).at("/results/0/objects")).hasSize(1);
                }
            };
            for (Future<?> thread :
                    IntStream.range(0, threads).mapToObj(_ -> pool.submit(work)).toList()) {
                thread.get();
            }
        }
    }

    /** Whether the model has been busy for several times as long as it took to load. */
    private boolean hasRunLong(ModelInstances instances) {
        long batches = noted(journal(), "by").size();
        return batches > 20 && 20 * batches > 3 * instances.first().loading().toMillis();
    }

    @Test
    void aBusyModelGetsFurtherProcessesAndLosesThemWhenMemoryRunsOut() throws Exception {
        try (ModelInstances instances = open(new Machine(8, 64 * GIB), 8 * GIB)) {
            keepBusy(
                    instances,
                    8,
                    () -> noted(journal(), "load").stream()
                                    .map(line -> line.split(" ", 2)[0])
                                    .filter(pid -> noted(journal(), "by").stream()
                                                    .filter(pid::equals)
                                                    .count()
                                            > 40)
                                    .count()
                            == 2);
            assertThat(noted(journal(), "load")).hasSize(2).allMatch(PythonModelFiles::runs);

            assertThatThrownBy(() -> run(instances, List.of(IMAGE.get(0), IMAGE.get(0))))
                    .hasMessageContaining("out of memory");
            assertThat(noted(journal(), "load")).map(PythonModelFiles::runs).containsExactly(true, false);
        }
        assertThat(noted(journal(), "load")).noneMatch(PythonModelFiles::runs);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "too few cores, 7, 65536, 8, 8",
        "too little memory, 16, 32, 8, 8",
        "too little memory on the GPU, 16, 65536, 3, 8",
        "no batch waits, 16, 65536, 8, 2"
    })
    void aModelKeepsOneProcess(String reason, int cores, long mebibytes, long freeOnGpu, int threads) throws Exception {
        try (ModelInstances instances = open(new Machine(cores, mebibytes << 20), freeOnGpu * GIB)) {
            keepBusy(instances, threads, () -> hasRunLong(instances));

            assertThat(noted(journal(), "load")).as(reason).hasSize(1);
        }
    }
}
