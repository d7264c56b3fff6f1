package io.flowcut.worker.service;

import static io.flowcut.worker.service.Cluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.testing.FaultyProxy;
import io.flowcut.activities.testing.FileTree;
import io.flowcut.mlflow.RealMlflow;
import io.flowcut.mlflow.Tracking;
import io.flowcut.worker.cli.ExitCode;
import io.flowcut.worker.endtoend.Outputs;
import io.flowcut.worker.jobs.status.JobStatus;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.api.LabelRequest;
import io.flowcut.workflows.api.LabelVideos;
import io.temporal.api.history.v1.HistoryEvent;
import io.temporal.client.WorkflowNotFoundException;
import io.temporal.client.WorkflowOptions;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Jobs on real Temporal and MLflow that are submitted and left. */
@Tag("slow")
@Tag("extended")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class UnattendedJobsTest {
    private static final String DESCRIPTION = "mlflow.note.content";

    @TempDir
    Path folder;

    private RealTemporal temporal;
    private RealMlflow mlflow;
    private Cluster cluster;
    private Cluster stranger;
    private String experiment;

    @BeforeEach
    void start() throws Exception {
        mlflow = RealMlflow.shared();
        temporal = RealTemporal.start(folder);
        experiment = folder.getFileName().toString();
        cluster = new Cluster(temporal, folder);
    }

    @AfterEach
    void stop() {
        if (stranger != null) {
            stranger.close();
        }
        if (cluster != null) {
            cluster.close();
            temporal.close();
        }
    }

    private void useMlflow(String uri) {
        cluster.with(Tracking.URI_VARIABLE, uri).with("MLFLOW_EXPERIMENT_NAME", experiment);
    }

    private String succeed(String... arguments) {
        Cluster.Run run = cluster.run(arguments);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out().strip();
    }

    private Path mice(int seed, int clips) {
        Path mice = folder.resolve("mice-" + seed);
        succeed(
                "generate",
                "--kind=mice",
                "--objects=2",
                "--size=160x120",
                "--clips=" + clips,
                "--seed=" + seed,
                "--out=" + mice);
        return mice.resolve("frames");
    }

    /** The status, the tags and the metrics of each run that is not nested in another one. */
    private List<Map<String, String>> runs() throws Exception {
        List<Map<String, String>> runs = new ArrayList<>();
        for (JsonNode run : mlflow.runs(experiment)) {
            Map<String, String> values =
                    new HashMap<>(Map.of("status", run.at("/info/status").asText()));
            run.path("data")
                    .findParents("key")
                    .forEach(entry -> values.put(
                            entry.path("key").asText(), entry.path("value").asText()));
            runs.add(values);
        }
        runs.removeIf(run -> run.containsKey("mlflow.parentRunId"));
        return runs;
    }

    private List<Map<String, String>> awaitRuns(String... states) throws Exception {
        eventually(() -> assertThat(runs()).map(run -> run.get("status")).containsExactly(states));
        return runs();
    }

    @Test
    void aJobOwnsItsOutputAndHasARunFromItsSubmissionToItsEnd() throws Exception {
        useMlflow(mlflow.uri());
        Path videos = mice(1, 2);
        Files.writeString(videos.resolve("broken.mp4"), "no video");
        Path own = Files.writeString(
                Files.createDirectories(cluster.out().resolve("masks/own")).resolve("0.png"), "the user's");
        String job = cluster.submit(videos);
        succeed("pause", job);
        awaitRuns("RUNNING");
        String out = "--out=" + cluster.out();
        String other = mice(2, 1).toString();
        for (Cluster.Run second : List.of(
                cluster.run("submit", other, out, "--replace"),
                cluster.run("self-train", other, out, "--detach"),
                Cluster.run(Map.of(), List.of("label", other, out)),
                cluster.run("export", cluster.out().toString(), "--format=mot", "--out=" + folder.resolve("mot")))) {
            assertThat(second.exitCode()).isNotZero();
            assertThat(second.err()).contains("the job " + job);
        }

        try (ProgramProcess worker = cluster.quietWorker()) {
            LabelVideos application = temporal.client()
                    .newWorkflowStub(
                            LabelVideos.class,
                            WorkflowOptions.newBuilder()
                                    .setTaskQueue(TaskQueues.CPU)
                                    .build());
            assertThatThrownBy(() -> application.labelVideos(
                            new LabelRequest(List.of(other), cluster.out().toString())))
                    .hasStackTraceContaining("belongs to the job " + job);
            eventually(() -> assertThat(runs().get(0).get(DESCRIPTION)).startsWith("**Paused:** 0 of 3 videos"));

            assertThat(cluster.submit(videos, "--priority=1", "--again")).isEqualTo(job);
            // The refused request has a run too.
            List<Map<String, String>> both = awaitRuns("FINISHED", "FAILED");
            assertThat(both.get(0).get(DESCRIPTION))
                    .startsWith("**Done with 1 skipped video** in")
                    .contains("Skipped `broken`");
            assertThat(both.get(1).get(DESCRIPTION)).contains("belongs to the job");
            assertThat(cluster.out().resolve("run.json")).content().contains("doneWithSkippedVideos");
            assertThat(own).exists();
            assertThat(worker.err()).containsPattern("\\d\\d:\\d\\dZ flowcut: job \\S+ the video broken has failed");
            eventually(() ->
                    assertThat(succeed("status")).containsPattern("done +2/3 videos +\\S+ +1 +1 +" + cluster.out()));
            assertThat(cluster.run("retry-failed", job).err()).contains("--again");

            Map<String, String> labels = Outputs.labelDigests(cluster.out());
            String failing = cluster.submit(videos, "--replace", "--set=dataset.maxFailedVideos=0");
            assertThat(awaitRuns("FINISHED", "FAILED", "FAILED").get(2).get(DESCRIPTION))
                    .startsWith("**Failed**")
                    .contains("maxFailedVideos");
            assertThat(cluster.run("status", failing).out()).contains("of 3 done, 1 failed");
            assertThat(Outputs.labelDigests(cluster.out())).isEqualTo(labels);
        }
    }

    @Test
    void aTerminatedJobFreesItsFolderAndOnlyTheLastCommandNeedsToKnowMlflow() throws Exception {
        String terminated = cluster.submit(mice(1, 1));
        temporal.client().newUntypedWorkflowStub(terminated).terminate("by the test");
        String job = cluster.submit(mice(2, 1));
        cluster.workerInThisProcess();
        cluster.await(job, status -> !status.open());
        useMlflow(mlflow.uri());

        assertThat(succeed("result", job, "--price=2")).contains("MLflow: " + mlflow.uri());

        assertThat(awaitRuns("KILLED", "FINISHED").get(1))
                .containsEntry("frames", "24.0")
                .containsKey("cost");
    }

    @Test
    void aModelThatFailsItsCheckGivesItsOwnExitCodeEvenToQuietCommands() throws Exception {
        cluster.worker();
        String job = succeed(
                "self-train",
                mice(1, 1).toString(),
                "--out=" + cluster.out(),
                "--scene",
                "--detach",
                "--register=",
                "--set=training.steps=2",
                "--set=training.batch=1");
        assertFailsItsCheck(job);

        assertFailsItsCheck(succeed(
                "train",
                "--data=" + cluster.out().resolve("dataset"),
                "--out=" + folder.resolve("model"),
                "--preset=scene",
                "--detach",
                "--register=",
                "--set=training.steps=2",
                "--set=training.batch=1",
                "--set=rounds.minScore=0.99"));
    }

    private void assertFailsItsCheck(String job) {
        Cluster.Run result = cluster.run("result", job, "--quiet");
        assertThat(result.exitCode()).as(result.err()).isEqualTo(ExitCode.MODEL_FAILED_CHECK);
        assertThat(result.out()).isEmpty();
        assertThat(result.err()).contains("the model fails its check");

        Cluster.Run status = cluster.run("status", job);
        assertThat(status.exitCode()).as(status.err()).isEqualTo(ExitCode.MODEL_FAILED_CHECK);
        assertThat(status.out()).contains("state    done", "has failed its check");
    }

    @Test
    void selfTrainingsAreDeliveredAfterAnOutageAndOtherVideosMakeAnotherRun() throws Exception {
        try (FaultyProxy proxy = new FaultyProxy(URI.create(mlflow.uri()).getPort(), 0, 0)) {
            useMlflow(proxy.endpoint());
            cluster.worker();
            Path videos = mice(1, 1);
            String[] command = {
                "self-train",
                videos.toString(),
                "--out=" + cluster.out(),
                "--scene",
                "--detach",
                "--priority=2",
                "--register=" + experiment,
                "--set=rounds.minScore=0",
                "--set=training.steps=5",
                "--set=training.batch=1"
            };
            String job = succeed(command);
            eventually(() -> assertThat(runs()).isNotEmpty());
            proxy.beginOutage(600_000);
            eventually(
                    () -> assertThat(succeed("status", job)).contains("state    done", "priority 2", "MLflow lacks"));
            assertThat(succeed("status").lines()).hasSize(2);
            proxy.beginOutage(0);
            eventually(() -> assertThat(succeed("status", job)).doesNotContain("MLflow lacks"));
            awaitRuns("FINISHED");
            assertThat(mlflow.get("/api/2.0/mlflow/model-versions/get?version=1&name=" + experiment)
                            .toString())
                    .contains("models:/" + experiment + "/1");

            Files.move(mice(2, 1).resolve("mice2-00000"), videos.resolve("more"));
            assertThat(succeed("result", succeed(command)))
                    .contains("the model's labels: ", "registered: models:/" + experiment + "/2");
            Map<String, String> second = awaitRuns("FINISHED", "FINISHED").get(1);
            JsonNode verdict = Json.COMPACT
                    .readTree(cluster.out().resolve("comparison.json").toFile())
                    .path("verdict");
            // The verdict is rounded to three decimals, and the metric is not.
            assertThat(verdict.path("score").doubleValue())
                    .isEqualTo(Math.round(1000 * Double.parseDouble(second.get("check/score"))) / 1000.0);
            assertThat(second.get(DESCRIPTION)).startsWith("**The model").contains("The job took");

            String training = succeed(
                    "train",
                    "--data=" + cluster.out().resolve("dataset"),
                    "--out=" + folder.resolve("long"),
                    "--preset=scene",
                    "--detach");
            awaitRuns("FINISHED", "FINISHED", "RUNNING");
            temporal.client().newUntypedWorkflowStub(training).terminate("by the test");
            awaitRuns("FINISHED", "FINISHED", "KILLED");
        }
    }

    /** An output folder, the videos that are labelled into it, and its last job with the videos that it was given. */
    private static final class Output {
        Path folder;
        Path videos;
        String job = "";
        Map<String, Integer> present = new TreeMap<>();
        Map<String, Integer> submitted = Map.of();
    }

    @Test
    void whateverEndsAsDoneHasWholeLabelsOfItsOwnInputsAndMlflowAgrees() throws Exception {
        Path pool = mice(1, 6);
        assertThat(Cluster.run(Map.of(), Cluster.quick("label", pool.toString(), "--out=" + folder.resolve("expected")))
                        .exitCode())
                .isZero();
        useMlflow(mlflow.uri());
        Random random = new Random(Long.getLong("flowcut.seed", 1));
        List<Output> outputs = List.of(new Output(), new Output());
        ProgramProcess worker = cluster.worker();
        for (Output output : outputs) {
            output.folder = folder.resolve("out-" + outputs.indexOf(output));
            output.videos = folder.resolve("in-" + outputs.indexOf(output));
            changeInputs(output, pool, random);
        }
        List<String> actions = new ArrayList<>(List.of("kill"));
        Collections.nCopies(4, List.of("submit", "change", "cancel", "pause", "resume", "gc", "finish"))
                .forEach(actions::addAll);
        Collections.nCopies(2, List.of("schedule", "terminate", "reset")).forEach(actions::addAll);
        actions.add("second user");
        Collections.shuffle(actions, random);
        // A command with another store and without MLflow polls the queues all the time.
        stranger = new Cluster(temporal, Files.createDirectory(folder.resolve("stranger")));
        stranger.begin("label", pool.toString(), "--out=" + stranger.out(), "--set=chunk.frames=4");
        for (String action : actions) {
            Output output = outputs.get(random.nextInt(2));
            switch (action) {
                case "submit" -> submit(output);
                case "change" -> changeInputs(output, pool, random);
                case "gc" -> succeed("gc", "--older-than=0");
                case "finish" -> finish(output);
                case "schedule" -> schedule(output);
                case "terminate" -> terminate(output);
                case "reset" -> reset(output);
                case "second user" -> labelAsSecondUser(pool);
                case "kill" -> {
                    submit(output);
                    worker.kill();
                    worker = cluster.worker();
                }
                default -> tell(output, action);
            }
            Thread.sleep(random.nextInt(500));
        }
        for (Output output : outputs) {
            finish(output);
            submit(output);
            assertThat(finish(output)).isEqualTo("done");
        }
        eventually(() -> assertThat(runs())
                .filteredOn(run -> !run.getOrDefault("flowcut.output", "").contains("stranger"))
                .filteredOn(run -> !run.getOrDefault("flowcut.failure", "").contains("belongs to the job"))
                .allSatisfy(run -> assertThat(run.get("status")).isIn("FINISHED", "KILLED")));
    }

    /** This user shares the store, but has other settings and does not know MLflow. */
    private void labelAsSecondUser(Path pool) throws Exception {
        try (Cluster user = new Cluster(temporal, Files.createDirectory(folder.resolve("second")))) {
            Cluster.Run run = user.with("FLOWCUT_STORAGE_URI", cluster.store().toString())
                    .run("label", pool.resolve("mice1-00000").toString(), "--out=" + user.out(), "--layout=packed");
            assertThat(run.exitCode()).as(run.err()).isZero();
        }
    }

    /** Starts a night of a schedule with the inputs and settings of the commands. A video may have other frames than the published one. */
    private void schedule(Output output) throws Exception {
        LabelRequest request = new LabelRequest(
                List.of(output.videos.toString()),
                output.folder.toString(),
                Cluster.quickSettings(),
                Optional.empty(),
                /* replace= */ true,
                /* append= */ false);
        String night = cluster.trigger(request);
        if (awaitOpening(night)) {
            output.job = night;
            output.submitted = Map.copyOf(output.present);
        } else {
            assertThat(cluster.await(night, status -> !status.open()).message())
                    .contains("belongs to the job " + output.job);
        }
    }

    /** Returns whether the latest run of a job has opened its request. */
    private boolean awaitOpening(String job) throws Exception {
        eventually(() -> assertThat(cluster.opening(job)).isPresent());
        return cluster.opening(job).orElseThrow();
    }

    private void terminate(Output output) {
        try {
            temporal.client().newUntypedWorkflowStub(output.job).terminate("by the test");
        } catch (WorkflowNotFoundException e) {
            assertThat(cluster.open(output.job)).isFalse();
        }
    }

    /** A job that is reset lists its videos again. */
    private void reset(Output output) throws Exception {
        if (cluster.open(output.job)) {
            eventually(() -> assertThat(cluster.history(output.job))
                    .anyMatch(HistoryEvent::hasWorkflowTaskCompletedEventAttributes));
        }
        Optional<Long> task = cluster.history(output.job).stream()
                .filter(HistoryEvent::hasWorkflowTaskCompletedEventAttributes)
                .map(HistoryEvent::getEventId)
                .findFirst();
        if (task.isPresent()) {
            cluster.reset(output.job, task.get());
            assertThat(awaitOpening(output.job)).isTrue();
            output.submitted = Map.copyOf(output.present);
        }
    }

    private void tell(Output output, String command) {
        Cluster.Run told = cluster.run(command, output.job);
        assertThat(told.exitCode() == 0 || !cluster.open(output.job))
                .as(told.err())
                .isTrue();
    }

    /** Adds a video, which makes another job, or gives one other content, which makes the same job start again. */
    private void changeInputs(Output output, Path pool, Random random) throws Exception {
        int number = random.nextInt(3);
        String name = "video-" + number;
        // No two names share a content, since an id would follow its content to the other name.
        int content = 2 * number + random.nextInt(2);
        if (output.submitted.containsKey(name)) {
            // A job makes no promise for a file that changes while it is read.
            tell(output, "cancel");
            finish(output);
        }
        Path video = Files.createDirectories(output.videos.resolve(name));
        for (Path frame : FileTree.files(pool.resolve("mice1-0000" + content))) {
            Files.copy(frame, video.resolve(frame.getFileName()), StandardCopyOption.REPLACE_EXISTING);
        }
        output.present.put(name, content);
        submit(output);
    }

    private void submit(Output output) {
        Cluster.Run run = cluster.run(
                Cluster.quick("submit", output.videos.toString(), "--out=" + output.folder, "--replace", "--again")
                        .toArray(String[]::new));
        if (run.exitCode() != 0) {
            assertThat(run.err()).contains("belongs to the job " + output.job);
            return;
        }
        assertThat(output.job.isEmpty() || output.job.equals(run.lastLine()) || !cluster.open(output.job))
                .as("the earlier job has ended")
                .isTrue();
        output.job = run.lastLine();
        output.submitted = Map.copyOf(output.present);
    }

    /** Waits for the last job, checks what it has left, and returns its state. */
    private String finish(Output output) throws Exception {
        tell(output, "resume");
        JobStatus end = cluster.await(output.job, status -> !status.open());
        assertThat(end.state()).as(end.message()).isIn("done", "cancelled", "terminated");
        if (end.state().equals("done")) {
            assertThat(output.folder.resolve("masks").toFile().list())
                    .containsExactlyInAnyOrderElementsOf(output.submitted.keySet());
            for (Map.Entry<String, Integer> video : output.submitted.entrySet()) {
                assertThat(Outputs.pixelDigests(output.folder.resolve("masks/" + video.getKey())))
                        .isEqualTo(
                                Outputs.pixelDigests(folder.resolve("expected/masks/mice1-0000" + video.getValue())));
            }
            JsonNode summary =
                    Json.COMPACT.readTree(output.folder.resolve("run.json").toFile());
            assertThat(summary.at("/counts/videos").asInt()).isEqualTo(output.submitted.size());
            eventually(() -> assertThat(runs())
                    .filteredOn(run -> output.job.equals(run.get("flowcut.workflowId")))
                    .last()
                    .satisfies(run -> {
                        assertThat(run)
                                .containsEntry("status", "FINISHED")
                                .containsEntry(
                                        "flowcut.datasetDigest",
                                        summary.at("/digests/dataset").asText());
                        summary.path("counts")
                                .forEachEntry((name, count) ->
                                        assertThat(run).containsEntry(name, Double.toString(count.asDouble())));
                    }));
        }
        return end.state();
    }
}
