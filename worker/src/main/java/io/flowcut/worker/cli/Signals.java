package io.flowcut.worker.cli;

import io.flowcut.activities.base.step.Daemons;
import io.flowcut.worker.service.StopSignal;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns SIGINT and SIGTERM into a request to stop; a second one ends the process at once. Java's only way to hear of a
 * second signal is sun.misc.Signal, which is reached by reflection so that a Java without it still runs the program.
 */
final class Signals {
    private static final Logger log = LoggerFactory.getLogger(Signals.class);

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
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            Object onSignal = Proxy.newProxyInstance(
                    Signals.class.getClassLoader(), new Class<?>[] {handler}, (proxy, method, arguments) -> {
                        if (method.getName().equals("handle")) {
                            received.accept((int) signal.getMethod("getNumber").invoke(arguments[0]));
                        }
                        return null;
                    });
            for (String name : new String[] {"INT", "TERM"}) {
                Object one = signal.getConstructor(String.class).newInstance(name);
                signal.getMethod("handle", signal, handler).invoke(null, one, onSignal);
            }
        } catch (ReflectiveOperationException e) {
            // Also for a signal that the runtime reserves, for example under -Xrs.
            log.debug("signals are left to the Java runtime", e);
        }
        return stop;
    }

    /**
     * Ends the process when its grace period is over, whatever still runs or waits: a step that cannot be interrupted, or a
     * store that does not answer. What was not finished counts as killed, which every step can bear.
     */
    static final class GraceLimit implements AutoCloseable {
        /** What is said of a worker that could neither finish its steps nor hand them back. */
        static final String TOO_LATE =
                "flowcut: worker stopped before all running steps had ended; they are retried on another worker"
                        + " after their heartbeat timeout";

        private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(1, Daemons.named("grace"));
        private volatile OptionalInt exitCode = OptionalInt.empty();

        /** The grace period begins now. */
        void begin(Duration grace, Terminal terminal) {
            Runnable end = () -> {
                if (exitCode.isEmpty()) {
                    terminal.say(TOO_LATE);
                }
                Runtime.getRuntime().halt(exitCode.orElse(ExitCode.FAILED));
            };
            var _ = timer.schedule(end, grace.toMillis(), TimeUnit.MILLISECONDS);
        }

        /** No step depends on this process any more, so that an end at the limit has this exit code. */
        void drained(int code) {
            exitCode = OptionalInt.of(code);
        }

        @Override
        public void close() {
            timer.shutdownNow();
        }
    }
}
