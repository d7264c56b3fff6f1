package io.flowcut.workflows.tracking;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.testing.Histories;
import io.flowcut.workflows.testing.LabellingWorkers;
import io.temporal.client.WorkflowOptions;
import io.temporal.testing.TestWorkflowEnvironment;
import io.temporal.worker.Worker;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

@Timeout(120)
class TrackJobWorkflowTest {
    /** Returns for how long a job was checked that had ended so long ago, when MLflow answers after some time. */
    private static Duration track(TestWorkflowEnvironment environment, Duration endedAgo, Duration outage) {
        long start = environment.currentTimeMillis();
        AtomicLong last = new AtomicLong();
        Worker worker =
                environment.newWorker(TaskQueues.CPU, LabellingWorkers.patient().build());
        worker.registerWorkflowImplementationTypes(TrackJobImpl.class);
        worker.registerActivitiesImplementations((TrackJobActivities) job -> {
            last.set(environment.currentTimeMillis() - start);
            return job(start - endedAgo.toMillis(), last.get() < outage.toMillis() ? "no answer" : "");
        });
        environment.start();
        WorkflowOptions options = WorkflowOptions.newBuilder()
                .setTaskQueue(TaskQueues.CPU)
                .setWorkflowId("tracking")
                .build();
        environment.getWorkflowClient().newWorkflowStub(TrackJob.class, options).trackJob(job(0, ""));
        return Duration.ofMillis(last.get());
    }

    private static TrackedJob job(long ended, String owed) {
        return new TrackedJob("job", "run", "file:/out/", Optional.empty(), 0, ended, owed, 0);
    }

    @Test
    void anOutageOfTwoDaysIsOutlasted() {
        try (TestWorkflowEnvironment environment = LabellingWorkers.environment()) {
            Duration outage = Duration.ofDays(2);
            assertThat(track(environment, Duration.ZERO, outage)).isBetween(outage, outage.plusMinutes(11));
        }
    }

    @Test
    void aServerThatNeverAnswersIsGivenUp() {
        try (TestWorkflowEnvironment environment = LabellingWorkers.environment()) {
            assertThat(track(environment, TrackJobImpl.PATIENCE.minusHours(1), Duration.ofDays(99)))
                    .isBetween(Duration.ofMinutes(59), Duration.ofMinutes(71));
        }
    }

    /** No test: writes the history that is replayed. */
    @Test
    @EnabledIfSystemProperty(named = "flowcut.record", matches = "true")
    void record() throws IOException {
        try (TestWorkflowEnvironment environment = LabellingWorkers.environment()) {
            track(environment, Duration.ZERO, Duration.ofSeconds(5));
            Histories.write("track-job", environment.getWorkflowClient().fetchHistory("tracking"));
        }
    }
}
