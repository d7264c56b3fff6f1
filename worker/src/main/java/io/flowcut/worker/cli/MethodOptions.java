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
                    "Label every object that a detector knows, moving or not: a pretrained one such as detr-resnet-50,"
                            + " a Python file or a folder with model.py, or a model that flowcut train wrote. --classes chooses among its"
                            + " classes, or gives it the words to look for. Detectors learn from human annotation.")
    private Optional<String> detector = Optional.empty();

    @Option(
            names = "--count",
            paramLabel = "N",
            description =
                    "N individuals stay in view, in each --region if there are several, and each gets one track. Without a model or a detector, the camera must be fixed.")
    private Optional<String> count = Optional.empty();

    @Option(
            names = "--prompts",
            paramLabel = "PATH",
            description =
                    "Turn the boxes, polygons, masks or points that you have, in all frames or in some, into mask tracks."
                            + " Reads MOTChallenge text, YOLO, COCO, YouTube-VIS, CVAT XML, LabelMe, Pascal VOC, ImageJ ROIs and label images (PNG, TIFF), also"
                            + " in a zip.")
    private Optional<String> prompts = Optional.empty();

    @Option(
            names = "--learn-from",
            paramLabel = "PATH",
            description =
                    "Learn a model of your scene from one or a few labelled frames, in minutes, and label all videos with it."
                            + " Takes what --prompts takes, or an output folder with corrections.")
    private Optional<String> learnFrom = Optional.empty();

    @Option(
            names = "--first-frame",
            paramLabel = "0|1",
            description = "Whether the prompts count frames from 0 or from 1, if their files do not say.")
    private Optional<String> firstFrame = Optional.empty();

    @Option(
            names = "--prompts-size",
            paramLabel = "WxH",
            description = "The image size that the prompts were drawn at, if it is not that of the video.")
    private Optional<String> promptsSize = Optional.empty();

    @Option(
            names = "--prompts-format",
            paramLabel = "WORDS",
            description =
                    "The variant of the format, such as pose or classes-from-0. If the files are ambiguous, FlowCut says"
                            + " which word to give.")
    private Optional<String> promptsFormat = Optional.empty();

    @Option(
            names = "--prompts-step",
            paramLabel = "FRAMES",
            description =
                    "The prompts number sampled frames: one of every FRAMES frames of the video, such as 30 or 29.97.")
    private Optional<String> promptsStep = Optional.empty();

    @Option(
            names = {"--add-missing", "--partial"},
            description = "The labels leave objects out: find these too, and do not learn them as background.")
    private boolean addMissing;

    @Option(
            names = "--classes",
            paramLabel = "LIST",
            description =
                    "Name each track, and leave out those that are none of these classes: person,car,dog, or a file such"
                            + " as classes.txt or data.yaml.")
    private Optional<String> classes = Optional.empty();

    @Option(
            names = "--examples",
            paramLabel = "DIR",
            description =
                    "Name tracks by example, with no download: a folder of CLASS/*.jpg, or an output folder in which people named some tracks.")
    private Optional<String> examples = Optional.empty();

    @Option(
            names = "--clusters",
            paramLabel = "N",
            description = "Group the tracks into N clusters by their appearance, for a person to name.")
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
            throw FlowCutException.config("--learn-from takes the place of --prompts; give one of them");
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
            return name.equals(ModelDescription.GRAPH) || (name.endsWith(".py") && Files.exists(path));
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
