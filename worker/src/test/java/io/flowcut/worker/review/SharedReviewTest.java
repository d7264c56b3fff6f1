package io.flowcut.worker.review;

import static io.flowcut.worker.review.Reviewed.FIRST;
import static io.flowcut.worker.review.Reviewed.SECOND;
import static io.flowcut.worker.review.Reviewed.json;
import static io.flowcut.worker.review.Reviewed.succeed;
import static io.flowcut.worker.review.Reviewed.tracks;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.AnyFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.activities.testing.TestData;
import io.flowcut.worker.endtoend.Outputs;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Several people and jobs work on one output. */
@Tag("slow")
class SharedReviewTest {
    @TempDir
    Path folder;

    private static <T> Future<T> inTheBackground(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        new Thread(task).start();
        return task;
    }

    /** Names a track again and again as the page does, and checks each time that the previous name is still there. */
    private static Future<?> keepNaming(Reviewed review, int track) {
        return inTheBackground(() -> {
            for (int round = 0; round < 4; round++) {
                String name = "class-" + track + "-" + round;
                Reviewed.await("the name " + name, () -> {
                    review.state();
                    return review.send(new Edit.Name(name), review.target(FIRST, track))
                                    .statusCode()
                            == 200;
                });
                Thread.sleep(50);
                review.state();
                assertThat(review.video(FIRST).get("tracks").findValuesAsText("checked"))
                        .contains(name);
            }
            return track;
        });
    }

    private static void editFromTwoMachines(String out, Path annotations, List<String> here, List<String> there)
            throws Exception {
        try (Reviewed first = new Reviewed(out, here.toArray(String[]::new));
                Reviewed second = new Reviewed(out, there.toArray(String[]::new))) {
            FutureTask<Long> waiting = new FutureTask<>(() -> first.edit(new Edit.Delete(), SECOND, 1));
            Reviewed.duringACommit(out, there, () -> {
                new Thread(waiting).start();
                Thread.sleep(1000);
                assertThat(waiting).as("an edit beside a commit or an import").isNotDone();
            });
            waiting.get();

            for (Future<?> person : List.of(keepNaming(first, 1), keepNaming(second, 2))) {
                person.get();
            }
        }
        assertThat(tracks(annotations, SECOND)).containsOnlyKeys(2);
        assertThat(Labels.read(annotations)).extracting(Labels.Mask::name).contains("class-1-3", "class-2-3");
    }

    @Test
    void twoServersOnOneDiskLoseNoEditOfOneVideo() throws Exception {
        Path out = Reviewed.generate(folder.resolve("labels"), "96x64");
        editFromTwoMachines(out.toString(), out.resolve("annotations.json"), List.of(), List.of());
    }

    @Test
    void twoMachinesInS3LoseNoEditOfOneVideo() throws Exception {
        try (S3Server s3 = new S3Server(folder.resolve("s3"))) {
            String out = "s3://" + S3Server.BUCKET + "/out";
            Path labels = Reviewed.generate(folder.resolve("labels"), "96x64");
            try (AnyFiles files = new AnyFiles(s3.options("", folder.resolve("upload")))) {
                files.walk(
                        Location.of(labels),
                        file -> files.copy(
                                file.location(),
                                Location.of(out + "/"
                                        + labels.relativize(
                                                file.location().path().orElseThrow()))));
            }
            editFromTwoMachines(out, s3.file("out/annotations.json"), machine(s3, "here"), machine(s3, "there"));
        }
    }

    /** Machines share no lock, since that is kept beside the scratch folder. */
    private List<String> machine(S3Server s3, String name) {
        return List.of(
                "storage.endpoint=" + s3.endpoint(),
                "storage.pathStyle=true",
                "storage.scratch=" + folder.resolve(name).resolve("scratch"));
    }

