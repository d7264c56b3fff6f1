package io.flowcut.activities.models.sam2;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import ai.djl.Device;
import ai.djl.ndarray.types.DataType;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.layers.WeightsFile;
import io.flowcut.activities.models.runtime.BatchSize;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.sam2.Sam.Memory;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.workflows.error.FlowCutException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A tiny network, whose masks golden.py has computed with transformers. */
class SamTest {
    private static final int SIDE = 128;
    private static final float TOLERANCE = 1e-3f;

    private static final Prompt POINT = Prompt.point(40, 70);
    private static final Prompt BOX = Prompt.box(10, 20, 90, 110);
    private static final Prompt ALL = new Prompt(
            new float[] {40, 70, 100.5f, 20, 3, 120, 10, 20, 90, 110},
            new int[] {Prompt.ON, Prompt.ON, Prompt.OFF, Prompt.TOP_LEFT, Prompt.BOTTOM_RIGHT});

    private final Map<String, Tensor> golden = WeightsFile.read(resource("golden.safetensors"));
    private Sam sam;
    private ImageEmbedding image;

    private static Path resource(String name) {
        try {
            return Path.of(Objects.requireNonNull(SamTest.class.getResource("/pretrained/sam/" + name))
                    .toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Sam load(Path weights) {
        return Sam.load(
                new Engines(1).load(Engines.PYTORCH).newBaseManager(Device.cpu()),
                weights,
                scope -> new Pass(scope, DataType.FLOAT32));
    }

    @BeforeEach
    void seeAnImage() {
        sam = load(resource("model.safetensors"));
        float[] pixels = new float[3 * SIDE * SIDE];
        for (int i = 0; i < pixels.length; i++) {
            pixels[i] = (float) (2 * Math.sin((double) i * i / 90000));
        }
        image = sam.see(new Tensor(new long[] {1, 3, SIDE, SIDE}, pixels));
    }

    @AfterEach
    void close() {
        sam.close();
    }

    private void same(String name, List<Proposal> proposals) {
        assertThat(proposals).hasSize(3);
        for (int i = 0; i < proposals.size(); i++) {
            same(name, i, proposals.get(i));
        }
    }

    private void same(String name, int i, Proposal proposal) {
        int pixels = SIDE * SIDE / 16;
        assertThat(proposal.logits())
                .as(name)
                .usingComparatorWithPrecision(TOLERANCE)
                .containsExactly(Arrays.copyOfRange(expected(name + ".masks"), i * pixels, (i + 1) * pixels));
        assertThat(proposal.score()).as(name).isCloseTo(expected(name + ".scores")[i], within(TOLERANCE));
        assertThat(proposal.presence()).as(name).isCloseTo(expected(name + ".object")[0], within(TOLERANCE));
    }

    private float[] expected(String name) {
        return Objects.requireNonNull(golden.get(name)).values();
    }

    @Test
    void masksAreThoseOfTransformers() {
        same("point", sam.propose(image, POINT));
        same("box", sam.propose(image, BOX));
        same("all", sam.propose(image, ALL));
        same("none", sam.propose(image, new Prompt(new float[0], new int[0])));
    }

    @Test
    void boxesInBatchesGetTheMasksThatTheyGetAlone() {
        List<Prompt> boxes =
                List.of(BOX, Prompt.box(0, 0, 40, 30), Prompt.box(60, 50, 120, 128), Prompt.box(5, 90, 30, 100));

        List<Proposal> together =
                sam.segment(image, boxes, box -> box, new BatchSize("boxes", 3), (box, object) -> object);

        assertThat(together).hasSameSizeAs(boxes);
        for (int i = 0; i < boxes.size(); i++) {
            Proposal alone = sam.segment(image, boxes.get(i));
            assertThat(together.get(i).logits()).containsExactly(alone.logits(), within(1e-4f));
            assertThat(together.get(i).pointer()).containsExactly(alone.pointer(), within(1e-4f));
            assertThat(together.get(i).score()).isCloseTo(alone.score(), within(1e-5f));
            assertThat(together.get(i).presence()).isCloseTo(alone.presence(), within(1e-4f));
        }
    }

    @Test
    void aPointInABatchGetsTheMasksOfTransformers() {
        same(
                "point",
                sam.propose(image, List.of(Prompt.point(100, 10), POINT, Prompt.point(5, 5)))
                        .get(1));
    }

    private Memory memory(Prompt prompt) {
        return sam.remember(image, sam.propose(image, prompt).get(0));
    }

    @Test
    void masksFromMemoryAreThoseOfTransformers() {
        same(
                "followed",
                Tensor.argmax(expected("followed.scores"), 0, 3),
                sam.follow(image, memory(POINT), List.of(memory(BOX), memory(ALL)), List.of()));
    }

    @Test
    void imagesMemoriesAndQueriesInBatchesGiveWhatTheyGiveAlone() {
        ModelCard.Input input =
                new ModelCard.Input(ModelCard.Input.IMAGENET_MEAN, ModelCard.Input.IMAGENET_STD, 1, Optional.empty());
        Random random = new Random(1);
        List<RgbImage> images = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            byte[] pixels = new byte[3 * SIDE * SIDE];
            random.nextBytes(pixels);
            images.add(new RgbImage(SIDE, SIDE, pixels));
        }
        List<Proposal> objects = sam.propose(image, POINT);
        Memory shown = memory(BOX);

        List<ImageEmbedding> seen = sam.see(images, input);
        List<Memory> memories = sam.remember(seen, objects);
        List<Proposal> together = sam.follow(IntStream.range(0, 3)
                .mapToObj(i -> new Sam.Query(
                        seen.get(i),
                        shown,
                        List.of(memories.get(i)),
                        List.of(objects.get(i).pointer())))
                .toList());

        assertThat(together.get(0).logits()).isNotEqualTo(together.get(1).logits());
        for (int i = 0; i < 3; i++) {
            ImageEmbedding image = sam.see(images.get(i), input);
            Proposal alone = sam.follow(
                    image,
                    shown,
                    List.of(sam.remember(image, objects.get(i))),
                    List.of(objects.get(i).pointer()));
            assertThat(together.get(i).logits()).containsExactly(alone.logits(), within(1e-4f));
            assertThat(together.get(i).pointer()).containsExactly(alone.pointer(), within(1e-4f));
        }
    }

    @Test
    void anImageOfAnotherSizeIsRefused() {
        Tensor small = new Tensor(new long[] {1, 3, 2, 2}, new float[12]);
        assertThatThrownBy(() -> sam.see(small)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void anotherKindOfNetworkIsRefused(@TempDir Path folder) throws Exception {
        Files.writeString(folder.resolve("config.json"), "{\"model_type\": \"dinov2\"}");
        Files.writeString(folder.resolve("model.safetensors"), "");
        Files.writeString(folder.resolve("card.json"), """
                {"schema": 1, "name": "sam", "kind": "outline", "architecture": "sam2_video", "source": "a test", "licence": "MIT",
                 "file": "model.safetensors", "precision": "fp32", "mean": [0, 0, 0], "std": [1, 1, 1], "multiple": 1}
                """);
        assertThatThrownBy(() -> Architectures.of(ModelFolder.open(folder)))
                .isInstanceOf(FlowCutException.class)
                .hasMessageContaining("model.safetensors is not a network for outline");
    }
}
