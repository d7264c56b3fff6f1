package io.flowcut.worker.review;

import static io.flowcut.worker.review.Reviewed.FIRST;
import static io.flowcut.worker.review.Reviewed.SECOND;
import static io.flowcut.worker.review.Reviewed.json;
import static io.flowcut.worker.review.Reviewed.succeed;
import static io.flowcut.worker.review.Reviewed.tracks;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.PalettePng;
import io.flowcut.activities.segment.sam.Click;
import io.flowcut.activities.testing.Golden;
import io.flowcut.worker.endtoend.Outputs;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Edits beside objects in the queue. A server without SAM leaves these there, until a test saves their masks. */
@Tag("slow")
class ReviewQueueTest {
    private static final Rle CORNER = Rle.full(4, 4).placed(0, 0, 96, 64);
    private static final Rle OTHER_CORNER = Rle.full(4, 4).placed(92, 60, 96, 64);

    @TempDir
    Path folder;

    private Path out;
    private Path annotations;

    @BeforeEach
    void generate() {
        out = Reviewed.generate(folder.resolve("labels"), "96x64");
        annotations = out.resolve("annotations.json");
    }

    private Reviewed serve() {
        return new Reviewed(out.toString(), "models.cache=" + folder.resolve("models"));
    }

    private static Map<Integer, Rle> in(int first, int end, Rle mask) {
        Map<Integer, Rle> masks = new TreeMap<>();
        for (int frame = first; frame < end; frame++) {
            masks.put(frame, mask);
        }
        return masks;
    }

    private Map<Integer, Rle> masks(int track) throws IOException {
        return Labels.masks(annotations, FIRST, track);
    }

    private static void stop(Reviewed review, String id, boolean keep) throws Exception {
        json(review.post("stop", new Review.Stop(id, keep)));
    }

    private static long undo(Reviewed review, long step) throws Exception {
        return json(review.undo(step)).get("step").asLong();
    }

    private static long step(Reviewed review, int place) throws Exception {
        return review.state().get("queue").get(place).get("step").asLong();
    }

    private String complete() throws IOException {
        return Labels.json(out.resolve("run.json")).at("/videos/0/complete").toString();
    }

    private Outputs.Run export() {
        String coco = folder.resolve("coco.json").toString();
        return Outputs.run(List.of("export", out.toString(), "--complete", "--format", "coco", "--out", coco));
    }

    private List<String> exportedFrames() throws IOException {
        return Labels.json(folder.resolve("coco.json")).get("images").findValuesAsText("frame_id");
    }

    @Test
    void aTrackThatIsBeingFixedCanBeNamedButKeepsItsMasksUntilThatIsDone() throws Exception {
        Map<Integer, Rle> other = masks(2);
        Reviewed.leaveInQueue(out, "a", Marked.Kind.MEND, 1, 0, 6, in(0, 6, CORNER));
        try (Reviewed review = serve()) {
            List<HttpResponse<String>> refused = List.of(
                    review.send(new Edit.Swap(3), review.target(FIRST, 2, 1)),
                    review.send(new Edit.Split(3), review.target(FIRST, 1)),
                    review.send(new Edit.Join(), review.target(FIRST, 1, 2)),
                    review.send(new Edit.Join(), review.target(FIRST, 2, 1)),
                    review.send(new Edit.Cut(4, 6), review.target(FIRST, 1)),
                    review.send(new Edit.Delete(), review.target(SECOND, 1), review.target(FIRST, 1)));
            assertThat(refused).allSatisfy(response -> {
                assertThat(response.statusCode()).isEqualTo(409);
                assertThat(response.body()).contains("SAM is fixing track 1 of " + FIRST);
            });
            review.edit(new Edit.Name("car"), FIRST, 1);
            review.edit(new Edit.Split(2), FIRST, 2);
            review.edit(new Edit.Join(), FIRST, 2, 3);

            stop(review, "a", true);
            review.edit(new Edit.Split(3), FIRST, 1);
        }
        assertThat(List.of(masks(1), masks(2), masks(3))).containsExactly(in(0, 3, CORNER), other, in(3, 6, CORNER));
        assertThat(Labels.read(annotations))
                .filteredOn(mask -> mask.name().equals("car"))
                .hasSize(6);
        assertThat(tracks(annotations, SECOND)).containsOnlyKeys(1, 2);
    }

