package io.flowcut.activities.training.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.withinPercentage;

import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.types.DataType;
import com.google.common.primitives.Floats;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.layers.WeightsFile;
import io.flowcut.activities.models.mask2former.ClipObject;
import io.flowcut.activities.models.mask2former.DjlVideoMaskModel;
import io.flowcut.activities.models.trained.ClipFrames;
import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.models.trained.ClipSource.TrainingClip;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.activities.training.session.TrainingSession.NonFiniteLossException;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.training.StepReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class DjlTrainingSessionTest {
    private static final TrainingConfig CONFIG = TinyTraining.config(20, 2, 2, 5, 32);

    /** For half precision, at which for each core is slow. */
    private static final TrainingConfig SMALL = TinyTraining.config(20, 1, 1, 3, 16, 32, 64);

    @TempDir
    Path folder;

    @Test
    void goesOnBitForBitWhereItWasSaved() throws IOException {
        List<Double> undisturbed = new ArrayList<>();
        try (DjlTrainingSession session = TinyTraining.open(CONFIG, clips())) {
            for (int i = 0; i < 4; i++) {
                undisturbed.add(session.advance().loss());
            }
            session.save(folder.resolve("undisturbed"));
        }
        try (DjlTrainingSession session = TinyTraining.open(CONFIG, clips())) {
            assertThat(session.advance().loss()).isEqualTo(undisturbed.get(0));
            assertThat(session.advance().loss()).isEqualTo(undisturbed.get(1));
            session.save(folder.resolve("half"));
        }
        try (DjlTrainingSession session = TinyTraining.open(CONFIG, clips())) {
            session.restore(folder.resolve("half"));
            assertThat(session.step()).isEqualTo(2);
            assertThat(session.dataPosition()).isEqualTo(8);
            assertThat(session.advance().loss()).isEqualTo(undisturbed.get(2));
            assertThat(session.advance().loss()).isEqualTo(undisturbed.get(3));
            session.save(folder.resolve("resumed"));
        }
        assertThat(Sha256.of(folder.resolve("resumed").resolve(DjlTrainingSession.ARRAYS)))
                .isEqualTo(Sha256.of(folder.resolve("undisturbed").resolve(DjlTrainingSession.ARRAYS)));
        assertThat(folder.resolve("resumed").resolve(DjlTrainingSession.STATE))
                .hasSameTextualContentAs(folder.resolve("undisturbed").resolve(DjlTrainingSession.STATE));
    }

    @Test
    void keepsNothingFromAStep() {
        NDManager manager = TinyTraining.manager();
        try (DjlTrainingSession session = TinyTraining.open(CONFIG, clips(), manager, DataType.FLOAT32)) {
            session.advance();
            int arrays = manager.getManagedArrays().size();
            session.advance();
            session.advance();
            assertThat(manager.getManagedArrays()).hasSize(arrays);
        }
    }

    @Test
    void takesNoStepWhenTheLossIsNoNumber() throws IOException {
        try (DjlTrainingSession session = TinyTraining.open(CONFIG, clips())) {
            session.save(folder);
            Path file = folder.resolve(DjlTrainingSession.ARRAYS);
            Map<String, Tensor> arrays = WeightsFile.read(file);
            arrays.get("weight.masks.class_embed.bias").values()[0] = Float.NaN;
            WeightsFile.write(file, arrays);
            change("\"step\":0", "\"step\":7");
            session.restore(folder);
            assertThatThrownBy(session::advance)
                    .isInstanceOf(NonFiniteLossException.class)
                    .hasMessageContaining("step 8: the loss is NaN");
            assertThat(session.step()).isEqualTo(7);
        }
    }

    /** Changes what was saved beside the arrays. */
    private void change(String before, String after) throws IOException {
        Path file = folder.resolve(DjlTrainingSession.STATE);
        String state = Files.readString(file);
        assertThat(state).contains(before);
        Files.writeString(file, state.replace(before, after));
    }

    @Test
    void trainsInHalfPrecisionNearlyAsInFull() {
        try (DjlTrainingSession full = TinyTraining.open(SMALL, smallClips());
                DjlTrainingSession half = TinyTraining.openHalf(SMALL, smallClips())) {
            StepReport exact = full.advance();
            StepReport rounded = half.advance();
            assertThat(rounded.loss()).isCloseTo(exact.loss(), withinPercentage(1));
            assertThat(rounded.gradientNorm()).isCloseTo(exact.gradientNorm(), withinPercentage(5));
            assertThat(half.advance().loss()).isCloseTo(full.advance().loss(), withinPercentage(5));
        }
    }

    @Test
    void halvesTheFactorOfTheLossUntilGradientsAreFinite() throws IOException {
        try (DjlTrainingSession session = TinyTraining.openHalf(SMALL, smallClips())) {
            session.save(folder);
            // 2^24, too large for halves.
            change("\"lossScale\":65536.0", "\"lossScale\":16777216");
            session.restore(folder);
            assertThat(session.advance().gradientNorm()).isFinite().isPositive();
            session.save(folder);
            assertThat(Files.readString(folder.resolve(DjlTrainingSession.STATE)))
                    .doesNotContain("1.6777216E7");
        }
    }

    @Test
    void refusesTheStateOfAnotherModel() {
        try (DjlTrainingSession session = TinyTraining.open(CONFIG, clips());
                DjlTrainingSession other = TinyTraining.open(TinyTraining.config(20, 2, 2, 7, 32), clips())) {
            other.save(folder);
            assertThatThrownBy(() -> session.restore(folder))
                    .isInstanceOf(FlowCutException.class)
                    .hasMessageContaining("query_feat have the shape [7, 32], not [5, 32]");
            assertThatThrownBy(() -> session.restore(folder.resolve("none")))
                    .hasMessageContaining("not a training checkpoint");
        }
    }

    @Test
    void trainsOnClipsWithoutObjects() {
        ClipSource shapes = clips();
        ClipSource empty = new ClipSource() {
            @Override
            public String digest() {
                return "empty";
            }

            @Override
            public int size() {
                return 1;
            }

            @Override
            public TrainingClip clip(long position) {
                TrainingClip clip = shapes.clip(position);
                return new TrainingClip(
                        clip.frames(), clip.height(), clip.width(), clip.images(), List.of(), new byte[0], false);
            }

            @Override
            public void close() {}
        };
        try (DjlTrainingSession session = TinyTraining.open(CONFIG, empty)) {
            StepReport losses = session.advance();
            assertThat(losses.terms()).containsEntry("mask", 0.0).containsEntry("dice", 0.0);
            assertThat(losses.loss()).isPositive();
            assertThat(losses.gradientNorm()).isPositive();
        }
    }

    private static ClipFrames clip(byte[] rgb) {
        return new ClipFrames(rgb, new byte[0]);
    }

    @Test
    void exportsAModelThatPredicts() throws IOException {
        try (DjlTrainingSession session = TinyTraining.open(CONFIG, clips())) {
            session.advance();
            session.exportModel(folder);
        }
        byte[] first = clips().clip(0).images().rgb();
        byte[] second = clips().clip(1).images().rgb();
        try (DjlVideoMaskModel model = DjlVideoMaskModel.load(folder, Runtimes.pyTorch())) {
            List<List<ClipObject>> both = model.predict(List.of(clip(first), clip(second)));
            List<ClipObject> alone = model.predict(List.of(clip(second))).get(0);
            assertThat(alone).hasSize(5);
            assertThat(alone.get(0).height()).isEqualTo(TinyTraining.HEIGHT / 2);
            for (ClipObject query : alone) {
                assertThat(query.score()).isBetween(0f, 1f);
            }
            assertThat(distance(logits(both.get(1)), logits(alone))).isLessThan(1e-3);
            assertThat(distance(logits(both.get(0)), logits(alone))).isGreaterThan(1e-3);
            // A clip of another length, and a single frame.
            byte[] longer = Arrays.copyOf(first, 2 * first.length);
            System.arraycopy(second, 0, longer, first.length, second.length);
            assertThat(frames(model, longer)).isEqualTo(4);
            assertThat(frames(model, Arrays.copyOf(first, first.length / 2))).isEqualTo(1);
        }
        Files.writeString(folder.resolve("model.json"), "{}");
        assertThatThrownBy(() -> DjlVideoMaskModel.load(folder, Runtimes.pyTorch()))
                .isInstanceOf(FlowCutException.class)
                .hasMessageContaining("model.json");
    }

    private static int frames(DjlVideoMaskModel model, byte[] rgb) {
        ClipObject query = model.predict(List.of(clip(rgb))).get(0).get(0);
        return query.logits().length / (query.height() * query.width());
    }

    private static float[] logits(List<ClipObject> queries) {
        return Floats.concat(queries.stream().map(ClipObject::logits).toArray(float[][]::new));
    }

    private static double distance(float[] one, float[] other) {
        double most = 0;
        for (int i = 0; i < one.length; i++) {
            most = Math.max(most, Math.abs(one[i] - other[i]));
        }
        return most;
    }

    private static ClipSource smallClips() {
        return new ShapeClips(4, 32, 64);
    }

    private static ClipSource clips() {
        return new ShapeClips(4, TinyTraining.HEIGHT, TinyTraining.WIDTH);
    }
}
