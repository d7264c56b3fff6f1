package io.flowcut.activities.training.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import ai.djl.ndarray.types.DataType;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Scratch;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StorageListener;
import io.flowcut.activities.evaluation.frames.ScoringRules;
import io.flowcut.activities.label.VideoPredictor;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.solo.FrozenBackbone;
import io.flowcut.activities.models.solo.Solo;
import io.flowcut.activities.models.solo.SoloLearner;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.models.trained.EarlierModel;
import io.flowcut.activities.models.trained.InstanceModel;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.activities.models.trained.TrainedModels;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.testing.Predictors;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.activities.training.input.AssembledDataset;
import io.flowcut.activities.training.input.Configs;
import io.flowcut.activities.training.input.DatasetClips;
import io.flowcut.activities.training.input.LabelledVideos;
import io.flowcut.activities.training.input.RedBoxes;
import io.flowcut.activities.training.rounds.LabelSelector;
import io.flowcut.activities.training.rounds.NextLabels;
import io.flowcut.activities.training.rounds.ScoredModel;
import io.flowcut.activities.training.rounds.SegmentValidation;
import io.flowcut.activities.training.rounds.ValidationSamples;
import io.flowcut.activities.training.rounds.ValidationVideos;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.config.PredictionConfig;
import io.flowcut.workflows.config.RoundsConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.config.TrainingConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The default model, on the DINOv2 that ships with FlowCut. */
class SoloTrainingTest {
    private static final int FRAMES = 4;

    @TempDir
    Path folder;

    private final Storage storage = new LocalStorage(new MemoryStore());
    private RedBoxes boxes;
    private DataType type = DataType.FLOAT32;

    @BeforeEach
    void write() throws IOException {
        boxes = RedBoxes.local(folder, storage, FRAMES, 2)
                .named("red", "blaue Kiste")
                .write(2);
    }

    private void train(int steps, String scratch, Consumer<DjlTrainingSession> work) {
        TrainingConfig config = Configs.dinov2(RedBoxes.HEIGHT, RedBoxes.WIDTH, steps);
        ModelRuntime runtime = new ModelRuntime(new ModelCache(folder), "cpu", 1);
        try (ClipSource clips = DatasetClips.open(boxes.uri(), config, storage, Runtimes.OBJECTNESS);
                DjlTrainingSession session = new DjlTrainingSession(
                        config.loop(),
                        new SoloLearner(
                                config,
                                clips,
                                FrozenBackbone.shipped(),
                                Optional.empty(),
                                runtime,
                                new Scratch(folder.resolve(scratch), 1 << 28, StorageListener.NONE)),
                        TinyTraining.manager(),
                        type)) {
            work.accept(session);
        }
    }

    private static void advance(TrainingSession session, int steps) {
        for (int i = 0; i < steps; i++) {
            session.advance();
        }
    }

    @Test
    @Tag("slow")
    @Tag("extended")
    void itLearnsMasksAndClassesAndKeepsThemInTheNextRound() {
        train(60, "scratch", session -> {
            advance(session, 60);
            session.exportModel(folder.resolve("model"));
        });
        try (ModelRuntime runtime = new ModelRuntime(new ModelCache(folder), "cpu", 1);
                AssembledDataset dataset = AssembledDataset.open(boxes.uri(), storage)) {
            String trained = folder.resolve("model").toString();
            InstanceModel model = new TrainedModels(
                            runtime, Architectures.TRAINABLE, Runtimes.OBJECTNESS, storage.files())
                    .find(trained)
                    .open()
                    .model();
            LabelledVideos videos = new LabelledVideos(storage);
            VideoPredictor predictor =
                    Predictors.of(runtime, Architectures.TRAINABLE, storage, new PredictionConfig(trained, 3, 0.3, 0));
            List<Track> tracks = VideoTracks.read(
                            storage.artifacts(),
                            predictor.process(videos.info(dataset.videos().get("video1")), frames -> {}))
                    .tracks();
            assertThat(tracks).extracting(Track::className).containsExactlyInAnyOrder("red", "blaue Kiste");
            for (Track track : tracks) {
                int box = track.className().equals("red") ? 0 : 1;
                assertThat(track.masks())
                        .hasSize(FRAMES)
                        .allMatch(mask -> mask.mask().iou(Rle.encode(boxes.box(box, mask.frame()))) > 0.8);
            }
            assertThat(new SegmentValidation(new ValidationVideos(dataset, storage), storage, 3)
                            .process(
                                    ScoredModel.of(predictor.config(), predictor.networks()),
                                    new ScoringRules(model.summary().classes(), true),
                                    0.05,
                                    new ValidationSamples(videos, 0.3),
                                    () -> {})
                            .scores()
                            .total()
                            .ap50())
                    .isGreaterThan(0.999);

            String next = folder.resolve("next").toUri().toString();
            LabelSelector selector = new LabelSelector(predictor, storage, RoundsConfig.DEFAULT);
            new NextLabels(storage).write(dataset, selector, new OutputFolder(storage.files(), next), () -> {});
            try (AssembledDataset round = AssembledDataset.open(next, storage)) {
                assertThat(round.train().classes()).containsExactly("red", "blaue Kiste");
                assertThat(round.train().get(0).objects())
                        .extracting(Segment.SegmentObject::className)
                        .containsExactlyInAnyOrder("red", "blaue Kiste");
            }
        }
    }

