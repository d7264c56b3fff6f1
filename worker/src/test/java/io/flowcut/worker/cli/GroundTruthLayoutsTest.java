package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import javax.imageio.ImageIO;
import org.apache.commons.lang3.ArrayUtils;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Exact labels are scored as perfect, in each layout of ground truth that the manual names. */
class GroundTruthLayoutsTest extends CommandTest {
    private static final int FRAMES = 6;

    /** The names that people gave the videos, and the ids that these have in an output. */
    private static final Map<String, String> IDS = Map.of("pen", "pen", "trial 2", "trial_2");

    /** An object that moves by its own width in each frame, so that a wrong pair of frames has no overlap. */
    private static int[] labels(String video, int frame, int label) {
        return IntStream.range(0, 32 * 8)
                .map(i -> i % 32 / 4 == frame + (video.equals("pen") ? 0 : 1) && i / 32 < 4 ? label : 0)
                .toArray();
    }

    private void writeMasks(String pattern, Collection<String> videos, int first, int step) throws IOException {
        for (String video : videos) {
            for (int frame = 0; frame < FRAMES; frame += step) {
                write(pattern.formatted(video, first + frame), 32, labels(video, frame, 1));
            }
        }
    }

    @BeforeEach
    void predict() throws IOException {
        writeMasks("pred/%s/%05d.png", IDS.values(), 0, 1);
    }

    private void assertPerfect(String evaluators, String truth, String predicted) throws IOException {
        for (String evaluator : evaluators.split(" ")) {
            String command = evaluator.equals("2016") ? "davis --year=2016" : evaluator;
            succeed(ArrayUtils.addAll(
                    ("evaluate " + command).split(" "), "--gt", path(truth), "--pred", path(predicted), "--json"));
            JsonNode scores = Json.COMPACT.readTree(out.toString().lines().reduce("", (earlier, last) -> last));
            String metric = Map.of(
                            "tracks",
                            "/meanJ",
                            "mot",
                            "/HOTA",
                            "davis",
                            "/J-Mean",
                            "2016",
                            "/first/J-Mean",
                            "ytvis",
                            "/AP")
                    .get(evaluator);
            assertThat(scores.at(metric).asDouble()).as(evaluator).isGreaterThan(1 - 1e-9);
            assertThat(err.toString()).as(evaluator).doesNotContain("without predictions", "without ground truth");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "%s/%05d.png, 0, 1, tracks mot davis 2016",
        "%s/%05d.png, 1, 1, tracks mot davis 2016",
        "%s/frame_%d.png, 0, 2, tracks mot davis 2016",
        "%s/masks/%05d.png, 0, 1, tracks mot",
        "Annotations/%s/%04d.png, 1, 1, tracks mot davis",
        "Annotations/480p/%s/%05d.png, 0, 1, tracks mot davis 2016",
        "Annotations_unsupervised/480p/%s/%05d.png, 0, 1, tracks mot davis"
    })
    void foldersOfPngs(String pattern, int first, int step, String evaluators) throws IOException {
        writeMasks("gt/" + pattern, IDS.keySet(), first, step);
        assertPerfect(evaluators, "gt", "pred");
        assertThat(err.toString().contains("numbered from 1")).isEqualTo(first == 1);
    }

    @ParameterizedTest
    @CsvSource({"tiff, tracks mot", "ctc, tracks mot", "mot, mot", "mot-gt, mot", "mots, mot"})
    void stacksCellsAndText(String format, String evaluators) throws IOException {
        writeMasks("masks/%s/%05d.png", IDS.keySet(), 0, 1);
        succeed("export", path("masks"), "--format", format, "--out", path("gt"));
        assertPerfect(evaluators, "gt", "pred");
    }

    @ParameterizedTest
    @CsvSource({"png, 10000", "tif, 65535"})
    void deepImagesWithAnIgnoreRegion(String ending, int ignored) throws IOException {
        for (String video : IDS.keySet()) {
            for (int frame = 0; frame < FRAMES; frame++) {
                int[] labels = labels(video, frame, 2001);
                Arrays.fill(labels, 32 * 6, labels.length, ignored);
                BufferedImage image = new BufferedImage(32, 8, BufferedImage.TYPE_USHORT_GRAY);
                image.getRaster().setPixels(0, 0, 32, 8, labels);
                ImageIO.write(
                        image,
                        ending,
                        Files.createDirectories(folder.resolve("gt/" + video))
                                .resolve("%06d.%s".formatted(frame, ending))
                                .toFile());
            }
        }
        assertPerfect("tracks mot", "gt", "pred");
    }

    @ParameterizedTest
    @CsvSource({"'', 1", "'', 2", "valid/JPEGImages/, 1"})
    void youTubeVis(String prefix, int step) throws IOException {
        writeMasks("masks/%s/%05d.png", IDS.keySet(), 0, step);
        succeed("export", path("masks"), "--format=ytvis", "--out", path("gt.json"));
        succeed("export", path("pred"), "--format=ytvis", "--out", path("pred.json"));
        Path truth = folder.resolve("gt.json");
        Files.writeString(truth, Files.readString(truth).replaceAll("(pen|trial 2)/", prefix + "$0"));
        assertPerfect("ytvis", "gt.json", "pred.json");
    }

    @ParameterizedTest
    @ValueSource(strings = {"tracks", "mot"})
    void whatFoundNoPartnerIsNamed(String evaluator) throws IOException {
        writeMasks("gt/%s/%05d.png", List.of("pen", "tank"), 0, 1);
        succeed("evaluate", evaluator, "--gt", path("gt"), "--pred", path("pred"));
        assertThat(err.toString()).contains("without predictions: tank", "without ground truth: trial_2");
    }
}
