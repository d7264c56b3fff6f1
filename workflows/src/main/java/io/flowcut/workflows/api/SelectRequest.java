package io.flowcut.workflows.api;

import io.flowcut.workflows.config.Settings;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Recordings to choose clips from.
 *
 * @param inputs as in {@link LabelRequest}
 * @param output folder for the list, the report and the table, by an absolute path or a URI
 * @param clips how many clips to choose; empty: {@value #DEFAULT_CLIPS}
 * @param seconds the length of a clip; empty: {@value #DEFAULT_SECONDS}
 * @param unlike the output folder of a labelling job, whose videos the clips are to differ from
 * @param settings the {@code footage} settings that differ from the defaults, such as {@code footage.region}. With {@code prediction.model}, the clips in
 *     which that model is probably wrong come first
 * @param name name of the MLflow run; empty: that of the output folder
 * @param replace whether the job may overwrite files that FlowCut did not write, or that were edited since
 */
public record SelectRequest(
        List<String> inputs,
        String output,
        Optional<Integer> clips,
        Optional<Double> seconds,
        Optional<String> unlike,
        Map<String, Object> settings,
        Optional<String> name,
        boolean replace) {
    public static final int DEFAULT_CLIPS = 100;
    public static final double DEFAULT_SECONDS = 3;

    private static final int MOST_CLIPS = 100_000;
    private static final int MOST_SECONDS = 600;

    public SelectRequest {
        inputs = Given.list(inputs, "inputs");
        output = Given.text(output, "output");
        settings = Given.settings(settings);
        if (clips.filter(count -> count < 1 || count > MOST_CLIPS).isPresent()) {
            throw Settings.invalid("clips", clips.get(), "a whole number from 1 to " + MOST_CLIPS);
        }
        if (seconds.filter(length -> !(length > 0 && length <= MOST_SECONDS)).isPresent()) {
            throw Settings.invalid("seconds", seconds.get(), "a number above 0, and at most " + MOST_SECONDS);
        }
    }

    /** A request with the defaults. */
    public SelectRequest(List<String> inputs, String output) {
        this(
                inputs,
                output,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Map.of(),
                Optional.empty(),
                /* replace= */ false);
    }

    /** This request for another number of clips, and another length. */
    public SelectRequest choosing(int count, double length) {
        return new SelectRequest(
                inputs, output, Optional.of(count), Optional.of(length), unlike, settings, name, replace);
    }
}
