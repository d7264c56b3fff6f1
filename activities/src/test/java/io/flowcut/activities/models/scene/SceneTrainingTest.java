package io.flowcut.activities.models.scene;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Maps;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.runtime.ComputeDevice;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.models.trained.ClipSource.TrainingClip;
import io.flowcut.activities.models.trained.InstanceModel;
import io.flowcut.activities.models.trained.Learner;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.activities.models.trained.TrainedModels;
import io.flowcut.activities.models.trained.WholeFrame;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.activities.training.input.Configs;
import io.flowcut.activities.training.input.DatasetClips;
import io.flowcut.activities.training.input.RedBoxes;
import io.flowcut.activities.training.session.DjlTrainingSession;
import io.flowcut.activities.training.session.TrainingSession;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.video.Box;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A small model of a scene, on discs that move beside a dark wall. */
class SceneTrainingTest {
    private static final int WIDTH = 128;
    private static final int HEIGHT = 80;
    private static final int DISCS = 6;
    private static final int STEPS = 300;
    private static final int RED = 0xc03020;
    private static final int BLUE = 0x2030c0;
    private static final int RUST = 0xb06020;

    @TempDir
    Path folder;

    private final Storage storage = new LocalStorage(new MemoryStore());

    private static Rle disc(int index, int frame) {
        // In frame 4 the discs 0 and 2 touch.
        double x = 28 + 15 * index + (index == 0 ? 4.5 * frame : 0);
        double y = index % 2 == 0 ? 20 + frame : 62 - (index == 5 ? 0 : 2 * frame);
        Box all = new Box(0, 0, WIDTH, HEIGHT);
        return Rle.encode(BinaryMask.where(
                WIDTH, HEIGHT, all, i -> Math.hypot(i % WIDTH - x, Math.floorDiv(i, WIDTH) - y) < 6.5));
    }

    /** The last disc sleeps. */
    private static RgbImage image(int frame, IntUnaryOperator colours) {
        int[] pixels = new int[WIDTH * HEIGHT];
        Arrays.setAll(pixels, i -> i % WIDTH < 10 ? 0x402020 : 0xb0b0b0);
        IntStream.range(0, DISCS).forEach(k -> disc(k, frame).forEachPixel(i -> pixels[i] = colours.applyAsInt(k)));
        byte[] rgb = new byte[3 * pixels.length];
        for (int i = 0; i < rgb.length; i++) {
            rgb[i] = (byte) (pixels[i / 3] >> (16 - 8 * (i % 3)));
        }
        return new RgbImage(WIDTH, HEIGHT, rgb);
    }

    /** @param marked the class of each disc that is labelled in the first frame */
    private record Discs(IntUnaryOperator colours, Map<Integer, String> marked, List<Rle> negatives)
            implements ClipSource {
        @Override
        public List<WholeFrame> labelledFrames(int most) {
            List<FrameObject> objects = new TreeMap<>(marked)
                    .entrySet().stream()
                            .map(one -> new FrameObject(disc(one.getKey(), 0), 1).with(null, one.getValue(), null))
                            .toList();
            return List.of(new WholeFrame(
                    "discs",
                    WIDTH,
                    HEIGHT,
                    objects,
                    marked.size() == DISCS,
                    negatives,
                    List.of(),
                    Optional.empty(),
                    () -> image(0, colours)));
        }

        @Override
        public List<WholeFrame> unlabelledFrames(int most) {
            return List.of(new WholeFrame(
                    "discs",
                    WIDTH,
                    HEIGHT,
                    List.of(),
                    false,
                    List.of(),
                    List.of(),
                    Optional.empty(),
                    () -> image(2, colours)));
        }

        @Override
        public List<String> classes() {
            return marked.values().stream().distinct().sorted().toList();
        }

        @Override
        public int size() {
            return 1;
        }

        @Override
        public String digest() {
            return "discs";
        }

        @Override
        public TrainingClip clip(long position) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }

    private DjlTrainingSession open(ClipSource clips, int steps, String weights) {
        TrainingConfig config = Configs.scene(steps, weights);
        Learner learner =
                new Scene().learner(config, clips, new ModelRuntime(new ModelCache(folder), "cpu", 1), storage);
        return DjlTrainingSession.open(new Engines(1), config.loop(), learner, ComputeDevice.CPU);
    }

    private static double advance(TrainingSession session, int steps) {
        return IntStream.range(0, steps)
                .mapToDouble(step -> session.advance().loss())
                .sum();
    }

