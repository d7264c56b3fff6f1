package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.mlflow.Outbox;
import io.flowcut.mlflow.RealMlflow;
import io.flowcut.mlflow.Tracking;
import io.flowcut.mlflow.TrackingEvent;
import io.flowcut.mlflow.TrackingEvent.ArtifactLogged;
import io.flowcut.mlflow.TrackingEvent.MetricsLogged;
import io.flowcut.mlflow.TrackingEvent.RunEnded;
import io.flowcut.mlflow.TrackingEvent.RunStarted;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The MLflow runs of release 0.6.0: they can still be sent, and today's commands record all that they have. */
class ReleasedRunsTest extends CommandTest {
    private Outbox outbox(String output) {
        return new Outbox(folder.resolve(output).resolve(OutputNames.TRACKING));
    }

    /** What an outbox says of its one run, without the values, which depend on the machine. */
    private List<String> outline(String output) {
        Outbox outbox = outbox(output);
        assertThat(outbox.runs()).hasSize(1);
        List<String> outline = new ArrayList<>();
        for (Outbox.Entry entry : outbox.all(outbox.runs().get(0))) {
            TrackingEvent event = entry.event();
            outline.add(event.getClass().getSimpleName());
            if (event instanceof RunStarted started) {
                outline.add(started.experiment() + ": " + started.name());
                new TreeSet<>(started.params().keySet()).forEach(key -> outline.add("parameter " + key));
                new TreeSet<>(started.tags().keySet()).forEach(key -> outline.add("tag " + key));
            } else if (event instanceof MetricsLogged metrics) {
                metrics.points().stream()
                        .map(point -> "metric " + point.key())
                        .filter(name -> !name.startsWith("metric steps/"))
                        .sorted()
                        .forEach(outline::add);
            } else if (event instanceof ArtifactLogged artifact) {
                outline.add(artifact.artifactPath());
            } else if (event instanceof RunEnded ended) {
                outline.add(ended.status().name());
            }
        }
        return outline;
    }

    @Test
    void theSameCommandsRecordTheSameEventsInTheSameOrder() throws IOException {
        unpackRelease("ae235be9");

        succeed("label", path("clip.mp4"), "--out", path("today/labels"));
        succeed("dataset", "assemble", path("today/labels"), "--out", path("today/dataset"));

        assertThat(outline("today/labels")).containsSubsequence(outline("labels"));
        assertThat(outline("today/dataset")).containsSubsequence(outline("dataset"));
    }

    @Test
    @Tag("slow")
    void unsentRunsArriveWholeAndOnce() throws Exception {
        unpackRelease("ae235be9");
        try (RealMlflow mlflow = RealMlflow.start(Files.createDirectory(folder.resolve("mlflow")))) {
            environment = Map.of(Tracking.URI_VARIABLE, mlflow.uri());
            succeed("tracking", "push", path("labels"));
            succeed("tracking", "push", path("dataset"));

            JsonNode runs = mlflow.runs("flowcut");
            assertThat(runs.findValuesAsText("run_name")).containsExactly("label labels: clip", "assemble dataset");
            assertThat(runs.findValuesAsText("status")).containsOnly("FINISHED");
            String labelling = runs.at("/0/info/run_id").asText();
            assertThat(values(runs.get(0)))
                    .containsEntry("videos", "1.0")
                    .containsEntry("frames", "30.0")
                    .containsEntry("matching.minMaskScore", "0.35")
                    .hasEntrySatisfying(
                            "mlflow.note.content", text -> assertThat(text).startsWith("**Done**"));
            assertThat(values(runs.get(1)))
                    .containsEntry("train/segments", "100.0")
                    .containsEntry("flowcut.runs.labels", labelling);
            assertThat(mlflow.get("/api/2.0/mlflow/artifacts/list?run_id=" + labelling)
                            .findValuesAsText("path"))
                    .containsExactlyInAnyOrder("labels.png", "report.html", "run.json");

            // As a second process does that has not seen the first one's marks.
            for (String output : List.of("labels", "dataset")) {
                Files.delete(folder.resolve(output)
                        .resolve(OutputNames.TRACKING)
                        .resolve(outbox(output).runs().get(0) + ".sent"));
                succeed("tracking", "push", path(output));
            }
            assertThat(mlflow.runs("flowcut").valueStream().map(ReleasedRunsTest::values))
                    .containsExactly(values(runs.get(0)), values(runs.get(1)));
        }
    }

    private static Map<String, String> values(JsonNode run) {
        Map<String, String> values = new HashMap<>();
        run.path("data")
                .findParents("key")
                .forEach(entry -> values.put(
                        entry.path("key").asText(), entry.path("value").asText()));
        return values;
    }
}
