package io.flowcut.activities.training.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.storage.DiskErrors;
import io.flowcut.activities.base.storage.HostFault;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StorageOptions;
import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.models.trained.WholeFrame;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.workflows.config.AugmentationConfig;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Trainings on a dataset whose videos have expired or changed since it was assembled. */
class UnreadableVideosTest {
    private static final int CLIPS = 24;

    @TempDir
    Path folder;

    private Storage storage;
    private RedBoxes boxes;

    @BeforeEach
    void write() throws IOException {
        // With a scratch folder of its own, since frames that lie there are not read again.
        storage = new Storage(new StorageOptions(
                folder.resolve("store").toString(),
                "",
                "",
                false,
                "",
                0,
                folder.resolve("scratch"),
                1 << 28,
                Set.of()));
        boxes = RedBoxes.local(folder, storage, 4, 2).write(4);
    }

    @AfterEach
    void close() {
        storage.close();
    }

    private void expire(String video) {
        storage.files().deleteAll(Location.of(folder.resolve(video)));
    }

    private void change(String video) throws IOException {
        TestImages.write(boxes.frame(5, 1), folder.resolve(video + "/00000.png"));
    }

    private ClipSource open(TrainingConfig config) {
        return DatasetClips.open(boxes.uri(), config, storage, Runtimes.OBJECTNESS);
    }

    private static TrainingConfig withPasting() {
        return Configs.training(Map.of(), Map.of(), AugmentationConfig.DEFAULT);
    }

    private static List<String> digests(ClipSource clips) {
        return IntStream.range(0, CLIPS)
                .mapToObj(position -> Sha256.of(clips.clip(position).images().rgb()))
                .toList();
    }

    @Test
    void otherExamplesTakeThePlacesOfThoseThatCannotBeReadAndAlwaysTheSameOnes() throws IOException {
        expire("video0");
        List<String> first;
        try (ClipSource clips = open(withPasting())) {
            assertThat(clips.unreadableVideos()).containsExactly("video0");
            first = digests(clips);
        }
        try (ClipSource clips = open(withPasting())) {
            assertThat(digests(clips)).isEqualTo(first).doesNotHaveDuplicates();
        }
    }

    @Test
    void aVideoThatExpiresOrChangesDuringTheTrainingIsLeftOutFromThenOn() throws IOException {
        try (ClipSource clips = open(withPasting())) {
            expire("video0");
            change("video1");
            assertThat(digests(clips)).hasSize(CLIPS);
            assertThat(clips.unreadableVideos()).containsExactly("video0", "video1");
        }
    }

    @Test
    void theModelOfASceneGetsOnlyFramesThatCanBeRead() throws IOException {
        expire("video0");
        change("video1");
        try (ClipSource clips = open(Configs.scene(1, ""))) {
            assertThat(clips.labelledFrames(64))
                    .hasSize(4)
                    .extracting(WholeFrame::video)
                    .containsOnly("video2");
            assertThat(clips.unlabelledFrames(8)).extracting(WholeFrame::video).containsOnly("video2");
        }
    }

    @Test
    void withoutAnyVideoTheTrainingFailsInOneLineThatNamesOne() throws IOException {
        change("video0");
        expire("video1");
        expire("video2");
        try (ClipSource clips = open(withPasting())) {
            assertThatThrownBy(() -> clips.clip(0))
                    .isInstanceOfSatisfying(
                            FlowCutException.class, e -> assertThat(e.type()).isEqualTo(ErrorType.BAD_INPUT))
                    .hasMessageContainingAll("too few of its training videos", "video0", "changed");
        }
    }

    @Test
    void aVideoThatThisWorkerCannotOrMayNotReadIsNotLeftOut() {
        AssembledDataset dataset = AssembledDataset.open(boxes.uri(), storage);
        UnreadableVideos unreadable = new UnreadableVideos(dataset, "train", storage.files());
        List<FlowCutException> faults = List.of(
                new HostFault("video0", "Stale file handle", null),
                DiskErrors.failure(Location.of("video0"), new AccessDeniedException("video0")),
                FlowCutException.storage("s3://videos/video0", "access denied", new AccessDeniedException(null)));

        for (FlowCutException fault : faults) {
            assertThatThrownBy(
                            () -> unreadable.tryReading(dataset.videos("train").get(0), () -> {
                                throw fault;
                            }))
                    .isSameAs(fault);
        }

        assertThat(unreadable.names()).isEmpty();
    }
}
