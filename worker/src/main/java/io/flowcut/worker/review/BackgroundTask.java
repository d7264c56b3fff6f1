package io.flowcut.worker.review;

import com.google.common.util.concurrent.Uninterruptibles;
import io.flowcut.activities.base.step.Daemons;
import io.flowcut.workflows.error.FlowCutException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A task that a thread of its own repeats. It is never interrupted, since that would close the files it works on. */
abstract class BackgroundTask implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(BackgroundTask.class);
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(10);

    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread;
    private volatile String problem = "";

    /** @param failure what a failure means, such as "the labels cannot be written" */
    BackgroundTask(String name, String failure) {
        thread = Daemons.named("flowcut-" + name).newThread(() -> repeat(failure));
    }

    /** One round of the task. */
    abstract void work();

    void start() {
        thread.start();
    }

    private void repeat(String failure) {
        do {
            try {
                work();
                problem = "";
            } catch (CancellationException e) {
                return;
            } catch (RuntimeException | OutOfMemoryError e) {
                String now = failure + ": " + cause(e);
                if (!now.equals(problem)) {
                    log.warn(now, e);
                }
                problem = now;
            }
        } while (pause(problem.isEmpty() ? PAUSE : AFTER_FAILURE));
    }

    static String cause(Throwable failure) {
        return failure instanceof FlowCutException ? String.valueOf(failure.getMessage()) : failure.toString();
    }

    private boolean pause(Duration time) {
        return !Uninterruptibles.awaitUninterruptibly(closed, time);
    }

    /**
     * Lets the task wait for a condition.
     *
     * @throws CancellationException when this is closed, which ends the task
     */
    void await(BooleanSupplier condition) {
        for (Duration time = Duration.ZERO; pause(time); time = PAUSE) {
            if (condition.getAsBoolean()) {
                return;
            }
        }
        throw new CancellationException();
    }

    /** Ends a long task when this is closed, as {@link #await} does. */
    void checkOpen() {
        await(() -> true);
    }

    /** Why the task failed when it ran last. */
    Optional<String> problem() {
        return Optional.of(problem).filter(text -> !text.isEmpty());
    }

    /** Waits for the task to end. */
    @Override
    public void close() {
        closed.countDown();
        Uninterruptibles.joinUninterruptibly(thread);
    }
}
