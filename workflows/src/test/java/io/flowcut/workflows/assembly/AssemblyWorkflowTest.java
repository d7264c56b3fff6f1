package io.flowcut.workflows.assembly;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.Progress;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.api.AssembleResult;
import io.flowcut.workflows.assembly.AssemblyActivities.SegmentSelection;
import io.flowcut.workflows.assembly.AssemblyResult.Dropped;
import io.flowcut.workflows.config.AssemblyConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FailureCause;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.AssembleDatasetImpl;
import io.flowcut.workflows.testing.FakeRequests;
import io.flowcut.workflows.testing.Histories;
import io.temporal.client.WorkflowFailedException;
import io.temporal.client.WorkflowOptions;
import io.temporal.testing.TestWorkflowEnvironment;
import io.temporal.testing.TestWorkflowExtension;
import io.temporal.worker.Worker;
import io.temporal.workflow.QueryMethod;
import io.temporal.workflow.WorkflowInterface;
import io.temporal.workflow.WorkflowMethod;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(120)
class AssemblyWorkflowTest {
    @RegisterExtension
    static final TestWorkflowExtension TEMPORAL =
            TestWorkflowExtension.newBuilder().setDoNotStart(true).build();

    /** The public workflow with the request that {@link FakeRequests} opens. */
    @WorkflowInterface
    public interface AssembleDataset {
        @WorkflowMethod
        AssembleResult assembleDataset(AssemblyRequest request);

        @QueryMethod
        Progress progress();
    }

    /** Selects one segment of each output. */
    private static class FakeSteps implements AssemblyActivities {
        final List<String> selected = new CopyOnWriteArrayList<>();
        final AtomicInteger attempts = new AtomicInteger();

        @Override
        public SegmentSelection selectSegments(SelectRequest request) {
            attempts.incrementAndGet();
            selected.add(request.labels());
            ArtifactRef ref = new ArtifactRef("file:/store/" + request.labels(), "x", "0".repeat(64), 1);
            return new SegmentSelection(
                    request.labels(), ref, ref, Dropped.NONE, List.of(), List.of("object"), "", List.of());
        }

        @Override
        public AssemblyResult writeDataset(WriteRequest request) {
            AssemblyResult.Split train =
                    new AssemblyResult.Split(request.selections().size(), 1, 1, 1);
            return new AssemblyResult(
                    "digest",
                    train,
                    new AssemblyResult.Split(0, 0, 0, 0),
                    Dropped.NONE,
                    request.selections().stream().map(SegmentSelection::labels).toList(),
                    List.of());
        }
    }

    private static AssembleDataset start(TestWorkflowEnvironment environment, AssemblyActivities steps) {
        Worker worker = environment.newWorker(TaskQueues.CPU);
        worker.registerWorkflowImplementationTypes(AssembleDatasetImpl.class);
        worker.registerActivitiesImplementations(steps, new FakeRequests());
        environment.start();
        return environment
                .getWorkflowClient()
                .newWorkflowStub(
                        AssembleDataset.class,
                        WorkflowOptions.newBuilder()
                                .setTaskQueue(TaskQueues.CPU)
                                .setWorkflowId("assembly")
                                .build());
    }

    private static AssemblyRequest request(int outputs) {
        return new AssemblyRequest(
                "set",
                IntStream.range(0, outputs).mapToObj(i -> "file:/labels/" + i).toList(),
                AssemblyConfig.DEFAULT,
                "file:/out");
    }

    @Test
    void selectsEveryOutputAndKeepsTheirOrder(TestWorkflowEnvironment environment) {
        FakeSteps steps = new FakeSteps();
        AssembleDataset workflow = start(environment, steps);
        AssembleResult result = workflow.assembleDataset(request(9));
        assertThat(result.warnings()).isEqualTo(request(9).labels());
        assertThat(steps.selected)
                .containsExactlyInAnyOrderElementsOf(request(9).labels());
        assertThat(workflow.progress().done()).isEqualTo(10);
        assertThat(workflow.progress().state()).isEqualTo("done");
    }

    @Test
    void aBrokenOutputEndsItWithItsCause(TestWorkflowEnvironment environment) {
        FakeSteps steps = new FakeSteps() {
            @Override
            public SegmentSelection selectSegments(SelectRequest request) {
                if (request.labels().endsWith("/1")) {
                    throw ErrorType.toFailure(FlowCutException.badInput(request.labels(), "no run.json there"));
                }
                return super.selectSegments(request);
            }
        };
        AssembleDataset workflow = start(environment, steps);
        assertThatThrownBy(() -> workflow.assembleDataset(request(3)))
                .isInstanceOf(WorkflowFailedException.class)
                .satisfies(thrown ->
                        assertThat(FailureCause.of(thrown).message()).isEqualTo("file:/labels/1: no run.json there"));
    }

    /** Writes the history that ReplayTest replays; see HistoryRecorder. */
    @Test
    @EnabledIfSystemProperty(named = "flowcut.record", matches = "true")
    void record(TestWorkflowEnvironment environment) throws IOException {
        start(environment, new FakeSteps()).assembleDataset(request(6));
        Histories.write("assembly", environment.getWorkflowClient().fetchHistory("assembly"));
    }

    @Test
    void theLargestRequestStaysWithinTheHistory(TestWorkflowEnvironment environment) {
        AssembleDataset workflow = start(environment, new FakeSteps());
        workflow.assembleDataset(request(AssemblyRequest.MOST_LABELS));
        assertThat(environment.getWorkflowClient().fetchHistory("assembly").getEvents())
                .hasSizeLessThan(2000);
    }
}
