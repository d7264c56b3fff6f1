package io.flowcut.worker.review;

import static io.flowcut.worker.review.Reviewed.FIRST;
import static io.flowcut.worker.review.Reviewed.SECOND;
import static io.flowcut.worker.review.Reviewed.tracks;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.testing.TestData;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.worker.service.ProgramProcess;
import io.flowcut.workflows.video.Box;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** The pages in Chromium, from clicks and keys to annotations.json. */
@Tag("slow")
class ReviewPageTest {
    private static final String HOSTILE = "<img src=x onerror=alert(1)>";

    private static Browser browser;

    /** The model cache of the tests that need SAM. */
    @TempDir
    static Path withSam;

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

    @BeforeEach
    void generate() {
        out = Reviewed.generate(folder.resolve("labels"), "320x200");
        annotations = out.resolve("annotations.json");
    }

    @AfterEach
    void thePageHadNoError() {
        assertThat(browser.errors()).isEmpty();
    }

    private Reviewed open(String... settings) throws Exception {
        Stream<String> all = Stream.concat(Stream.of("models.cache=" + folder.resolve("models")), Stream.of(settings));
        Reviewed review = new Reviewed(out.toString(), all.toArray(String[]::new));
        browser.open(review.address);
        browser.awaitCount(".tile", 4);
        return review;
    }

    private static String tile(String video, int track) {
        return ".tile[data-key='" + track + " " + video + "']";
    }

    private static void awaitLabels() throws Exception {
        browser.await("#status", "All saved; labels are up to date");
    }

    private static void play(String video, int track) throws Exception {
        browser.click(tile(video, track));
        browser.type(Keys.ENTER);
        browser.await("#frame", "of 0–5");
        browser.typeWithShift(Keys.ARROW_LEFT);
        browser.await("#frame", "frame 0 of 0–5");
    }

    @Test
    void tracksAreDeletedNamedAndAcceptedInTheGalleryAndANameIsOfferedForSimilarOnes() throws Exception {
        try (Reviewed review = open("classes.minSimilarity=-1")) {
            browser.click(tile(FIRST, 1));
            browser.click(tile(SECOND, 1));
            browser.type("d");
            browser.awaitCount(".tile", 2);
            awaitLabels();
            assertThat(tracks(annotations, FIRST)).containsOnlyKeys(2);
            assertThat(tracks(annotations, SECOND)).containsOnlyKeys(2);
            browser.type("z");
            browser.awaitCount(".tile", 4);

            browser.click(tile(SECOND, 2));
            browser.type("n", HOSTILE, Keys.ENTER);
            browser.await("#offer-text", HOSTILE);
            browser.click("#offer-tiles button");
            int named = 1 + browser.texts("#offer-tiles [aria-pressed=true]").size();
            if (named == 1) {
                browser.click("#offer-tiles button");
                named++;
            }
            browser.type("y");
            browser.awaitCount(".tile.sure", named);
            assertThat(browser.texts(".tile b")).hasSize(named).containsOnly(HOSTILE);

            browser.typeWithShift("a");
            browser.await("#progress", "4 of 4 tracks checked");
            awaitLabels();
            JsonNode labels = Json.COMPACT.readTree(annotations.toFile());
            assertThat(labels.at("/categories/1/name").asText()).isEqualTo(HOSTILE);
            assertThat(labels.get("annotations"))
                    .hasSize(4)
                    .allMatch(track -> track.get("checked").asBoolean())
                    .filteredOn(track -> track.get("category_id").asInt() == 2)
                    .hasSize(named);
        }
    }

    @Test
    void behindNginxWithTlsEditsAreSavedWhetherItKeepsItsPathOrNot() throws Exception {
        int port = Nginx.freePort();
        int track = 0;
        for (String passing : List.of("/;", "; proxy_set_header Host $host;")) {
            int own = Nginx.freePort();
            String url = "https://review.localhost:" + port + "/team/labels/";
            String location = "location /team/labels/ { proxy_pass http://127.0.0.1:" + own + passing + " }";
            try (ReviewServer server = Reviewed.behind(url, out, own);
                    Nginx nginx = new Nginx(folder.resolve("nginx" + ++track), port, location)) {
                assertThat(server.address().toString()).startsWith(url);
                browser.open(server.address());
                browser.click(tile(FIRST, track));
                browser.type("d");
                browser.awaitCount(".tile", 4 - track);
            }
        }
        assertThat(tracks(annotations, FIRST)).isEmpty();
    }