    @Test
    void undoingADeletionKeepsALaterTrackThatHasTakenItsNumber() throws Exception {
        Path out = Reviewed.generate(folder.resolve("labels"), "96x64");
        Path annotations = out.resolve("annotations.json");
        int masks = Labels.read(annotations).size();
        try (Reviewed review = new Reviewed(out.toString())) {
            review.edit(new Edit.Name("ant"), SECOND, 1);
            for (String video : List.of(FIRST, SECOND)) {
                long deletion = review.edit(new Edit.Delete(), video, 1);
                review.edit(new Edit.Split(3), video, 2);
                json(review.undo(deletion));
            }
        }
        assertThat(List.of(tracks(annotations, FIRST), tracks(annotations, SECOND)))
                .allMatch(video -> video.size() == 3);
        assertThat(Labels.read(annotations))
                .hasSize(masks)
                .filteredOn(mask -> mask.name().equals("ant"))
                .hasSize(6);
    }

    @Test
    void aDeletionIsNotUndoneInFramesThatAnotherPersonHasMarkedAsComplete() throws Exception {
        try (Reviewed review = new Reviewed(
                Reviewed.generate(folder.resolve("labels"), "96x64").toString())) {
            long deletion = review.edit(new Edit.Delete(), FIRST, 1);
            review.edit(new Edit.Complete(0, 6, true), FIRST);

            assertThat(review.undo(deletion).body()).contains("as complete");
            assertThat(review.video(FIRST).get("tracks")).hasSize(1);
        }
    }

    @Test
    void aSampleGoesOnAfterEditsOfJudgedTracksAndAfterAcceptingButNotAfterCorrectingOpenOnes() throws Exception {
        try (Reviewed review = new Reviewed(
                Reviewed.generate(folder.resolve("labels"), "96x64").toString())) {
            review.awaitTracks();
            JsonNode first = json(review.post("draw", "{}"));
            JsonNode second = json(review.judge(first, false, 1));
            edit(review, new Edit.Delete(), first);
            edit(review, new Edit.Accept(), second);
            JsonNode third = json(review.judge(second, false, 0));

            for (Edit.Action correction : List.of(new Edit.Name("ant"), new Edit.Cut(5, 6))) {
                long step = edit(review, correction, third);
                assertThat(review.judge(third, false, 0).body()).contains("Draw a new one");
                json(review.undo(step));
            }
            assertThat(json(review.judge(third, false, 0))
                            .at("/sample/estimate/0")
                            .asText())
                    .contains("67%");
        }
    }

    /** Edits the track that a sample asks about. */
    private static long edit(Reviewed review, Edit.Action action, JsonNode answer) throws Exception {
        JsonNode item = answer.at("/sample/tracks/item");
        return review.edit(
                action, item.get("video").asText(), item.get("number").asInt());
    }

    @Test
    void theEstimateLeavesOutTheVerdictsOnARemovedVideo() throws Exception {
        Path out = Reviewed.generate(folder.resolve("labels"), "96x64");
        try (Reviewed review = new Reviewed(out.toString())) {
            review.awaitTracks();
            JsonNode asked = json(review.post("draw", "{}"));
            for (int track = 0; track < 4; track++) {
                boolean right = asked.at("/sample/tracks/item/video").asText().equals(FIRST);
                asked = json(review.judge(asked, false, right ? 0 : 1));
            }
        }
        succeed("remove", FIRST, "--from", out.toString());

        JsonNode precision = Labels.json(out.resolve("run.json")).at("/estimate/precision");
        assertThat(precision.get("judged").asInt()).isEqualTo(2);
        assertThat(precision.get("value").asDouble()).isZero();
    }

    @Test
    void theVerdictsOfAnEarlierReleaseOutlastAnAppendedVideo() throws Exception {
        Path out = TestData.unpackRelease("31aa8f7f", folder).resolve("labels");
        JsonNode before = Labels.json(out.resolve("run.json")).at("/estimate/precision");

        Outputs.Run run = Outputs.label(Outputs.clip(folder.resolve("next"), 4).toString(), out.toString(), "--append");

        assertThat(run.exitCode()).as(run.err()).isZero();
        JsonNode estimate = Labels.json(out.resolve("run.json")).path("estimate");
        assertThat(estimate.get("precision")).isEqualTo(before);
        assertThat(estimate.at("/scope/allVideos").asInt())
                .isEqualTo(estimate.at("/scope/videos").asInt() + 1);
    }
}
