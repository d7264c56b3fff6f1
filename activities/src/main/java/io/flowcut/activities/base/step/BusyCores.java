package io.flowcut.activities.base.step;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Measures how many cores this process and its children, such as a model in Python, keep busy during some periods. Not thread-safe. */
final class BusyCores {
    /** To find the children, the system reads the whole table of processes. */
    private static final Duration SEARCH_INTERVAL = Duration.ofSeconds(1);

    /** The CPU time that each process had when it was last read. */
    private final Map<ProcessHandle, Duration> read = new HashMap<>();

    private List<ProcessHandle> processes = List.of();
    private long searched;
    private long last;
    private long cpuNanos;
    private long wallNanos;

    BusyCores() {
        proceed(/* counts= */ false);
    }

    /** @param counts whether the time since the last call is one of the measured periods */
    void proceed(boolean counts) {
        long now = System.nanoTime();
        if (processes.isEmpty() || now - searched > SEARCH_INTERVAL.toNanos()) {
            ProcessHandle self = ProcessHandle.current();
            processes = Stream.concat(Stream.of(self), self.descendants()).toList();
            read.keySet().retainAll(processes);
            searched = now;
        }
        for (ProcessHandle process : processes) {
            process.info().totalCpuDuration().ifPresent(total -> {
                Duration used = total.minus(read.getOrDefault(process, Duration.ZERO));
                read.put(process, total);
                cpuNanos += counts ? used.toNanos() : 0;
            });
        }
        wallNanos += counts ? now - last : 0;
        last = now;
    }

    /** CPU time over wall time; empty until some was counted. */
    Optional<Double> mean() {
        return cpuNanos == 0 ? Optional.empty() : Optional.of((double) cpuNanos / wallNanos);
    }
}