    @Test
    void theGalleryIsSortedAndFiltered() throws Exception {
        try (Reviewed review = open()) {
            browser.choose("#sort", "size");
            List<Double> sizes = inOrder(".value").stream()
                    .map(text -> Double.parseDouble(text.replace("%", "")))
                    .toList();
            assertThat(sizes).hasSize(4).isSorted();

            browser.click(tile(SECOND, 2));
            browser.type("s");
            browser.await("#reverse", "most similar first");
            assertThat(inOrder(".where").get(0)).isEqualTo("2 · " + SECOND);

            browser.choose("#video-filter", FIRST);
            assertThat(inOrder(".where")).containsExactlyInAnyOrder("1 · " + FIRST, "2 · " + FIRST);
            review.edit(new Edit.Name("car"), FIRST, 2);
            browser.await("#toast", "changed in another tab");
            browser.choose("#class-filter", "car");
            assertThat(inOrder(".where")).containsExactly("2 · " + FIRST);
        }
    }

    /** A text of each tile, from left to right. */
    private static List<String> inOrder(String part) {
        Object texts = browser.run(
                "return [...document.querySelectorAll('.tile')].sort((a, b) => a.offsetLeft - b.offsetLeft)"
                        + ".map(tile => tile.querySelector(arguments[0]).textContent)",
                part);
        return ((List<?>) texts).stream().map(String::valueOf).toList();
    }

    /** An x for each frame in which a track is seen. */
    private String seen(int track) throws IOException {
        StringBuilder frames = new StringBuilder();
        tracks(annotations, FIRST).get(track).get("areas").forEach(area -> frames.append(area.isNull() ? '.' : 'x'));
        return frames.toString();
    }

    @Test
    void thePlayerSplitsCutsAndJoinsAndSaysWhichCommandBringsSam() throws Exception {
        try (Reviewed review = open()) {
            play(FIRST, 1);
            browser.await("#no-sam", "flowcut models add facebook/sam2.1-hiera-tiny");

            browser.type(Keys.ARROW_RIGHT, Keys.ARROW_RIGHT, Keys.ARROW_RIGHT, "s");
            browser.awaitCount(".track", 3);
            awaitLabels();
            assertThat(List.of(seen(1), seen(3))).containsExactly("xxx...", "...xxx");

            browser.type(Keys.ARROW_LEFT, "[", "x");
            browser.await(".track", "2 frames");
            browser.type(Keys.ARROW_RIGHT, Keys.ARROW_RIGHT);
            browser.await("#frame", "frame 4 of 0–5");
            browser.type("0");
            browser.await("#whole", "1.0×");
            double[] place = middle(mask(3, 4));
            browser.clickFrame(place[0], place[1], true);
            browser.type("j");
            browser.awaitCount(".track", 2);
            awaitLabels();
            assertThat(seen(1)).isEqualTo("xx.xxx");
        }
        browser.open(out.resolve("report.html").toUri());
        browser.await("#frame", "frame 0 of 0–5");
        browser.type(Keys.ARROW_RIGHT);
        browser.await("#frame", "frame 1 of 0–5");
        assertThat(browser.texts(".track").get(0)).contains("5 frames ✓");
        browser.await("#source", "object: 2 tracks");
        browser.await("#paths-hint", "A dot marks the end of each path");
        browser.awaitCount("#paths g", 2);
        browser.awaitCount("#objects .now", 1);
    }

    @Test
    void aMaskInsideAnotherOneIsShownAndPickedAndBothStayWhole() throws Exception {
        Rle whole = mask(1, 0);
        double[] inside = middle(whole);
        Rle part = whole.and(Rle.ofBox(
                new Box((int) (320 * inside[0]) - 5, (int) (200 * inside[1]) - 5, 10, 10), 320, 200));
        Reviewed.leaveInQueue(out, "1", Marked.Kind.ADD, 0, 0, 1, Map.of(0, part));
        try (Reviewed review = new Reviewed(out.toString(), Reviewed.sam(withSam))) {
            review.awaitSaved(1);
            browser.open(review.address);
            browser.awaitCount(".tile", 5);
            play(FIRST, 1);
            browser.type("0", "i");
            browser.await("#whole", "1.0×");
            // At full opacity, a pixel has the colour of the mask in front.
            String colour = """
                Object.assign(opacity, {value: 100}).oninput();
                await new Promise(requestAnimationFrame);
                const pixel = canvas.getContext('2d').getImageData(canvas.width * arguments[0], canvas.height * arguments[1], 1, 1).data;
                return pixel[2] > pixel[0] ? 'blue' : 'red'""";
            assertThat(browser.run(colour, inside[0], inside[1]))
                    .as("track 3 over the selected track 1")
                    .isEqualTo("blue");

            browser.clickFrame(inside[0], inside[1], false);
            browser.await("#selection", "Track 3");
            browser.type("n", "helmet", Keys.ENTER);
            browser.await(".track", "helmet");
            review.awaitLabels();
            assertThat(List.of(mask(1, 0), mask(3, 0))).containsExactly(whole, part);
        }
    }

