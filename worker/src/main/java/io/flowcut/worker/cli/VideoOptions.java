package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.AnyFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.worker.config.StorageConfig;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** What is labelled, and what the dataset is called. */
final class VideoOptions {
    /** Said wherever classes suggest that the labels are complete. */
    static final String NOT_EVERY_INSTANCE =
            "objects that FlowCut did not find, such as those that stand still, count as background in these labels; label with --detector to get every instance of a class";

    @Parameters(
            arity = "1..*",
            paramLabel = "INPUT",
            description =
                    "A video file or TIFF stack, a folder of frames, a folder of either, or a list (text, CSV, JSON lines);"
                            + " each may be s3://bucket/key.")
    List<String> inputs;

    @Option(names = "--name", paramLabel = "NAME", description = "Name of the dataset; default: that of the folder.")
    Optional<String> name = Optional.empty();

    @Option(
            names = "--start",
            paramLabel = "TIME",
            description = "Label from here on: seconds (90), a time (1:30) or a frame number (2250f).")
    private Optional<String> start = Optional.empty();

    @Option(names = "--end", paramLabel = "TIME", description = "Label up to here.")
    private Optional<String> end = Optional.empty();

    @Option(
            names = "--fps",
            paramLabel = "RATE",
            description = "Label only this many frames a second: 10, 29.97 or 30000/1001.")
    private Optional<String> fps = Optional.empty();

    @Option(
            names = "--region",
            paramLabel = "AREA",
            description =
                    "Look only here: X,Y,WIDTH,HEIGHT in pixels, percent or fractions, or a mask image (white = inside). Repeatable.")
    private List<String> region = new ArrayList<>();

    @Option(
            names = "--arena",
            paramLabel = "FILE",
            description = "Look only in the regions of this arena.yaml, which you draw with flowcut review --serve.")
    Optional<String> arena = Optional.empty();

    @Option(
            names = "--ignore",
            paramLabel = "AREA",
            description = "Ignore this area, written like --region. Repeatable.")
    private List<String> ignore = new ArrayList<>();

    @Option(
            names = "--channel",
            paramLabel = "N",
            description = "The channel of a TIFF stack or a folder to label, from 1.")
    private Optional<String> channel = Optional.empty();

    @Option(
            names = "--slice",
            paramLabel = "N",
            description = "The slice (depth) of a TIFF stack or a folder to label, from 1.")
    private Optional<String> slice = Optional.empty();

    @Option(
            names = "--detector",
            paramLabel = "MODEL",
            description =
                    "Label every object that a detector knows, moving or not: a pretrained one such as detr-resnet-50, or"
                            + " a model that flowcut train wrote. --classes chooses among its classes. Detectors learn from human"
                            + " annotation.")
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

    @Option(
            names = "--layout",
            paramLabel = "LAYOUT",
            description =
                    "files (default): JSON and a PNG for each frame. packed: a few large Parquet files, for large jobs and S3.")
    private Optional<String> layout = Optional.empty();

    /** The options that stand for settings, as assignments. */
    List<String> settings() {
        List<String> settings = new ArrayList<>();
        layout.ifPresent(name -> settings.add("dataset.layout=" + notBlank(name, "--layout")));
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
        start.ifPresent(time -> settings.add("footage.start=" + time));
        end.ifPresent(time -> settings.add("footage.end=" + time));
        fps.ifPresent(rate -> settings.add("footage.fps=" + rate));
        channel.ifPresent(number -> settings.add("footage.channel=" + number));
        slice.ifPresent(number -> settings.add("footage.slice=" + number));
        if (arena.filter(file -> !FootageConfig.isArenaFile(file)).isPresent()) {
            throw FlowCutException.config("--arena: " + arena.get() + " is no .yaml file; expected an arena.yaml");
        }
        if (arena.isPresent() && !region.isEmpty()) {
            throw FlowCutException.config("--arena takes the place of --region; give one of them");
        }
        arena.ifPresent(file -> settings.add("footage.region=" + file));
        if (!region.isEmpty()) {
            settings.add("footage.region=" + String.join(";", region));
        }
        if (!ignore.isEmpty()) {
            settings.add("footage.ignore=" + String.join(";", ignore));
        }
        return settings;
    }

    /** A model's folder by a path that other workers understand as well. */
    static String forAllWorkers(String model) {
        boolean folder = !model.contains(":")
                && (model.contains("/") || Files.isDirectory(Path.of(model)) || model.equals(ModelDescription.GRAPH));
        return folder ? Path.of(model).toAbsolutePath().normalize().toString() : model;
    }

    /** Whether a run names its tracks by a list of classes, but does not look for every instance of these. */
    static boolean suggestCompleteLabels(PipelineConfig config) {
        return config.classes().byText()
                && !config.detector().named()
                && !config.prediction().named()
                && !config.prompts().given();
    }

    /** An empty setting would turn a feature off without a word. */
    private static String notBlank(String value, String option) {
        if (value.isBlank()) {
            throw FlowCutException.config(option + ": the value is empty");
        }
        return value;
    }

    /** Gives an output a copy of the arena for its review and its tables, but not in place of what a person has drawn there. */
    void keepArena(Location output, StorageConfig storage, Consumer<String> notes) {
        if (arena.isEmpty()) {
            return;
        }
        Location given = Location.of(arena.get());
        Location own = output.resolve(OutputNames.ARENA);
        try (AnyFiles files = new AnyFiles(storage.options(""))) {
            Optional<byte[]> earlier = files.read(own);
            if (earlier.isEmpty()) {
                files.copy(given, own);
            } else if (!Arrays.equals(earlier.get(), files.read(given).orElse(null))) {
                notes.accept(own + " differs from " + given + ", and is kept; export takes it unless you give --arena");
            }
        }
    }
}
