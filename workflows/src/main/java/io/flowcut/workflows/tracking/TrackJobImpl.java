package io.flowcut.workflows.tracking;

import io.flowcut.workflows.ActivityStubs;
import io.flowcut.workflows.HistoryBudget;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.Timers;
import io.flowcut.workflows.error.FailureCause;
import io.temporal.failure.ActivityFailure;
import io.temporal.workflow.CancellationScope;
import io.temporal.workflow.Workflow;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;

/** Checks a job until it has ended, and MLflow has all of it. */
public final class TrackJobImpl implements TrackJob {
    /** For how long after the end of a job its delivery is tried. */
    static final Duration PATIENCE = Duration.ofDays(7);

    private static final Duration FIRST_PAUSE = Duration.ofSeconds(2);
    private static final Duration WHILE_RUNNING = Duration.ofSeconds(30);
    private static final Duration AFTER_THE_END = Duration.ofMinutes(10);
    private static final Logger LOG = Workflow.getLogger(TrackJobImpl.class);

    private final ActivityStubs<TrackJobActivities> activities =
            ActivityStubs.on(TaskQueues.CPU, TrackJobActivities.class, /* heartbeatSeconds= */ 20);

    @Override
    public void trackJob(TrackedJob first) {
        TrackedJob job = first;
        String shown = "";
        Duration pause = FIRST_PAUSE;
        while (HistoryBudget.allows(3 * HistoryBudget.EVENTS_PER_ACTIVITY)) {
            job = check(job);
            if (!job.owed().equals(shown)) {
                shown = job.owed();
                Workflow.upsertMemo(Map.of(OWED, shown));
            }
            boolean ended = job.endedMillis() > 0;
            if (ended
                    && (job.owed().isEmpty()
                            || Workflow.currentTimeMillis() - job.endedMillis() > PATIENCE.toMillis())) {
                return;
            }
            Timers.sleep(pause, ended ? "Wait for MLflow" : "Wait before checking the job again");
            pause = Collections.min(List.of(pause.plus(pause.dividedBy(2)), ended ? AFTER_THE_END : WHILE_RUNNING));
        }
        Workflow.continueAsNew(job);
    }

    private TrackedJob check(TrackedJob job) {
        try {
            return activities.to("Check " + Markdown.code(job.id())).checkJob(job);
        } catch (ActivityFailure e) {
            CancellationScope.throwCanceled();
            LOG.warn(
                    "job {} could not be checked: {}",
                    job.id(),
                    FailureCause.of(e).message());
            return job;
        }
    }
}
