package io.flowcut.activities.training.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.models.objectness.PatchDescriptors;
import io.flowcut.activities.models.trained.ClipFrames;
import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.models.trained.ClipSource.TrainingClip;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import io.flowcut.workflows.config.AugmentationConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DatasetClipsTest {
    private static final AugmentationConfig NONE = new AugmentationConfig(0, 1, 1, 0, 0);
    private static final AugmentationConfig GEOMETRY = new AugmentationConfig(0.5, 0.5, 2, 0, 0);
    private static final AugmentationConfig ALL = new AugmentationConfig(0.5, 0.6, 1.7, 0.5, 0.4);
    private static final int VIDEOS = 5;
    private static final int FRAMES = 4;
    private static final int SEGMENTS = (VIDEOS - 1) * (FRAMES - 1);

    @TempDir
    Path folder;

    private final Storage storage = new LocalStorage(new MemoryStore());
    private RedBoxes boxes;

    @BeforeEach
    void write() throws IOException {
        boxes = RedBoxes.local(folder, storage, FRAMES, 3).write(VIDEOS);
    }

    private static TrainingConfig config(AugmentationConfig augmentation, int height, int width) {
        return Configs.training(Map.of("height", height, "width", width), Map.of("seed", 3, "batch", 2), augmentation);
    }

    private DatasetClips open(AugmentationConfig augmentation, int height, int width, long cache) {
        return new DatasetClips(
                AssembledDataset.open(boxes.uri(), storage),
                config(augmentation, height, width),
                storage,
                Runtimes.OBJECTNESS,
                cache);
    }

    /** Which clip of a whole dataset's this is: its video by its green, its frame by where the red box begins. */
    private static String identity(TrainingClip clip) {
        int green = 0;
        int left = clip.width();
        for (int i = 0; i < clip.height() * clip.width(); i++) {
            green = Math.max(green, clip.images().rgb()[3 * i + 1] & 0xff);
            left = (clip.images().rgb()[3 * i] & 0xff) > 200 ? Math.min(left, i % clip.width()) : left;
        }
        return green + "/" + left;
    }

    @Test
    void withoutAugmentationAnEpochIsEverySegmentOnceAsItIs() {
        try (DatasetClips clips = open(NONE, RedBoxes.HEIGHT, RedBoxes.WIDTH, 1 << 20)) {
            assertThat(clips.size()).isEqualTo(SEGMENTS);
            StringBuilder first = new StringBuilder();
            StringBuilder second = new StringBuilder();
            Set<String> seen = new TreeSet<>();
            for (int p = 0; p < SEGMENTS; p++) {
                TrainingClip clip = clips.clip(p);
                seen.add(identity(clip));
                first.append(identity(clip)).append(' ');
                second.append(identity(clips.clip(SEGMENTS + p))).append(' ');
                assertThat(clip.instances()).isEqualTo(2);
                assertThat(clip.frames()).isEqualTo(2);
            }
            assertThat(seen).hasSize(SEGMENTS);
            assertThat(second.toString()).isNotEqualTo(first.toString());
            TrainingClip clip = clips.clip(0);
            int video = (Integer.parseInt(identity(clip).split("/")[0]) - RedBoxes.green(0)) / 10;
            int frame = (Integer.parseInt(identity(clip).split("/")[1]) - 10) / 3;
            int bytes = clip.images().rgb().length / 2;
            assertThat(Arrays.copyOfRange(clip.images().rgb(), 0, bytes))
                    .isEqualTo(boxes.frame(video, frame).pixels());
            assertThat(Arrays.copyOfRange(clip.images().rgb(), bytes, 2 * bytes))
                    .isEqualTo(boxes.frame(video, frame + 1).pixels());
            int at = clip.maskOffset(0, 1);
            assertThat(Arrays.copyOfRange(clip.masks(), at, at + bytes / 3))
                    .isEqualTo(boxes.box(0, frame + 1).pixels());
        }
    }

    @Test
    void whatWasNotLookedAtIsGreyButForItsLabelledObjects() throws IOException {
        Path list = folder.resolve("dataset/videos.jsonl");
        Rle ignored = Rle.full(RedBoxes.WIDTH / 2, RedBoxes.HEIGHT).placed(0, 0, RedBoxes.WIDTH, RedBoxes.HEIGHT);
        TrainingClip whole;
        try (DatasetClips clips = open(NONE, RedBoxes.HEIGHT, RedBoxes.WIDTH, 1 << 20)) {
            whole = clips.clip(0);
        }
        Files.writeString(list, Files.readString(list).replace("}", ",\"ignored\":" + Json.text(ignored) + "}"));

        try (DatasetClips clips = open(NONE, RedBoxes.HEIGHT, RedBoxes.WIDTH, 1 << 20)) {
            TrainingClip clip = clips.clip(0);

            assertThat(clip.masks()).isEqualTo(whole.masks());
            byte[] expected = whole.images().rgb().clone();
            int pixels = expected.length / 3;
            for (int i = 0; i < pixels; i++) {
                if (i % RedBoxes.WIDTH < RedBoxes.WIDTH / 2 && clip.masks()[i] + clip.masks()[pixels + i] == 0) {
                    Arrays.fill(expected, 3 * i, 3 * i + 3, (byte) 128);
                }
            }
            assertThat(clip.images().rgb())
                    .isEqualTo(expected)
                    .isNotEqualTo(whole.images().rgb());
        }
    }

    @Test
    void masksAndImagesMoveTogether() {
        int mirrored = 0;
        int cropped = 0;
        int bordered = 0;
        try (DatasetClips clips = open(GEOMETRY, 96, 160, 1 << 20)) {
            for (int p = 0; p < 60; p++) {
                TrainingClip clip = clips.clip(p);
                assertAgree(clip);
                int redAt = centre(clip, 0);
                int blueAt = centre(clip, 2);
                mirrored += redAt >= 0 && blueAt >= 0 && redAt > blueAt ? 1 : 0;
                cropped += clip.instances() < 2 ? 1 : 0;
                bordered += borders(clip) ? 1 : 0;
            }
        }
        assertThat(mirrored).isBetween(10, 50);
        assertThat(bordered).isBetween(10, 50);
        assertThat(cropped).isPositive();
    }

    @Test
    @Tag("slow")
    void whatImagesShowMovesWithThem() {
        Map<String, Object> network = Map.of("height", 96, "width", 160, "look", true);
        Map<String, Object> loop = Map.of("seed", 3, "batch", 1);
        AugmentationConfig mirrored = new AugmentationConfig(1, 1, 1, 0, 0);
        int row = 160 / ClipFrames.CELL;
        try (DatasetClips plain = DatasetClips.open(
                        boxes.uri(), Configs.training(network, loop, NONE), storage, Runtimes.OBJECTNESS);
                DatasetClips turned = DatasetClips.open(
                        boxes.uri(), Configs.training(network, loop, mirrored), storage, Runtimes.OBJECTNESS)) {
            byte[] descriptors = plain.clip(0).images().descriptors();
            byte[] mirror = turned.clip(0).images().descriptors();
            assertThat(descriptors).hasSize(2 * (96 / ClipFrames.CELL) * row * PatchDescriptors.CHANNELS);
            byte[] back = new byte[mirror.length];
            for (int cell = 0; cell < mirror.length / PatchDescriptors.CHANNELS; cell++) {
                int from = cell / row * row + row - 1 - cell % row;
                System.arraycopy(
                        mirror,
                        from * PatchDescriptors.CHANNELS,
                        back,
                        cell * PatchDescriptors.CHANNELS,
                        PatchDescriptors.CHANNELS);
            }
            assertThat(back).isEqualTo(descriptors).isNotEqualTo(mirror);
        }
    }

    /** Every pixel that is surely red or blue has a mask, and none that is surely neither. */
    private static void assertAgree(TrainingClip clip) {
        int pixels = clip.frames() * clip.height() * clip.width();
        int wrong = 0;
        int objects = 0;
        for (int i = 0; i < pixels; i++) {
            int coloured = (clip.images().rgb()[3 * i] & 0xff) + (clip.images().rgb()[3 * i + 2] & 0xff);
            int green = clip.images().rgb()[3 * i + 1] & 0xff;
            boolean border = coloured == 256 && green == 128;
            int inside = 0;
            for (int k = 0; k < clip.instances(); k++) {
                inside += clip.masks()[k * pixels + i];
            }
            assertThat(inside).isLessThanOrEqualTo(1);
            objects += inside;
            boolean sure = coloured > 200 || coloured < 55;
            wrong += sure && !border && (inside == 1) != (coloured > 200) ? 1 : 0;
            wrong += border && inside == 1 ? 1 : 0;
        }
        // A sliver of an object is dropped, and pixels at an edge may round either way.
        assertThat(wrong).isLessThanOrEqualTo(16);
        assertThat(objects > 0).isEqualTo(clip.instances() > 0);
    }

    /** Mean column of a colour in the first frame; -1 where there is little of it. */
    private static int centre(TrainingClip clip, int channel) {
        long sum = 0;
        int count = 0;
        for (int i = 0; i < clip.height() * clip.width(); i++) {
            if ((clip.images().rgb()[3 * i + channel] & 0xff) > 200
                    && (clip.images().rgb()[3 * i + 1] & 0xff) < 50) {
                sum += i % clip.width();
                count++;
            }
        }
        return count < 50 ? -1 : (int) (sum / count);
    }

    private static boolean borders(TrainingClip clip) {
        int grey = 0;
        for (int i = 0; i < clip.height() * clip.width(); i++) {
            grey += clip.images().rgb()[3 * i] == (byte) 128
                            && clip.images().rgb()[3 * i + 1] == (byte) 128
                            && clip.images().rgb()[3 * i + 2] == (byte) 128
                    ? 1
                    : 0;
        }
        return grey > clip.width();
    }

    @Test
    void allFramesOfAClipAreChangedAlike() throws IOException {
        RedBoxes still = RedBoxes.local(folder.resolve("still"), storage, 3, 0).write(2);
        try (DatasetClips clips = new DatasetClips(
                AssembledDataset.open(still.uri(), storage),
                config(ALL, 64, 96),
                storage,
                Runtimes.OBJECTNESS,
                1 << 20)) {
            for (int p = 0; p < 40; p++) {
                TrainingClip clip = clips.clip(p);
                int frame = clip.height() * clip.width();
                assertThat(Arrays.equals(
                                clip.images().rgb(), 0, 3 * frame, clip.images().rgb(), 3 * frame, 6 * frame))
                        .isTrue();
                for (int k = 0; k < clip.instances(); k++) {
                    int first = clip.maskOffset(k, 0);
                    int second = clip.maskOffset(k, 1);
                    assertThat(Arrays.equals(clip.masks(), first, first + frame, clip.masks(), second, second + frame))
                            .isTrue();
                }
            }
        }
    }

    @Test
    void aClipDependsOnSeedAndPositionAlone() {
        TrainingConfig config = config(ALL, 64, 96);
        try (DatasetClips forward = open(ALL, 64, 96, 1 << 20);
                DatasetClips noCache = open(ALL, 64, 96, 1);
                ClipSource ahead = DatasetClips.open(boxes.uri(), config, storage, Runtimes.OBJECTNESS);
                DatasetClips other = new DatasetClips(
                        AssembledDataset.open(boxes.uri(), storage),
                        Configs.training(Map.of("height", 64, "width", 96), Map.of("seed", 4), ALL),
                        storage,
                        Runtimes.OBJECTNESS,
                        1 << 20)) {
            TrainingClip[] clips = new TrainingClip[30];
            int others = 0;
            for (int p = 0; p < clips.length; p++) {
                clips[p] = forward.clip(p);
                assertSame(ahead.clip(p), clips[p]);
                others += Arrays.equals(
                                other.clip(p).images().rgb(), clips[p].images().rgb())
                        ? 0
                        : 1;
            }
            assertThat(others).isGreaterThan(25);
            for (int p = clips.length - 1; p >= 0; p -= 7) {
                assertSame(noCache.clip(p), clips[p]);
                assertSame(ahead.clip(p), clips[p]);
            }
        }
    }

    private static void assertSame(TrainingClip actual, TrainingClip expected) {
        assertThat(actual.instances()).isEqualTo(expected.instances());
        assertThat(Arrays.equals(actual.images().rgb(), expected.images().rgb()))
                .isTrue();
        assertThat(Arrays.equals(actual.masks(), expected.masks())).isTrue();
    }

    @Test
    void pastedObjectsComeWithTheirMasks() {
        AugmentationConfig paste = new AugmentationConfig(0.5, 0.8, 1, 1, 0);
        int more = 0;
        try (DatasetClips clips = open(paste, 64, 96, 1 << 20)) {
            for (int p = 0; p < 30; p++) {
                TrainingClip clip = clips.clip(p);
                assertAgree(clip);
                more += clip.instances() > 2 ? 1 : 0;
            }
        }
        assertThat(more).isGreaterThan(15);
    }

    @Test
    void framesThatAreKeptStayWithinTheLimit() throws IOException {
        AssembledDataset dataset = AssembledDataset.open(boxes.uri(), storage);
        int frame = 3 * 48 * 32;
        try (DatasetFrames frames = new DatasetFrames(storage, Optional.empty(), 48, 32, 2L * frame + 10)) {
            DatasetVideo video = dataset.videos().get("video1");
            byte[] first = frames.read(video, 0).pixels();
            assertThat(first).hasSize(frame);
            assertThat(frames.read(video, 0).pixels()).isSameAs(first);
            frames.read(video, 1);
            frames.read(video, 2);
            assertThat(frames.frames.asMap().values().stream()
                            .mapToLong(image -> image.pixels().length)
                            .sum())
                    .isEqualTo(2L * frame);
            assertThat(frames.read(video, 0).pixels()).isEqualTo(first);
            // A quarter of the pixels, each the mean of four.
            assertThat(first[1] & 0xff).isEqualTo(RedBoxes.green(1));
        }
    }

    @Test
    void whatCannotBeReadIsRefusedInOneLine() throws IOException {
        assertRefused(folder.resolve("nothing").toString(), ErrorType.BAD_INPUT, "no dataset.json there");
        assertThatThrownBy(() -> new DatasetClips(
                        AssembledDataset.open(boxes.uri(), storage),
                        Configs.training(Map.of(), Map.of("clipFrames", 3), NONE),
                        storage,
                        Runtimes.OBJECTNESS,
                        1))
                .isInstanceOf(FlowCutException.class)
                .hasMessageContaining("training.clipFrames: 3 is not allowed; allowed: 1 to 2");

        Path dataset = folder.resolve("dataset");
        Files.writeString(dataset.resolve("videos.jsonl"), "{\"video_id\":\"a\"}\n");
        assertRefused(boxes.uri(), ErrorType.BAD_INPUT, "videos.jsonl:1: not a video of a dataset");
        Files.writeString(dataset.resolve("dataset.json"), "{");
        assertRefused(boxes.uri(), ErrorType.BAD_INPUT, "dataset.json: not JSON");
    }

    private void assertRefused(String uri, ErrorType type, String message) {
        assertThatThrownBy(() -> DatasetClips.open(uri, config(NONE, 64, 96), storage, Runtimes.OBJECTNESS))
                .isInstanceOfSatisfying(
                        FlowCutException.class, e -> assertThat(e.type()).isEqualTo(type))
                .hasMessageContaining(message);
    }

    @Test
    @Tag("slow")
    void aDatasetInS3GivesTheSameClips() throws Exception {
        try (S3Server server = new S3Server(folder.resolve("s3"));
                Storage remote =
                        new Storage(server.options(folder.resolve("store").toString(), folder.resolve("cache")))) {
            RedBoxes far = new RedBoxes(server.file("set"), "s3://" + S3Server.BUCKET + "/set", remote, FRAMES, 3)
                    .write(VIDEOS);
            TrainingConfig config = config(ALL, 64, 96);
            try (ClipSource there = DatasetClips.open(far.uri(), config, remote, Runtimes.OBJECTNESS);
                    DatasetClips here = open(ALL, 64, 96, 1 << 20)) {
                for (int p = 0; p < 6; p++) {
                    assertSame(there.clip(p), here.clip(p));
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 0.5, true", "0.8, 1, 0.5, false", "1, 0, 0.5, false", "1, 1, 0, false"})
    void theCurrentRecipeRotatesCheckedLabelsThatMayBeMirrored(String score, int recipe, double flip, boolean rotated)
            throws IOException {
        scoreAllObjects(score);
        TrainingConfig usual = TrainingConfig.DEFAULT;
        TrainingConfig config = new TrainingConfig(
                usual.network(),
                Settings.with(usual.loop(), Map.of("recipe", recipe)),
                new AugmentationConfig(flip, 1, 1, 0, 0),
                usual.rounds());

        try (DatasetClips clips = DatasetClips.open(boxes.uri(), config, storage, Runtimes.OBJECTNESS)) {
            assertThat(IntStream.range(0, 12).mapToObj(clips::clip).anyMatch(DatasetClipsTest::borders))
                    .isEqualTo(rotated);
        }
    }

    @ParameterizedTest
    @CsvSource({"0.8, true", "1, false"})
    void objectsArePseudoLabelsUnlessTheirScoreSaysThatAPersonCheckedThem(String score, boolean pseudo)
            throws IOException {
        scoreAllObjects(score);

        try (DatasetClips clips =
                DatasetClips.open(boxes.uri(), TrainingConfig.DEFAULT, storage, Runtimes.OBJECTNESS)) {
            assertThat(clips.isPseudoLabelled()).isEqualTo(pseudo);
        }
    }

    private void scoreAllObjects(String score) throws IOException {
        Path file = folder.resolve("dataset/train.json");
        Files.writeString(file, Files.readString(file).replaceAll("\"score\":[0-9.]+", "\"score\":" + score));
    }
}
