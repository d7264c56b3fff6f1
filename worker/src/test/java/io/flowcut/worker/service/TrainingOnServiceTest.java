package io.flowcut.worker.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flowcut.worker.service.EngineFaults.Fault;
import io.flowcut.worker.service.EngineFaults.Site;
import io.flowcut.workflows.api.TrainResult;
import io.temporal.api.workflow.v1.PendingActivityInfo;
import io.temporal.client.WorkflowClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A training with the real model on a real Temporal server, by two worker processes that are killed, stopped, or lose their device. */
@Tag("slow")
@Tag("extended")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class TrainingOnServiceTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Path WEIGHTS = Path.of("model", "model.safetensors");
    private static final List<String> SETTINGS = List.of(
            "training.steps=40",
            "training.batch=1",
            "training.checkpointSteps=2",
            "training.device=cpu",
            "network.height=64",
            "network.width=96",
            "network.queries=6");

    @TempDir
    Path folder;

    private static void succeed(List<String> arguments) {
        Cluster.Run run = Cluster.run(Map.of(), arguments);
        assertThat(run.exitCode()).as(run.err()).isZero();
    }

    private void makeDataset() {
        String clips = folder.resolve("clips").toString();
        succeed(List.of("generate", "--clips", "4", "--frames", "8", "--size", "96x64", "--out", clips));
        List<String> assemble = new ArrayList<>(List.of("dataset", "assemble", clips, "--out"));
        assemble.add(folder.resolve("data").toString());
        assemble.addAll(List.of("--set", "assembly.valShare=0.3", "--set", "assembly.minScore=0"));
        succeed(assemble);
    }

    private static List<String> with(List<String> arguments) {
        List<String> all = new ArrayList<>(arguments);
        SETTINGS.forEach(setting -> all.addAll(List.of("--set", setting)));
        return all;
    }

    private static Optional<PendingActivityInfo> interval(WorkflowClient client, String id) {
        return client.newUntypedWorkflowStub(id).describe().getRawDescription().getPendingActivitiesList().stream()
                .filter(activity -> activity.getActivityType().getName().equals("TrainLeg"))
                .findFirst();
    }

    /** The worker that has the interval, by its identity: the id of its process and the name of its host. */
    private static ProgramProcess atWork(Cluster cluster, WorkflowClient client, String id) {
        String identity = interval(client, id).orElseThrow().getLastWorkerIdentity();
        return cluster.workers().stream()
                .filter(worker -> identity.startsWith(worker.pid() + "@"))
                .findFirst()
                .orElseThrow(() -> new AssertionError(identity));
    }

    private JsonNode awaitStep(Cluster cluster, String id, int step) throws Exception {
        long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(3);
        while (true) {
            Cluster.Run run = cluster.run("status", id, "--json");
            assertThat(run.exitCode()).as(run.err()).isZero();
            JsonNode status = JSON.readTree(run.lastLine());
            if (status.get("done").asInt() >= step) {
                return status;
            }
            assertThat(System.nanoTime()).as(status.toString()).isLessThan(end);
            TimeUnit.MILLISECONDS.sleep(100);
        }
    }

    @Test
    void afterAKillANoticeAndFailuresOfDevicesItEndsWithTheSameWeights() throws Exception {
        makeDataset();
        succeed(with(List.of(
                "train",
                "--data",
                folder.resolve("data").toString(),
                "--out",
                folder.resolve("plain").toString())));
        try (RealTemporal server = RealTemporal.start(folder);
                Cluster cluster = new Cluster(server, folder)) {
            WorkflowClient client = server.client();
            EngineFaults faults = new EngineFaults(cluster, folder);
            faults.slowDownTraining();
            cluster.with("FLOWCUT_WORKER_GRACE_PERIOD", "13");
            cluster.beginWorker();
            cluster.beginWorker();
            for (ProgramProcess worker : cluster.workers()) {
                worker.await("worker ready");
            }
            Cluster.Run submitted = cluster.run(with(List.of(
                            "train",
                            "--data",
                            folder.resolve("data").toString(),
                            "--out",
                            cluster.out().toString(),
                            "--detach",
                            "--json"))
                    .toArray(String[]::new));
            assertThat(submitted.exitCode()).as(submitted.err()).isZero();
            String id = JSON.readTree(submitted.lastLine()).get("job").asText();

            JsonNode status = awaitStep(cluster, id, 3);
            ProgramProcess killed = atWork(cluster, client, id);
            killed.kill();
            assertThat(status.get("state").asText()).isEqualTo("running");
            assertThat(status.get("stage").asText()).isEqualTo("train");
            assertThat(status.get("total").asInt()).isEqualTo(40);
            assertThat(status.at("/training/loss").asDouble()).isPositive();
            assertThat(status.get("etaSeconds").asDouble()).isPositive();
            assertThat(cluster.run("retry-failed", id).err()).contains("is a training");

            cluster.beginWorker();
            awaitStep(cluster, id, status.get("done").asInt() + 6);
            ProgramProcess notified = atWork(cluster, client, id);
            assertThat(notified.terminate(15)).as(notified::err).isZero();
            assertThat(notified.err())
                    .as("the interval has ended by itself, with its checkpoint")
                    .doesNotContain("handed back");

            faults.order(Site.TRAINING, Fault.PASSING, Fault.OUT_OF_MEMORY, Fault.STICKY, Fault.HANG);
            cluster.keepTwoWorkers(id, () -> false);
            TrainResult result = client.newUntypedWorkflowStub(id).getResult(TrainResult.class);
            assertThat(result.state()).isEqualTo("done");
            assertThat(faults.waiting()).isEmpty();
            assertThat(cluster.workersSaying("the device has failed")).hasSize(2);
            for (ProgramProcess broken : cluster.workersSaying("the device has failed")) {
                assertThat(broken.waitFor(60)).as(broken::err).isEqualTo(4);
            }
            assertThat(cluster.out().resolve(WEIGHTS))
                    .hasSameBinaryContentAs(folder.resolve("plain").resolve(WEIGHTS));

            assertThat(cluster.out().resolve("model/model.onnx"))
                    .hasSameBinaryContentAs(folder.resolve("plain/model/model.onnx"));

            Cluster.Run shown = cluster.run("status", id);
            assertThat(shown.exitCode()).isZero();
            assertThat(shown.out()).contains("state    done", "steps    40 of 40", "best     AP50");
            awaitListed(cluster, id);
            assertThat(cluster.run("result", id).out()).contains("round 1: 40 steps", "model: ");
        }
    }

    /** The list comes from the visibility store, which lags behind. */
    private static void awaitListed(Cluster cluster, String id) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        Cluster.Run listed = cluster.run("status");
        while (!(listed.out().contains(id) && listed.out().contains("40/40")) && System.nanoTime() < end) {
            TimeUnit.MILLISECONDS.sleep(200);
            listed = cluster.run("status");
        }
        assertThat(listed.out()).as(listed.err()).contains(id, "40/40", "done");
        assertThat(cluster.run("status", "--json").lastLine()).contains("{\"job\":\"" + id);
    }
}