    /** Trains a model, and runs it on a frame that it has not seen. */
    private List<FrameObject> learn(Discs discs) {
        try (TrainingSession session = open(discs, STEPS, "")) {
            advance(session, STEPS);
            session.exportModel(folder.resolve("model"));
        }
        try (ModelRuntime runtime = new ModelRuntime(new ModelCache(folder), "cpu", 1)) {
            InstanceModel model = new TrainedModels(
                            runtime, Architectures.TRAINABLE, Runtimes.OBJECTNESS, storage.files())
                    .find(folder.resolve("model").toString())
                    .open()
                    .model();
            RgbImage image = image(4, discs.colours());
            List<List<FrameObject>> batch = model.detect(List.of(image(0, discs.colours()), image), 0.4);
            assertThat(batch.get(1))
                    .extracting(FrameObject::mask)
                    .containsExactlyElementsOf(model.detect(List.of(image), 0.4).get(0).stream()
                            .map(FrameObject::mask)
                            .toList());
            return batch.get(1);
        }
    }

    /** The discs that objects show; -1 for anything else. */
    private static int discOf(FrameObject object) {
        return IntStream.range(0, DISCS)
                .filter(k -> disc(k, 4).iou(object.mask()) > 0.6)
                .findFirst()
                .orElse(-1);
    }

    @Test
    @Tag("slow")
    @Tag("extended")
    void fromOneFrameItLearnsClassesAndObjectsThatTouchAndASecondRoundStartsThere() {
        IntUnaryOperator colours = k -> k % 2 == 0 ? RED : BLUE;
        Map<Integer, String> all = Map.of(0, "red", 1, "blue", 2, "red", 3, "blue", 4, "red", 5, "blue");
        assertThat(learn(new Discs(colours, all, List.of())))
                .extracting(object -> discOf(object) + " " + object.category())
                .containsExactlyInAnyOrder("0 red", "1 blue", "2 red", "3 blue", "4 red", "5 blue");

        Discs renamed = new Discs(colours, Maps.transformValues(all, name -> "disc"), List.of());
        try (TrainingSession cold = open(renamed, STEPS, "");
                TrainingSession warm =
                        open(renamed, STEPS, folder.resolve("model").toString())) {
            assertThat(advance(warm, 5)).isLessThan(advance(cold, 5) / 2);
        }
    }

    @Test
    @Tag("slow")
    @Tag("extended")
    void inAPartlyLabelledFrameItFindsTheOthersButNeitherTheWallNorWhatWasDeleted() {
        Discs discs = new Discs(k -> k == 3 ? RUST : RED, Map.of(0, "disc", 1, "disc"), List.of(disc(3, 0)));
        assertThat(learn(discs)).extracting(SceneTrainingTest::discOf).containsExactlyInAnyOrder(0, 1, 2, 4, 5);
    }

    @Test
    void resumedBetweenTwoTeachersItEndsWithTheSameFile() throws IOException {
        RedBoxes boxes = RedBoxes.local(folder, storage, 4, 2).write(1);
        try (ClipSource clips = DatasetClips.open(boxes.uri(), Configs.scene(10, ""), storage, Runtimes.OBJECTNESS)) {
            try (TrainingSession session = open(clips, 10, "")) {
                advance(session, 5);
                session.save(folder.resolve("checkpoint"));
                advance(session, 5);
                session.exportModel(folder.resolve("whole"));
            }
            try (TrainingSession session = open(clips, 10, "")) {
                session.restore(folder.resolve("checkpoint"));
                advance(session, 5);
                session.exportModel(folder.resolve("resumed"));
            }
        }
        assertThat(Files.mismatch(folder.resolve("whole/model.onnx"), folder.resolve("resumed/model.onnx")))
                .isEqualTo(-1);
    }

    @Test
    void itStartsOnlyFromAModelOfAScene() throws IOException {
        Path other = folder.resolve("other");
        Discs discs = new Discs(k -> RED, Map.of(0, "disc"), List.of());
        assertThatThrownBy(() -> open(discs, 1, other.toString()))
                .hasMessageContaining("network.weights")
                .hasMessageContaining("no model.json");
        new ModelDescription(ModelDescription.GRAPH_FORMAT, NetworkConfig.DEFAULT, 1, "", "", 1, 0, List.of("red"))
                .write(other);
        Files.writeString(other.resolve(ModelDescription.WEIGHTS), "");
        assertThatThrownBy(() -> open(discs, 1, other.toString()))
                .hasMessageContaining("not trained with the preset scene");
    }
}
