package io.flowcut.worker.review;

import static io.flowcut.worker.review.Reviewed.FIRST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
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

/** The brush, the eraser and the polygon in Chromium, from the mouse and the keys to annotations.json. */
@Tag("slow")
class DrawingPageTest {
    private static final String SAVED = "All saved; labels are up to date";

    private static Browser browser;

    @TempDir
    Path folder;

    private Path annotations;
    private int width = 320;
    private int height = 200;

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

    /** Shows the whole first frame of a video with two tracks, none of which is selected. */
    private Reviewed open(String models) throws Exception {
        Path out = folder.resolve("labels");
        String size = "--size=" + width + "x" + height;
        Reviewed.succeed("generate", "--clips=1", "--objects=2", "--seed=5", "--frames=6", size, "--out=" + out);
        annotations = out.resolve("annotations.json");
        Reviewed review = new Reviewed(out.toString(), models, "classes.minSimilarity=1");
        browser.open(review.address);
        browser.awaitCount(".tile", 2);
        browser.type("b");
        browser.click("#to-player");
        goTo(0);
        return review;
    }

    private Reviewed openWithoutSam() throws Exception {
        Reviewed review = open("models.cache=" + folder.resolve("models"));
        browser.await("#no-sam", "The brush and the polygon need no model");
        return review;
    }

    private static void goTo(int frame) throws Exception {
        browser.await("#frame", "of 0–5");
        browser.typeWithShift(Keys.ARROW_LEFT);
        browser.type(Keys.ARROW_RIGHT.toString().repeat(frame) + "0");
        browser.await("#frame", "frame " + frame + " of");
        browser.await("#whole", "1.0×");
    }

    private Rle box(double left, double top, double right, double bottom) {
        int x = (int) Math.round(left * width);
        int y = (int) Math.round(top * height);
        return Rle.ofBox(
                new Box(x, y, (int) Math.round(right * width) - x, (int) Math.round(bottom * height) - y),
                width,
                height);
    }

    /** Clicks the corners of a rectangle, and the first one again. */
    private static void outline(double left, double top, double right, double bottom, boolean cutsOut) {
        browser.clickFrame(left, top, cutsOut);
        browser.clickFrame(right, top, false);
        browser.clickFrame(right, bottom, false);
        browser.clickFrame(left, bottom, false);
        browser.clickFrame(left, top, false);
    }

    private Map<Integer, Rle> masks(int track) throws Exception {
        return Labels.masks(annotations, FIRST, track);
    }

    private List<Integer> filled(int track) throws Exception {
        List<Integer> frames = new ArrayList<>();
        for (JsonNode frame : Reviewed.tracks(annotations, FIRST).get(track).path("filled_frames")) {
            frames.add(frame.asInt());
        }
        return frames;
    }

    private static void awaitSaved(String message) throws Exception {
        browser.await("#toast", message);
        browser.await("#status", SAVED);
    }

    @Test
    void polygonsInTwoFramesAddAnObjectWhoseMasksBetweenThemAreFilledIn() throws Exception {
        try (Reviewed review = openWithoutSam()) {
            browser.press("Polygon");
            outline(0.1, 0.1, 0.3, 0.3, false);
            goTo(4);
            browser.clickFrame(0.9, 0.9, false);
            browser.type("z");
            outline(0.5, 0.1, 0.7, 0.5, false);
            browser.press("Interpolate frames 0 to 4");
            awaitSaved("Added track 3");
            assertThat(masks(3)).containsOnlyKeys(0, 1, 2, 3, 4);
            assertThat(masks(3).get(0).iou(box(0.1, 0.1, 0.3, 0.3))).isGreaterThan(0.97);
            assertThat(masks(3).get(2).iou(box(0.3, 0.1, 0.5, 0.4))).isGreaterThan(0.93);
            assertThat(filled(3)).containsExactly(1, 2, 3);

            // A mask that was filled in becomes a key frame, and its neighbours follow it.
            Map<Integer, Rle> before = masks(3);
            goTo(2);
            browser.type("q");
            outline(0.32, 0.3, 0.48, 0.8, false);
            browser.await("#save-drawn", "Interpolate frames 0 to 4");
            browser.type(Keys.ENTER);
            awaitSaved("Fixed track 3");
            assertThat(filled(3)).containsExactly(1, 3);
            assertThat(masks(3).get(1).area()).isGreaterThan(before.get(1).area());
            assertThat(masks(3)).containsEntry(0, before.get(0)).containsEntry(4, before.get(4));

            browser.type("z");
            awaitSaved("Undone");
            assertThat(masks(3)).isEqualTo(before);
        }
    }

