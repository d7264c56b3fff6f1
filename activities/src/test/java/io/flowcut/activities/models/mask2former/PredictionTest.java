package io.flowcut.activities.models.mask2former;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.contentOf;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.label.VideoPredictor;
import io.flowcut.activities.models.runtime.Lease;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.trained.InstanceModel;
import io.flowcut.activities.models.trained.TrainedModels;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.ProposalCodec;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.propose.model.PredictStep;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.testing.Predictors;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.activities.training.input.RedBoxes;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.config.PredictionConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PredictionTest {
    private static final int FRAMES = 9;

    @TempDir
    Path folder;

    private final ArtifactStore store = new MemoryStore();
    private final Storage storage = new LocalStorage(store);
    private final ColourModel model = new ColourModel(64, 96);
    private RedBoxes boxes;
    private VideoInfo video;
    private PredictionConfig config;

    @BeforeEach
    void write() throws IOException {
        boxes = RedBoxes.local(folder, storage, FRAMES, 2).write(1);
        video = new VideoProber(storage)
                .probe(new VideoSource(
                        "video0", folder.resolve("video0").toUri().toString(), Optional.empty()));
        Path files = Files.createDirectories(folder.resolve("model"));
        Files.writeString(files.resolve("model.json"), "{}");
        Files.writeString(files.resolve("model.safetensors"), "weights");
        config = new PredictionConfig(files.toString(), 3, 0.3, 0);
    }

    private ModelRuntime runtime() {
        return new ModelRuntime(new ModelCache(folder.resolve("cache")), "cpu", 0);
    }

    private TrainedModels models(ModelRuntime runtime) {
        return new TrainedModels(
                runtime, List.of(new Mask2Former((path, placement) -> model)), Runtimes.OBJECTNESS, storage.files());
    }

    private void assertTrue(List<Track> tracks) {
        assertThat(tracks).hasSize(2);
        for (Track track : tracks) {
            assertThat(track.masks()).hasSize(FRAMES);
            for (TrackMask mask : track.masks()) {
                BinaryMask truth = boxes.box(track.id() - 1, mask.frame());
                assertThat(mask.mask().iou(Rle.encode(truth))).isGreaterThan(0.8);
            }
        }
    }

    @Test
    void tracksOfAWholeVideoFollowItsObjects() {
        try (ModelRuntime runtime = runtime()) {
            VideoPredictor predictor =
                    Predictors.of(runtime, List.of(new Mask2Former((path, placement) -> model)), storage, config);
            VideoTracks tracks = VideoTracks.read(store, predictor.process(video, frames -> {}));
            assertTrue(tracks.tracks());
            assertThat(tracks.tracks().get(0).score()).isBetween(0.8, 0.95);
            assertThat(model.largestBatch()).isEqualTo(config.batch());
        }
        assertThat(model.closed()).isTrue();
    }

    @Test
    void aFrameIsSeenTogetherWithTheOneBeforeHoweverManyAreAskedForAtATime() {
        try (ModelRuntime runtime = runtime();
                PredictStep<ClipModel.Clip> step = step(models(runtime), 1);
                PredictStep<ClipModel.Clip> same = step(models(runtime), 3)) {
            List<ClipModel.Clip> clips = new ArrayList<>();
            for (int t = 0; t < FRAMES; t++) {
                clips.add(same.read(t));
                assertThat(clips.get(t).images().rgb()).hasSize((int) same.bytes());
                assertThat(clips.get(t).frame()).isEqualTo(t == 0 ? 0 : 1);
            }
            List<byte[]> records = same.compute(clips);
            for (int t = 0; t < FRAMES; t++) {
                assertThat(step.compute(List.of(step.read(t)))).containsExactly(records.get(t));
                List<FrameObject> masks = ProposalCodec.decode(records.get(t));
                assertThat(masks).hasSize(2);
                for (int object = 0; object < 2; object++) {
                    FrameObject mask = masks.get(object);
                    assertThat(mask.mask().iou(Rle.encode(boxes.box(object, t))))
                            .isGreaterThan(0.7);
                }
            }
        }
    }

    private PredictStep<ClipModel.Clip> step(TrainedModels models, int batch) {
        Lease<InstanceModel> lease = models.find(config.model()).open();
        ClipModel opened = (ClipModel) lease.model();
        FrameSource source = VideoIndex.open(video, storage);
        return new PredictStep<>(lease, opened.predictor(video, source::read, 0.3), source, batch);
    }

    private static InstanceModel use(TrainedModels models, String name) {
        try (Lease<InstanceModel> lease = models.find(name).open()) {
            return lease.model();
        }
    }

    @Test
    void aModelIsLoadedOnceFromWhereverItLiesAndOneThatIsNoneIsRefused() throws IOException {
        Path named = Files.createDirectories(folder.resolve("cache/mine"));
        Files.copy(folder.resolve("model/model.json"), named.resolve("model.json"));
        Files.copy(folder.resolve("model/model.safetensors"), named.resolve("model.safetensors"));
        try (ModelRuntime runtime = runtime()) {
            TrainedModels models = models(runtime);
            assertThat(models.find("mine").summary())
                    .isSameAs(models.find("mine").summary());
            InstanceModel byName = use(models, "mine");
            for (String name : List.of(
                    "mine", config.model(), folder.resolve("model").toUri().toString())) {
                assertThat(use(models, name)).isSameAs(byName);
            }
            for (String missing : List.of("nobody", folder.resolve("video0").toString())) {
                assertThatThrownBy(() -> models.check(missing))
                        .isInstanceOfSatisfying(
                                FlowCutException.class,
                                e -> assertThat(e.type()).isEqualTo(ErrorType.MISSING_MODEL))
                        .hasMessageContaining("prediction.model: " + missing + ": no model.json");
                assertThatThrownBy(() -> models.find(missing)).isInstanceOf(FlowCutException.class);
            }
        }
    }

    /** Models whose weights are their height, in the order in which they are loaded. */
    private TrainedModels byHeight(ModelRuntime runtime, Storage from, List<ColourModel> loaded) {
        Mask2Former architecture = new Mask2Former((path, placement) -> {
            String height = contentOf(path.resolve("model.safetensors").toFile());
            loaded.add(new ColourModel(Integer.parseInt(height), 96));
            return loaded.getLast();
        });
        return new TrainedModels(runtime, List.of(architecture), Runtimes.OBJECTNESS, from.files());
    }

    private static void publish(Storage to, String place, int height) {
        for (String file : List.of("model.json", "model.safetensors")) {
            to.files()
                    .write(
                            Location.of(place).resolve(file),
                            out -> out.write(("" + height).getBytes(StandardCharsets.UTF_8)));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNameStandsForTheModelThatLiesThereNowAndEarlierOnesAreClosedOnceUnused(boolean inS3) throws Exception {
        List<ColourModel> loaded = new ArrayList<>();
        try (S3Server server = new S3Server(folder.resolve("s3"));
                Storage remote =
                        new Storage(server.options(folder.resolve("store").toString(), folder.resolve("cache-of-s3")));
                ModelRuntime runtime = runtime()) {
            String name = inS3 ? "s3://" + S3Server.BUCKET + "/models/a" : config.model();
            TrainedModels models = byHeight(runtime, remote, loaded);
            publish(remote, name, 16);
            try (Lease<InstanceModel> atWork = models.find(name).open()) {
                for (int height : List.of(32, 48, 64)) {
                    publish(remote, name, height);
                    assertThat(use(models, name).height()).isEqualTo(height);
                }
                assertThat(atWork.model().height()).isEqualTo(16);
                assertThat(loaded).extracting(ColourModel::closed).containsExactly(false, true, false, false);
            }

            publish(remote, folder.resolve("copy").toString(), 64);
            assertThat(use(models, folder.resolve("copy").toString())).isSameAs(use(models, name));
            assertThatThrownBy(() -> models.find(name + "-not"))
                    .isInstanceOfSatisfying(
                            FlowCutException.class, e -> assertThat(e.type()).isEqualTo(ErrorType.MISSING_MODEL));
        }
        assertThat(loaded).hasSize(4).allMatch(ColourModel::closed);
    }

    @Test
    void aModelThatIsReplacedAfterAStepHasItsKeyDoesNotRunUnderThatKey() {
        List<ColourModel> loaded = new ArrayList<>();
        try (ModelRuntime runtime = runtime()) {
            TrainedModels models = byHeight(runtime, storage, loaded);
            publish(storage, config.model(), 16);
            TrainedModels.Resolved found = models.find(config.model());
            publish(storage, config.model(), 32);

            assertThatThrownBy(found::open)
                    .hasMessageContaining("was replaced")
                    .isInstanceOfSatisfying(
                            FlowCutException.class,
                            e -> assertThat(e.type().retryable()).isTrue());
            assertThat(loaded).allMatch(ColourModel::closed);
            assertThat(use(models, config.model()).height()).isEqualTo(32);
        }
    }
}