    @Test
    void theReportLeadsToDoubtfulFramesAndAReviewSettlesTheDoubts() throws Exception {
        Path videos = folder.resolve("videos");
        writePulsingSquare(videos.resolve("a"), 10);
        writePulsingSquare(videos.resolve("b#2"), 50);
        Path doubted = folder.resolve("doubted");
        Reviewed.succeed("label", videos.toString(), "--out", doubted.toString(), "--count", "1");
        browser.open(doubted.resolve("report.html").toUri());
        browser.await("#doubts", "In the only track, the size of the mask often jumps");
        browser.await(".doubtful:last-child b", "b_2: b#2");
        browser.click(".doubtful:last-child button");
        browser.await("#frame", "frame 11 of 0–23");
        assertThat(browser.run("return videos.selectedIndex")).isEqualTo(1L);

        try (Reviewed review = new Reviewed(doubted.toString())) {
            browser.open(review.address);
            browser.click(tile("a", 1));
            Manual manual = new Manual("review.md", browser);
            manual.press("Player");
            manual.press("Doubts");
            browser.click("#next-suspect");
            browser.await("#suspects [aria-pressed=true]", "the size of the mask often jumps");
            review.edit(new Edit.Accept(), "a", 1);
            review.awaitLabels();
            assertThat(Labels.json(doubted.resolve("run.json")).get("doubts").findValuesAsText("videoId"))
                    .containsExactly("b_2");
            review.edit(new Edit.Delete(), "b_2", 1);
            review.awaitLabels();
            assertThat(Labels.json(doubted.resolve("run.json")).findValuesAsText("cause"))
                    .isEmpty();
        }
    }

    private static void writePulsingSquare(Path clip, int top) throws IOException {
        Files.createDirectories(clip);
        for (int frame = 0; frame < 24; frame++) {
            byte[] pixels = new byte[3 * 160 * 96];
            Arrays.fill(pixels, (byte) 220);
            int side = frame % 2 == 0 ? 14 : 17;
            Rle.full(side, side)
                    .placed(10 + 5 * frame, top, 160, 96)
                    .forEachPixel(i -> Arrays.fill(pixels, 3 * i, 3 * i + 3, (byte) 40));
            TestImages.write(new RgbImage(160, 96, pixels), clip.resolve(FrameSource.numbered(frame) + ".png"));
        }
    }

    private Rle mask(int track, int frame) throws IOException {
        return Json.COMPACT.treeToValue(
                tracks(annotations, FIRST).get(track).get("segmentations").get(frame), Rle.class);
    }

    /** The deepest point of a mask, in shares of the frame. */
    static double[] middle(Rle mask) {
        float[] depth = PlaneFilter.depth(mask.decode().pixels(), mask.width(), mask.height());
        int pixel = IntStream.range(0, depth.length)
                .reduce((a, b) -> depth[b] > depth[a] ? b : a)
                .orElseThrow();
        return new double[] {(pixel % mask.width() + 0.5) / mask.width(), (pixel / mask.width() + 0.5) / mask.height()};
    }

    @Test
    void theKeysOfClassesOutlastTheServerAndASelectionOutlastsAnEditInAnotherTab() throws Exception {
        try (Reviewed review = open()) {
            browser.click(tile(FIRST, 1));
            browser.click(tile(SECOND, 1));
            review.edit(new Edit.Name("zebra"), FIRST, 2);
            review.edit(new Edit.Cut(5, 6), SECOND, 1);
            review.edit(new Edit.Name("ant"), SECOND, 2);
            browser.awaitCount(".tile.sure", 3);
            assertThat(browser.texts("#selection")).containsExactly("2 tracks selected");
            assertThat(browser.texts("#quick button")).containsExactly("zebra1", "ant2");

            // The page may not have seen this edit yet, which does not concern its tracks.
            review.edit(new Edit.Cut(0, 1), FIRST, 2);
            browser.type("1");
            browser.await("#toast", "Set the class of 2 tracks to “zebra”");
        }
        try (Reviewed review = open()) {
            browser.await("#quick button", "ant");
            assertThat(browser.texts("#quick button")).containsExactly("zebra1", "ant2");
        }
    }

