package io.flowcut.workflows.upgrade;

import io.flowcut.workflows.error.FailureCause;
import io.temporal.failure.ApplicationFailure;
import java.time.Duration;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** The failure by which a worker hands back a step that is not for it, or whose time has not come. */
public final class WrongWorker {
    private static final String TYPE = "WrongWorker";

    private WrongWorker() {}

    /**
     * The step goes back to its workflow, where {@link RefusedSteps} offers it again after a timer.
     *
     * @param waits what the job's status says meanwhile, beginning with "waits for"
     */
    public static ApplicationFailure failure(String waits) {
        return withoutTrace(builder(waits).setNonRetryable(true).build());
    }

    /** The step belongs to a video of an older {@link PlanVersion}, which the failure carries as its details. */
    static ApplicationFailure outdated(int version) {
        return withoutTrace(builder("waits for a newer worker to begin the video again")
                .setNonRetryable(true)
                .setDetails(version)
                .build());
    }

    /** The version of the video, if this is a failure that {@link #outdated} made. */
    public static OptionalInt outdatedVersion(@Nullable Throwable failure) {
        return failure instanceof ApplicationFailure refusal
                        && refusal.getType().equals(TYPE)
                        && refusal.getDetails().getSize() == 1
                ? OptionalInt.of(refusal.getDetails().get(Integer.class))
                : OptionalInt.empty();
    }

    /** The step goes back into its queue after a delay. That is a retry to Temporal, so it adds nothing to the history. */
    public static ApplicationFailure requeued(String waits, Duration delay) {
        return withoutTrace(builder(waits).setNextRetryDelay(delay).build());
    }

    private static ApplicationFailure.Builder builder(String waits) {
        return ApplicationFailure.newBuilder().setType(TYPE).setMessage(waits);
    }

    /** Temporal cuts the last failure of a waiting step at 4 KB, and an encrypted one would then lose its message. */
    private static ApplicationFailure withoutTrace(ApplicationFailure failure) {
        failure.setStackTrace(new StackTraceElement[0]);
        return failure;
    }

    static boolean is(FailureCause cause) {
        return cause.type().equals(TYPE);
    }
}
