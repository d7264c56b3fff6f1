package io.flowcut.worker.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One worker on a real Temporal server outlives the models that it runs. */
@Tag("slow")
@Tag("extended")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class LastingWorkerTest {
    @TempDir
    Path folder;

    private String path(String name) {
        return folder.resolve(name).toString();
    }

    private static Cluster.Run succeed(Cluster.Run run) {
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run;
    }

    private JsonNode labels(String output) throws IOException {
        return Json.COMPACT.readTree(
                folder.resolve(output).resolve("annotations.json").toFile());
    }

    private JsonNode submitDetection(Cluster cluster) throws IOException {
        String answer = succeed(cluster.run(
                        "submit",
                        path("videos"),
                        "--detector",
                        path("loop/training/model"),
                        "--out",
                        path("detected"),
                        "--json"))
                .lastLine();
        JsonNode job = Json.COMPACT.readTree(answer);
        succeed(cluster.result(job.get("job").asText()));
        return job;
    }

    /** Gives all tracks a class, and takes their masks in the later frames away. */
    private void correct(Cluster cluster, String name) throws IOException {
        succeed(cluster.run("export", path("loop/labels"), "--format", "cvat", "--out", path("tracks.zip")));
        try (var zip = FileSystems.newFileSystem(folder.resolve("tracks.zip"))) {
            String xml = Files.readString(zip.getPath("annotations.xml"))
                    .replaceAll("(frame=\"[345]\"[^>]*outside=)\"0\"", "$1\"1\"");
            Files.writeString(
                    folder.resolve("named.xml"), xml.replaceAll(" label=\"\\w+\"", " label=\"" + name + "\""));
        }
        succeed(cluster.run("import", path("named.xml"), "--classes", "--into", path("loop/labels")));
    }

    @Test
    void afterACorrectionTheModelThatIsTrainedAgainPredictsAndDetects() throws Exception {
        Cluster.videos(folder, 1, 6);
        List<String> selfTrain = new ArrayList<>(List.of("self-train", path("videos"), "--out", path("loop")));
        List.of("training.steps=60", "rounds.minScore=0", "training.batch=1", "network.height=64", "network.width=160")
                .forEach(setting -> selfTrain.add("--set=" + setting));
        try (RealTemporal server = RealTemporal.start(folder);
                Cluster cluster = new Cluster(server, folder)) {
            cluster.workerInThisProcess();
            succeed(cluster.run(selfTrain.toArray(String[]::new)));
            JsonNode first = labels("loop/predicted");
            assertThat(first.get("annotations")).isNotEmpty();
            submitDetection(cluster);
            assertThat(submitDetection(cluster).get("state").asText()).isEqualTo("done");

            correct(cluster, "crate");
            succeed(cluster.run(selfTrain.toArray(String[]::new)));

            succeed(Cluster.run(
                    Map.of(),
                    List.of(
                            "predict",
                            path("videos"),
                            "--model",
                            path("loop/training/model"),
                            "--out",
                            path("fresh"))));
            assertThat(labels("loop/predicted").get("annotations"))
                    .isNotEmpty()
                    .isNotEqualTo(first.get("annotations"))
                    .isEqualTo(labels("fresh").get("annotations"));
            assertThat(labels("loop/predicted").get("categories").findValuesAsText("name"))
                    .contains("crate");
            assertThat(submitDetection(cluster).get("state").asText()).isEqualTo("started");
            assertThat(labels("detected").get("categories").findValuesAsText("name"))
                    .contains("crate");
        }
    }
}
