package io.flowcut.workflows.upgrade;

import io.flowcut.workflows.error.FailureCause;
import io.temporal.failure.ApplicationFailure;

/** The failure by which a worker hands back a step that is not for it, or whose time has not come. {@link NewerWorker} offers the step again, so it costs no attempt. */
public final class WrongWorker {
    private static final String TYPE = "WrongWorker";

    private WrongWorker() {}

    /** @param waits what the job's status says meanwhile, beginning with "waits for" */
    public static ApplicationFailure failure(String activity, String waits) {
        // The workflows of earlier releases offer a step again only after these words of Temporal.
        ApplicationFailure forOlderWorkers =
                ApplicationFailure.newFailure("Activity Type \"" + activity + "\" is left to another worker", TYPE);
        return ApplicationFailure.newNonRetryableFailureWithCause(waits, TYPE, forOlderWorkers);
    }

    static boolean is(FailureCause cause) {
        return cause.type().equals(TYPE);
    }
}
