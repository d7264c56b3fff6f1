package io.flowcut.worker.cli;

import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.models.store.PythonSource;
import io.flowcut.activities.models.store.TransformersConfig;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** How objects are found and named. */
final class MethodOptions {
    @Option(
            names = "--detector",
            paramLabel = "MODEL",
            description =
                    "Label every object that a detector recognises, whether or not it moves. MODEL is a pretrained detector"
                            + " such as detr-resnet-50, a .py, .onnx or .pt file, a folder with model.py, a model from flowcut train, or models:/NAME@ALIAS. Use"
                            + " --classes to filter its classes or to give it text prompts. Detectors are trained on human annotations.")
    private Optional<String> detector = Optional.empty();

    @Option(
            names = "--count",
            paramLabel = "N",
            description =
                    "Track exactly N individuals that stay in view (N in each --region, if there are several). Without a model"
                            + " or a detector, the camera must be fixed.")
    private Optional<String> count = Optional.empty();

    @Option(
            names = "--prompts",
            paramLabel = "PATH",
            description =
                    "Turn your boxes, polygons, masks or points into mask tracks. They may cover all frames or only some."
                            + " Reads MOTChallenge text, YOLO, COCO, YouTube-VIS, CVAT XML, LabelMe, Pascal VOC, ImageJ ROIs and label"
                            + " images (PNG, TIFF), also from a zip file.")
    private Optional<String> prompts = Optional.empty();

    @Option(
            names = "--learn-from",
            paramLabel = "PATH",
            description =
                    "Train a small model on one or a few frames that you labelled, and label all videos with it. Training"
                            + " takes minutes. Accepts the same formats as --prompts, or an output folder with corrections.")
    private Optional<String> learnFrom = Optional.empty();

    @Option(
            names = "--first-frame",
            paramLabel = "0|1",
            description = "The number of the first frame in the prompt files, if they do not specify it.")
    private Optional<String> firstFrame = Optional.empty();

    @Option(
            names = "--prompts-size",
            paramLabel = "WxH",
            description = "The image size that the prompts were drawn at, if it differs from the video size.")
    private Optional<String> promptsSize = Optional.empty();

    @Option(
            names = "--prompts-format",
            paramLabel = "WORDS",
            description =
                    "The variant of the prompt format, such as pose or classes-from-0. If the files are ambiguous, the error"
                            + " message lists the choices.")
    private Optional<String> promptsFormat = Optional.empty();

    @Option(
            names = "--prompts-step",
            paramLabel = "FRAMES",
            description =
                    "Use this if the prompts were drawn on sampled frames: the sampling interval in video frames, such as 30"
                            + " or 29.97.")
    private Optional<String> promptsStep = Optional.empty();

    @Option(
            names = {"--add-missing", "--partial"},
            description =
                    "Your labels are incomplete: find the remaining objects too, and do not train on them as background.")
    private boolean addMissing;

    @Option(
            names = "--classes",
            paramLabel = "LIST",
            description =
                    "Classify each track, and drop the tracks that match none of these classes. Give a list (person,car,dog)"
                            + " or a file such as classes.txt or data.yaml.")
    private Optional<String> classes = Optional.empty();

    @Option(
            names = "--examples",
            paramLabel = "DIR",
            description =
                    "Classify tracks by example, without downloading a model. Give a folder of CLASS/*.jpg, or an output"
                            + " folder in which you have classified some tracks.")
    private Optional<String> examples = Optional.empty();

    @Option(
            names = "--clusters",
            paramLabel = "N",
            description = "Group the tracks into N clusters by appearance, so that you can name each cluster.")
    private Optional<Integer> clusters = Optional.empty();

    /** The options that stand for settings, as assignments. */
    List<String> settings() {
        List<String> settings = new ArrayList<>();
        classes.ifPresent(list -> settings.add("classes.names=" + notBlank(list, "--classes")));
        examples.ifPresent(folder -> settings.add("classes.examples=" + notBlank(folder, "--examples")));
        clusters.ifPresent(count -> settings.add("classes.clusters=" + count));
        detector.ifPresent(model -> settings.add("detector.model=" + forAllWorkers(notBlank(model, "--detector"))));
        prompts.ifPresent(path -> settings.add("prompts.path=" + notBlank(path, "--prompts")));
        if (learnFrom.isPresent() && prompts.isPresent()) {
            throw FlowCutException.config("--learn-from cannot be combined with --prompts");
        }
        learnFrom.ifPresent(path ->
                settings.addAll(List.of("prompts.path=" + notBlank(path, "--learn-from"), "prompts.learn=true")));
        count.ifPresent(number -> settings.add("fixed.count=" + number));
        firstFrame.ifPresent(number -> settings.add("prompts.firstFrame=" + number));
        promptsSize.ifPresent(size -> settings.add("prompts.size=" + size));
        promptsFormat.ifPresent(words -> settings.add("prompts.format=" + words));
        promptsStep.ifPresent(step -> settings.add("prompts.step=" + step));
        if (addMissing) {
            settings.add("prompts.addMissing=true");
        }
        return settings;
    }

    /** A model's file or folder by a path that other workers understand as well. */
    static String forAllWorkers(String model) {
        boolean isPath = !model.contains(":") && (model.contains("/") || liesHere(model));
        return isPath ? Path.of(model).toAbsolutePath().normalize().toString() : model;
    }

    /** The folder of a checkpoint of transformers is no model itself, and flowcut models add gives its name to the one in the cache. */
    private static boolean liesHere(String name) {
        Path path = Path.of(name);
        if (!Files.isDirectory(path)) {
            return name.equals(ModelDescription.GRAPH) || (name.matches(".*\\.(py|onnx|pt)") && Files.exists(path));
        }
        return !TransformersConfig.isCheckpoint(path)
                || Stream.of(ModelFolder.CARD, ModelDescription.FILE, PythonSource.MAIN)
                        .anyMatch(file -> Files.exists(path.resolve(file)));
    }

    /** An empty setting would turn a feature off without a word. */
    static String notBlank(String value, String option) {
        if (value.isBlank()) {
            throw FlowCutException.config(option + ": the value is empty");
        }
        return value;
    }
}
