package io.flowcut.workflows.api;

import io.flowcut.workflows.upgrade.Added;
import java.util.Map;
import java.util.Optional;

/**
 * A model to train.
 *
 * @param dataset folder of a training dataset, by an absolute path or a URI
 * @param output folder for the model, by an absolute path or a URI
 * @param settings those that differ from the defaults, such as {@code training.steps}
 * @param name name of the training; empty: that of the output folder
 * @param registerAs name in MLflow's registry that the model becomes a version of; empty: it is not registered
 * @param replace whether the model of another request, or other files in the output folder, may be written over
 */
public record TrainRequest(
        String dataset,
        String output,
        Map<String, Object> settings,
        Optional<String> name,
        Optional<String> registerAs,
        @Added boolean replace) {
    public TrainRequest {
        dataset = Given.text(dataset, "dataset");
        output = Given.text(output, "output");
        settings = Given.settings(settings);
    }

    /** A request that replaces nothing but the model of the same request. */
    public TrainRequest(
            String dataset,
            String output,
            Map<String, Object> settings,
            Optional<String> name,
            Optional<String> registerAs) {
        this(dataset, output, settings, name, registerAs, /* replace= */ false);
    }

    /** A request with the default settings. */
    public TrainRequest(String dataset, String output) {
        this(dataset, output, Map.of(), Optional.empty(), Optional.empty());
    }

    /** This request with other settings. */
    public TrainRequest with(Map<String, Object> others) {
        return new TrainRequest(dataset, output, others, name, registerAs, replace);
    }
}
