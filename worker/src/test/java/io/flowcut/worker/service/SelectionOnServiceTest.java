package io.flowcut.worker.service;

import static io.flowcut.worker.service.Cluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.activities.video.TestVideo;
import io.flowcut.mlflow.RealMlflow;
import io.flowcut.mlflow.Tracking;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.api.SelectClips;
import io.flowcut.workflows.api.SelectRequest;
import io.flowcut.workflows.api.SelectResult;
import io.temporal.client.WorkflowOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A selection on real Temporal and MLflow, with everything in S3. */
@Tag("slow")
@Tag("extended")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class SelectionOnServiceTest {
    private static final String BUCKET = "s3://" + S3Server.BUCKET;
    private static final String INPUT = BUCKET + "/recordings";
    private static final String OUT = BUCKET + "/chosen";

    @TempDir
    Path folder;

    @Test
    void itOutlivesItsWorkerOwnsItsOutputReusesItsScansAndCanBeCancelled() throws Exception {
        RealMlflow mlflow = RealMlflow.shared();
        String experiment = folder.getFileName().toString();
        try (S3Server s3 = new S3Server(folder.resolve("s3"));
                RealTemporal temporal = RealTemporal.start(folder);
                Cluster cluster = new Cluster(temporal, folder)) {
            cluster.with(Tracking.URI_VARIABLE, mlflow.uri())
                    .with(Tracking.EXPERIMENT_VARIABLE, experiment)
                    .with("FLOWCUT_STORAGE_URI", BUCKET + "/store")
                    .with("FLOWCUT_STORAGE_ENDPOINT", s3.endpoint())
                    .with("FLOWCUT_STORAGE_PATH_STYLE", "true")
                    .with("AWS_ACCESS_KEY_ID", S3Server.ACCESS_KEY)
                    .with("AWS_SECRET_ACCESS_KEY", S3Server.SECRET);
            Files.createDirectories(s3.file("recordings"));
            RgbImage scene = TestImages.moving(48, 48, 0, 0, 0);
            // Four parts, and few samples.
            TestVideo.mpeg4("mp4", 48, 48)
                    .perSecond(500)
                    .keyEvery(250)
                    .showing(frame -> scene)
                    .write(s3.file("recordings/long.mp4"), 30_000);
            Files.writeString(s3.file("recordings/broken.mp4"), "no video");

            Cluster.Run submitted = cluster.run("select", INPUT, "--out", OUT, "--clips=4", "--detach");
            assertThat(submitted.exitCode()).as(submitted.err()).isZero();
            String job = submitted.lastLine();
            assertThat(cluster.run("select", INPUT, "--out", OUT, "--clips=5", "--detach")
                            .err())
                    .contains("the job " + job);
            ProgramProcess first = cluster.worker();
            cluster.await(job, status -> status.total() == 4);
            assertThat(cluster.run("pause", job).exitCode()).isZero();
            first.terminate(60);
            assertThat(cluster.open(job)).isTrue();
            cluster.workerInThisProcess();
            assertThat(cluster.await(job, status -> status.state().equals("paused"))
                            .unit())
                    .isEqualTo("parts");
            assertThat(cluster.run("resume", job).exitCode()).isZero();

            Cluster.Run result = cluster.result(job);

            assertThat(result.exitCode()).as(result.err()).isEqualTo(3);
            assertThat(result.out()).contains("chose 4 clips", "skipped broken: " + INPUT + "/broken.mp4");
            assertThat(Files.readAllLines(s3.file("chosen/clips.csv")))
                    .hasSize(5)
                    .last()
                    .asString()
                    .startsWith(INPUT + "/long.mp4,");
            assertThat(cluster.run("status").out()).containsPattern("done +1/2 videos .*" + job);
            eventually(() -> assertThat(states(mlflow, experiment)).containsExactly("FINISHED"));
            assertThat(mlflow.runs(experiment).findValuesAsText("key"))
                    .contains("emptySeconds", "skippedVideos", "select.clips");

            SelectResult again =
                    application(temporal, "again").selectClips(new SelectRequest(List.of(INPUT), OUT).choosing(2, 1));

            assertThat(again.counts().clips()).isEqualTo(2);
            assertThat(cluster.history("again"))
                    .map(event -> event.getActivityTaskScheduledEventAttributes()
                            .getActivityType()
                            .getName())
                    .contains("OpenScan")
                    .doesNotContain("ScanPart");
            assertThatThrownBy(() ->
                            application(temporal, "wrong").selectClips(new SelectRequest(List.of("recordings"), OUT)))
                    .hasStackTraceContaining("a relative path");

            String list = Files.readString(s3.file("chosen/clips.csv"));
            String cancelled = cluster.run("select", INPUT, "--out", OUT, "--region=0,0,48,32", "--detach")
                    .lastLine();
            cluster.await(cancelled, status -> status.total() == 4);
            assertThat(cluster.run("cancel", cancelled).exitCode()).isZero();

            cluster.await(cancelled, status -> status.state().equals("cancelled"));
            assertThat(s3.file("chosen/clips.csv")).hasContent(list);
            eventually(() -> assertThat(states(mlflow, experiment))
                    .containsExactlyInAnyOrder("FINISHED", "FINISHED", "FAILED", "KILLED"));
        }
    }

    private static SelectClips application(RealTemporal temporal, String id) {
        return temporal.client()
                .newWorkflowStub(
                        SelectClips.class,
                        WorkflowOptions.newBuilder()
                                .setTaskQueue(TaskQueues.CPU)
                                .setWorkflowId(id)
                                .build());
    }

    private static List<String> states(RealMlflow mlflow, String experiment) throws Exception {
        JsonNode runs = mlflow.runs(experiment);
        return runs.valueStream().map(run -> run.at("/info/status").asText()).toList();
    }
}
