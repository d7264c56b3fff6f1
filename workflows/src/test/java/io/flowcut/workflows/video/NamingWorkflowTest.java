package io.flowcut.workflows.video;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.config.ClassesConfig;
import io.flowcut.workflows.config.DatasetConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RequestedMethod;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.testing.FakeSteps;
import io.flowcut.workflows.testing.LabellingJob;
import io.flowcut.workflows.testing.LabellingWorkers;
import io.flowcut.workflows.video.ClassActivities.NamingRequest;
import io.temporal.activity.Activity;
import io.temporal.testing.TestWorkflowEnvironment;
import io.temporal.testing.TestWorkflowExtension;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Where the steps that name tracks run. */
@Timeout(60)
@Execution(ExecutionMode.CONCURRENT)
class NamingWorkflowTest {
    @RegisterExtension
    static final TestWorkflowExtension TEMPORAL =
            TestWorkflowExtension.newBuilder().setDoNotStart(true).build();

    private final List<String> calls = new CopyOnWriteArrayList<>();

    /** Notes each call with its queue. */
    public final class Recorder implements ClassActivities {
        private final boolean stored;

        Recorder(boolean stored) {
            this.stored = stored;
        }

        private <T> T noted(String step, T result) {
            calls.add(step
                    + (Activity.getExecutionContext()
                                    .getInfo()
                                    .getActivityTaskQueue()
                                    .equals(TaskQueues.GPU)
                            ? " on gpu"
                            : ""));
            return result;
        }

        @Override
        public boolean hasEmbeddings(NamingRequest request) {
            return noted("look up", stored);
        }

        @Override
        public StepStats embedTracks(NamingRequest request) {
            return noted("embed", new StepStats(RequestedMethod.Step.EMBEDDINGS.label(), 16, 0, 2));
        }

        @Override
        public VideoResult nameTracks(NamingRequest request) {
            return noted("name", request.video());
        }

        @Override
        public ArtifactRef clusterTracks(ClusterRequest request) {
            return noted("cluster", request.outcomes());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            car; '';     0; false; 2; look up,embed on gpu,name
            car; '';     0; true;  0; look up,name
            '';  photos; 0; false; 0; look up,embed,name
            '';  '';     3; false; 0; look up,embed,name,cluster
            """)
    void onlyEmbeddingsByTextThatAreNotStoredGoToTheGpuQueue(
            String names,
            String examples,
            int clusters,
            boolean stored,
            double gpuSeconds,
            String expected,
            TestWorkflowEnvironment environment) {
        Recorder recorder = new Recorder(stored);
        ClassesConfig classes = new ClassesConfig(
                names, examples, clusters, "siglip", "", 0.5, false, Optional.of(FakeSteps.ref("classes")));
        PipelineConfig config =
                LabellingWorkers.config(16, 1, DatasetConfig.DEFAULT).with(classes);
        LabellingJob workflow =
                LabellingWorkers.start(environment, new FakeSteps(), recorder).job("set");

        workflow.label(new DatasetRequest(
                "set",
                FakeSteps.ref("manifest"),
                1,
                config,
                "file:/out",
                false,
                Optional.empty(),
                "",
                0,
                Optional.empty()));

        assertThat(calls).containsExactly(expected.split(","));
        assertThat(workflow.progress().gpu().seconds()).isEqualTo(gpuSeconds);
    }
}
