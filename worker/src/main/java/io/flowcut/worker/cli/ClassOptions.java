package io.flowcut.worker.cli;

import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** How tracks get their classes; short forms of the settings {@code classes.*}. */
public final class ClassOptions {
    /** Said wherever classes suggest that the labels are complete. */
    static final String NOT_EVERY_INSTANCE =
            "objects that FlowCut did not find, such as those that stand still, count as background in these labels; label with --detector to get every instance of a class";

    @Option(
            names = "--classes",
            paramLabel = "LIST",
            description =
                    "Name each track, and leave out those that are none of these classes: person,car,dog, or a file such"
                            + " as classes.txt or data.yaml.")
    private Optional<String> names = Optional.empty();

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

    /** The settings that the options stand for. */
    List<String> settings() {
        List<String> settings = new ArrayList<>();
        names.ifPresent(list -> settings.add("classes.names=" + notBlank(list, "--classes")));
        examples.ifPresent(folder -> settings.add("classes.examples=" + notBlank(folder, "--examples")));
        clusters.ifPresent(count -> settings.add("classes.clusters=" + count));
        return settings;
    }

    /** Whether a run names its tracks by a list of classes, but does not look for every instance of these. */
    static boolean suggestCompleteLabels(PipelineConfig config) {
        return config.classes().byText()
                && !config.detector().named()
                && !config.prompts().given();
    }

    /** An empty setting would turn a feature off without a word. */
    static String notBlank(String value, String option) {
        if (value.isBlank()) {
            throw new FlowCutException(ErrorType.CONFIG, option + ": the value is empty");
        }
        return value;
    }
}
