package io.flowcut.worker.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Iterables;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.mlflow.RealMlflow;
import io.flowcut.worker.endtoend.CameraClips;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.api.AssembleRequest;
import io.flowcut.workflows.api.AssembleResult;
import io.flowcut.workflows.api.LabelRequest;
import io.flowcut.workflows.api.LabelResult;
import io.flowcut.workflows.api.TrainRequest;
import io.flowcut.workflows.api.TrainResult;
import io.flowcut.workflows.training.ContestScores;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowOptions;
import io.temporal.client.WorkflowStub;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/weekly-tutorial.md on a real Temporal and a real MLflow, with the requests that its workflow sends. */
@Tag("slow")
@Tag("extended")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class TwoWeeksTest {
    private static final String CHAMPION = "models:/mice@champion";
    private static final int FRAMES = 50;

    @TempDir
    Path folder;

    private WorkflowClient client;

    private String path(String name) {
        return folder.resolve(name).toString();
    }

    private JsonNode json(String name) throws IOException {
        return Json.COMPACT.readTree(folder.resolve(name).toFile());
    }

    private WorkflowStub start(String type, String id, Object request) {
        WorkflowStub job = client.newUntypedWorkflowStub(
                type,
                WorkflowOptions.newBuilder()
                        .setTaskQueue(TaskQueues.CPU)
                        .setWorkflowId(id)
                        .build());
        job.start(request);
        return job;
    }

    /** Adds some clips to the videos, and their labels to the collection. */
    private LabelResult label(int week, int... clips) throws Exception {
        for (int clip : clips) {
            CameraClips.write(
                    folder.resolve("videos/clip" + clip + ".mp4"),
                    clip,
                    FRAMES,
                    250 - 15 * clip,
                    5 * Math.pow(-1.1, clip));
        }
        LabelRequest request = new LabelRequest(List.of(path("videos")), path("labels")).appending();
        return start("LabelVideos", "week-" + week + "-labels", request).getResult(LabelResult.class);
    }

    private AssembleResult assemble(int week) {
        AssembleRequest request = new AssembleRequest(List.of(path("labels")), path("week-" + week + "/dataset"))
                .with(Map.of("assembly.valShare", 0.25, "assembly.maxSegments", 8));
        return start("AssembleDataset", "week-" + week + "-dataset", request).getResult(AssembleResult.class);
    }

    private WorkflowStub train(int week, int steps, String weights) {
        Map<String, Object> settings = Map.of(
                "network.backbone",
                "scene",
                "network.weights",
                weights,
                "training.steps",
                steps,
                "training.checkpointSteps",
                5);
        String out = "week-" + week;
        return start(
                "TrainModel",
                out + "-training",
                new TrainRequest(
                        path(out + "/dataset"),
                        path(out + "/training"),
                        settings,
                        Optional.empty(),
                        Optional.of("mice")));
    }

    /** The ids of the videos on one side of a week's dataset. */
    private List<String> side(int week, String side) throws IOException {
        return json("week-" + week + "/dataset/" + side + ".json").findValuesAsText("source_video").stream()
                .distinct()
                .toList();
    }

    /** Draws an object into the first frame of a video, as a person would in CVAT. */
    private void correct(Cluster cluster, String video) throws IOException {
        Path task = Files.writeString(folder.resolve("task.xml"), """
                <annotations><meta><task><name>%s</name><size>%d</size></task></meta>
                <track label="object"><box frame="0" xtl="1" ytl="1" xbr="9" ybr="9"/>
                <box frame="1" outside="1" xtl="1" ytl="1" xbr="9" ybr="9"/></track></annotations>""".formatted(video, FRAMES));
        Cluster.Run run = cluster.run("import", task.toString(), "--into", path("labels"), "--video", video);
        assertThat(run.exitCode()).as(run.err()).isZero();
    }

    @Test
    void theSecondWeeksModelWinsAndPredictsAlthoughVideosHaveExpiredAndItsWorkerWasKilled() throws Exception {
        // A server of its own, since a shared one still has the champion when the test is run again.
        try (RealMlflow mlflow = RealMlflow.start(Files.createDirectory(folder.resolve("mlflow")));
                RealTemporal server = RealTemporal.start(folder);
                Cluster cluster = new Cluster(server, folder)
                        .with("MLFLOW_TRACKING_URI", mlflow.uri())
                        .with("MLFLOW_EXPERIMENT_NAME", "two weeks")) {
            client = server.client();
            new EngineFaults(cluster, folder).slowDownTraining();
            ProgramProcess worker = cluster.worker();

            label(1, 0, 1, 2, 3);
            correct(cluster, "clip0");
            assemble(1);
            TrainResult first = train(1, 2, "").getResult(TrainResult.class);
            assertThat(first.contest()).isEmpty();
            assertThat(first.warnings()).singleElement().asString().contains("has learned next to nothing");
            mlflow.post(
                    "/api/2.0/mlflow/registered-models/alias",
                    "{\"name\":\"mice\",\"alias\":\"champion\",\"version\":\"1\"}");

            String expired = side(1, "train").get(1);
            Files.delete(folder.resolve("videos/" + expired + ".mp4"));
            assertThat(label(2, 4, 5, 6).counts().videos()).isEqualTo(7);
            assertThat(assemble(2).warnings()).singleElement().asString().endsWith(": " + expired);
            assertThat(side(2, "val")).isNotEmpty().doesNotContainAnyElementsOf(side(1, "train"));
            assertThat(folder.resolve("week-2/dataset/README.md")).content().contains("corrections that people made");

            // This one expires between the assembly and the training.
            String late = Iterables.getLast(side(2, "train"));
            Files.delete(folder.resolve("videos/" + late + ".mp4"));
            WorkflowStub training = train(2, 40, CHAMPION);
            cluster.await("week-2-training", status -> status.stage().equals("train") && status.done() > 5);
            worker.kill();
            cluster.worker();
            TrainResult second = training.getResult(TrainResult.class);

            ContestScores scores = second.contest().orElseThrow();
            assertThat(scores.championVersion()).isEqualTo("1");
            assertThat(scores.ap()).isGreaterThan(scores.championAp());
            assertThat(second.warnings())
                    .singleElement()
                    .asString()
                    .startsWith("left out of training")
                    .endsWith(": " + late);
            assertThat(json("week-2/training/model/training-videos.json").get("sha256"))
                    .containsAll(
                            json("week-1/training/model/training-videos.json").get("sha256"));
            String run = mlflow.get("/api/2.0/mlflow/registered-models/alias?name=mice&alias=champion")
                    .at("/model_version/run_id")
                    .asText();
            assertThat(mlflow.get("/api/2.0/mlflow/runs/get?run_id=" + run).toString())
                    .contains(
                            "contest/championAP",
                            "Made from the dataset",
                            "Made from the model",
                            "is now version 2",
                            late);

            Path unseen = CameraClips.write(folder.resolve("unseen.mp4"), 9, FRAMES);
            LabelRequest prediction = new LabelRequest(List.of(unseen.toString()), path("week-2/predicted"))
                    .with(Map.of("prediction.model", CHAMPION));
            assertThat(start("LabelVideos", "week-2-prediction", prediction)
                            .getResult(LabelResult.class)
                            .counts()
                            .videos())
                    .isEqualTo(1);
            assertThat(json("week-2/predicted/run.json")
                            .at("/config/prediction/model")
                            .asText())
                    .endsWith("-mice-2");
        }
    }
}
