package io.flowcut.activities.models.python;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.io.Resources;
import io.flowcut.activities.models.store.TransformersConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/**
 * A model.py that ships with FlowCut, and runs the checkpoints of a known library.
 *
 * @param file among the resources, in python/adapters
 * @param packages what pip has to install for it
 * @param minScore the score from which a detection of such a model is probably right
 */
public record Adapter(String file, String packages, double minScore) {
    private static final String TRANSFORMERS = "transformers torch torchvision pillow scipy timm";

    /** Reads {@link #ULTRALYTICS_WEIGHTS}, or else the model that {@link #ULTRALYTICS_ARCHITECTURE} names. It also trains. */
    public static final Adapter ULTRALYTICS = new Adapter("ultralytics_yolo.py", "ultralytics onnx", 0.4);

    public static final String ULTRALYTICS_WEIGHTS = "weights.pt";

    public static final String ULTRALYTICS_ARCHITECTURE = "architecture.txt";

    /** The files that transformers reads beside config.json and the weights. None of them is code. */
    public static final List<String> PROCESSOR_FILES = List.of(
            TransformersConfig.PREPROCESSOR,
            TransformersConfig.PROCESSOR,
            "video_preprocessor_config.json",
            "tokenizer.json",
            "tokenizer_config.json",
            "special_tokens_map.json",
            "added_tokens.json",
            "vocab.json",
            "vocab.txt",
            "merges.txt");

    /** Enough of a pickle to hold the class of its first object. */
    private static final int PICKLE_START = 1 << 16;

    /** The adapter for a config.json of transformers, if there is one. */
    public static Optional<Adapter> of(JsonNode config) {
        boolean detects = config.at("/architectures/0").asText().endsWith("ForObjectDetection");
        return switch (TransformersConfig.type(config)) {
            case "owlv2", "owlvit" -> ofTransformers("owl.py", 0.2);
            case "grounding-dino", "mm-grounding-dino" -> ofTransformers("grounding_dino.py", 0.35);
            case "mask2former" -> ofTransformers("mask2former.py", 0.5);
            case "sam3" -> ofTransformers("sam3.py", 0.5);
            case "sam3_video" -> ofTransformers("sam3_video.py", 0.5);
            // It takes words, but in another way than the others.
            case "omdet-turbo" -> Optional.empty();
            // Their scores come from a softmax, and are far higher than those of a sigmoid.
            case "detr", "yolos", "table-transformer" ->
                ofTransformers("transformers_detection.py", 0.97).filter(any -> detects);
            default -> ofTransformers("transformers_detection.py", 0.5).filter(any -> detects);
        };
    }

    private static Optional<Adapter> ofTransformers(String file, double minScore) {
        return Optional.of(new Adapter(file, TRANSFORMERS, minScore));
    }

    /** Whether a .pt file is a checkpoint of Ultralytics, and not TorchScript. Nothing in it is run to find that out. */
    public static boolean isOfUltralytics(Path file) throws IOException {
        try (ZipFile archive = new ZipFile(file.toFile())) {
            Optional<? extends ZipEntry> pickle = archive.stream()
                    .filter(entry -> entry.getName().endsWith("/data.pkl"))
                    .findFirst();
            if (pickle.isEmpty()) {
                return false;
            }
            byte[] start = archive.getInputStream(pickle.get()).readNBytes(PICKLE_START);
            // A pickle names a class after the opcode c, and TorchScript puts __torch__ before each name.
            return new String(start, StandardCharsets.ISO_8859_1).contains("cultralytics.nn.");
        } catch (ZipException e) {
            // The engine says later what is wrong with it.
            return false;
        }
    }

    public byte[] code() throws IOException {
        return Resources.toByteArray(Resources.getResource(Adapter.class, "/python/adapters/" + file));
    }
}
