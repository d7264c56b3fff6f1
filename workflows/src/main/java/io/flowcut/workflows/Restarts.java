package io.flowcut.workflows;

import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FailureCause;
import io.temporal.failure.TemporalFailure;
import io.temporal.workflow.CancellationScope;
import io.temporal.workflow.Workflow;
import java.util.Map;
import org.slf4j.Logger;

/** A job that misses a stored object, as after {@code flowcut gc}, begins again. It then finds what the store still has, and computes the rest. */
public final class Restarts {
    /** More losses than these mean that the store itself has to be fixed. */
    private static final int MOST = 10;

    private static final Logger LOG = Workflow.getLogger(Restarts.class);

    private Restarts() {}

    /** Whether the job that has met this failure is to begin again. */
    public static boolean canFix(TemporalFailure failure) {
        return FailureCause.of(failure).type().equals(ErrorType.LOST_ARTIFACT.typeName())
                && !CancellationScope.current().isCancelRequested()
                && count() < MOST;
    }

    /** Continues the workflow as new; does not return. */
    public static void beginAgain(TemporalFailure failure, Object... arguments) {
        LOG.warn(
                "{}; the job restarts and reuses stored results",
                FailureCause.of(failure).message());
        Memos.continueWith(Map.of(Memos.RESTARTS, Integer.toString(count() + 1)), arguments);
    }

    private static int count() {
        Object count = Workflow.getMemo(Memos.RESTARTS, String.class);
        return count == null ? 0 : Integer.parseInt(count.toString());
    }
}
