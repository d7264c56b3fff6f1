package io.flowcut.workflows.api;

import io.flowcut.workflows.upgrade.Added;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Labels to make a training dataset of.
 *
 * @param labels output folders of labelling runs, by absolute paths or URIs
 * @param output folder for the dataset, by an absolute path or a URI
 * @param settings those that differ from the defaults, such as {@code assembly.minScore}
 * @param name name of the dataset; empty: that of the output folder
 * @param replace whether a dataset of other labels, or other files in the output folder, may be written over
 */
public record AssembleRequest(
        List<String> labels,
        String output,
        Map<String, Object> settings,
        Optional<String> name,
        @Added boolean replace) {
    public AssembleRequest {
        labels = Given.list(labels, "labels");
        output = Given.text(output, "output");
        settings = Given.settings(settings);
    }

    /** A request that replaces nothing but a dataset of the same labels. */
    public AssembleRequest(List<String> labels, String output, Map<String, Object> settings, Optional<String> name) {
        this(labels, output, settings, name, /* replace= */ false);
    }

    /** A request with the default settings. */
    public AssembleRequest(List<String> labels, String output) {
        this(labels, output, Map.of(), Optional.empty());
    }

    /** This request with other settings. */
    public AssembleRequest with(Map<String, Object> others) {
        return new AssembleRequest(labels, output, others, name, replace);
    }
}
