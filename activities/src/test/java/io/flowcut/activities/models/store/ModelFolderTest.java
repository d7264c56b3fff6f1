package io.flowcut.activities.models.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ModelFolderTest {
    @TempDir
    Path folder;

    private static ModelCard features() {
        return new ModelCard(
                "vit",
                ModelCard.Kind.FEATURES,
                new ModelCard.Origin(
                        "tiny", "made here", "CC0-1.0", Optional.of("0".repeat(64)), OptionalLong.of(7), false),
                "model.pt",
                Optional.of("ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"),
                ModelCard.Precision.BF16,
                new ModelCard.Input(
                        ModelCard.Input.IMAGENET_MEAN,
                        ModelCard.Input.IMAGENET_STD,
                        8,
                        Optional.of(new ImageSize(224, 448))),
                8,
                48,
                0,
                false,
                List.of(new ModelCard.GoldenPair(List.of("golden/image.npy"), "golden/keys.npy", 1e-3)),
                Optional.empty());
    }

    private void write(String name, String content) throws IOException {
        Files.writeString(folder.resolve(name), content);
    }

    private void writeModel() throws IOException {
        Files.write(folder.resolve(ModelFolder.CARD), features().json());
        write("model.pt", "abc");
    }

    @Test
    void readsBackWhatWasWritten() throws IOException {
        writeModel();
        ModelFolder model = ModelFolder.open(folder);
        assertThat(model.card()).isEqualTo(features());
        assertThat(model.engine()).isEqualTo(ModelFolder.Engine.PYTORCH);

        model.checkDigest();
        assertThat(new ModelCache(folder.getParent()).find(folder.toString())).isEqualTo(model);
    }

    @Test
    void aChangedModelFileIsNoticed() throws IOException {
        writeModel();
        write("model.pt", "abd");
        assertThatThrownBy(() -> ModelFolder.open(folder).checkDigest())
                .isInstanceOfSatisfying(
                        FlowCutException.class, e -> assertThat(e.type()).isEqualTo(ErrorType.MISSING_MODEL))
                .hasMessageContaining(
                        "model.pt: SHA-256 is a52d159f262b2c6ddb724a61840befc36eb30c88877a4030b65cbe86298449c9")
                .hasMessageContaining("the card says ba7816bf");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "model.pt|-|no such model file",
                "card.json|-|no model folder",
                "card.json|nonsense|not a model card: not JSON",
                "card.json|{\"schema\": 2}|schema 2; this program reads 1",
                "card.json|{\"schema\": 1}|Missing required creator property",
            })
    void whatIsNoModelFolderIsRefusedInOneLine(String file, String content, String cause) throws IOException {
        writeModel();
        if (content.equals("-")) {
            Files.delete(folder.resolve(file));
        } else {
            write(file, content);
        }
        assertThatThrownBy(() -> ModelFolder.open(folder))
                .isInstanceOf(FlowCutException.class)
                .hasMessageContaining(cause)
                .hasMessageNotContaining("\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "\"kind\" : \"features\"|\"kind\" : \"masks\"|not one of the values accepted for Enum class",
                "\"model.pt\"|\"../model.pt\"|not a file name",
                "\"name\" : \"vit\"|\"name\" : \"a/b\"|name: a/b is not valid",
                "\"patch\" : 8|\"patch\" : 0|patch and dimension",
                "\"patch\" : 8|\"patch\" : 257|patch and dimension must be at most 256",
                "\"dimension\" : 48|\"dimension\" : 2000000000|patch and dimension must be at most",
                "\"multiple\" : 8|\"multiple\" : 2000000000|multiple must be from 1 to 1024",
                "[ 224, 448 ]|[ 224, 448000 ]|fixedSize must be at most 8192",
                "0.225|0|std must be above 0",
                "0.456,|,|not JSON",
                "ba7816|xa7816|sha256: not 64",
            })
    void aWrongCardIsRefusedInOneLine(String right, String wrong, String cause) {
        String card = new String(features().json(), StandardCharsets.UTF_8);
        assertThat(card).contains(right);
        byte[] changed = card.replace(right, wrong).getBytes(StandardCharsets.UTF_8);
        assertThatThrownBy(() -> ModelCard.read(changed, "here"))
                .isInstanceOf(FlowCutException.class)
                .hasMessageStartingWith("here: not a model card: ")
                .hasMessageContaining(cause);
    }

    @Test
    void aCardNeedNotSayWhatGoesWithoutSaying() {
        ModelCard card = ModelCard.read(
                "{\"name\": \"mine\", \"kind\": \"flow\", \"file\": \"model.onnx\"}".getBytes(StandardCharsets.UTF_8),
                "here");
        assertThat(card.input())
                .isEqualTo(new ModelCard.Input(List.of(0.0, 0.0, 0.0), List.of(1.0, 1.0, 1.0), 8, Optional.empty()));
        assertThat(card.precision()).isEqualTo(ModelCard.Precision.FP32);
        assertThat(card.goldens()).isEmpty();
        assertThat(ModelCard.read(card.json(), "here")).isEqualTo(card);
    }

    @Test
    void goldensStayInTheFolder() throws IOException {
        writeModel();
        ModelFolder model = ModelFolder.open(folder);
        Files.writeString(folder.resolveSibling("outside.npy"), "x");
        try {
            assertThatThrownBy(() -> model.resolve("../outside.npy")).hasMessageContaining("no file ../outside.npy");
            assertThat(model.resolve("model.pt")).exists();
        } finally {
            Files.delete(folder.resolveSibling("outside.npy"));
        }
    }

    @Test
    void theCacheSaysWhatItHolds() throws IOException {
        ModelCache cache = new ModelCache(folder.resolve("cache"));
        assertThat(cache.names()).isEmpty();
        assertThatThrownBy(() -> cache.find("raft"))
                .hasMessageContaining("holds no model (add models with flowcut models add");
        Files.createDirectories(cache.folder("b"));
        Files.write(cache.folder("b").resolve(ModelFolder.CARD), features().json());
        assertThat(cache.names()).containsExactly("b");
        assertThatThrownBy(() -> cache.find("raft")).hasMessageContaining("which holds b ");
        assertThatThrownBy(() -> cache.find("..")).hasMessageContaining("not a valid model name");
    }

    @Test
    void modelsInTheEarlierPlaceAreFoundUntilTheCacheHasTheirName() throws IOException {
        ModelCache cache = new ModelCache(folder.resolve("cache"), folder.resolve("earlier"));
        for (Path model : List.of(folder.resolve("earlier/b"), cache.folder("b"))) {
            Files.createDirectories(model);
            Files.write(model.resolve(ModelFolder.CARD), features().json());
            Files.writeString(model.resolve("model.pt"), "abc");
            assertThat(cache.names()).containsExactly("b");
            assertThat(cache.find("b").path()).isEqualTo(model);
            assertThat(cache.folder("b")).isEqualTo(folder.resolve("cache/b"));
        }
    }

    /** A file of version 1, as NumPy writes it. */
    private static byte[] npy(long[] shape, float[] values) {
        StringBuilder axes = new StringBuilder();
        for (long axis : shape) {
            axes.append(axis).append(", ");
        }
        String header = "{'descr': '<f4', 'fortran_order': False, 'shape': ("
                + (shape.length == 1 ? axes.toString().strip() : axes.toString().replaceAll(", $", "")) + "), }";
        byte[] magic = {(byte) 0x93, 'N', 'U', 'M', 'P', 'Y'};
        int prefix = magic.length + 4;
        int padded = (prefix + header.length() + 1 + 64 - 1) / 64 * 64;
        ByteBuffer buffer =
                ByteBuffer.allocate(padded + values.length * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        buffer.put(magic).put((byte) 1).put((byte) 0).putShort((short) (padded - prefix));
        buffer.put((header + " ".repeat(padded - prefix - header.length() - 1) + "\n")
                .getBytes(StandardCharsets.ISO_8859_1));
        buffer.asFloatBuffer().put(values);
        return buffer.array();
    }

    @Test
    void arraysSurviveTheirFiles() throws IOException {
        Path file = folder.resolve("a.npy");
        for (long[] shape : new long[][] {{6}, {2, 3}, {1, 2, 3}, {}}) {
            float[] values = shape.length == 0 ? new float[] {4} : new float[] {1, -2.5f, 3, Float.NaN, 0, 1e-30f};
            Files.write(file, npy(shape, values));
            Tensor read = NpyArray.read(file);
            assertThat(read.shape()).isEqualTo(shape);
            assertThat(read.values()).isEqualTo(values);
        }
        write("b.npy", "not an array at all");
        assertThatThrownBy(() -> NpyArray.read(folder.resolve("b.npy")))
                .hasMessageContaining("b.npy: not an .npy file");
        String npy = new String(npy(new long[] {1}, new float[1]), StandardCharsets.ISO_8859_1);
        for (String shape : List.of("(99999999999999999999,)", "(1 1,)", "(2,)")) {
            Files.writeString(file, npy.replace("(1,)", shape), StandardCharsets.ISO_8859_1);
            assertThatThrownBy(() -> NpyArray.read(file))
                    .isInstanceOf(FlowCutException.class)
                    .hasMessageStartingWith(file + ": ");
        }
    }
}
