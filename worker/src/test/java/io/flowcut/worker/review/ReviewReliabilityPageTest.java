package io.flowcut.worker.review;

import static io.flowcut.worker.review.Reviewed.FIRST;
import static io.flowcut.worker.review.Reviewed.SECOND;
import static io.flowcut.worker.review.Reviewed.json;
import static io.flowcut.worker.review.Reviewed.succeed;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.objects.Rle;
import io.flowcut.worker.endtoend.Outputs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** The page in Chromium loses no edit, acts once on each gesture, and shows what is stored, whatever other tabs and jobs do. */
@Tag("slow")
class ReviewReliabilityPageTest {
    private static final String SAVED = "All saved; labels are up to date";

    private static Browser browser;

    @TempDir
    Path folder;

    private Path out;
    private Path annotations;

    @BeforeAll
    static void start() {
        browser = new Browser();
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.close();
        }
    }

    @AfterEach
    void thePageHadNoError() {
        assertThat(browser.errors()).isEmpty();
    }

    private Reviewed open(int videos, int objects) throws Exception {
        out = folder.resolve("labels");
        annotations = out.resolve("annotations.json");
        succeed(
                "generate",
                "--clips=" + videos,
                "--objects=" + objects,
                "--seed=5",
                "--frames=6",
                "--size=160x120",
                "--out=" + out);
        Reviewed review =
                new Reviewed(out.toString(), "models.cache=" + folder.resolve("models"), "classes.minSimilarity=1");
        browser.open(review.address);
        browser.await("#progress", "0 of " + videos * objects + " tracks checked");
        return review;
    }

    private static String tile(String video, int track) {
        return ".tile[data-key='" + track + " " + video + "']";
    }

    private static void name(String video, int track, String name) throws Exception {
        browser.click(tile(video, track));
        browser.type("n", name, Keys.ENTER);
    }

    private List<String> names() throws Exception {
        return Labels.read(annotations).stream()
                .map(Labels.Mask::name)
                .distinct()
                .toList();
    }

    private JsonNode estimate() throws Exception {
        return Labels.json(out.resolve("run.json")).path("estimate");
    }

    private static void judge(String key, String count) throws Exception {
        browser.await("#right:enabled", "");
        browser.type(key);
        browser.await("#sample-tracks", count);
    }

    @Test
    void namesThatAreGivenDuringALongCommitAreAllSavedAfterIt() throws Exception {
        try (Reviewed review = open(2, 2)) {
            // The server's answer when its patience has ended, without the wait for it.
            browser.run("""
const ask = fetch;
let refusals = 2;
window.fetch = async (url, options) =>
  url === 'api/edit' && refusals-- > 0 ? new Response('', { status: 423 }) : ask(url, options);""");
            Reviewed.duringACommit(out.toString(), List.of(), () -> {
                name(FIRST, 1, "ant");
                name(FIRST, 2, "bee");
                name(SECOND, 1, "cat");
                Thread.sleep(3500);
                assertThat(browser.texts("#status")).containsExactly("Saving 3 edits…");
                assertThat(review.video(FIRST).get("tracks"))
                        .as("the server still answers")
                        .hasSize(2);
            });
            browser.await("#status", SAVED);
            assertThat(names()).contains("ant", "bee", "cat");
        }
    }

    @Test
    void anEditThatFailedIsListedUntilItIsSavedByAnotherAttempt() throws Exception {
        try (Reviewed review = open(1, 2)) {
            Path obstacle = Files.writeString(out.resolve(OutputNames.CHECKED), "a file in the place of the folder");
            name(FIRST, 1, "ant");
            browser.await("#failures", "Set the class of 1 track to “ant”");
            Files.delete(obstacle);
            name(FIRST, 2, "bee");
            browser.await(".tile b", "bee");
            review.awaitLabels();
            assertThat(browser.texts("#status")).containsExactly("1 edit failed");

            browser.press("Try again");
            browser.await("#status", SAVED);
            assertThat(browser.texts("#failures")).isEmpty();
            assertThat(names()).containsExactlyInAnyOrder("ant", "bee");
        }
    }

    @Test
    void aDoubleClickOrAHeldKeyActsOnce() throws Exception {
        try (Reviewed review = open(6, 6)) {
            browser.click(tile(FIRST, 1));
            browser.doubleClick("#delete", () -> browser.await("#progress", "of 35 tracks"));
            browser.hold("d");
            browser.await("#status", SAVED);
            browser.await("#progress", "0 of 34 tracks");
            browser.doubleClick("#undo", () -> browser.await("#progress", "of 35 tracks"));

            List<String> afterOneClick = new ArrayList<>();
            browser.doubleClick("#accept-screen", () -> {
                browser.await("#status", SAVED);
                afterOneClick.addAll(browser.texts("#progress"));
            });
            browser.await("#status", SAVED);
            assertThat(browser.texts("#progress"))
                    .isEqualTo(afterOneClick)
                    .noneMatch(text -> text.matches("(0|35) of .*"));

            browser.hold("n");
            assertThat(browser.run("return document.querySelector('#class-name').value"))
                    .isEqualTo("");
            browser.type(Keys.ESCAPE);
        }
    }

    @Test
    void aSwapIsNotUndoneByADoubleClickOrByAskingAgainWhileItWaits() throws Exception {
        try (Reviewed review = open(1, 2)) {
            List<?> before = List.of(Labels.masks(annotations, FIRST, 1), Labels.masks(annotations, FIRST, 2));
            selectBothInTheLastFrame();

            browser.doubleClick("#swap", () -> browser.await("#toast", "Swapped"));
            browser.await("#status", SAVED);
            assertThat(Labels.masks(annotations, FIRST, 1)).isNotIn(before);

            Reviewed.duringACommit(out.toString(), List.of(), () -> browser.type("w", "w"));
            browser.await("#status", SAVED);
            assertThat(Labels.masks(annotations, FIRST, 1)).isEqualTo(before.get(0));
        }
    }

    private static void selectBothInTheLastFrame() throws Exception {
        browser.click(tile(FIRST, 1));
        browser.type(Keys.ENTER);
        browser.await("#frame", "of 0–5");
        browser.typeWithShift(Keys.ARROW_RIGHT);
        browser.typeWithShift(Keys.ARROW_DOWN);
        browser.await("#frame", "frame 5 of");
        browser.await("#swap:enabled", "");
    }

    @Test
    void aSwapAndItsUndoWhoseRepliesAreLostAreAppliedOnce() throws Exception {
        try (Reviewed review = open(1, 2)) {
            Map<Integer, Rle> first = Labels.masks(annotations, FIRST, 1);
            Map<Integer, Rle> second = Labels.masks(annotations, FIRST, 2);
            selectBothInTheLastFrame();
            browser.loseReplyTo("edit");
            browser.type("w");
            browser.await("#progress", "2 of 2 tracks checked");
            browser.press("Try again");
            browser.await("#toast", "Swapped");
            browser.await("#status", SAVED);
            assertThat(Labels.masks(annotations, FIRST, 1))
                    .containsEntry(4, first.get(4))
                    .containsEntry(5, second.get(5));

            browser.loseReplyTo("undo");
            browser.type("z");
            browser.press("Dismiss");
            browser.type("z");
            browser.await("#toast", "Undone");
            browser.await("#status", SAVED);
            assertThat(Labels.masks(annotations, FIRST, 1)).isEqualTo(first);
            browser.await("#undo:disabled", "");
        }
    }

    @Test
    void aClassDialogThatWasOpenWhileAnotherTabNamedItsTrackIsRefused() throws Exception {
        try (Reviewed review = open(1, 2)) {
            browser.click(tile(FIRST, 1));
            browser.type("n", "ant");
            browser.inAnotherTab(review.address, () -> {
                name(FIRST, 1, "bee");
                browser.await(".tile b", "bee");
            });
            browser.await(".tile b", "bee");
            browser.type(Keys.ENTER);
            browser.await("#failures", "track 1 of " + FIRST + " has changed in the meantime");
            review.awaitLabels();
            assertThat(names()).containsExactlyInAnyOrder("bee", "object");

            browser.press("Dismiss");
            name(FIRST, 1, "ant");
            browser.await(".tile b", "ant");
        }
    }

    @Test
    void fourQuickClicksOnUndoAreFourSteps() throws Exception {
        try (Reviewed review = open(1, 5)) {
            browser.type("a", "a", "a", "a", "a");
            browser.await("#progress", "5 of 5 tracks checked");
            browser.clickInARow("#undo", 4, () -> Thread.sleep(350));
            browser.await("#status", SAVED);
            browser.await("#progress", "1 of 5 tracks checked");
        }
    }

    @Test
    void aClassThatIsUndoneOrCorrectedIsInNoExport() throws Exception {
        try (Reviewed review = open(1, 2)) {
            name(FIRST, 1, "pgi");
            awaitClasses("object", "pgi");
            browser.type("z");
            awaitClasses("object");

            name(FIRST, 1, "pgi");
            awaitClasses("object", "pgi");
            name(FIRST, 2, "cow");
            awaitClasses("object", "pgi", "cow");
            name(FIRST, 1, "pig");
            awaitClasses("object", "cow", "pig");
        }
        assertThat(names()).containsExactlyInAnyOrder("pig", "cow");
        succeed("export", out.toString(), "--format=coco", "--out=" + folder.resolve("coco.json"));
        succeed("export", out.toString(), "--format=yolo", "--out=" + folder.resolve("yolo"));
        assertThat(Labels.names(Labels.json(folder.resolve("coco.json"))).values())
                .containsExactly("object", "cow", "pig");
        assertThat(folder.resolve("yolo/data.yaml")).content().contains("pig").doesNotContain("pgi");
    }

    private void awaitClasses(String... classes) throws Exception {
        Reviewed.await(
                "the classes " + List.of(classes),
                () -> Labels.json(annotations)
                        .get("categories")
                        .findValuesAsText("name")
                        .equals(List.of(classes)));
    }

    @Test
    void aReloadKeepsTheViewAndBackReturnsToTheOneBefore() throws Exception {
        try (Reviewed review = open(1, 2)) {
            browser.click("#to-player");
            browser.click("#to-sample");
            judge("y", "1/2");
            browser.reload();
            browser.await("#to-sample[aria-pressed=true]", "");
            judge("y", "2/2");

            browser.back();
            browser.await("#to-player[aria-pressed=true]", "");
            browser.await("#frame", "of 0–5");
            browser.back();
            browser.await("#to-gallery[aria-pressed=true]", "");
            browser.awaitCount(".tile", 2);
        }
    }

    @Test
    void clipsOfARecordingWithALongNameAreToldApartAndCountTheirOwnFrames() throws Exception {
        String recording = "north-gate-camera-of-the-lower-meadow-2027-01-09-evening";
        Path frames = Files.move(Outputs.clip(folder.resolve("demo"), 12), folder.resolve(recording));
        Path list = Files.writeString(
                folder.resolve("clips.csv"), "path,start,end\n%1$s,0f,4f\n%1$s,6f,12f\n".formatted(frames));
        out = folder.resolve("labels");
        Outputs.Run run = Outputs.label(list.toString(), out.toString());
        assertThat(run.exitCode()).as(run.err()).isZero();
        try (Reviewed review = new Reviewed(out.toString(), "models.cache=" + folder.resolve("models"))) {
            browser.open(review.address);
            browser.await(".tile .where", "…0f-4f");
            browser.await(".tile .where", "…6f-12f");
            assertThat(browser.run(
                            "return [...document.querySelectorAll('.where')].some(e => e.scrollWidth > e.clientWidth)"))
                    .as("a name is cut off")
                    .isEqualTo(false);
            browser.click("#to-player");
            assertThat(browser.run("return videos.textContent").toString()).contains("…0f-4f", "…6f-12f");
        }
        browser.open(out.resolve("report.html").toUri());
        browser.await("#frame", "frame 0");
        assertThat(browser.run("return videos.textContent").toString()).contains("0f-4f (4 frames", "6f-12f (6 frames");
        assertThat(browser.run("return [...document.querySelector('#all').rows].map(row => row.cells[2].textContent)"))
                .isEqualTo(List.of("frames", "4", "6"));
    }

    @Test
    void verdictsAndTheirEstimateOutlastAnAppendedVideo() throws Exception {
        try (Reviewed review = open(2, 2)) {
            browser.click("#to-sample");
            judge("y", "1/4");
            judge("n", "2/4");
            browser.await("#status", SAVED);

            Outputs.Run run =
                    Outputs.label(Outputs.clip(folder.resolve("demo"), 4).toString(), out.toString(), "--append");
            assertThat(run.exitCode()).as(run.err()).isZero();
            assertThat(estimate().at("/precision/value").asDouble()).isEqualTo(0.5);
            assertThat(out.resolve("report.html")).content().contains("This holds for 2 of the 3 videos");

            browser.await("#estimate", "This holds for 2 of the 3 videos");
            browser.reload();
            browser.click("#to-sample");
            judge("y", "3/4");
        }
        assertThat(estimate().at("/precision/judged").asInt()).isEqualTo(3);
    }

    @Test
    void aSampleWhoseTracksWereDeletedBeforeTheirVerdictsAsksForANewDraw() throws Exception {
        try (Reviewed review = open(3, 3)) {
            browser.click("#to-sample");
            browser.await("#sample-tracks", "0/9");
            JsonNode asked = json(review.get("api/sample"));
            review.edit(new Edit.Delete(), FIRST, 1, 2, 3);
            review.edit(new Edit.Delete(), SECOND, 1, 2);

            browser.await("#sample-outdated", "Draw a new sample");
            assertThat(browser.texts("#right")).isEmpty();
            assertThat(review.judge(asked, false, 0).statusCode()).isEqualTo(409);
            assertThat(review.judge(asked, true, 0).statusCode()).isEqualTo(409);

            browser.press("Draw a new sample");
            judge("y", "1/4");
        }
    }

    @Test
    void aVerdictIsOnlyTakenOnWhatThePlayerShows() throws Exception {
        try (Reviewed review = open(2, 2)) {
            browser.click("#to-sample");
            browser.await("#right:enabled", "");
            JsonNode asked = json(review.get("api/sample"));
            String video = asked.at("/sample/tracks/item/video").asText();
            browser.choose("#videos", video.equals(FIRST) ? SECOND : FIRST);
            browser.await("#to-player[aria-pressed=true]", "");
            assertThat(browser.texts("#track-question")).isEmpty();
            browser.type("y");

            browser.click("#to-sample");
            browser.await("#right:enabled", "");
            assertThat(browser.run("return videos.value")).isEqualTo(video);
            assertThat(json(review.get("api/sample"))).isEqualTo(asked);

            browser.click("#sample-frames");
            browser.await("#counted:enabled", "");
            int frame = asked.at("/sample/frames/item/number").asInt();
            browser.type(frame == 0 ? Keys.ARROW_RIGHT : Keys.ARROW_LEFT, Keys.ENTER);
            browser.await("#toast", "answer again");
            browser.await("#frame", "frame " + frame + " of");
            browser.doubleClick("#canvas", () -> browser.await("#counted", "1 object missed"));
            browser.type(Keys.ENTER);
            browser.await("#estimate", "missed objects is 33%");

            json(review.judge(json(review.get("api/sample")), true, 0));
            browser.await("#sample-frames", "2/12");
        }
    }

    @Test
    void undoKeepsWhatAnotherTabDidToAnotherTrackAndARefusedStepStaysInTheHistory() throws Exception {
        try (Reviewed review = open(1, 2)) {
            name(FIRST, 1, "ant");
            browser.await(".tile b", "ant");
            browser.inAnotherTab(review.address, () -> {
                name(FIRST, 2, "bee");
                browser.await(".tile b", "bee");
            });
            browser.type("z");
            browser.await("#toast", "Undone");
            browser.await("#status", SAVED);
            assertThat(names()).containsExactlyInAnyOrder("object", "bee");

            long other = review.edit(new Edit.Delete(), FIRST, 1);
            browser.typeWithShift("z");
            browser.await(".question", "has changed the same tracks");
            browser.press("Keep it in the history");
            json(review.undo(other));
            browser.typeWithShift("z");
            browser.await(".tile b", "ant");
        }
        assertThat(names()).containsExactlyInAnyOrder("ant", "bee");
    }

    @Test
    void aScaleThatAnotherTabDrawsIsShownAndOutlastsAnUndoHere() throws Exception {
        try (Reviewed review = open(1, 2)) {
            draw("Zone", "nest");
            browser.await("#measurements", "distance (px)");
            browser.inAnotherTab(review.address, () -> draw("Scale", "40 cm"));

            browser.await("#measurements", "distance (cm)");
            browser.await("#figures", "scale 40 cm");
            browser.type("z");
            browser.awaitCount("#figures button", 1);
            assertThat(out.resolve("arena.yaml")).content().contains("40 cm=").doesNotContain("nest");
        }
    }

    private static void draw(String tool, String answer) throws Exception {
        browser.await(".tile", "");
        browser.press("Measure");
        browser.await("#measurements[aria-busy=false]", "distance");
        browser.await("#frame", "frame 0");
        browser.press(tool);
        browser.dragInFrame(0.2, 0.2, 0.8, 0.8);
        browser.await(".question", "");
        browser.type(answer, Keys.ENTER);
        browser.await("#figures [aria-pressed=true]", answer);
    }
}
