package io.flowcut.worker.cli;

import io.flowcut.activities.base.step.Daemons;
import io.flowcut.worker.run.StopSignal;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/** Turns SIGINT and SIGTERM into a request to stop; a second one ends the process at once. */
final class Signals {
    /** What is said at the first signal by whoever runs steps. */
    static final String DRAINING = "stopping; running steps finish their batch (a second signal stops at once)";

    private Signals() {}

    /** @param announcement what is said at the first signal */
    static StopSignal install(Terminal terminal, String announcement) {
        StopSignal stop = new StopSignal();
        IntConsumer received = number -> {
            if (stop.request(number)) {
                terminal.say("");
                terminal.note(announcement);
            } else {
                Runtime.getRuntime().halt(128 + number);
            }
        };
        // Only sun.misc.Signal hears of a second signal. JLine uses it if this Java has it.
        org.jline.utils.Signals.register("INT", () -> received.accept(2));
        org.jline.utils.Signals.register("TERM", () -> received.accept(15));
        return stop;
    }

    /**
     * Ends the process when its grace period is over, whatever still runs or waits: a step that cannot be interrupted, or a
     * store that does not answer. What was not finished counts as killed, which every step can bear.
     */
    static final class GraceLimit implements AutoCloseable {
        /** What is said of a worker that could neither finish its steps nor hand them back. */
        static final String TOO_LATE =
                "flowcut: worker stopped before all running steps had ended; they go on elsewhere after their heartbeat timeout";

        private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(1, Daemons.named("grace"));
        private volatile boolean drained;

        /** The grace period begins now. */
        void begin(Duration grace, Terminal terminal) {
            Runnable end = () -> {
                if (!drained) {
                    terminal.say(TOO_LATE);
                }
                Runtime.getRuntime().halt(drained ? ExitCode.DONE : ExitCode.FAILED);
            };
            var unused = timer.schedule(end, grace.toMillis(), TimeUnit.MILLISECONDS);
        }

        /** No step depends on this process any more, so that an end at the limit is no failure. */
        void drained() {
            drained = true;
        }

        @Override
        public void close() {
            timer.shutdownNow();
        }
    }
}
