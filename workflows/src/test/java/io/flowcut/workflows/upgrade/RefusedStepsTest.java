package io.flowcut.workflows.upgrade;

import static io.flowcut.workflows.testing.LabellingWorkers.await;
import static io.flowcut.workflows.testing.LabellingWorkers.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.workflows.Memos;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.config.ChunkConfig;
import io.flowcut.workflows.config.DatasetConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.testing.FakeSteps;
import io.flowcut.workflows.testing.LabellingJob;
import io.flowcut.workflows.testing.LabellingWorkers;
import io.flowcut.workflows.video.VideoRequest;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.VideoWorkflow;
import io.flowcut.workflows.video.VideoWorkflowImpl;
import io.temporal.api.common.v1.WorkflowExecution;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowFailedException;
import io.temporal.client.WorkflowOptions;
import io.temporal.client.WorkflowStub;
import io.temporal.common.WorkflowExecutionHistory;
import io.temporal.common.converter.DataConverterException;
import io.temporal.common.converter.JacksonJsonPayloadConverter;
import io.temporal.failure.CanceledFailure;
import io.temporal.testing.TestWorkflowEnvironment;
import io.temporal.worker.Worker;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class RefusedStepsTest {
    private static final ObjectMapper JSON = JacksonJsonPayloadConverter.newDefaultObjectMapper();
    private static final VideoRequest VIDEO = ofVersion(PlanVersion.CURRENT);

    private final TestWorkflowEnvironment environment = LabellingWorkers.environment();
    private final FakeSteps steps = new FakeSteps();

    @AfterEach
    void stop() {
        environment.close();
    }

    private static VideoRequest ofVersion(int version) {
        return ofVersion(version, PipelineConfig.DEFAULT);
    }

    private static VideoRequest ofVersion(int version, PipelineConfig config) {
        return new VideoRequest(
                FakeSteps.video("v").withPlanVersion(version),
                config,
                Optional.empty(),
                false,
                Optional.empty(),
                0,
                Optional.empty(),
                Optional.empty(),
                0);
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
        LabellingJob job = workers.job("job");
        WorkflowClient.start(job::label, request(1, DatasetConfig.DEFAULT));

        environment.sleep(Duration.ofDays(1));
        await(() -> String.valueOf(waiting("job/v0")).matches("waits for a newer worker: .*detector.*"));
        upgraded.set(true);

        assertThat(workers.result(job).failedVideos()).isZero();
        assertThat(steps.calls("flow")).hasSizeBetween(51, 100);
        assertThat(steps.calls()).allMatch(call -> call.attempt() == 1);
        assertThat(waiting("job/v0")).isEqualTo("");
        LabellingWorkers.replay(workers.client().fetchHistory("job/v0"));
    }

    @Test
    void dozensOfRefusedChunksWaitForAWeekWithinAFifthOfTheLimitOfAHistory() throws Exception {
        AtomicBoolean arrived = new AtomicBoolean();
        PipelineConfig wide = Settings.with(
                PipelineConfig.DEFAULT, Map.of("chunk", Settings.with(ChunkConfig.DEFAULT, Map.of("parallelism", 64))));
        steps.frames("v", 64 * wide.chunk().frames()).behave(call -> {
            if (call.step().equals("flow") && !arrived.get()) {
                throw WrongWorker.failure("waits for a worker with the model");
            }
        });
        LabellingWorkers workers = LabellingWorkers.start(environment, steps);
        VideoWorkflow workflow = workers.video("video");
        WorkflowExecution first = WorkflowClient.start(workflow::labelVideo, ofVersion(PlanVersion.CURRENT, wide));

        environment.sleep(Duration.ofDays(7));
        arrived.set(true);

        WorkflowStub.fromTyped(workflow).getResult(VideoResult.class);
        WorkflowExecutionHistory history =
                workers.runs("video", first.getRunId()).get(0);
        assertThat(history.getEvents()).hasSizeLessThan(51_200 / 5);
        assertThat(history.getHistory().getSerializedSize()).isLessThan((50 << 20) / 5);
        LabellingWorkers.replay(history);
    }

    @Test
    void aVideoOfAnOlderVersionBeginsAgainAtItsFirstStepOnThisWorker() throws Exception {
        int version = PlanVersion.CURRENT - 1;
        steps.frames("v", 40).behave(call -> {
            // Until then, older workers have taken the steps.
            if (call.step().equals("crf") && steps.calls("probe").size() == 1) {
                PlanVersion.requireCurrent(version);
            }
        });
        LabellingWorkers workers = LabellingWorkers.start(environment, steps);
        VideoWorkflow workflow = workers.video("video");

        WorkflowExecution first = WorkflowClient.start(workflow::labelVideo, ofVersion(version));
        VideoResult result = WorkflowStub.fromTyped(workflow).getResult(VideoResult.class);

        assertThat(steps.calls("probe")).hasSize(2);
        assertThat(result.plan()).isPresent();
        assertThat(result.info().source().planVersion())
                .as("any worker may export the result")
                .isZero();
        List<WorkflowExecutionHistory> runs = workers.runs("video", first.getRunId());
        assertThat(runs).hasSize(2);
        JsonNode next = JSON.readTree(runs.get(1)
                .getEvents()
                .get(0)
                .getWorkflowExecutionStartedEventAttributes()
                .getInput()
                .getPayloads(0)
                .getData()
                .toByteArray());
        assertThat(next.at("/video/planVersion").asInt()).isEqualTo(PlanVersion.CURRENT);
        assertThat(next.get("restarts").asInt()).as("nothing was lost").isZero();
        LabellingWorkers.replay(runs.get(0));
    }

    @Test
    void aStepThatANewerWorkerRefusesIsOfferedAgainToThoseOfItsOwnVersion() {
        steps.behave(call -> {
            if (call.step().equals("flow") && steps.calls("flow").size() <= 12) {
                throw WrongWorker.outdated(PlanVersion.CURRENT);
            }
        });

        LabellingWorkers.start(environment, steps).video("video").labelVideo(VIDEO);

        assertThat(steps.calls("probe")).hasSize(1);
        assertThat(steps.calls("flow")).hasSize(13);
    }

    @Test
    void aVideoOfANewerVersionCannotBeRead() {
        ObjectNode request = JSON.valueToTree(VIDEO);
        request.withObject("/video").put("planVersion", PlanVersion.CURRENT + 1);

        assertThatThrownBy(() -> JSON.treeToValue(request, VideoRequest.class))
                .hasStackTraceContaining("plan version " + (PlanVersion.CURRENT + 1));
    }

    @Test
    void aTypingErrorInARequestIsNoReasonToWait() {
        FlowCutException refused = new FlowCutException(ErrorType.CONFIG, "detector: unknown", unknownField());
        assertThat(RefusedSteps.waitsAfter(ErrorType.toFailure(refused))).isEmpty();
    }

    @Test
    void aStepThatNoWorkerKnowsWaitsUntilItIsCancelled() {
        Worker worker =
                environment.newWorker(TaskQueues.CPU, LabellingWorkers.patient().build());
        worker.registerWorkflowImplementationTypes(VideoWorkflowImpl.class);
        worker.registerActivitiesImplementations(new UnknownSteps());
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
        await(() -> "waits for a newer worker: unknown step Probe".equals(waiting("video")));
        video.cancel();

        assertThatThrownBy(() -> video.getResult(Object.class))
                .isInstanceOf(WorkflowFailedException.class)
                .hasCauseInstanceOf(CanceledFailure.class);
    }
}
