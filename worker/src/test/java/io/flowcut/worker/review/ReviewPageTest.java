package io.flowcut.worker.review;

import static io.flowcut.worker.review.Reviewed.FIRST;
import static io.flowcut.worker.review.Reviewed.SECOND;
import static io.flowcut.worker.review.Reviewed.succeed;
import static io.flowcut.worker.review.Reviewed.tracks;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.models.hub.HubOptions;
import io.flowcut.activities.models.hub.HuggingFaceHub;
import io.flowcut.activities.models.hub.Progress;
import io.flowcut.activities.storage.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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
        browser.await("#status", "All saved, and in the labels");
    }

    private static void play(String video, int track) throws Exception {
        browser.click(tile(video, track));
        browser.type(Keys.ENTER);
        browser.await("#frame", "/6)");
        browser.typeWithShift(Keys.ARROW_LEFT);
        browser.await("#frame", "(1/6)");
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
            browser.await("#reverse", "most alike first");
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
            browser.await("#frame", "(5/6)");
            double[] place = middle(mask(3, 4));
            browser.clickFrame(place[0], place[1], true);
            browser.type("j");
            browser.awaitCount(".track", 2);
            awaitLabels();
            assertThat(seen(1)).isEqualTo("xx.xxx");
        }
        browser.open(out.resolve("report.html").toUri());
        browser.await("#frame", "(1/6)");
        browser.type(Keys.ARROW_RIGHT);
        browser.await("#frame", "(2/6)");
        assertThat(browser.texts(".track").get(0)).contains("5 frames ✓");
    }

    private Rle mask(int track, int frame) throws IOException {
        return Json.COMPACT.treeToValue(
                tracks(annotations, FIRST).get(track).get("segmentations").get(frame), Rle.class);
    }

    /** The deepest point of a mask, in shares of the frame. */
    static double[] middle(Rle mask) {
        try (PlaneFilter filter = new PlaneFilter()) {
            float[] depth = filter.depth(mask.decode().pixels(), mask.width(), mask.height());
            int pixel = IntStream.range(0, depth.length)
                    .reduce((a, b) -> depth[b] > depth[a] ? b : a)
                    .orElseThrow();
            return new double[] {
                (pixel % mask.width() + 0.5) / mask.width(), (pixel / mask.width() + 0.5) / mask.height()
            };
        }
    }

    private void clickAndPropagate(Rle object, boolean negative) throws Exception {
        double[] place = middle(object);
        browser.clickFrame(place[0], place[1], negative);
        browser.await("#propagate:enabled", "Propagate");
        browser.type(Keys.ENTER);
        browser.await("#propagation", "");
        // Each frame gets the whole patience, since PyTorch is very slow on a busy machine.
        for (List<String> shown = browser.texts("#click-state");
                !shown.isEmpty();
                shown = browser.texts("#click-state")) {
            List<String> progress = shown;
            Reviewed.await(
                    "progress after " + progress,
                    () -> !browser.texts("#click-state").equals(progress));
            assertThat(browser.texts("#toast.failure")).isEmpty();
        }
        awaitLabels();
    }

    @Test
    void oneClickAddsAMissedObjectAndOneNegativeClickMendsAMaskOfTwo() throws Exception {
        String sam = "facebook/sam2.1-hiera-tiny";
        // With the patience that this machine's settings ask for; the command then finds the weights in the hub's
        // cache.
        new HuggingFaceHub(HubOptions.of(System.getenv()))
                .fetch(
                        sam,
                        "main",
                        List.of("config.json", "preprocessor_config.json", "model.safetensors"),
                        Progress.NONE);
        succeed("models", "add", sam, "--set", "models.cache=" + folder.resolve("models"));
        // A green hexagon in front of a square.
        Rle square = mask(1, 0);
        Rle hexagon = mask(2, 0);
        Rle atTheEnd = mask(2, 5);
        List<Rle> other = new ArrayList<>();
        for (int frame = 0; frame < 6; frame++) {
            other.add(mask(1, frame));
        }
        try (Reviewed review = open()) {
            play(FIRST, 2);
            browser.type("d");
            browser.awaitCount(".track", 1);

            browser.type("c");
            clickAndPropagate(hexagon, false);
            assertThat(mask(2, 5).iou(atTheEnd)).isGreaterThan(0.8);
            for (int frame = 0; frame < other.size(); frame++) {
                assertThat(mask(1, frame))
                        .as("the other track gives up the pixels of the new one, and only those")
                        .isEqualTo(other.get(frame).without(mask(2, frame)));
            }

            review.edit(new Edit.Join(), FIRST, 1, 2);
            browser.awaitCount(".track", 1);
            browser.typeWithShift(Keys.ARROW_LEFT);
            browser.await("#frame", "(1/6)");
            browser.type(Keys.ARROW_DOWN, "m");
            clickAndPropagate(square, true);
            assertThat(mask(1, 5).iou(atTheEnd)).isGreaterThan(0.8);
        }
    }
}
