package io.flowcut.worker.service;

import static io.flowcut.activities.testing.PythonModelFiles.noted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.testing.PythonModelFiles;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.mlflow.RealMlflow;
import io.flowcut.mlflow.Tracking;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.api.TrainRequest;
import io.flowcut.workflows.api.TrainResult;
import io.temporal.client.WorkflowOptions;
import io.temporal.client.WorkflowStub;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A user's trainer on a real Temporal server with S3 and MLflow, whose workers and processes are killed and stopped. */
@Tag("slow")
@Tag("extended")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class TrainerOnServiceTest {

    private static final String BUCKET = "s3://" + S3Server.BUCKET;
    private static final String EXPERIMENT = "trainer-on-service";
    private static final int STEPS = 12;

    @TempDir
    Path folder;

    private Path journal;

    private static Cluster.Run succeed(Cluster cluster, String... arguments) {
        Cluster.Run run = cluster.run(arguments);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run;
    }

    /** Waits until the trainer is held at a step, and returns the step that its process has started from, and the id of that process. */
    private List<Long> awaitHeld(int step) throws Exception {
        Cluster.eventually(() -> assertThat(noted(journal, "held" + step)).isNotEmpty());
        return Stream.of(noted(journal, "start").getLast().split(" "))
                .map(Long::valueOf)
                .toList();
    }

    private static List<Long> lossSteps(RealMlflow mlflow) throws Exception {
        String run = mlflow.runs(EXPERIMENT).at("/0/info/run_id").asText();
        return run.isEmpty()
                ? List.of()
                : mlflow
                        .get("/api/2.0/mlflow/metrics/get-history?max_results=100&metric_key=loss&run_id=" + run)
                        .findValues("step")
                        .stream()
                        .map(JsonNode::asLong)
                        .sorted()
                        .toList();
    }

    @Test
    void itLosesOnlyTheWorkSinceItsLastSaveAndHasOneRun() throws Exception {
        journal = folder.resolve("journal");
        // It saves at even steps, and when it is asked to stop. It waits at some steps until something happens to it.
        String inStep =
                "held = step in (4, 6, 7, 9) and first_time(f'held{step}'); [time.sleep(0.1) for _ in range(3000) if held and not run.stopping]; saves = step % 2 == 0 or run.stopping";
        Path trainer = Files.writeString(folder.resolve("model.py"), PythonModelFiles.trainer(journal, inStep));
        RealMlflow mlflow = RealMlflow.shared();
        String[] pool = {
            "--queues=training,gpu",
            "--set=models.cache=" + folder.resolve("pool"),
            "--set=models.python=" + PythonModelFiles.python()
        };
        try (RealTemporal server = RealTemporal.start(folder);
                S3Server s3 = new S3Server(folder.resolve("s3"));
                Cluster cluster = new Cluster(server, folder)) {
            cluster.with("FLOWCUT_STORAGE_URI", BUCKET + "/store")
                    .with("FLOWCUT_STORAGE_ENDPOINT", s3.endpoint())
                    .with("FLOWCUT_STORAGE_PATH_STYLE", "true")
                    .with("AWS_ACCESS_KEY_ID", S3Server.ACCESS_KEY)
                    .with("AWS_SECRET_ACCESS_KEY", S3Server.SECRET)
                    .with("FLOWCUT_MODELS_CACHE", folder.resolve("no-models").toString())
                    .with("FLOWCUT_MODELS_PYTHON", "no-such-python");
            String clips = folder.resolve("clips").toString();
            succeed(cluster, "generate", "--clips=2", "--frames=6", "--size=96x64", "--out", clips);
            succeed(cluster, "dataset", "assemble", clips, "--out", BUCKET + "/data");
            succeed(cluster, "models", "add", trainer.toString(), "--name=own", pool[1], pool[2]);
            cluster.with(Tracking.URI_VARIABLE, mlflow.uri()).with(Tracking.EXPERIMENT_VARIABLE, EXPERIMENT);
            cluster.beginWorker("--queues=cpu");
            ProgramProcess first = cluster.worker(pool);

            Cluster.Run submitted = succeed(
                    cluster,
                    "train",
                    "--data",
                    BUCKET + "/data",
                    "--out",
                    BUCKET + "/training",
                    "--trainer=own",
                    "--param=steps=" + STEPS,
                    "--register",
                    EXPERIMENT,
                    "--detach",
                    "--json");
            String job = Json.COMPACT.readTree(submitted.lastLine()).get("job").asText();

            long python = awaitHeld(4).get(1);
            Cluster.eventually(() -> assertThat(lossSteps(mlflow))
                    .as("the curve while it trains")
                    .contains(1L, 2L));
            cluster.await(
                    job,
                    status -> status.work() != null && status.work().inWords().contains("3 steps trained"));
            ProcessHandle.of(python).orElseThrow().destroyForcibly();

            List<Long> afterCrash = awaitHeld(6);
            assertThat(afterCrash.get(0)).isEqualTo(2);
            Cluster.eventually(() -> assertThat(lossSteps(mlflow)).contains(4L));
            first.kill();
            Cluster.eventually(
                    () -> assertThat(PythonModelFiles.runs(afterCrash.get(1).toString()))
                            .isFalse());

            ProgramProcess second = cluster.worker(pool);
            assertThat(awaitHeld(7).get(0)).isEqualTo(4);
            assertThat(second.terminate(30)).as(second::err).isZero();

            cluster.worker(pool);
            assertThat(awaitHeld(9).get(0))
                    .as("it has saved once more on SIGTERM")
                    .isEqualTo(7);
            succeed(cluster, "pause", job);
            Cluster.eventually(() -> assertThat(lossSteps(mlflow)).contains(9L));
            succeed(cluster, "resume", job);

            Cluster.Run result = cluster.result(job);
            assertThat(result.exitCode()).as(result.err()).isZero();
            assertThat(noted(journal, "start").getLast()).startsWith("9 ");
            assertThat(mlflow.runs(EXPERIMENT).findValuesAsText("status")).containsExactly("FINISHED");
            assertThat(lossSteps(mlflow))
                    .isEqualTo(LongStream.rangeClosed(1, STEPS).boxed().toList());

            String labelling = cluster.submit(Path.of(clips, "frames"), "--detector", "models:/" + EXPERIMENT + "/1");
            assertThat(cluster.result(labelling).exitCode()).isZero();
            assertThat(Json.COMPACT
                            .readTree(cluster.out().resolve("annotations.json").toFile())
                            .at("/annotations/0/areas/0")
                            .asInt())
                    .isEqualTo(256);

            WorkflowStub request = server.client()
                    .newUntypedWorkflowStub(
                            "TrainModel",
                            WorkflowOptions.newBuilder()
                                    .setTaskQueue(TaskQueues.CPU)
                                    .build());
            request.start(new TrainRequest(BUCKET + "/data", BUCKET + "/refused")
                    .with(Map.of("trainer.model", trainer.toString())));
            assertThatThrownBy(() -> request.getResult(TrainResult.class))
                    .hasStackTraceContaining("a worker runs no code that a request names");
        }
    }
}