    @Test
    void thePlayerZoomsSwapsTwoTracksAndSaysWhenTheWorkIsDone() throws Exception {
        List<Rle> before = List.of(mask(1, 2), mask(2, 3));
        try (Reviewed review = open()) {
            play(FIRST, 1);
            browser.type(Keys.ARROW_RIGHT, Keys.ARROW_RIGHT, Keys.ARROW_RIGHT, "+", "+");
            browser.await("#frame", "frame 3 of 0–5");
            browser.dragInFrame(0.1, 0.1, 0.95, 0.95);
            assertThat(browser.texts("#selection"))
                    .as("moving the image is no click")
                    .containsExactly("Track 1");
            browser.type("0");
            browser.await("#whole", "1.0×");
            double[] place = middle(mask(2, 3));
            browser.clickFrame(place[0], place[1], true);
            browser.type("w");
            browser.await("#progress", "2 of 4 tracks checked · 0 of 2 videos complete");

            browser.type("[", "k");
            browser.await("#videos", "50% complete");
            browser.await("#complete", "Mark the video as complete");
            browser.type("k");
            browser.await("#progress", "1 of 2 videos complete");
            browser.type("z");
            browser.await("#progress", "0 of 2 videos complete");
            browser.type("u");
            Reviewed.await("the second video", () -> SECOND.equals(browser.run("return videos.value")));
            browser.type("?");
            browser.await("#help", "next unchecked track");
        }
        assertThat(List.of(mask(1, 2), mask(1, 3))).isEqualTo(before);
        assertThat(Labels.json(out.resolve("run.json")).at("/videos/0/complete"))
                .hasToString("[{\"first\":3,\"end\":6}]");
    }

    @Test
    void verdictsOnARandomSampleGiveAnEstimateInTheSummaryAndTheReport() throws Exception {
        try (Reviewed review = open()) {
            browser.click("#to-sample");
            int judged = 0;
            for (String key : List.of("y", "n", "z", "y", "y", "n")) {
                browser.await("#right:enabled", "");
                browser.type(key);
                judged += key.equals("z") ? -1 : 1;
                browser.await("#sample-tracks", judged + "/4");
            }
            browser.await("#sample-end", "");
            browser.click("#sample-frames");
            browser.await("#counted:enabled", "Nothing is missed");
            browser.clickFrame(0.5, 0.5, false);
            browser.type(Keys.ENTER);
            browser.await("#estimate", "missed objects is 33%");
        }
        assertThat(Labels.json(out.resolve("run.json"))
                        .at("/estimate/precision/value")
                        .asDouble())
                .isEqualTo(0.75);
        browser.open(out.resolve("report.html").toUri());
        browser.await("#estimate", "The precision of the tracks is 75% (95% interval 30% to 96%, from 4 tracks).");
    }

    @Test
    void aClickJustBesideAMaskSelectsItAReloadKeepsThePlaceAndTheOfferOfANameCoversNoTrack() throws Exception {
        Rle both = mask(1, 2).or(mask(2, 2));
        int[] top = {Integer.MAX_VALUE};
        both.forEachPixel(pixel -> top[0] = Math.min(top[0], pixel));
        try (Reviewed review = open("classes.minSimilarity=-1")) {
            play(FIRST, 1);
            browser.type("0", Keys.ARROW_RIGHT, "[", Keys.ARROW_RIGHT);
            browser.await("#frame", "frame 2 of 0–5");
            double x = (top[0] % both.width() + 0.5) / both.width();
            int row = top[0] / both.width();
            browser.clickFrame(x, (row - 8.0) / both.height(), false);
            browser.await("#selection", "0 tracks");
            browser.clickFrame(x, (row - 1.0) / both.height(), false);
            browser.await("#selection", "Track ");

            browser.reload();
            browser.await("#frame", "frame 2 of 0–5");
            browser.await("#range", "frames 1 to 5");
            browser.await("#selection", "Track ");

            browser.type("n", "nut", Keys.ENTER);
            browser.await("#offer-text", "nut");
            assertThat(browser.run("return tracks.getBoundingClientRect().bottom <= offer.getBoundingClientRect().top"))
                    .isEqualTo(true);
        }
    }

    @Test
    void manyObjectsAreBoxedBeforeSamAnswersAndOneKeySaysThatTheyAreAllOfTheFrame() throws Exception {
        List<Rle> objects = List.of(mask(1, 5), mask(2, 5));
        try (Reviewed review = open(Reviewed.sam(withSam))) {
            holdSam();
            review.edit(new Edit.Delete(), FIRST, 2);
            play(FIRST, 1);
            browser.type("0", "d");
            browser.await("#selection", "0 tracks");
            browser.type("b", "n", "nut", Keys.ENTER);
            browser.typeWithShift(Keys.ARROW_RIGHT);
            browser.await("#frame", "frame 5 of 0–5");
            browser.box(objects.get(0));
            browser.box(objects.get(1));
            browser.box(objects.get(0));
            browser.typeWithShift("k");
            browser.run("answer()");
            browser.await("#frame-complete[aria-pressed=true]", "");
        }
        assertThat(Labels.read(annotations))
                .filteredOn(mask -> mask.video().equals(FIRST))
                .hasSize(2)
                .allMatch(mask -> mask.name().equals("nut") && mask.isNear(5, objects.get(mask.track() - 1), 0.7));
        assertThat(Labels.json(out.resolve("run.json")).at("/videos/0/complete"))
                .hasToString("[{\"first\":5,\"end\":6}]");
    }

