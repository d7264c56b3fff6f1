package io.flowcut.activities.evaluation.davis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flowcut.activities.formats.benchmark.Clip;
import io.flowcut.activities.formats.benchmark.DatasetFinder;
import io.flowcut.activities.formats.benchmark.FrameFiles;
import io.flowcut.activities.formats.pairing.Pairing;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.output.PalettePng;
import io.flowcut.activities.testing.Golden;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The figures of the official davis2017-evaluation, for six sequences. */
class DavisGoldenTest {
    @Test
    @Tag("slow")
    void metricsMatchTheOfficialEvaluator() throws IOException {
        Path golden = Golden.folder("davis");
        JsonNode expected =
                new ObjectMapper().readTree(golden.resolve("expected.json").toFile());
        List<Clip> truth = DatasetFinder.davis(golden.resolve("gt"), DatasetFinder.UNSUPERVISED, "val");

        DavisResult result = new DavisEvaluator(DavisEvaluator.Task.UNSUPERVISED, DavisEvaluator.MAX_PROPOSALS)
                .evaluate(truth, golden.resolve("pred"), new Pairing());
        assertThat(result.sequences()).hasSize(expected.get("sequences").size());
        assertFigures("global", result.metrics(), expected.get("global"));
        for (DavisResult.Sequence sequence : result.sequences()) {
            JsonNode entry = expected.at("/sequences/" + sequence.name());
            assertFigures(sequence.name(), sequence.metrics(), entry.get("sequence"));
            assertThat(sequence.frames()).isEqualTo(entry.get("frames").asInt());
            assertThat(sequence.framesEvaluated())
                    .isEqualTo(entry.get("framesEvaluated").asInt());
            assertThat(sequence.proposals()).isEqualTo(entry.get("proposals").asInt());
            assertThat(sequence.width()).isEqualTo(entry.get("width").asInt());
            assertThat(sequence.height()).isEqualTo(entry.get("height").asInt());
            assertThat(sequence.objects()).hasSize(entry.get("objects").size());
            for (int i = 0; i < sequence.objects().size(); i++) {
                assertObject(sequence.objects().get(i), entry.get("objects").get(i));
            }
        }
    }

    /** The official J and F of one object, from masks that hold nothing but it and the object that was given to it. */
    @Test
    @Tag("slow")
    void singleObjectsHaveTheOfficialMetricsWithoutTheFirstAndLastFrame(@TempDir Path folder) throws IOException {
        Path golden = Golden.folder("davis");
        JsonNode object = new ObjectMapper()
                .readTree(golden.resolve("expected.json").toFile())
                .at("/sequences/judo/objects/0");
        for (String part : List.of("gt", "pred")) {
            int label =
                    object.get(part.equals("gt") ? "gtObject" : "predObject").asInt();
            Files.createDirectories(folder.resolve(part));
            for (Path file : FrameFiles.masks(golden.resolve(part + "/judo")).values()) {
                Path truth = golden.resolve("gt/judo").resolve(file.getFileName());
                LabelMap map = FrameScores.outsideVoid(PalettePng.read(truth), PalettePng.read(file));
                byte[] mask = new byte[map.labels().length];
                for (int i = 0; i < mask.length; i++) {
                    mask[i] = (byte) (map.labels()[i] == label ? 1 : 0);
                }
                Files.write(
                        folder.resolve(part).resolve(file.getFileName()),
                        PalettePng.encode(new LabelMap(map.width(), map.height(), mask)));
            }
        }
        SingleObjectEvaluator.Sequence judo = new SingleObjectEvaluator()
                .evaluate(new Clip("judo", folder.resolve("gt")), folder.resolve("pred"), new Pairing());
        assertThat(judo.frames()).hasSize(object.get("J-perFrame").size() - 2);
        for (SingleObjectEvaluator.Choice choice : SingleObjectEvaluator.Choice.values()) {
            DavisResult.Subject score = judo.score(choice);
            for (int i = 0; i < judo.frames().size(); i++) {
                String frame = choice + " frame " + judo.frames().get(i);
                assertClose(
                        frame,
                        score.regionPerFrame().get(i),
                        object.get("J-perFrame").get(i + 1));
                assertClose(
                        frame,
                        score.contourPerFrame().get(i),
                        object.get("F-perFrame").get(i + 1));
            }
        }
    }

    private static void assertObject(DavisResult.Subject object, JsonNode expected) {
        String name = expected.get("officialKey").asText();
        assertThat(object.truth()).as(name).isEqualTo(expected.get("gtObject").asInt());
        assertThat(object.found()).as(name).isEqualTo(expected.get("predObject").asInt());
        assertClose(name + " J-Mean", object.region().mean(), expected.get("J-Mean"));
        assertClose(name + " J-Recall", object.region().recall(), expected.get("J-Recall"));
        assertClose(name + " J-Decay", object.region().decay(), expected.get("J-Decay"));
        assertClose(name + " F-Mean", object.contour().mean(), expected.get("F-Mean"));
        assertClose(name + " F-Recall", object.contour().recall(), expected.get("F-Recall"));
        assertClose(name + " F-Decay", object.contour().decay(), expected.get("F-Decay"));
        for (int i = 0; i < object.regionPerFrame().size(); i++) {
            String frame = name + " frame " + i;
            assertClose(
                    frame,
                    object.regionPerFrame().get(i),
                    expected.get("J-perFrame").get(i));
            assertClose(
                    frame,
                    object.contourPerFrame().get(i),
                    expected.get("F-perFrame").get(i));
        }
    }

    private static void assertFigures(String name, Map<String, Double> figures, JsonNode expected) {
        assertThat(figures).hasSize(expected.size());
        figures.forEach((key, value) -> assertClose(name + " " + key, value, expected.get(key)));
    }

    /** Sums of the same numbers in another order: 1e-12 is far below what is asked for, 1e-9 and 1e-6. */
    private static void assertClose(String what, double value, JsonNode expected) {
        assertThat(value).as(what).isEqualTo(expected.asDouble(), within(1e-12));
    }
}
