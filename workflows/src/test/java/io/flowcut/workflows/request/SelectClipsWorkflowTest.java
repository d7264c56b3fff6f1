package io.flowcut.workflows.request;

import static io.flowcut.workflows.testing.LabellingWorkers.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.Progress;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.api.SelectClips;
import io.flowcut.workflows.api.SelectRequest;
import io.flowcut.workflows.api.SelectResult;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.dataset.VideoOutcome.FailedVideo;
import io.flowcut.workflows.select.OpenedSelection;
import io.flowcut.workflows.select.ScanActivities.OpenedVideo;
import io.flowcut.workflows.testing.FakeScans;
import io.flowcut.workflows.testing.FakeSteps;
import io.flowcut.workflows.testing.LabellingWorkers;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowOptions;
import io.temporal.client.WorkflowStub;
import io.temporal.testing.TestWorkflowEnvironment;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SelectClipsWorkflowTest {
    private static final String ID = "selection";

    private final TestWorkflowEnvironment environment = LabellingWorkers.environment();
    private final FakeScans scans = new FakeScans();
    private final CountDownLatch mayOpen = new CountDownLatch(1);
    private LabellingWorkers workers;
    private String firstRun;

    /** The state of its result says whether it was given failures. */
    private record FakeSelection(int videos, CountDownLatch mayOpen) implements SelectActivities {
        @Override
        public OpenedSelection openSelection(Object request) {
            await(() -> mayOpen.getCount() == 0);
            var choice = new OpenedSelection.Choice(
                    videos, 5, 3, Optional.empty(), FootageConfig.DEFAULT, false, List.of(), Optional.empty());
            return new OpenedSelection(
                    "chosen", "file:/chosen/", FakeSteps.ref("manifest"), videos, Optional.of(choice), false, 1);
        }

        @Override
        public SelectResult chooseClips(OpenedSelection opened, Optional<ArtifactRef> failures) {
            String state = failures.isPresent() ? "doneWithSkippedVideos" : "done";
            return new SelectResult(state, new SelectResult.Counts(0, 0, 0, 0, 0, 0), List.of(), List.of(), "", "", "");
        }
    }

    @AfterEach
    void close() {
        environment.close();
    }

    private SelectClips start(int videos) {
        workers = LabellingWorkers.start(environment, new FakeSteps(), scans, new FakeSelection(videos, mayOpen));
        SelectClips job = workers.client()
                .newWorkflowStub(
                        SelectClips.class,
                        WorkflowOptions.newBuilder()
                                .setTaskQueue(TaskQueues.CPU)
                                .setWorkflowId(ID)
                                .build());
        firstRun = WorkflowClient.start(job::selectClips, new SelectRequest(List.of("/videos"), "/chosen"))
                .getRunId();
        return job;
    }

    private static SelectResult result(SelectClips job) {
        return WorkflowStub.fromTyped(job).getResult(SelectResult.class);
    }

    @Test
    @Tag("slow")
    void everyMissingPartIsScannedOnceInBoundedHistoriesAndAFailureCostsOnlyItsVideo() throws Exception {
        scans.longVideos.put("v1", new OpenedVideo(400, 100, 400));
        scans.longVideos.put("v2", new OpenedVideo(3, 0, 3));
        scans.damaged.addAll(List.of("v0", "v2/0", "v2/1"));
        mayOpen.countDown();

        SelectClips job = start(250);

        assertThat(result(job).state()).isEqualTo("doneWithSkippedVideos");
        assertThat(scans.calls).doesNotHaveDuplicates().contains("v249");
        assertThat(scans.calls)
                .filteredOn(call -> call.startsWith("v1/"))
                .hasSize(300)
                .contains("v1/100", "v1/399");
        assertThat(scans.recorded).extracting(FailedVideo::videoId).containsExactlyInAnyOrder("v0", "v2");
        assertThat(job.progress())
                .extracting(Progress::state, Progress::done, Progress::total)
                .containsExactly("done", 650L, 650L);
        assertThat(job.failures().count()).isEqualTo(2);
        var runs = workers.runs(ID, firstRun);
        assertThat(runs)
                .hasSizeGreaterThan(1)
                .allSatisfy(run -> assertThat(run.getEvents()).hasSizeLessThan(2000));
        LabellingWorkers.replay(runs.getLast());
    }

    @Test
    void aPausedSelectionStartsNoScanUntilItIsResumed() {
        SelectClips job = start(2);
        job.pause();
        mayOpen.countDown();
        await(() -> job.progress().stage().equals("scan"));

        assertThat(job.progress().state()).isEqualTo("paused");
        assertThat(scans.calls).isEmpty();

        job.resume();
        assertThat(result(job).state()).isEqualTo("done");
        assertThat(scans.calls).containsExactlyInAnyOrder("v0", "v1");
    }
}