    @Test
    void slipsInMarkingAreAskedAbout() throws Exception {
        writePulsingSquare(folder.resolve("square"), 40);
        Path tracked = folder.resolve("tracked");
        Reviewed.succeed("label", folder.resolve("square").toString(), "--out=" + tracked, "--count=1");
        Manual manual = new Manual("learning.md", browser);
        try (Reviewed review = new Reviewed(tracked.toString(), Reviewed.sam(withSam))) {
            browser.open(review.address);
            browser.awaitCount(".tile", 1);
            manual.press("Mark and learn");
            browser.await("#frame", "frame 0 of");
            // Neither ends the marking, nor calls all frames complete.
            browser.type("b", "k");
            browser.clickFrame(0.6, 0.5, false);
            browser.await(".question", "Is this the background?");
            manual.press("Discard it");
            browser.box(Rle.full(14, 14).placed(10, 40, 160, 96));
            browser.await(".question", "Is this the same object as track 1?");
            manual.press("Replace the mask");
            browser.await("#toast", "Fixed track 1");
            assertThat(review.video("square").get("tracks")).hasSize(1);
            assertThat(review.video("square").get("complete")).isEmpty();
        }
    }

    @Test
    void framesWithoutAMaskAreMarkedAsCompleteOnlyAfterAQuestionAndOptionTypesABracket() throws Exception {
        try (Reviewed review = open()) {
            review.edit(new Edit.Cut(1, 6), FIRST, 1, 2);
            browser.awaitCount(".tile.sure", 2);
            play(FIRST, 1);
            browser.type("k");
            browser.await(".question", "5 of these 6 frames have no mask");
            new Manual("review.md", browser).press("Mark this frame only");
            browser.await("#toast", "Marked frame 0 as complete");
            assertThat(review.video(FIRST).get("complete")).hasToString("[{\"first\":0,\"end\":1}]");

            browser.type(Keys.ARROW_RIGHT);
            // What a German keyboard of a Mac sends for Option-5.
            browser.run(
                    "document.dispatchEvent(new KeyboardEvent('keydown', { key: '[', code: 'Digit5', altKey: true }))");
            browser.await("#range", "frames 1 to 5");
        }
    }

    @Test
    void theTutorialLeadsFromContactsToTheTableOfTheCommand() throws Exception {
        Manual manual = new Manual("animals.md", browser);
        Path downloads = folder.resolve("downloads");
        browser.downloadTo(downloads);
        try (Reviewed review = open()) {
            browser.click(tile(FIRST, 1));
            manual.press("Player");
            manual.press("Contacts");
            browser.click("#next-suspect");
            browser.await("#suspects [aria-pressed=true]", "tracks 1 and 2 touch in frames 0 to");
            browser.await("#selection", "2 tracks selected");
            browser.type("0");

            manual.press("Measure");
            browser.await("#figures", "Nothing is drawn yet");
            manual.press("Scale");
            browser.dragInFrame(0.1, 0.9, 0.9, 0.9);
            answer("40 cm", "scale 40 cm");
            manual.press("Zone");
            browser.dragInFrame(0.25, 0.25, 0.75, 0.75);
            answer("centre", "zone centre");
            browser.dragInFrame(0.75, 0.75, 0.9, 0.8);
            awaitFigure("centre", 80, 50, 208, 110);
            manual.press("Undo");
            awaitFigure("centre", 80, 50, 160, 100);
            manual.press("Line");
            browser.dragInFrame(0.5, 0.05, 0.5, 0.95);
            answer("middle", "line middle");
            browser.await("#measurements", "crossings_middle_left");

            manual.press("This video");
            manual.press("Zone");
            manual.press("Polygon");
            for (double[] corner : new double[][] {{0.1, 0.1}, {0.3, 0.1}, {0.1, 0.4}, {0.1, 0.1}}) {
                browser.clickFrame(corner[0], corner[1], false);
            }
            browser.awaitCount("dialog.question", 1);
            browser.type("centre", Keys.ENTER);
            browser.await("dialog.question", "Another zone is called centre");
            answer("nest", "zone nest");
            awaitFigure("nest", 32, 20, 96, 20, 32, 80);
            manual.press("Region");
            manual.press("Circle");
            browser.dragInFrame(0.2, 0.25, 0.3, 0.25);
            answer("well", "region well");
            manual.press("Grid…");
            browser.press("OK");
            browser.clickFrame(0.8, 0.75, false);
            awaitFigure("B3", 256, 150, 32);
            browser.await("#measurements[aria-busy=false]", "region_name");
            assertThat(browser.texts("#measurements th")).contains("distance (cm)", "time_in_nest (s)");
            manual.press("tracks.csv");
            Reviewed.await("the download", () -> Files.exists(downloads.resolve("tracks.csv")));
        }
        Reviewed.succeed("export", out.toString(), "--format=table", "--out=" + folder.resolve("tables"));
        assertThat(downloads.resolve("tracks.csv")).hasSameBinaryContentAs(folder.resolve("tables/tracks.csv"));
        assertThat(out.resolve("arena.yaml")).content().contains("centre: ", "name: " + FIRST);
    }

