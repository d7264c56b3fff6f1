package io.flowcut.activities.evaluation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.output.PalettePng;
import io.flowcut.activities.testing.Golden;
import io.flowcut.workflows.error.FlowCutException;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.IntBinaryOperator;
import java.util.function.IntToDoubleFunction;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EvaluationTest {
    private static final LabelMap NOTHING = labels();

    @Test
    @Tag("slow")
    void equalsTheDavisEvaluatorWhereTheAssignmentIsTheSame() throws IOException {
        Path folder = Golden.folder("davis");
        JsonNode sequences = new ObjectMapper()
                .readTree(folder.resolve("expected.json").toFile())
                .get("sequences");
        int same = 0;
        int objects = 0;
        for (Map.Entry<String, JsonNode> sequence : sequences.properties()) {
            TrackEvaluation.Result result = TrackEvaluation.of(
                    folder.resolve("gt/" + sequence.getKey()), folder.resolve("pred/" + sequence.getKey()));
            assertThat(result.frames())
                    .isEqualTo(sequence.getValue().get("framesEvaluated").asInt());
            assertThat(result.objects())
                    .hasSize(sequence.getValue().get("gtObjects").asInt());
            // The official assignment looks at J and F together, ours at J: its J cannot be larger in the mean.
            double officialMean =
                    sequence.getValue().get("sequence").get("J-Mean").asDouble();
            assertThat(result.meanJ()).isGreaterThan(officialMean - 1e-9);
            for (JsonNode official : sequence.getValue().get("objects")) {
                TrackEvaluation.ObjectScore score =
                        result.objects().get(official.get("gtObject").asInt() - 1);
                objects++;
                if (score.track()
                        .equals(OptionalInt.of(official.get("predObject").asInt()))) {
                    assertThat(score.meanJ()).isEqualTo(official.get("J-Mean").asDouble(), within(1e-12));
                    same++;
                }
            }
        }
        assertThat(same).isGreaterThan(objects / 2);
    }

    @Test
    void countsFramesInWhichNeitherIsThere() {
        TrackEvaluation evaluation = new TrackEvaluation();
        evaluation.add(NOTHING, NOTHING);
        evaluation.add(labels(new int[] {7, 0, 0, 2}), labels(new int[] {1, 0, 0, 2}, new int[] {2, 4, 4, 6}));
        evaluation.add(labels(new int[] {9, 4, 4, 5}), labels(new int[] {2, 4, 4, 6}));
        TrackEvaluation.Result result = evaluation.result();
        assertThat(result.objects())
                .extracting(TrackEvaluation.ObjectScore::object)
                .containsExactly(7, 9);
        // Object 7 and track 1 are absent in frames 0 and 2, equal in frame 1.
        assertThat(result.objects().get(0).track()).hasValue(1);
        assertThat(result.objects().get(0).meanJ()).isEqualTo(1);
        // Object 9: frame 0 both absent, frame 1 only the track, frame 2 one pixel of four.
        assertThat(result.objects().get(1).track()).hasValue(2);
        assertThat(result.objects().get(1).meanJ()).isEqualTo((1 + 0 + 0.25) / 3, within(1e-12));
        assertThat(result.meanJ()).isEqualTo((1 + 1.25 / 3) / 2, within(1e-12));
    }

    @Test
    void leavesVoidOutAndObjectsWithoutATrackUnfound() {
        TrackEvaluation evaluation = new TrackEvaluation();
        evaluation.add(
                labels(new int[] {255, 0, 0, 4}, new int[] {3, 0, 0, 2}, new int[] {5, 6, 6, 8}),
                labels(new int[] {1, 0, 0, 4}));
        TrackEvaluation.Result result = evaluation.result();
        assertThat(result.objects().get(0).meanJ()).isEqualTo(1);
        assertThat(result.objects().get(1).track()).isEmpty();
        assertThat(result.objects().get(1).meanJ()).isZero();
        TrackEvaluation none = new TrackEvaluation();
        none.add(labels(new int[] {3, 0, 0, 2}), NOTHING);
        none.add(NOTHING, NOTHING);
        assertThat(none.result().meanJ()).isEqualTo(0.5);
    }

    @Test
    void picksOneTrackForTheWholeClip() {
        TrackEvaluation evaluation = new TrackEvaluation();
        evaluation.add(labels(new int[] {1, 0, 0, 2}), labels(new int[] {1, 0, 0, 2}, new int[] {2, 0, 0, 1}));
        evaluation.add(labels(new int[] {2, 0, 0, 2}), labels(new int[] {2, 0, 0, 2}));
        evaluation.add(labels(new int[] {255, 7, 7, 8}), labels(new int[] {3, 7, 7, 8}));
        TrackEvaluation.Result result = evaluation.result();
        assertThat(result.bestTrack()).hasValue(2);
        assertThat(result.bestTrackIou()).isEqualTo((0.25 + 1 + 1) / 3, within(1e-12));
        assertThat(result.allTracksIou()).isEqualTo(1);
        TrackEvaluation nothing = new TrackEvaluation();
        nothing.add(NOTHING, NOTHING);
        nothing.add(labels(new int[] {1, 0, 0, 2}), NOTHING);
        assertThat(nothing.result())
                .extracting(
                        TrackEvaluation.Result::bestTrack,
                        TrackEvaluation.Result::bestTrackIou,
                        TrackEvaluation.Result::allTracksIou,
                        TrackEvaluation.Result::frames)
                .containsExactly(OptionalInt.empty(), 0.5, 0.5, 2);
    }

    @Test
    void refusesFoldersWithoutImagesAndBrokenOnes(@TempDir Path folder) throws IOException {
        assertThatThrownBy(() -> TrackEvaluation.of(folder, folder)).isInstanceOf(FlowCutException.class);
        assertThatThrownBy(() -> TrackEvaluation.of(folder.resolve("none"), folder))
                .isInstanceOf(FlowCutException.class);
        Files.writeString(folder.resolve("00000.png"), "no image");
        assertThatThrownBy(() -> TrackEvaluation.of(folder, folder))
                .isInstanceOf(FlowCutException.class)
                .hasMessageContaining("00000.png");
    }

    /** Squares of a label from a corner to a column, painted in order. */
    private static LabelMap labels(int[]... boxes) {
        byte[] labels = new byte[64];
        for (int[] box : boxes) {
            for (int y = box[2]; y < box[2] + box[3] - box[1]; y++) {
                for (int x = box[1]; x < box[3]; x++) {
                    labels[8 * y + x] = (byte) box[0];
                }
            }
        }
        return new LabelMap(8, 8, labels);
    }

    private static void write(Path folder, String name, LabelMap labels) throws IOException {
        Files.createDirectories(folder);
        Files.write(folder.resolve(name + ".png"), PalettePng.encode(labels));
    }

    private static void writeGrey(Path folder, String name, int size, IntBinaryOperator level) throws IOException {
        BufferedImage image = new BufferedImage(size, size, BufferedImage.TYPE_BYTE_GRAY);
        for (int y = 0; y < size; y++) {
            for (int x = 0; x < size; x++) {
                image.getRaster().setSample(x, y, 0, Math.clamp(level.applyAsInt(x, y), 0, 255));
            }
        }
        Files.createDirectories(folder);
        ImageIO.write(image, "png", folder.resolve(name + ".png").toFile());
    }

    /** A disc that leaves the image: of its last frame an edge of a few dark pixels is left. */
    @Test
    void aMaskWithSoftEdgesIsOneObject(@TempDir Path folder) throws IOException {
        for (double softness : new double[] {1, 6}) {
            Path truth = folder.resolve("soft" + softness);
            Path found = folder.resolve("sharp" + softness);
            for (int frame = 0; frame < 4; frame++) {
                double middle = 30 - 20.5 * frame;
                IntToDoubleFunction inside = at -> 20 - Math.hypot(at % 64 - middle, at / 64 - 30);
                writeGrey(truth, "0" + frame, 64, (x, y) ->
                        (int) (128 + 127 * inside.applyAsDouble(64 * y + x) / softness));
                writeGrey(found, "0" + frame, 64, (x, y) -> inside.applyAsDouble(64 * y + x) >= 0 ? 255 : 0);
            }
            TrackEvaluation.Result result = TrackEvaluation.of(truth, found);
            assertThat(result.objects()).hasSize(1);
            assertThat(result.meanJ()).isGreaterThan(0.95);
        }
    }

    @Test
    void greyLevelsThatFillAreasAreObjects(@TempDir Path folder) throws IOException {
        writeGrey(folder, "0", 64, (x, y) -> x < 20 ? 38 : x < 40 ? 75 : y == 9 ? 255 : 0);
        TrackEvaluation.Result result = TrackEvaluation.of(folder, folder);
        assertThat(result.objects())
                .extracting(TrackEvaluation.ObjectScore::object)
                .containsExactly(38, 75);
    }

    @Test
    void aFrameWithTruthButWithoutAnImageOfTheTracksIsRefused(@TempDir Path folder) throws IOException {
        Path truth = folder.resolve("truth");
        Path found = folder.resolve("found");
        for (String name : List.of("0", "1", "2")) {
            write(found, name, labels(new int[] {1, 0, 0, 2}));
        }
        write(truth, "0", labels(new int[] {1, 0, 0, 2}));
        write(truth, "2", labels(new int[] {1, 4, 4, 6}));
        // Some systems put such a file beside each one.
        Files.writeString(truth.resolve("._0.png"), "no image");
        TrackEvaluation.Result evaluation = TrackEvaluation.of(truth, found);
        assertThat(evaluation.frames()).isEqualTo(2);
        assertThat(evaluation.meanJ()).isEqualTo(0.5);
        Files.delete(found.resolve("2.png"));
        assertThatThrownBy(() -> TrackEvaluation.of(truth, found))
                .isInstanceOf(FlowCutException.class)
                .hasMessageStartingWith(found.resolve("2.png") + ": missing");
    }
}
