package io.flowcut.worker.review;

import static io.flowcut.worker.review.Reviewed.FIRST;
import static io.flowcut.worker.review.Reviewed.SECOND;
import static io.flowcut.worker.review.Reviewed.json;
import static io.flowcut.worker.review.Reviewed.tracks;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.worker.endtoend.Outputs;
import io.flowcut.worker.service.ProgramProcess;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Edits outlive kills and later labellings, on a disk and in S3. */
@Tag("slow")
@Tag("extended")
class ReviewBesideRunsTest {
    private static final String VIDEO = "clip";

    @TempDir
    Path folder;

    private static ProgramProcess serve(Path logs, String name, Path out) throws InterruptedException {
        return ProgramProcess.start(logs, name, Map.of(), List.of("review", out.toString(), "--serve"))
                .await("http://127");
    }

    /** The last line: on the class path of the tests, Logback reports its own start before it. */
    static URI address(ProgramProcess server) {
        return URI.create(server.out().lines().reduce("", (earlier, line) -> line));
    }

    @Test
    void aKilledServerLosesNoEditAndAStoppedOneWritesTheLabels() throws Exception {
        Path out = Reviewed.generate(folder.resolve("labels"), "96x64");
        Path annotations = out.resolve("annotations.json");
        try (ProgramProcess killed = serve(folder, "killed", out)) {
            assertThat(address(killed)).hasHost("127.0.0.1");
            new Reviewed(address(killed)).edit(new Edit.Delete(), FIRST, 1);
            killed.kill();
        }
        try (ProgramProcess stopped = serve(folder, "stopped", out)) {
            Reviewed review = new Reviewed(address(stopped));
            review.awaitLabels();
            assertThat(tracks(annotations, FIRST)).containsOnlyKeys(2);
            review.edit(new Edit.Delete(), SECOND, 2);
            assertThat(stopped.terminate(60)).as(stopped.err()).isZero();
            assertThat(stopped.err()).doesNotContain(review.address.getPath());
        }
        assertThat(tracks(annotations, SECOND)).containsOnlyKeys(1);
    }

    private void label(String input, String out, List<String> settings, String... more) {
        Stream<String> all = Stream.concat(settings.stream(), Stream.of(more));
        Outputs.Run run = Outputs.label(
                input, out, all.flatMap(one -> Stream.of("--set", one)).toArray(String[]::new));
        assertThat(run.exitCode()).as(run.err()).isZero();
    }

    @Test
    void inS3ALabellingOnAnotherMachineIsNotOverwrittenAndGetsTheEdits() throws Exception {
        Path frames = Files.move(Outputs.clip(folder.resolve("demo"), 8), folder.resolve(VIDEO));
        try (S3Server s3 = new S3Server(folder.resolve("s3"))) {
            String out = "s3://" + S3Server.BUCKET + "/out";
            Path annotations = s3.file("out/annotations.json");
            List<String> reach = List.of("storage.endpoint=" + s3.endpoint(), "storage.pathStyle=true");
            String here = "storage.scratch=" + folder.resolve("here/scratch");
            String there = "storage.scratch=" + folder.resolve("there/scratch");
            label(frames.toString(), out, reach, there);
            try (Reviewed review = new Reviewed(out, reach.get(0), reach.get(1), here)) {
                review.edit(new Edit.Name("car"), VIDEO, 1);
                review.awaitLabels();
                assertThat(annotations).content().contains("\"car\"");

                Edit.Target stale = review.target(VIDEO, 1);
                label(frames.toString(), out, reach, there, "crf.enabled=false");
                assertThat(tracks(annotations, VIDEO).get(1).get("checked").asBoolean())
                        .isTrue();
                assertThat(review.send(new Edit.Delete(), stale).statusCode()).isEqualTo(409);

                review.edit(new Edit.Name("bus"), VIDEO, 1);
            }
            assertThat(annotations).content().contains("\"bus\"");
            assertThat(Json.COMPACT
                            .readTree(s3.file("out/run.json").toFile())
                            .at("/config/crf/enabled")
                            .asText())
                    .isEqualTo("false");
            assertThat(s3.keys("out")).noneMatch(key -> key.contains("staging") || key.contains("journal-"));
        }
    }

    @Test
    void copiesOfAVideoShareAnEditAndLabellingAgainKeepsIt() throws Exception {
        Path videos = Files.createDirectories(folder.resolve("videos"));
        for (String name : List.of(VIDEO, "copy")) {
            Files.move(Outputs.clip(folder.resolve(name), 8), videos.resolve(name));
        }
        Path out = folder.resolve("out");
        List<String> settings = List.of("storage.scratch=" + folder.resolve("scratch"));
        label(videos.toString(), out.toString(), settings);
        try (Reviewed review = new Reviewed(out.toString())) {
            json(review.send(new Edit.Cut(0, 3), review.target(VIDEO, 1), review.target("copy", 1)));
            review.awaitLabels();
            label(videos.toString(), out.toString(), settings, "crf.iterations=1");
        }
        for (String name : List.of(VIDEO, "copy")) {
            JsonNode track = tracks(out.resolve("annotations.json"), name).get(1);
            assertThat(track.get("checked").asBoolean()).isTrue();
            assertThat(track.get("areas").toString()).matches("\\[null,null,null(,\\d+){5}]");
        }
    }
}
