package io.flowcut.worker.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.Json;
import io.flowcut.worker.endtoend.CameraClips;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.api.LabelRequest;
import io.flowcut.workflows.api.LabelResult;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowOptions;
import io.temporal.client.WorkflowStub;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Several jobs add to one collection on a real Temporal server. */
@Tag("slow")
class AppendingJobsTest {
    @TempDir
    Path folder;

    private RealTemporal server;

    @BeforeEach
    void startServer() throws IOException {
        server = RealTemporal.start(folder);
    }

    @AfterEach
    void stopServer() {
        if (server != null) {
            server.close();
        }
    }

    @Test
    void aJobWaitsForTheOwnerWhoseResultStaysReadableAndWhatWasRemovedCanBeAddedAgain() throws Exception {
        try (Cluster cluster = new Cluster(server, folder)) {
            Path monday = CameraClips.write(folder.resolve("monday/cam.mp4"), 0, CameraClips.FRAMES);
            Path tuesday = CameraClips.write(folder.resolve("tuesday/cam.mp4"), 1, CameraClips.FRAMES);
            String first = cluster.submit(monday, "--append");
            cluster.jobs().pause(first);
            cluster.workerInThisProcess();
            WorkflowClient client = server.client();
            WorkflowStub second = client.newUntypedWorkflowStub(
                    "LabelVideos",
                    WorkflowOptions.newBuilder()
                            .setWorkflowId("second")
                            .setTaskQueue(TaskQueues.CPU)
                            .build());

            second.start(
                    new LabelRequest(List.of(tuesday.toString()), cluster.out().toString()).appending());

            cluster.await(
                    "second",
                    status -> status.message()
                            .startsWith("waiting for its output folder, which belongs to the job " + first));
            cluster.jobs().resume(first);
            assertThat(second.getResult(LabelResult.class).counts().videos()).isEqualTo(2);
            Cluster.Run result = cluster.run("result", first, "--json");
            assertThat(result.exitCode()).as(result.err()).isZero();
            assertThat(Json.COMPACT.readTree(result.lastLine()).get("videos").asInt())
                    .isEqualTo(1);

            assertThat(cluster.result(cluster.submit(monday, "--append", "--replace", "--end", "40f"))
                            .exitCode())
                    .isZero();
            for (int round = 0; round < 2; round++) {
                assertThat(cluster.run("remove", "cam", "--from", cluster.out().toString())
                                .exitCode())
                        .isZero();
                assertThat(cluster.result(cluster.submit(monday, "--append", "--end", "40f"))
                                .exitCode())
                        .isZero();
                assertThat(cluster.out().resolve("masks").toFile().list())
                        .containsExactlyInAnyOrder("cam", "tuesday_cam");
            }
            client.getWorkflowServiceStubs().shutdownNow();
        }
    }
}