    /** Waits until the list has a figure with these numbers, as far as the mouse can hit them. */
    private static void awaitFigure(String name, int... pixels) throws Exception {
        Reviewed.await(
                name + " at " + Arrays.toString(pixels),
                () -> browser.texts("#figures button").stream()
                        .filter(row -> row.contains(" " + name))
                        .map(row ->
                                row.substring(row.indexOf(name) + name.length()).split(",", -1))
                        .anyMatch(shown -> shown.length == pixels.length
                                && IntStream.range(0, pixels.length)
                                        .allMatch(i -> Math.abs(Integer.parseInt(shown[i]) - pixels[i]) <= 2)));
    }

    /** Answers the question about a figure, and waits until that is saved. */
    private static void answer(String text, String listed) throws Exception {
        browser.await(".question", "");
        browser.type(text, Keys.ENTER);
        browser.await("#figures [aria-pressed=true]", listed);
    }

    /** SAM's answers wait for a call of {@code answer()}. */
    private static void holdSam() {
        browser.run("""
const ask = fetch;
const held = new Promise((resolve) => (window.answer = resolve));
window.fetch = async (url, options) => (url === 'api/mask' && await held, ask(url, options));""");
    }

    private static void click(Rle object, boolean negative) throws Exception {
        double[] place = middle(object);
        browser.clickFrame(place[0], place[1], negative);
        awaitSam();
    }

    private static void awaitSam() throws Exception {
        browser.await("#editor:not(.thinking) #propagate:enabled", "Propagate");
    }

    /** The latest prompt that the page has sent, and the mask that it got for it. */
    private static JsonNode lastAnswer() throws IOException {
        return Json.COMPACT.readTree(String.valueOf(browser.run("return JSON.stringify(window.last)")));
    }

    @Test
    void aDraggedBoxIsAPromptAChosenAnswerIsRefinedAndUndoTakesClicksBack() throws Exception {
        Rle hexagon = mask(2, 0);
        try (Reviewed review = open(Reviewed.sam(withSam))) {
            browser.run("""
const ask = fetch;
window.fetch = async (url, options) => {
  const response = await ask(url, options);
  if (url === 'api/mask') window.last = { ...JSON.parse(options.body), ...await response.clone().json() };
  return response;
};""");
            play(FIRST, 2);
            browser.type("d");
            browser.awaitCount(".track", 1);
            browser.type("0", "c");
            browser.await("#whole", "1.0×");

            click(hexagon, false);
            browser.type(Keys.TAB);
            awaitSam();
            String chosen = lastAnswer().get("id").asText();
            click(hexagon, false);
            assertThat(lastAnswer().at("/prompt/chosen").asText()).isEqualTo(chosen);

            browser.typeWithControl("z");
            awaitSam();
            assertThat(lastAnswer().at("/prompt/clicks")).hasSize(1);
            assertThat(lastAnswer().at("/prompt/choice").asInt()).isEqualTo(1);
            assertThat(review.video(FIRST).get("tracks"))
                    .as("the deletion stays")
                    .hasSize(1);

            browser.box(hexagon);
            awaitSam();
            assertThat(lastAnswer().at("/prompt/clicks")).isEmpty();
            browser.type(".");
            browser.await("#selection", "Track 2");
            browser.type("n", "nut", Keys.ENTER);
            browser.await(".track", "nut");
        }
        assertThat(seen(2)).isEqualTo("x.....");
        assertThat(mask(2, 0).iou(hexagon)).isGreaterThan(0.8);
    }

