package io.flowcut.worker.observability;

import com.google.common.base.Suppliers;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.commons.lang3.math.NumberUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Memory and load of the GPUs, as {@code nvidia-smi} tells them: it sees what every engine uses, and no engine needs to
 * be loaded for it. A machine without it shows no such metrics.
 */
public final class GpuMetrics {
    /** A line for each GPU: its index, MiB used, MiB in all, per cent of load. */
    private static final String QUERY = "--query-gpu=index,memory.used,memory.total,utilization.gpu";

    private static final Logger log = LoggerFactory.getLogger(GpuMetrics.class);
    private static final long KEPT_SECONDS = 5;
    private static final long MIB = 1L << 20;

    /** One GPU; utilisation is NaN where the GPU does not tell it. */
    record Gpu(String index, double usedBytes, double totalBytes, double utilisation) {}

    private GpuMetrics() {}

    static void bind(MeterRegistry registry, Supplier<List<Gpu>> reader) {
        Supplier<List<Gpu>> recent = Suppliers.memoizeWithExpiration(reader::get, KEPT_SECONDS, TimeUnit.SECONDS);
        for (Gpu gpu : recent.get()) {
            Supplier<Gpu> now = () -> recent.get().stream()
                    .filter(one -> one.index().equals(gpu.index()))
                    .findFirst()
                    .orElse(new Gpu(gpu.index(), Double.NaN, Double.NaN, Double.NaN));
            Metric.GPU_MEMORY.gauge(registry, () -> now.get().usedBytes(), "gpu", gpu.index(), "kind", "used");
            Metric.GPU_MEMORY.gauge(registry, () -> now.get().totalBytes(), "gpu", gpu.index(), "kind", "total");
            Metric.GPU_UTILISATION.gauge(registry, () -> now.get().utilisation(), "gpu", gpu.index());
        }
    }

    static List<Gpu> read() {
        return parse(ask(QUERY));
    }

    /** The share of the last second in which a GPU was busy; NaN where that is not known. */
    public static double utilisation(int gpu) {
        return read().stream()
                .filter(one -> one.index().equals(Integer.toString(gpu)))
                .mapToDouble(Gpu::utilisation)
                .findFirst()
                .orElse(Double.NaN);
    }

    /** The name, the memory and the driver of each GPU. */
    public static List<String> describe() {
        return describe(ask("--query-gpu=name,memory.total,driver_version"));
    }

    static List<String> describe(String answer) {
        return rows(answer, 3)
                .map(cells -> cells[0] + " with " + cells[1] + " MiB, driver " + cells[2])
                .toList();
    }

    private static Stream<String[]> rows(String text, int columns) {
        return text.lines().map(line -> line.trim().split("\\s*,\\s*")).filter(cells -> cells.length == columns);
    }

    /** Empty where nvidia-smi does not answer. */
    private static String ask(String query) {
        try {
            Process process = new ProcessBuilder("nvidia-smi", query, "--format=csv,noheader,nounits")
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            if (!process.waitFor(5, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                log.warn("nvidia-smi did not answer within 5 s");
                return "";
            }
            String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return process.exitValue() == 0 ? text : "";
        } catch (IOException e) {
            log.debug("no nvidia-smi: {}", e.getMessage());
            return "";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "";
        }
    }

    /** Reads what nvidia-smi answers to {@link #QUERY}. */
    static List<Gpu> parse(String text) {
        return rows(text, 4)
                .map(cells -> new Gpu(cells[0], number(cells[1]) * MIB, number(cells[2]) * MIB, number(cells[3]) / 100))
                .toList();
    }

    /** What a GPU does not know it answers with {@code [N/A]}. */
    private static double number(String text) {
        return NumberUtils.toDouble(text, Double.NaN);
    }
}
