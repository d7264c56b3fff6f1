package io.flowcut.worker.jobs.client;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.step.Work;
import io.flowcut.activities.base.step.WorkProgress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Tells every few seconds how far the work is that this process does before and after a workflow. Short work says nothing. */
final class LocalProgress {
    private final Consumer<String> lines;
    private final Duration interval;
    private volatile Optional<Work> latest = Optional.empty();

    LocalProgress(Consumer<String> lines) {
        this(lines, Duration.ofSeconds(5));
    }

    LocalProgress(Consumer<String> lines, Duration interval) {
        this.lines = lines;
        this.interval = interval;
    }

    /** What the work reports to, from any thread. */
    StepProgress progress() {
        return new WorkProgress("done", 0, work -> latest = Optional.of(work));
    }

    /** @param phase such as {@code publishing} */
    <T> T during(String phase, Supplier<T> work) {
        latest = Optional.empty();
        long start = System.nanoTime();
        Runnable tell = () -> lines.accept(phase + " for " + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start)
                + " s" + latest.map(now -> ": " + now.inWords()).orElse(""));
        ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
        try {
            var _ = clock.scheduleWithFixedDelay(tell, interval.toMillis(), interval.toMillis(), TimeUnit.MILLISECONDS);
            return work.get();
        } finally {
            clock.shutdownNow();
        }
    }
}
