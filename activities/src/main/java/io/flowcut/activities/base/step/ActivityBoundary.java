package io.flowcut.activities.base.step;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.base.storage.SignOfLife;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.error.RetryPolicy;
import io.temporal.activity.Activity;
import io.temporal.activity.ActivityExecutionContext;
import io.temporal.client.ActivityCompletionException;
import io.temporal.failure.ApplicationFailure;
import io.temporal.failure.TemporalFailure;
import java.time.Duration;
import java.util.function.Function;

/** What every activity does around its work: hands it a heartbeat and turns its errors into Temporal's. */
public final class ActivityBoundary {
    private ActivityBoundary() {}

    /** Runs the work of the activity of this thread. */
    public static <T> T call(Function<? super ActivityHeartbeat, T> work) {
        ActivityExecutionContext context = Activity.getExecutionContext();
        ActivityHeartbeat heartbeat = new ActivityHeartbeat(context);
        try (heartbeat) {
            if (heartbeat.attemptSinceProgress() > RetryPolicy.ATTEMPTS_WITHOUT_PROGRESS) {
                throw ApplicationFailure.newNonRetryableFailure(
                        "the step lost its worker " + RetryPolicy.ATTEMPTS_WITHOUT_PROGRESS
                                + " times without progress; it may need more memory, or a worker that lives longer",
                        "WorkersLost");
            }
            return SignOfLife.watching(heartbeat::alive, () -> work.apply(heartbeat));
        } catch (FlowCutException e) {
            throw ErrorType.toFailure(e, heartbeat.attemptSinceProgress());
        } catch (OutOfMemoryError e) {
            throw ErrorType.toFailure(
                    new FlowCutException(ErrorType.OUT_OF_MEMORY, "out of memory: " + e.getMessage(), e),
                    heartbeat.attemptSinceProgress());
        } catch (LinkageError e) {
            // Of a library that is loaded where it is first used.
            throw ErrorType.toFailure(NativeLibraries.failure("a library", e));
        } catch (StepStoppedException e) {
            if (e.reason() == StepStoppedException.Reason.DRAINING) {
                throw workerStopping();
            }
            // Temporal tells a cancelled activity from a failed one by its own exception.
            throw e.getCause() instanceof ActivityCompletionException cause ? cause : e;
        } catch (TemporalFailure e) {
            throw e;
        } catch (RuntimeException | Error e) {
            // Nobody knows whether the next attempt fixes it, so it gets as many as an error that may pass.
            throw ApplicationFailure.newBuilder()
                    .setType(e.getClass().getName())
                    .setMessage(e.toString())
                    .setCause(e)
                    .setNonRetryable(heartbeat.attemptSinceProgress() >= RetryPolicy.ATTEMPTS_WITH_ERRORS)
                    .build();
        }
    }

    /** The failure by which a worker that stops leaves a step to another one. */
    public static ApplicationFailure workerStopping() {
        return ApplicationFailure.newBuilder()
                .setType(RetryPolicy.WORKER_STOPPING)
                .setMessage("the worker is stopping; another worker will continue")
                .setNextRetryDelay(Duration.ofMillis(100))
                .build();
    }
}
