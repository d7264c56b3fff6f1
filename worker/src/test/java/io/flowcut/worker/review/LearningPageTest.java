package io.flowcut.worker.review;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.objects.Rle;
import io.flowcut.worker.review.Labels.Mask;
import io.flowcut.worker.service.ProgramProcess;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** The loop of marking and learning in Chromium, from videos without tracks on. */
@Tag("slow")
@Tag("extended")
class LearningPageTest {
    private static final String FIRST = "first";
    private static final String SECOND = "second";

    @TempDir
    Path folder;

    private Path annotations;
    private final List<Mask> truth = new ArrayList<>();

    /** By video and number. The score leaves them out. */
    private final Set<List<Object>> marked = new HashSet<>();

    @Test
    void eachRoundRaisesTheScoreAndMarkedObjectsGoOnUnderTheirNumbers() throws Exception {
        // The first round sees no object like those of the second clip.
        paint(FIRST, 0xa00000);
        paint(SECOND, 0x0000a0);
        Path out = folder.resolve("out");
        annotations = out.resolve("annotations.json");
        List<String> serve = List.of(
                "review",
                folder.resolve("videos").toString(),
                "--out=" + out,
                "--serve",
                "--set=" + Reviewed.sam(folder.resolve("models")),
                "--set=training.steps=200",
                "--set=training.batch=4",
                "--set=network.objectSize=12",
                "--set=network.width=32",
                "--set=network.height=32");
        try (ProgramProcess server =
                        ProgramProcess.start(folder, "review", Map.of(), serve).await("http://127");
                Browser browser = new Browser()) {
            Reviewed review = new Reviewed(ReviewBesideRunsTest.address(server));
            browser.open(review.address);
            browser.await("#frame", "frame 0 ");
            Manual manual = new Manual("learning.md", browser);
            manual.press("Mark and learn");
            manual.press("Learn");
            browser.await("#learning.FAILED", "has no corrections");

            manual.press("Set the class of new objects");
            browser.type("nut", Keys.ENTER);
            markFrame(browser, review, FIRST, 0);
            List<Mask> drawn = Labels.read(annotations);
            browser.type("l", Keys.ARROW_RIGHT);
            browser.await("#learning.RUNNING", "Stage");
            browser.reload();
            awaitRound(browser, review);
            browser.await("#frame", "frame 1 ");
            List<Mask> first = Labels.read(annotations);
            assertThat(first).containsAll(drawn);
            assertThat(first)
                    .filteredOn(mask -> mask.video().equals(FIRST)
                            && mask.frame() == 1
                            && mask.name().equals("nut"))
                    .extracting(Mask::track)
                    .contains(1, 2);

            // Each video has its turn.
            manual.press("Uncertain frame");
            if (!SECOND.equals(browser.run("return videos.value"))) {
                browser.type("e");
            }
            int unsure = review.state()
                    .at("/changes/videos")
                    .valueStream()
                    .filter(video -> video.get("id").asText().equals(SECOND))
                    .findFirst()
                    .orElseThrow()
                    .at("/unsure/0/frame")
                    .asInt();
            Reviewed.await(
                    "the unsure frame",
                    () -> !browser.texts("#canvas:not(.loading)").isEmpty()
                            && browser.texts(".track").stream().noneMatch(row -> row.contains("✓")));
            browser.await("#frame", "frame " + unsure + " ");
            markFrame(browser, review, SECOND, unsure);
            browser.type("l");
            browser.await("#learning.RUNNING", "Stage");
            browser.await("#learn-left", "left in this stage");
            awaitRound(browser, review);
            browser.type("z");
            browser.await("#toast", "the model has labelled the videos since");

            assertThat(score(first)).isGreaterThan(0.4);
            assertThat(score(Labels.read(annotations))).isGreaterThan(score(first) + 0.1);
            assertThat(browser.errors()).isEmpty();
        }
    }

    private void paint(String video, int colour) throws IOException {
        for (int frame = 0; frame < TwoBoxes.FRAMES; frame++) {
            BufferedImage image = new BufferedImage(TwoBoxes.WIDTH, TwoBoxes.HEIGHT, BufferedImage.TYPE_INT_RGB);
            TwoBoxes.paint(image, Rle.full(TwoBoxes.WIDTH, TwoBoxes.HEIGHT), 0x108010);
            for (Rle object : List.of(TwoBoxes.red(frame), TwoBoxes.blue(frame))) {
                TwoBoxes.paint(image, object, colour);
                truth.add(new Mask(video, frame, 0, "", false, object));
            }
            TwoBoxes.write(image, folder.resolve("videos/%s/%05d.png".formatted(video, frame)));
        }
    }

    /** Deletes the tracks that show no object in a frame, and boxes its objects. */
    private void markFrame(Browser browser, Reviewed review, String video, int frame) throws Exception {
        marked.add(List.of(video, frame));
        Predicate<Mask> here = mask -> mask.video().equals(video) && mask.frame() == frame;
        List<Mask> objects = truth.stream().filter(here).toList();
        for (Mask found : Labels.read(annotations).stream().filter(here).toList()) {
            if (objects.stream().noneMatch(object -> object.isNear(frame, found.pixels(), 0.4))) {
                review.edit(new Edit.Delete(), video, found.track());
            }
        }
        objects.forEach(object -> browser.box(object.pixels()));
        new Manual("learning.md", browser).press("Mark frame as complete");
        browser.await("#frame-complete[aria-pressed=true]", "");
        review.awaitLabels();
    }

    /** Each step of the job gets the whole patience. */
    private static void awaitRound(Browser browser, Reviewed review) throws Exception {
        for (JsonNode now = review.state().get("learning");
                now.get("state").asText().equals("RUNNING");
                now = review.state().get("learning")) {
            JsonNode before = now;
            Reviewed.await(
                    "progress after " + now,
                    () -> !review.state().get("learning").equals(before));
        }
        assertThat(review.state().at("/learning/text").asText()).startsWith("The model has labelled 2 videos");
        browser.await("#learn-offer", "uncertain frames");
    }

    /** The panoptic quality in the frames that were never marked. */
    private double score(List<Mask> labels) {
        Predicate<Mask> unseen = mask -> !marked.contains(List.of(mask.video(), mask.frame()));
        List<Mask> found = labels.stream().filter(unseen).toList();
        List<Mask> objects = truth.stream().filter(unseen).toList();
        double matched = objects.stream()
                .flatMapToDouble(object -> found.stream()
                        .filter(mask -> mask.video().equals(object.video())
                                && mask.isNear(object.frame(), object.pixels(), 0.5))
                        .mapToDouble(mask -> mask.pixels().iou(object.pixels())))
                .sum();
        return 2 * matched / (found.size() + objects.size());
    }
}