    @Test
    void masksThatAreSavedOneByOneAreInterpolatedButFixingAnEdgeFillsNoGap() throws Exception {
        try (Reviewed review = openWithoutSam()) {
            review.edit(new Edit.Cut(1, 4), FIRST, 1);
            browser.await(".track", "3 frames");
            goTo(4);
            browser.type(Keys.ARROW_DOWN, "m");
            browser.clickFrame(0.05, 0.05, false);
            browser.press("Save");
            awaitSaved("Fixed track 1");
            assertThat(masks(1)).containsOnlyKeys(0, 4, 5);

            goTo(0);
            browser.type("c");
            browser.dragInFrame(0.1, 0.9, 0.2, 0.9);
            browser.type(Keys.ENTER);
            awaitSaved("Added track 3");
            goTo(3);
            browser.type("p");
            browser.dragInFrame(0.4, 0.9, 0.5, 0.9);
            browser.press("Interpolate frames 0 to 3");
            awaitSaved("Fixed track 3");
            assertThat(filled(3)).containsExactly(1, 2);
        }
    }

    @Test
    void theEraserWorksWhenZoomedInAndTheRestOfALargeMaskKeepsEveryPixel() throws Exception {
        width = 1920;
        height = 1080;
        try (Reviewed review = openWithoutSam()) {
            Map<Integer, Rle> before = masks(1);
            browser.type(Keys.ARROW_DOWN, "v");
            Reviewed.await("the zoom", () -> !browser.texts("#whole").contains("zoom 1.0×"));
            browser.type("p");
            browser.dragInFrame(0.02, 0.02, 0.9, 0.02);
            browser.type("z", "r", "]");
            browser.dragInFrame(0.02, 0.5, 0.98, 0.5);
            browser.type(Keys.ENTER);
            awaitSaved("Fixed track 1");

            Rle whole = before.get(0);
            Rle erased = whole.without(masks(1).get(0));
            assertThat(masks(1).get(0).without(whole).area()).isZero();
            assertThat(erased.box().width()).isGreaterThan(whole.box().width() / 2);
            assertThat(erased.box().height()).isBetween(4, 36);
            assertThat(masks(1)).containsEntry(1, before.get(1));
        }
    }

    @Test
    void theKeyboardAloneDrawsAndLeavingThePlayerSavesTheDrawing() throws Exception {
        try (Reviewed review = openWithoutSam()) {
            double pixel = width / ((Number) browser.run("return canvas.width")).doubleValue();
            browser.type("q");
            for (Keys arrow : List.of(Keys.ARROW_RIGHT, Keys.ARROW_DOWN, Keys.ARROW_LEFT)) {
                browser.typeWithControl(arrow.toString().repeat(8));
                browser.type(" ");
            }
            browser.type(Keys.ENTER, "p", " ");
            browser.typeWithControl(Keys.ARROW_LEFT.toString().repeat(20));
            browser.type(" ", Keys.ESCAPE);
            browser.press("Go on drawing");
            browser.click("#to-gallery");
            awaitSaved("Added track 3");

            Box drawn = masks(3).get(0).box();
            assertThat(drawn.right()).isCloseTo((int) (width / 2.0 + 80 * pixel), within(2));
            assertThat(drawn.left()).isCloseTo((int) (width / 2.0 - 208 * pixel), within(2));
            assertThat(drawn.top()).isCloseTo(height / 2, within(2));
        }
    }