    @Test
    void markedObjectsWaitInAQueueThatAKilledServerGoesOnWith() throws Exception {
        // A green hexagon in front of a square, which are one track here.
        Rle square = mask(1, 0);
        Rle hexagon = mask(2, 0);
        List<Rle> atTheEnd = List.of(mask(1, 5), mask(2, 5));
        List<String> serve = List.of("review", out.toString(), "--serve", "--set", Reviewed.sam(withSam));
        try (ProgramProcess killed =
                ProgramProcess.start(folder, "killed", Map.of(), serve).await("http://127")) {
            Reviewed review = new Reviewed(ReviewBesideRunsTest.address(killed));
            review.edit(new Edit.Join(), FIRST, 1, 2);
            // No object can be saved while another run has the folder.
            review.awaitLabels();
            try (FileChannel lock = FileChannel.open(out.resolve(OutputNames.LOCK), StandardOpenOption.WRITE)) {
                lock.lock();
                browser.open(review.address);
                play(FIRST, 1);
                browser.type("0", "t");
                browser.await("#whole", "1.0×");
                click(hexagon, false);
                browser.type(Keys.ENTER, "c");
                click(square, false);
                browser.type(Keys.ENTER);
                browser.awaitCount("#queue li", 2);
                browser.typeWithShift("u");
                browser.click("#queue .waiting:last-child .drop");
                browser.awaitCount("#queue li", 1);
                killed.kill();
            }
        }
        try (Reviewed review = new Reviewed(out.toString(), Reviewed.sam(withSam))) {
            review.awaitSaved(1);
            assertThat(tracks(annotations, FIRST)).containsOnlyKeys(1, 2);
            assertThat(mask(1, 5).iou(atTheEnd.get(0))).isGreaterThan(0.7);
            assertThat(mask(2, 5).iou(atTheEnd.get(1))).isGreaterThan(0.8);
        }
        assertThat(out.resolve(OutputNames.REVIEW).resolve("queue")).isEmptyDirectory();
    }

    @Test
    void aNegativeClickOnALaterFrameFixesAMaskOfTwoFromThereOn() throws Exception {
        Rle square = mask(1, 4);
        Rle atTheEnd = mask(2, 5);
        Rle both = mask(1, 3).or(mask(2, 3));
        try (Reviewed review = open(Reviewed.sam(withSam))) {
            review.edit(new Edit.Join(), FIRST, 1, 2);
            browser.awaitCount(".tile", 3);
            play(FIRST, 1);
            browser.type("0", Keys.ARROW_RIGHT, Keys.ARROW_RIGHT, Keys.ARROW_RIGHT, Keys.ARROW_RIGHT);
            browser.await("#frame", "frame 4 of 0–5");
            browser.type("m");
            click(square, true);
            browser.type(Keys.ENTER);
            review.awaitSaved(1);
            assertThat(mask(1, 3)).isEqualTo(both);
            assertThat(mask(1, 5).iou(atTheEnd)).isGreaterThan(0.8);
        }
    }

    @Test
    void keysThatArePressedBeforeSamAnswersTakeEffectInTheirOrder() throws Exception {
        Rle square = mask(1, 5);
        Rle hexagon = mask(2, 0);
        try (Reviewed review = open(Reviewed.sam(withSam))) {
            holdSam();
            play(FIRST, 2);
            browser.type("0", "d");
            browser.awaitCount(".track", 1);
            browser.await("#whole", "1.0×");
            double[] place = middle(hexagon);
            browser.type("c");
            clickOnceShown(place);
            browser.type(Keys.ENTER, "c");
            clickOnceShown(place);
            // Takes the second object back, and not the deletion.
            browser.type(Keys.ENTER, "z");

            browser.type(Keys.ARROW_DOWN, Keys.ARROW_RIGHT, Keys.ARROW_RIGHT, Keys.ARROW_RIGHT, Keys.ARROW_RIGHT);
            browser.await("#frame", "frame 4 of 0–5");
            browser.type("m");
            clickOnceShown(middle(mask(1, 4)));
            browser.type(Keys.ENTER, "s", "k");
            browser.run("answer()");

            browser.await("#complete", "Mark the video as incomplete");
            review.awaitSaved(2);
            browser.await("#progress", "1 of 2 videos complete");
        }
        assertThat(tracks(annotations, FIRST)).containsOnlyKeys(1, 2);
        assertThat(List.of(seen(1), seen(2))).containsOnly("xxxxxx");
        assertThat(mask(1, 5).iou(square)).isGreaterThan(0.7);
        assertThat(mask(2, 0).iou(hexagon)).isGreaterThan(0.8);
    }

    /** The page takes no click while it loads its frame. */
    private static void clickOnceShown(double[] place) throws Exception {
        Reviewed.await("a click", () -> {
            browser.clickFrame(place[0], place[1], false);
            return !browser.texts("#back:enabled").isEmpty();
        });
    }

