package io.flowcut.activities.training.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.activities.base.random.SeededRandom;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StorageListener.Quantity;
import io.flowcut.activities.base.storage.StorageOptions;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.label.PartProbes;
import io.flowcut.activities.models.mask2former.Mask2FormerLearner;
import io.flowcut.activities.models.runtime.ComputeDevice;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.activities.testing.FaultyProxy;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import io.flowcut.activities.training.session.DjlTrainingSession;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.config.AugmentationConfig;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StreamingTest {
    @TempDir
    Path folder;

    private Storage storage(String name) {
        Path own = folder.resolve(name);
        return new Storage(new StorageOptions(
                own.resolve("store").toString(), "", "", false, "", 0, own.resolve("scratch"), 1 << 28, Set.of()));
    }

    private void editTrain(Consumer<ObjectNode> edit) throws IOException {
        Path file = folder.resolve("dataset/train.json");
        ObjectNode train = (ObjectNode) Json.COMPACT.readTree(file.toFile());
        edit.accept(train);
        Json.READABLE.writeValue(file.toFile(), train);
    }

    @Test
    @Tag("slow")
    void theWeightsAreTheSameBytesWithAnyNumberOfThreads() throws IOException {
        String dataset = RedBoxes.local(folder, storage("labels"), 14, 1)
                .encoded()
                .write(4)
                .uri();

        assertThat(List.of(weights(dataset, 3), weights(dataset, 32))).containsOnly(weights(dataset, 1));
    }

    private String weights(String dataset, int threads) throws IOException {
        TrainingConfig config = Configs.training(
                Map.of("height", 64, "width", 96, "channels", 32),
                Map.of("batch", 2, "lossPoints", 256),
                AugmentationConfig.DEFAULT);
        Path model = folder.resolve("model-" + threads);
        try (Storage storage = storage("threads-" + threads);
                DatasetClips clips = new DatasetClips(
                        AssembledDataset.open(dataset, storage),
                        config,
                        storage,
                        Runtimes.OBJECTNESS,
                        1 << 24,
                        threads);
                DjlTrainingSession session = DjlTrainingSession.open(
                        new Engines(1),
                        config.loop(),
                        new Mask2FormerLearner(config, clips, Optional.empty()),
                        ComputeDevice.CPU)) {
            while (session.step() < 3) {
                session.advance();
            }
            session.exportModel(model);
        }
        return Sha256.of(model.resolve(ModelDescription.WEIGHTS));
    }

    @Test
    void theWindowsOfAnEpochAreThoseOfTheWholePermutation() {
        for (int size : new int[] {1, 2, 37, 2 * EpochOrder.WINDOW + 5}) {
            int[] whole = new SeededRandom(-size).permutation(size);
            for (int first = 0; first < size; first += EpochOrder.WINDOW) {
                assertThat(new EpochOrder(-size, size, first).process())
                        .isEqualTo(Arrays.copyOfRange(whole, first, Math.min(size, first + EpochOrder.WINDOW)));
            }
        }
    }

    @Test
    @Tag("slow")
    void aLaterIntervalFetchesOnlyWhatItUses() throws Exception {
        try (S3Server server = new S3Server(folder.resolve("s3"));
                FaultyProxy counter = new FaultyProxy(server.port(), 0, 0)) {
            String base = "s3://" + S3Server.BUCKET;
            StorageOptions options =
                    S3Server.options(base + "/store", counter.endpoint(), 0, folder.resolve("scratch"));
            String uri;
            Example expected;
            try (Storage first = new Storage(options)) {
                uri = new RedBoxes(Files.createDirectories(server.file("set")), base + "/set", first, 2100, 0.004)
                        .encoded()
                        .write(1)
                        .uri();
                expected =
                        AssembledDataset.open(uri, first).train().singleFrames().get(2000);
                try (VideoReaders videos = new VideoReaders(first)) {
                    videos.read(expected.video(), 0);
                }
            }
            AtomicLong downloaded = new AtomicLong();
            try (Storage later = new Storage(
                    options, (what, bytes) -> downloaded.addAndGet(what == Quantity.BYTES_DOWNLOADED ? bytes : 0))) {
                DatasetSide frames = AssembledDataset.open(uri, later).train().singleFrames();
                int opened = counter.calls();

                assertThat(frames.get(2000)).isEqualTo(expected);
                assertThat(counter.calls() - opened).isBetween(2, 3);
                assertThat(downloaded.get()).isLessThan(Files.size(server.file("set/dataset/train.json")) / 10);
                int labelled = counter.calls();
                try (VideoReaders videos = new VideoReaders(later)) {
                    videos.read(expected.video(), 2000);
                }
                assertThat(counter.calls() - labelled)
                        .as("requests for the index of the video")
                        .isOne();
            }
        }
    }

    @Test
    void aFileThatAnotherToolHasReorderedHasTheSameExamples() throws IOException {
        Storage storage = storage("own");
        String uri = RedBoxes.local(folder, storage, 4, 2).write(3).uri();
        DatasetSide before = AssembledDataset.open(uri, storage).train();
        List<Example> segments = List.copyOf(before);
        List<Example> frames = List.copyOf(before.singleFrames());

        editTrain(train -> {
            ArrayNode annotations = train.withArray("annotations");
            annotations.add(annotations.remove(1));
            train.set("videos", train.remove("videos"));
            train.set("categories", train.remove("categories"));
        });

        DatasetSide after = AssembledDataset.open(uri, storage).train();
        assertThat(after).hasSize(6).isEqualTo(segments);
        assertThat(after.singleFrames()).hasSize(8).isEqualTo(frames);
        assertThatThrownBy(() -> before.get(0)).hasMessageContaining("train.json: the file changed while it was read");
    }

    @Test
    void anIndexThatTheGarbageCollectionHasTakenIsMadeAgain() throws IOException {
        Storage storage = storage("own");
        DatasetSide train = AssembledDataset.open(
                        RedBoxes.local(folder, storage, 3, 2).write(1).uri(), storage)
                .train();

        WorkFolder.remove(folder.resolve("own/store/objects"));

        assertThat(train.get(1).frames()).containsExactly(1, 2);
    }

    @Test
    void whatIsMalformedIsNamedByItsPlace() throws IOException {
        assertRefused("/annotations/1", "video_id", 9, "annotations[1].video_id: no video has the id 9");
        assertRefused("/annotations/3", "category_id", 9, "annotations[3].category_id: no category has the id 9");
        assertRefused("/videos/1", "id", 1, "videos[1].id: another video has this id");
        assertRefused("/videos/1", "width", 9, "videos[1]: 9x64, but the video has 96x64");
        assertRefused("/videos/0", "frames", List.of(0, 3), "videos[0].frames: 3, but the video has 3");
        assertRefused("/videos/0", "source_video", "other", "videos[0].source_video: videos.jsonl has no other");
    }

    private void assertRefused(String element, String field, Object value, String message) throws IOException {
        Storage storage = storage("own");
        String uri = RedBoxes.local(folder, storage, 3, 2).write(1).uri();
        editTrain(train -> ((ObjectNode) train.at(element)).putPOJO(field, value));

        assertThatThrownBy(() -> List.copyOf(AssembledDataset.open(uri, storage).train()))
                .isInstanceOf(FlowCutException.class)
                .hasMessageContaining("train.json: " + message);
    }

    @Test
    void aVideoOfWhichAPartWasLabelledIsNotProbedAgain() throws IOException {
        String uri = RedBoxes.local(folder, storage("other"), 20, 1)
                .encoded()
                .write(1)
                .uri();
        Storage storage = storage("own");
        DatasetVideo video = AssembledDataset.open(uri, storage).videos().get("video0");
        VideoSource part =
                new VideoSource("part", video.uri(), Optional.empty()).with(FootageConfig.DEFAULT.between(5, 9));
        new PartProbes(storage).remember(new VideoProber(storage).probe(part));
        byte[] expected;
        try (DatasetFrames probed = new DatasetFrames(storage("other"), Optional.empty(), 96, 64, 0)) {
            expected = probed.read(video, 17).pixels();
        }

        assertThat(new LabelledVideos(storage).info(video).detected())
                .as("what a probe would have detected")
                .isEmpty();
        try (DatasetFrames frames = new DatasetFrames(storage, Optional.empty(), 96, 64, 0)) {
            assertThat(frames.read(video, 17).pixels()).isEqualTo(expected);
        }
        Files.setLastModifiedTime(folder.resolve("video0.mp4"), FileTime.fromMillis(0));
        assertThat(new LabelledVideos(storage).info(video).detected()).isPresent();
    }
}