    @Test
    void aDrawingThatIsRefusedComesBackAndOneWhoseReplyIsLostIsSavedOnce() throws Exception {
        try (Reviewed review = openWithoutSam()) {
            browser.type(Keys.ARROW_DOWN, "p");
            browser.clickFrame(0.05, 0.05, false);
            review.edit(new Edit.Name("ant"), FIRST, 1);
            browser.await(".track", "ant");
            browser.type(Keys.ENTER);
            browser.press("Dismiss");
            browser.await("#drawn-frames", "Drawn in frame 0");
            browser.type(Keys.ENTER);
            awaitSaved("Fixed track 1");
            assertThat(masks(1).get(0).and(box(0, 0, 0.1, 0.1)).area()).isPositive();

            browser.type("c");
            browser.clickFrame(0.95, 0.95, false);
            browser.loseReplyTo("edit");
            browser.type(Keys.ENTER);
            browser.press("Try again");
            awaitSaved("Drew an object");
            assertThat(Reviewed.tracks(annotations, FIRST)).containsOnlyKeys(1, 2, 3);
        }
    }

    @Test
    void markAndLearnTakesAPolygonWithoutSamAndAMaskInsideAnotherShowsItsId() throws Exception {
        try (Reviewed review = openWithoutSam()) {
            review.edit(new Edit.Delete(), FIRST, 1, 2);
            browser.awaitCount(".track", 0);
            browser.type("b");
            outline(0.2, 0.2, 0.8, 0.8, false);
            outline(0.7, 0.7, 0.9, 0.9, true);
            browser.type(Keys.ENTER);
            awaitSaved("Added track 1");
            assertThat(masks(1).get(0).iou(box(0.2, 0.2, 0.8, 0.8).without(box(0.7, 0.7, 0.9, 0.9))))
                    .isGreaterThan(0.98);

            browser.type("q");
            outline(0.45, 0.45, 0.55, 0.55, false);
            browser.type(Keys.ENTER);
            awaitSaved("Added track 2");
            assertThat(browser.run("""
                    const written = [];
                    canvas.getContext('2d').fillText = (text) => written.push(text);
                    opacity.oninput();
                    await new Promise(requestAnimationFrame);
                    return written.sort()""")).isEqualTo(List.of("1", "2"));
        }
    }

    @Test
    @Tag("extended")
    void samsMaskIsFixedWithThePenAndThenSavedOrPropagated() throws Exception {
        try (Reviewed review = open(Reviewed.sam(folder.resolve("models")))) {
            Map<Integer, Rle> object = masks(2);
            review.edit(new Edit.Delete(), FIRST, 2);
            browser.awaitCount(".track", 1);
            browser.press("Add");
            browser.box(object.get(0));
            browser.await("#editor:not(.thinking) #propagate:enabled", "");
            browser.type("q");
            outline(0.02, 0.02, 0.08, 0.08, false);
            browser.press("Save");
            awaitSaved("Added track 2");
            Rle corner = box(0.02, 0.02, 0.08, 0.08);
            assertThat(masks(2).get(0).iou(object.get(0).or(corner))).isGreaterThan(0.8);
            assertThat(corner.liesMostlyIn(masks(2).get(0))).isTrue();

            browser.type("]", Keys.ARROW_RIGHT, "]");
            goTo(0);
            browser.press("Fix mask");
            browser.type("q");
            outline(0.01, 0.01, 0.1, 0.1, true);
            browser.type("s");
            browser.press("Propagate in the range");
            review.awaitSaved(1);
            assertThat(masks(2)).containsOnlyKeys(0, 1);
            assertThat(masks(2).get(0).and(corner).area()).isZero();
            assertThat(masks(2).get(1).iou(object.get(1))).isGreaterThan(0.8);
        }
    }
}
