package io.flowcut.workflows.api;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Videos to train a model on, and to label with it.
 *
 * @param inputs as in {@link LabelRequest}
 * @param output folder for the outputs of all stages, by an absolute path or a URI
 * @param settings those of labelling, assembly and training that differ from the defaults
 * @param name name of the labels, the dataset and the training; empty: that of the output folder
 * @param registerAs name in MLflow's registry that the model becomes a version of; empty: it is not registered
 * @param replace whether the outputs of another request in the output folder may be written over
 */
public record SelfTrainRequest(
        List<String> inputs,
        String output,
        Map<String, Object> settings,
        Optional<String> name,
        Optional<String> registerAs,
        boolean replace) {
    public SelfTrainRequest {
        inputs = Given.list(inputs, "inputs");
        output = Given.text(output, "output");
        settings = Given.settings(settings);
    }

    /** A request with the default settings. */
    public SelfTrainRequest(List<String> inputs, String output) {
        this(inputs, output, Map.of(), Optional.empty(), Optional.empty(), /* replace= */ false);
    }

    /** This request with other settings. */
    public SelfTrainRequest with(Map<String, Object> others) {
        return new SelfTrainRequest(inputs, output, others, name, registerAs, replace);
    }
}