    @Test
    void aTrackFromWhichAnObjectIsTakenIsFreeOnceThatIsCancelled() throws Exception {
        Reviewed.leaveInQueue(out, "a", Marked.Kind.TAKE, 2, 0, 6, in(0, 1, CORNER));
        try (Reviewed review = serve()) {
            assertThat(review.send(new Edit.Split(3), review.target(FIRST, 2)).body())
                    .contains("SAM is separating an object from track 2");
            stop(review, "a", false);
            review.edit(new Edit.Split(3), FIRST, 2);
        }
        assertThat(masks(3)).containsOnlyKeys(3, 4, 5);
    }

    @Test
    void aSecondFixFindsItsTrackAfterTheFirstHasReplacedAllItsMasks() throws Exception {
        Reviewed.leaveInQueue(out, "a", Marked.Kind.MEND, 1, 0, 6, in(0, 6, CORNER));
        Reviewed.leaveInQueue(out, "b", Marked.Kind.MEND, 1, 4, 6, in(4, 6, OTHER_CORNER));
        try (Reviewed review = serve()) {
            stop(review, "a", true);
        }
        try (Reviewed review = serve()) {
            assertThat(review.send(new Edit.Delete(), review.target(FIRST, 1)).statusCode())
                    .isEqualTo(409);
            stop(review, "b", true);
        }
        assertThat(tracks(annotations, FIRST)).containsOnlyKeys(1, 2);
        assertThat(masks(1)).containsAllEntriesOf(in(0, 4, CORNER)).containsAllEntriesOf(in(4, 6, OTHER_CORNER));
    }

    @Test
    void undoingAnObjectThatWaitsCancelsItAndRedoingQueuesItAgain() throws Exception {
        Reviewed.leaveInQueue(out, "a", Marked.Kind.ADD, 0, 0, 6, in(0, 6, CORNER));
        try (Reviewed review = serve()) {
            long undone = undo(review, step(review, 0));
            assertThat(review.state().get("queue")).isEmpty();
            assertThat(out.resolve(OutputNames.REVIEW).resolve("queue")).isEmptyDirectory();

            assertThat(undo(review, undone)).isEqualTo(step(review, 0));
            stop(review, review.state().at("/queue/0/id").asText(), true);
        }
        assertThat(masks(3)).isEqualTo(in(0, 6, CORNER));
    }

    @Test
    void anEditIsUndoneAloneThoughEarlierObjectsWereSavedAfterIt() throws Exception {
        Map<Integer, Rle> deleted = masks(2);
        List<Labels.Mask> before = Labels.read(annotations);
        Reviewed.leaveInQueue(out, "a", Marked.Kind.ADD, 0, 0, 6, in(0, 6, CORNER));
        Reviewed.leaveInQueue(out, "b", Marked.Kind.ADD, 0, 0, 6, in(0, 6, OTHER_CORNER));
        try (Reviewed review = serve()) {
            long first = step(review, 0);
            long second = step(review, 1);
            long naming = review.edit(new Edit.Name("car"), FIRST, 1);
            long deleting = review.edit(new Edit.Delete(), FIRST, 2);
            stop(review, "a", true);
            stop(review, "b", true);

            undo(review, undo(review, undo(review, deleting)));
            undo(review, naming);
            review.awaitLabels();
            assertThat(List.of(masks(2), masks(3), masks(4)))
                    .containsExactly(deleted, in(0, 6, CORNER), in(0, 6, OTHER_CORNER));
            assertThat(annotations).content().doesNotContain("\"car\"");

            undo(review, second);
            assertThat(review.video(FIRST).get("tracks")).hasSize(3);
            undo(review, first);
        }
        assertThat(Labels.read(annotations)).isEqualTo(before);
    }

    @Test
    void framesAreCompleteOnlyOnceTheirObjectsAreSaved() throws Exception {
        Reviewed.leaveInQueue(out, "a", Marked.Kind.ADD, 0, 2, 5, in(2, 5, CORNER));
        try (Reviewed review = serve()) {
            review.edit(new Edit.Complete(0, 6, true), FIRST);
            assertThat(export().err()).contains("marked objects waiting for propagation: 1");
            assertThat(exportedFrames()).containsExactly("0", "1", "5");
        }
        Path dataset = folder.resolve("dataset");
        assertThat(succeed("dataset", "assemble", out.toString(), "--out", dataset.toString())
                        .err())
                .contains("marked objects waiting for propagation: 1");
        assertThat(dataset.resolve("videos.jsonl"))
                .content()
                .contains("\"complete\":[{\"first\":0,\"end\":2},{\"first\":5,\"end\":6}]");

        try (Reviewed review = serve()) {
            stop(review, "a", true);
        }
        assertThat(export().err()).isEmpty();
        assertThat(exportedFrames()).hasSize(6);
        assertThat(Labels.json(folder.resolve("coco.json")).get("annotations")).hasSize(15);
    }

