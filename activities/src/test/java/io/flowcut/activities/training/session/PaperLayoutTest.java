package io.flowcut.activities.training.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.layers.WeightsFile;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.training.StepReport;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The layout of the preset r50, bottlenecks and deformable attention, with fewer channels than the paper's. */
@Tag("slow")
class PaperLayoutTest {
    @TempDir
    Path folder;

    private static TrainingConfig config() {
        TrainingConfig small = TinyTraining.config(4, 1, 1, 6, 32);
        NetworkConfig network = new NetworkConfig(
                "resnet50",
                "",
                TinyTraining.HEIGHT,
                TinyTraining.WIDTH,
                32,
                4,
                6,
                4,
                64,
                true,
                2,
                false,
                false,
                false,
                "",
                0,
                /* published= */ false,
                /* open= */ false);
        return new TrainingConfig(network, small.loop(), small.augmentation(), small.rounds());
    }

    @Test
    void trains() {
        TrainingConfig config = config();
        try (DjlTrainingSession session =
                TinyTraining.open(config, new ShapeClips(1, TinyTraining.HEIGHT, TinyTraining.WIDTH))) {
            double first = session.advance().loss();
            session.advance();
            session.advance();
            StepReport last = session.advance();
            assertThat(last.gradientNorm()).isPositive();
            assertThat(last.loss()).isLessThan(first);
            session.exportModel(folder);
        }
        assertThat(ModelDescription.read(folder).network()).isEqualTo(config.network());
    }

    @Test
    void anInfiniteFeatureEndsInALossThatIsNotFiniteAndInNoErrorOfTheEngine() {
        try (DjlTrainingSession session =
                TinyTraining.open(config(), new ShapeClips(1, TinyTraining.HEIGHT, TinyTraining.WIDTH))) {
            session.save(folder);
            Path file = folder.resolve(DjlTrainingSession.ARRAYS);
            Map<String, Tensor> weights = WeightsFile.read(file);
            weights.get("weight.pixels.lateral2.norm.bias").values()[0] = Float.POSITIVE_INFINITY;
            WeightsFile.write(file, weights);
            session.restore(folder);

            assertThatThrownBy(session::advance).isInstanceOf(TrainingSession.NonFiniteLossException.class);
        }
    }
}
