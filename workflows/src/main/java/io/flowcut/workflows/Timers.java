package io.flowcut.workflows;

import io.temporal.workflow.Promise;
import io.temporal.workflow.TimerOptions;
import io.temporal.workflow.Workflow;
import java.time.Duration;
import java.util.function.Supplier;

/** Waits that say what they are for. Temporal's UI shows any other timer by its UUID. */
public final class Timers {
    private Timers() {}

    public static void sleep(Duration duration, String summary) {
        timer(duration, summary).get();
    }

    /** As {@link Workflow#await(Duration, Supplier)}, with the same commands in the history. */
    public static boolean await(Duration timeout, String summary, Supplier<Boolean> condition) {
        Promise<Void> timer = timer(timeout, summary);
        Workflow.await(() -> timer.isCompleted() || condition.get());
        return !timer.isCompleted();
    }

    private static Promise<Void> timer(Duration duration, String summary) {
        return Workflow.newTimer(
                duration, TimerOptions.newBuilder().setSummary(summary).build());
    }
}