    @Test
    @Tag("slow")
    @Tag("extended")
    void resumedOnAHostWithoutItsSamplesItEndsWithTheSameFile() {
        train(4, "scratch", session -> {
            advance(session, 2);
            session.save(folder.resolve("checkpoint"));
            advance(session, 2);
            session.exportModel(folder.resolve("whole"));
        });
        train(4, "other scratch", session -> {
            session.restore(folder.resolve("checkpoint"));
            advance(session, 2);
            session.exportModel(folder.resolve("resumed"));
        });
        assertThat(Arrays.equals(bytes("whole/model.onnx"), bytes("resumed/model.onnx")))
                .isTrue();
    }

    @Test
    @Tag("slow")
    @Tag("extended")
    void halfPrecisionGivesAboutTheSameLoss() {
        List<Double> losses = new ArrayList<>();
        for (DataType each : List.of(DataType.FLOAT32, DataType.FLOAT16)) {
            type = each;
            train(1, "scratch", session -> losses.add(session.advance().loss()));
        }
        assertThat(losses.get(1)).isNotEqualTo(losses.get(0)).isCloseTo(losses.get(0), within(0.1));
    }

    private byte[] bytes(String file) {
        return storage.files().read(Location.of(folder.resolve(file))).orElseThrow();
    }

    @Test
    void aCopyWithoutTheGraphSaysWhatIsMissing() throws IOException {
        new ModelDescription(ModelDescription.GRAPH_FORMAT, NetworkConfig.DEFAULT, 1, "", "", 1, 0, List.of("red"))
                .write(folder.resolve("copy"));
        Files.writeString(folder.resolve("copy/model.safetensors"), "");
        TrainedModels models =
                new TrainedModels(Runtimes.CPU, Architectures.TRAINABLE, Runtimes.OBJECTNESS, storage.files());
        assertThatThrownBy(() -> models.find(folder.resolve("copy").toString()).open())
                .hasMessageContaining("no model.onnx; copy the whole folder");
    }

    @Test
    @Tag("slow")
    void aTrainingStartsFromAnEarlierModelWhoseClassesKeepTheirWeightsInAnotherOrder() throws IOException {
        train(1, "scratch", session -> {
            advance(session, 1);
            session.exportModel(folder.resolve("first"));
        });
        String more = RedBoxes.local(folder.resolve("more"), storage, FRAMES, 2)
                .named("new", "red")
                .write(2)
                .uri();
        TrainingConfig usual = Configs.dinov2(RedBoxes.HEIGHT, RedBoxes.WIDTH, 1);
        NetworkConfig network = Settings.with(
                usual.network(), Map.of("weights", folder.resolve("first").toString()));
        TrainingConfig config = Settings.with(usual, Map.of("network", network));

        ModelRuntime runtime = new ModelRuntime(new ModelCache(folder), "cpu", 1);
        try (ClipSource clips = DatasetClips.open(more, config, storage, Runtimes.OBJECTNESS);
                DjlTrainingSession session = new DjlTrainingSession(
                        config.loop(),
                        new Solo().learner(config, clips, runtime, storage),
                        TinyTraining.manager(),
                        type)) {
            session.exportModel(folder.resolve("second"));
        }

        EarlierModel first = EarlierModel.read("first", NetworkConfig.DINOV2, new ModelCache(folder), storage.files());
        EarlierModel second =
                EarlierModel.read("second", NetworkConfig.DINOV2, new ModelCache(folder), storage.files());
        assertThat(second.description().classes()).containsExactly("new", "red");
        assertThat(second.description().network().weights())
                .as("the shipped backbone")
                .isEmpty();
        assertThat(second.weights().get("kernel.weight").values())
                .isEqualTo(first.weights().get("kernel.weight").values());
        assertThat(second.weights().get("classes.weight").item(1).values())
                .isEqualTo(first.weights().get("classes.weight").item(0).values());
    }
}