    @Test
    void anExportSeesTheQueueOfAServerThatWasKilledBeforeItWroteTheSummary() throws Exception {
        try (Reviewed review = serve()) {
            review.edit(new Edit.Complete(0, 6, true), FIRST);
        }
        Reviewed.leaveInQueue(out, "a", Marked.Kind.MEND, 1, 4, 6, in(4, 5, CORNER));
        assertThat(export().err()).contains("marked objects waiting for propagation: 1");
        assertThat(exportedFrames()).containsExactly("0", "1", "2", "3");

        Reviewed.leaveInQueue(out, "b", Marked.Kind.ADD, 0, 0, 6, in(0, 1, CORNER));
        Outputs.Run none = export();
        assertThat(none.exitCode()).isNotZero();
        assertThat(none.err()).contains("waiting for propagation: 2", "no frame is complete yet");
    }

    @Test
    void framesThatCountedOnAnObjectAreNotCompleteWhereItIsCancelledOrStopped() throws Exception {
        Reviewed.leaveInQueue(out, "a", Marked.Kind.ADD, 0, 0, 2, in(0, 1, CORNER));
        Reviewed.leaveInQueue(out, "b", Marked.Kind.ADD, 0, 3, 6, in(3, 5, CORNER));
        try (Reviewed review = serve()) {
            long marking = review.edit(new Edit.Complete(0, 6, true), FIRST);
            stop(review, "a", false);
            undo(review, review.edit(new Edit.Complete(0, 6, true), FIRST));
            stop(review, "b", true);
            review.awaitLabels();
            assertThat(complete()).isEqualTo("[{\"first\":2,\"end\":5}]");
            undo(review, marking);
        }
        assertThat(complete()).isEmpty();
        assertThat(masks(3)).isEqualTo(in(3, 5, CORNER));
    }

    @Test
    void aClickThatFindsAPartOfADogGivesTheDogInTheNextFramesAlsoAfterARestart() throws Exception {
        Path davis = Golden.shared().resolve("data/davis17");
        Path dog = folder.resolve("dog");
        String sam = Reviewed.sam(folder.resolve("models"));
        Outputs.Run labelled =
                Outputs.label(davis.resolve("Videos/libby.mp4").toString(), dog.toString(), "--end", "4f");
        assertThat(labelled.exitCode()).as(labelled.err()).isZero();
        double[] place = ReviewPageTest.middle(truth(davis, 0));
        List<Click> click = List.of(new Click((float) place[0], (float) place[1], true));
        // No object can be saved while another run has the folder.
        try (FileChannel lock = FileChannel.open(dog.resolve(OutputNames.LOCK), StandardOpenOption.WRITE);
                Reviewed review = new Reviewed(dog.toString(), sam)) {
            lock.lock();
            ClickTool.Prompt prompt = new ClickTool.Prompt("libby", 0, 0, click, List.of(), "", 0);
            String answer = json(review.post("mask", new Review.Ask(prompt, false)))
                    .get("id")
                    .asText();
            json(review.post("propagate", new Marked.Request("libby", answer, Marked.Kind.ADD, 0, "", 0, 4)));
        }
        JsonNode saved;
        try (Reviewed review = new Reviewed(dog.toString(), sam)) {
            review.awaitSaved(1);
            saved = review.state().at("/queue/0/saved");
        }
        Map<Integer, Rle> masks = Labels.masks(dog.resolve("annotations.json"), "libby", saved.asInt());
        assertThat(masks.get(0).iou(truth(davis, 0))).isLessThan(0.6);
        assertThat(masks.get(3).iou(truth(davis, 3))).isGreaterThan(0.85);
    }

    private static Rle truth(Path davis, int frame) {
        return PalettePng.read(davis.resolve("Annotations/libby/0000" + frame + ".png"))
                .objects()
                .get(1);
    }
}
