package io.flowcut.activities.testing;

import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ModelFolder;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The tiny networks of the golden data as a model cache: {@code vit}, {@code vit-onnx}, {@code raft}, {@code raft-onnx}. */
public final class TinyModels {
    /** Patch and dimension of the tiny transformer. */
    public static final int PATCH = 8;

    public static final int DIMENSION = 48;

    private static final double GOLDEN_TOLERANCE = 1e-4;

    private TinyModels() {}

    /** Makes the cache below a folder. */
    public static ModelCache create(Path root) {
        add(root, "vit", "vit", ModelFolder.Engine.PYTORCH, ModelCard.Kind.FEATURES);
        add(root, "vit-onnx", "vit", ModelFolder.Engine.ONNX_RUNTIME, ModelCard.Kind.FEATURES);
        add(root, "raft", "raft", ModelFolder.Engine.PYTORCH, ModelCard.Kind.FLOW);
        add(root, "raft-onnx", "raft", ModelFolder.Engine.ONNX_RUNTIME, ModelCard.Kind.FLOW);
        return new ModelCache(root);
    }

    /** Adds a tiny SAM with random weights to a cache, as {@code sam}. */
    public static void addSam(Path root) throws IOException {
        Path folder = Files.createDirectories(root.resolve("sam"));
        for (String file : List.of("config.json", "model.safetensors")) {
            try (InputStream in = TinyModels.class.getResourceAsStream("/pretrained/sam/" + file)) {
                Files.copy(in, folder.resolve(file));
            }
        }
        Files.writeString(
                folder.resolve(ModelFolder.CARD), """
{"schema": 1, "name": "sam", "kind": "outline", "architecture": "sam2_video", "source": "golden data", "licence": "CC0-1.0",
 "file": "model.safetensors", "sha256": "%s", "precision": "fp32", "mean": [0, 0, 0], "std": [1, 1, 1], "multiple": 1}
""".formatted(Sha256.of(folder.resolve("model.safetensors"))));
    }

    /** Copies the cases of the golden data beside the model. */
    private static List<ModelCard.GoldenPair> goldens(Path folder, String golden, boolean features) throws IOException {
        Path source = TestData.golden(golden);
        List<String> inputs = features ? List.of("image") : List.of("image1", "image2");
        List<ModelCard.GoldenPair> goldens = new ArrayList<>();
        Files.createDirectories(folder.resolve("golden"));
        for (int i = 0; Files.exists(source.resolve("case" + i + "_" + inputs.get(0) + ".npy")); i++) {
            String prefix = "case" + i + "_";
            List<String> names = new ArrayList<>(inputs);
            names.add(features ? "keys" : "flow");
            for (String name : names) {
                Files.copy(
                        source.resolve(prefix + name + ".npy"),
                        folder.resolve("golden").resolve(prefix + name + ".npy"));
            }
            List<String> files = names.stream()
                    .map(name -> "golden/" + prefix + name + ".npy")
                    .toList();
            goldens.add(new ModelCard.GoldenPair(
                    files.subList(0, inputs.size()), files.get(inputs.size()), GOLDEN_TOLERANCE));
        }
        return goldens;
    }

    private static void add(Path root, String name, String golden, ModelFolder.Engine engine, ModelCard.Kind kind) {
        Path source = TestData.golden(golden).resolve("model" + engine.suffix());
        Path folder = root.resolve(name);
        boolean features = kind == ModelCard.Kind.FEATURES;
        try {
            Files.createDirectories(folder);
            Files.copy(source, folder.resolve("model" + engine.suffix()));
            ModelCard.Input input = features
                    ? new ModelCard.Input(
                            ModelCard.Input.IMAGENET_MEAN, ModelCard.Input.IMAGENET_STD, 8, Optional.empty())
                    : new ModelCard.Input(ModelCard.Input.SYMMETRIC, ModelCard.Input.SYMMETRIC, 8, Optional.empty());
            ModelCard card = new ModelCard(
                    name,
                    kind,
                    new ModelCard.Origin(
                            "tiny-" + golden, "golden data", "CC0-1.0", Optional.empty(), OptionalLong.of(0), false),
                    "model" + engine.suffix(),
                    Optional.of(Sha256.of(source)),
                    ModelCard.Precision.FP32,
                    input,
                    features ? PATCH : 0,
                    features ? DIMENSION : 0,
                    0,
                    false,
                    goldens(folder, golden, features),
                    Optional.empty());
            Files.write(folder.resolve(ModelFolder.CARD), card.json());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
