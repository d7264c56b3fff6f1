package io.flowcut.worker.cli;

import io.flowcut.workflows.config.PipelineConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** What is labelled, and what the dataset is called. */
final class VideoOptions {
    /** Said wherever classes suggest that the labels are complete. */
    static final String NOT_EVERY_INSTANCE =
            "objects that FlowCut did not find, such as those that stand still, count as background in these labels; label with --detector to get every instance of a class";

    static final String INPUTS =
            "A video file or TIFF stack, a folder of frames, a folder of either, or a list (text, CSV, JSON lines);"
                    + " each may be s3://bucket/key.";

    @Parameters(arity = "1..*", paramLabel = "INPUT", description = INPUTS)
    List<String> inputs;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "Dataset name; default: the name of the output folder.")
    Optional<String> name = Optional.empty();

    @Mixin
    private FootageOptions footage;

    @Mixin
    private MethodOptions method;

    @Option(
            names = "--layout",
            paramLabel = "LAYOUT",
            description =
                    "files (default): JSON and a PNG for each frame. packed: a few large Parquet files, for large jobs and S3.")
    private Optional<String> layout = Optional.empty();

    /** The options that stand for settings, as assignments. */
    List<String> settings() {
        List<String> settings = new ArrayList<>();
        layout.ifPresent(name -> settings.add("dataset.layout=" + MethodOptions.notBlank(name, "--layout")));
        settings.addAll(method.settings());
        settings.addAll(footage.settings());
        return settings;
    }

    /** Whether a run names its tracks by a list of classes, but does not look for every instance of these. */
    static boolean suggestCompleteLabels(PipelineConfig config) {
        return config.classes().byText()
                && !config.detector().named()
                && !config.prediction().named()
                && !config.prompts().given();
    }
}