    @Test
    void undoingAnObjectThatWaitsLeavesEarlierEditsAndCompleteFramesAsTheyWere() throws Exception {
        Rle hexagon = mask(2, 0);
        try (Reviewed review = open(Reviewed.sam(withSam))) {
            play(FIRST, 2);
            browser.type("0", "d", "k");
            browser.await("#progress", "1 of 2 videos complete");
            review.awaitLabels();
            try (FileChannel lock = FileChannel.open(out.resolve(OutputNames.LOCK), StandardOpenOption.WRITE)) {
                lock.lock();
                browser.type("c");
                click(hexagon, false);
                browser.type(Keys.ENTER);
                browser.await("#videos", "1 in the queue");
                browser.await("#progress", "0 of 2 videos complete");
                browser.type("z");
                browser.awaitCount("#queue li", 0);
                browser.typeWithShift("z");
                browser.awaitCount("#queue li", 1);
                browser.type("z");
                browser.awaitCount("#queue li", 0);
            }
            browser.await("#progress", "1 of 2 videos complete");
        }
        assertThat(tracks(annotations, FIRST)).containsOnlyKeys(1);
        assertThat(Labels.json(out.resolve("run.json")).at("/videos/0/complete"))
                .hasToString("[{\"first\":0,\"end\":6}]");
    }

    @Test
    void thePageSaysWhatWaitsForAnObjectInTheQueue() throws Exception {
        Reviewed.leaveInQueue(out, "a", Marked.Kind.MEND, 1, 0, 6, Map.of(0, mask(1, 0)));
        try (Reviewed review = open()) {
            play(FIRST, 1);
            browser.type(Keys.ARROW_RIGHT, "s");
            browser.await("#toast", "SAM is fixing track 1");
            browser.type("k");
            browser.await("#complete", "Mark the video as incomplete");
            browser.await("#videos", "1 in the queue");
            assertThat(browser.texts("#progress").get(0)).contains("0 of 2 videos complete");
            browser.click("#queue .drop");
            browser.await("#complete", "Mark the video as complete");
        }
    }

    @Test
    void joiningTracksThatCoexistAsksFirstAndIsUndoneAfterAReload() throws Exception {
        try (Reviewed review = open()) {
            JsonNode before = tracks(annotations, FIRST).get(1).get("segmentations");
            browser.click(tile(FIRST, 1));
            browser.click(tile(FIRST, 2));
            browser.type("j");
            browser.await("dialog.question", "in up to 6 frames");
            browser.press("Keep them apart");
            browser.type("j");
            browser.press("Merge them");
            browser.awaitCount(".tile", 3);

            browser.reload();
            browser.awaitCount(".tile", 3);
            browser.type("z");
            browser.awaitCount(".tile", 4);
            awaitLabels();
            assertThat(tracks(annotations, FIRST).get(1).get("segmentations")).isEqualTo(before);
        }
    }

    @Test
    void correctionsThatAnEarlierServerSavedCanBeRestored() throws Exception {
        try (Reviewed earlier = open()) {
            earlier.edit(new Edit.Join(), FIRST, 1, 2);
        }
        try (Reviewed review = new Reviewed(out.toString())) {
            browser.open(review.address);
            browser.awaitCount(".tile", 3);
            browser.click(tile(FIRST, 1));
            browser.click("#restore");
            browser.press("The corrections of 1 selected track");
            browser.awaitCount(".tile", 4);

            review.edit(new Edit.Delete(), FIRST, 2);
            browser.awaitCount(".tile", 3);
            browser.click(tile(FIRST, 1));
            browser.click("#restore");
            browser.press("The deletions in " + FIRST);
            browser.awaitCount(".tile", 4);
        }
    }

    @Test
    void restoringTheCorrectionsOfAnEarlierReleaseSaysWhatItRemovesAndAsks(@TempDir Path released) throws Exception {
        Path labels = TestData.unpackRelease("a24d72ef", released).resolve("labels");
        try (Reviewed review = new Reviewed(labels.toString())) {
            browser.open(review.address);
            browser.awaitCount(".tile", 2);
            browser.click(tile("clip", 1));
            browser.click("#restore");
            browser.press("The corrections of 1 selected track");
            browser.await("dialog[open]", "restoring removes track 1 (object, 12 frames)");
            browser.press("Remove them");
            Reviewed.await(
                    "the whole track",
                    () -> tracks(labels.resolve("annotations.json"), "clip")
                                    .get(1)
                                    .findValues("counts")
                                    .size()
                            == 30);
        }
    }
}
