package io.flowcut.workflows.video;

import static io.flowcut.workflows.testing.LabellingWorkers.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.workflows.config.DatasetConfig;
import io.flowcut.workflows.testing.FakeSteps;
import io.flowcut.workflows.testing.LabellingJob;
import io.flowcut.workflows.testing.LabellingWorkers;
import io.temporal.activity.Activity;
import io.temporal.api.history.v1.HistoryEvent;
import io.temporal.client.WorkflowClient;
import io.temporal.testing.TestWorkflowEnvironment;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class CapacityTest {
    private static final String ID = "dataset";

    private final AtomicInteger slots = new AtomicInteger(4);
    private final CountDownLatch released = new CountDownLatch(1);
    private final FakeSteps steps = new FakeSteps().behave(call -> {
        while (List.of("flow", "probePart").contains(call.step()) && released.getCount() > 0) {
            Activity.getExecutionContext().heartbeat(0);
            LabellingWorkers.pause();
        }
    });

    @AutoClose
    private TestWorkflowEnvironment environment = LabellingWorkers.environment(Capacity.countedBy(slots::get));

    private LabellingWorkers workers;

    /** Starts a job whose chunks stay in work until it is finished. */
    private LabellingJob start(int videos, DatasetConfig config) {
        workers = LabellingWorkers.start(environment, steps);
        LabellingJob job = workers.job(ID);
        WorkflowClient.start(job::label, LabellingWorkers.request(videos, 3, config));
        return job;
    }

    private void finish(LabellingJob job) throws Exception {
        released.countDown();
        assertThat(workers.result(job).failedVideos()).isZero();
        LabellingWorkers.replay(environment.getWorkflowClient().fetchHistory(ID));
        LabellingWorkers.replay(environment.getWorkflowClient().fetchHistory(ID + "/v0"));
    }

    @Test
    @Tag("slow")
    @Tag("extended")
    void clipsAreOfferedForTwiceTheSlotsAndForWorkersThatJoinWhileNoneEnds() throws Exception {
        LabellingJob job = start(14, DatasetConfig.DEFAULT);
        await(() -> steps.calls("flow").size() == 8);
        assertThat(job.runningVideos()).hasSize(8);

        slots.set(6);
        environment.sleep(Capacity.VALID);
        await(() -> steps.calls("flow").size() == 12);

        finish(job);
        assertThat(steps.mostChunkStepsInWork()).isLessThanOrEqualTo(12);
    }

    @Test
    void twoRecordingsShareTheSlots() throws Exception {
        slots.set(5);
        steps.frames("v0", 16 * 8).frames("v1", 16 * 8);
        LabellingJob job = start(2, DatasetConfig.DEFAULT);
        await(() -> steps.calls("flow").size() == 10);

        finish(job);
        assertThat(steps.mostChunkStepsInWork()).isEqualTo(10);
    }

    @Test
    void theProbeOfALongRecordingFillsTheSlotsAndEndsAfterAllItsParts() throws Exception {
        steps.probedInParts(11);
        LabellingJob job = start(1, DatasetConfig.DEFAULT);

        await(() -> steps.calls("probePart").size() == 8);
        assertThat(steps.calls("probe")).isEmpty();
        finish(job);

        assertThat(steps.calls("probePart")).hasSize(11).doesNotHaveDuplicates();
        assertThat(steps.calls("probe")).hasSize(1);
    }

    @Test
    void aParallelismThatTheUserChoseIsKept() throws Exception {
        steps.frames("v0", 16 * 5);
        LabellingJob job = start(2, new DatasetConfig(1, 50, 0, "", /* append= */ false));
        await(() -> steps.calls("flow").size() == 3);

        finish(job);
        assertThat(steps.mostChunkStepsInWork()).isEqualTo(3);
    }

    @Test
    void aWorkerThatIsAloneKeepsToTheSettings() throws Exception {
        environment.close();
        environment = LabellingWorkers.environment();
        steps.frames("v0", 16 * 5).frames("v1", 16 * 5);
        LabellingJob job = start(3, DatasetConfig.DEFAULT);
        await(() -> steps.calls("flow").size() == 6);

        finish(job);
        assertThat(steps.mostChunkStepsInWork()).isEqualTo(6);
        assertThat(environment.getWorkflowClient().fetchHistory(ID + "/v0").getEvents())
                .noneMatch(HistoryEvent::hasMarkerRecordedEventAttributes);
    }
}
