package io.flowcut.workflows.request;

import static io.flowcut.workflows.testing.LabellingWorkers.await;
import static io.flowcut.workflows.testing.LabellingWorkers.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.api.LabelRequest;
import io.flowcut.workflows.api.LabelResult;
import io.flowcut.workflows.api.LabelVideos;
import io.flowcut.workflows.config.DatasetConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.testing.FakeRequests;
import io.flowcut.workflows.testing.FakeSteps;
import io.flowcut.workflows.testing.Histories;
import io.flowcut.workflows.testing.LabellingWorkers;
import io.temporal.activity.Activity;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowFailedException;
import io.temporal.client.WorkflowOptions;
import io.temporal.client.WorkflowStub;
import io.temporal.failure.ApplicationFailure;
import io.temporal.failure.CanceledFailure;
import io.temporal.testing.TestWorkflowEnvironment;
import io.temporal.testing.TestWorkflowExtension;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Labelling as other applications ask for it, by typed stubs and by plain JSON. */
@Timeout(120)
@Execution(ExecutionMode.CONCURRENT)
class LabelVideosTest {
    private static final LabelRequest REQUEST = new LabelRequest(List.of("/videos"), "/labels");

    @RegisterExtension
    static final TestWorkflowExtension TEMPORAL =
            TestWorkflowExtension.newBuilder().setDoNotStart(true).build();

    private final FakeSteps steps = new FakeSteps();
    private final NotedRequests requests = new NotedRequests();

    /** Opens every request as one for some videos. */
    static final class NotedRequests extends FakeRequests {
        private final List<String> calls = new CopyOnWriteArrayList<>();
        private int videos = 2;
        private Runnable whilePublishing = () -> {};

        @Override
        public OpenedLabels openLabels(Object asked) {
            calls.add("open " + asked);
            if (asked.toString().contains("wrong")) {
                throw ErrorType.toFailure(new FlowCutException(ErrorType.CONFIG, "settings: wrong"));
            }
            return new OpenedLabels(
                    request(videos, new DatasetConfig(4, 50, 1000, "", /* append= */ false)),
                    "file:/labels/",
                    "flowcut-labels",
                    1,
                    false,
                    List.of(),
                    false);
        }

        @Override
        public LabelResult publishLabels(StagedLabels labels) {
            calls.add("publish");
            whilePublishing.run();
            return super.publishLabels(labels);
        }

        @Override
        public void restoreInputs(Object asked, OpenedLabels opened) {
            calls.add("restore");
        }

        @Override
        public void discardLabels(OpenedLabels opened) {
            calls.add("discard");
        }
    }

    private LabelVideos start(TestWorkflowEnvironment environment) {
        return LabellingWorkers.start(environment, requests, steps)
                .client()
                .newWorkflowStub(LabelVideos.class, options());
    }

    private static WorkflowOptions options() {
        return WorkflowOptions.newBuilder()
                .setTaskQueue(TaskQueues.CPU)
                .setWorkflowId("labels")
                .build();
    }

    @Test
    void aTypedStubGetsWhatStandsInRunJson(TestWorkflowEnvironment environment) {
        LabelVideos workflow = start(environment);
        LabelResult result = workflow.labelVideos(REQUEST.with(Map.of("crf.iterations", 2)));
        assertThat(result.state()).isEqualTo("done");
        assertThat(result.counts().videos()).isEqualTo(2);
        assertThat(workflow.progress().state()).isEqualTo("done");
        assertThat(requests.calls).hasSize(2).last().isEqualTo("publish");
        assertThat(requests.calls.get(0)).contains("inputs=[/videos]", "output=/labels", "settings={crf.iterations=2}");
    }

    @Test
    void aWrongRequestFailsAtOnceWithItsOwnLine(TestWorkflowEnvironment environment) {
        start(environment);
        WorkflowStub workflow = environment.getWorkflowClient().newUntypedWorkflowStub("LabelVideos", options());
        workflow.start(List.of("wrong"));
        WorkflowFailedException failed =
                catchThrowableOfType(WorkflowFailedException.class, () -> workflow.getResult(Object.class));
        assertThat(failed.getCause()).isInstanceOfSatisfying(ApplicationFailure.class, cause -> {
            assertThat(cause.getOriginalMessage()).isEqualTo("settings: wrong");
            assertThat(cause.getType()).isEqualTo("Config");
            assertThat(cause.isNonRetryable()).isTrue();
        });
        assertThat(requests.calls).containsExactly("open [wrong]");
    }

    @Test
    void cancellingItCancelsItsVideosAndClearsWhatWasStaged(TestWorkflowEnvironment environment) {
        steps.behave(call -> {
            while (call.step().equals("flow")) {
                Activity.getExecutionContext().heartbeat(0);
                LabellingWorkers.pause();
            }
        });
        LabelVideos workflow = start(environment);
        WorkflowClient.start(workflow::labelVideos, REQUEST);
        await(() -> steps.calls("flow").size() == 2);
        WorkflowStub stub = WorkflowStub.fromTyped(workflow);
        stub.cancel();
        WorkflowFailedException failed =
                catchThrowableOfType(WorkflowFailedException.class, () -> stub.getResult(LabelResult.class));
        assertThat(failed).hasCauseInstanceOf(CanceledFailure.class);
        assertThat(requests.calls).last().isEqualTo("discard");
    }

    @Test
    void whatWasStagedStaysWhenPublishingFails(TestWorkflowEnvironment environment) {
        requests.whilePublishing = () -> {
            throw ApplicationFailure.newNonRetryableFailure("the store is down", "Storage");
        };
        LabelVideos workflow = start(environment);
        assertThat(catchThrowableOfType(WorkflowFailedException.class, () -> workflow.labelVideos(REQUEST)))
                .hasStackTraceContaining("the store is down");
        assertThat(requests.calls).last().isEqualTo("publish");
    }

    @Test
    void publishingIsTriedAgainAndFinishedAfterACancellation(TestWorkflowEnvironment environment) {
        LabelVideos workflow = start(environment);
        WorkflowStub stub = environment.getWorkflowClient().newUntypedWorkflowStub("labels");
        requests.whilePublishing = () -> {
            if (Activity.getExecutionContext().getInfo().getAttempt() == 1) {
                stub.cancel();
                // The workflow answers a query when it has seen the cancellation.
                stub.query("progress", Object.class);
                throw ApplicationFailure.newFailure("the store is busy", "Storage");
            }
        };
        assertThat(catchThrowableOfType(WorkflowFailedException.class, () -> workflow.labelVideos(REQUEST)))
                .hasCauseInstanceOf(CanceledFailure.class);
        assertThat(requests.calls).endsWith("publish", "publish");
    }

    @Test
    @Tag("slow")
    void moreVideosThanAHistoryHoldsAreOneJob(TestWorkflowEnvironment environment) {
        requests.videos = 180;
        LabelResult result = start(environment).labelVideos(REQUEST);
        assertThat(result.counts().videos()).isEqualTo(180);
        assertThat(requests.calls).hasSize(2).last().isEqualTo("publish");
        assertThat(steps.calls("recordOutcomes")).hasSizeGreaterThan(1);
    }

    /** No test: writes the history that is replayed. */
    @Test
    @EnabledIfSystemProperty(named = "flowcut.record", matches = "true")
    void record(TestWorkflowEnvironment environment) throws IOException {
        start(environment).labelVideos(REQUEST);
        Histories.write("label-videos", environment.getWorkflowClient().fetchHistory("labels"));
    }
}
