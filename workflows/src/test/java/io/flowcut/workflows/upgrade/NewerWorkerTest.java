package io.flowcut.workflows.upgrade;

import static io.flowcut.workflows.testing.LabellingWorkers.await;
import static io.flowcut.workflows.testing.LabellingWorkers.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.flowcut.workflows.Memos;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.config.DatasetConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.dataset.DatasetWorkflow;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.testing.FakeSteps;
import io.flowcut.workflows.testing.LabellingWorkers;
import io.flowcut.workflows.video.VideoRequest;
import io.flowcut.workflows.video.VideoWorkflowImpl;
import io.temporal.activity.ActivityInterface;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowFailedException;
import io.temporal.client.WorkflowOptions;
import io.temporal.client.WorkflowStub;
import io.temporal.common.converter.DataConverterException;
import io.temporal.common.converter.JacksonJsonPayloadConverter;
import io.temporal.failure.CanceledFailure;
import io.temporal.testing.TestWorkflowEnvironment;
import io.temporal.worker.Worker;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class NewerWorkerTest {
    private static final ObjectMapper JSON = JacksonJsonPayloadConverter.newDefaultObjectMapper();
    private static final VideoRequest VIDEO = new VideoRequest(
            FakeSteps.video("v"),
            PipelineConfig.DEFAULT,
            Optional.empty(),
            false,
            Optional.empty(),
            0,
            Optional.empty(),
            Optional.empty());

    private final TestWorkflowEnvironment environment = LabellingWorkers.environment();
    private final FakeSteps steps = new FakeSteps();

    @AfterEach
    void stop() {
        environment.close();
    }

    /** What Jackson throws when it reads a record with a field of a later release. */
    private static IOException unknownField() {
        record Stored(int frames) {}
        try {
            throw new AssertionError(JSON.readValue("{\"frames\":1,\"detector\":2}", Stored.class));
        } catch (IOException e) {
            return e;
        }
    }

    private Object waiting(String workflowId) {
        return environment
                .getWorkflowClient()
                .newUntypedWorkflowStub(workflowId)
                .describe()
                .getMemo(Memos.WAITING, String.class);
    }

    @Test
    void aStepThatWorkersCannotReadWaitsForADayAndKeepsItsAttempts() throws Exception {
        AtomicBoolean upgraded = new AtomicBoolean();
        steps.behave(call -> {
            if (call.step().equals("flow") && !upgraded.get()) {
                throw new DataConverterException(unknownField());
            }
        });
        LabellingWorkers workers = LabellingWorkers.start(environment, steps);
        DatasetWorkflow job = workers.dataset("job");
        WorkflowClient.start(job::labelDataset, request(1, DatasetConfig.DEFAULT));

        environment.sleep(Duration.ofDays(1));
        await(() -> "waits for a newer worker that knows \"detector\"".equals(waiting("job/v0")));
        upgraded.set(true);

        assertThat(WorkflowStub.fromTyped(job).getResult(DatasetResult.class).failedVideos())
                .isZero();
        assertThat(steps.calls("flow")).hasSizeBetween(51, 100);
        assertThat(steps.calls()).allMatch(call -> call.attempt() == 1);
        assertThat(waiting("job/v0")).isEqualTo("");
        LabellingWorkers.replay(workers.client().fetchHistory("job/v0"));
    }

    @Test
    void aStepWaitsThatFindsAnUnknownFieldInTheStore() {
        steps.behave(call -> {
            if (call.step().equals("matching") && steps.calls("matching").size() <= 25) {
                throw ErrorType.toFailure(
                        FlowCutException.storage("objects/ab", "not what FlowCut stored", unknownField()),
                        call.attempt());
            }
        });
        LabellingWorkers.start(environment, steps).video("video").labelVideo(VIDEO);

        assertThat(steps.calls("matching")).hasSize(26);
    }

    @Test
    void aTypingErrorInARequestIsNoReasonToWait() {
        FlowCutException refused = new FlowCutException(ErrorType.CONFIG, "detector: unknown", unknownField());
        assertThat(NewerWorker.neededAfter(ErrorType.toFailure(refused))).isEmpty();
    }

    /** The only activity of a worker that knows none of ours. */
    @ActivityInterface
    public interface Other {
        void other();
    }

    @Test
    void aStepThatNoWorkerKnowsWaitsUntilItIsCancelled() {
        Worker worker =
                environment.newWorker(TaskQueues.CPU, LabellingWorkers.patient().build());
        worker.registerWorkflowImplementationTypes(VideoWorkflowImpl.class);
        worker.registerActivitiesImplementations((Other) () -> {});
        environment.start();
        WorkflowStub video = environment
                .getWorkflowClient()
                .newUntypedWorkflowStub(
                        "VideoWorkflow",
                        WorkflowOptions.newBuilder()
                                .setTaskQueue(TaskQueues.CPU)
                                .setWorkflowId("video")
                                .build());
        video.start(VIDEO);

        environment.sleep(Duration.ofMinutes(1));
        await(() -> "waits for a newer worker that knows \"Probe\"".equals(waiting("video")));
        video.cancel();

        assertThatThrownBy(() -> video.getResult(Object.class))
                .isInstanceOf(WorkflowFailedException.class)
                .hasCauseInstanceOf(CanceledFailure.class);
    }
}
