package io.flowcut.workflows.api;

import io.flowcut.workflows.upgrade.Added;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Videos to label.
 *
 * @param inputs what {@code flowcut label} takes: folders of frames, video files, folders of such, or manifests, by absolute
 *     paths or URIs that all workers can read
 * @param output folder for the labels, by an absolute path or a URI
 * @param settings those that differ from the defaults, such as {@code matching.minTrackFrames}
 * @param name name of the dataset; empty: that of the output folder
 * @param replace whether the job may remove labels, and write over the labels of another request or other files in the output folder
 * @param append whether the videos are added to those of the output folder, whichever request has labelled these
 */
public record LabelRequest(
        List<String> inputs,
        String output,
        Map<String, Object> settings,
        Optional<String> name,
        boolean replace,
        @Added boolean append) {
    public LabelRequest {
        inputs = Given.list(inputs, "inputs");
        output = Given.text(output, "output");
        settings = Given.settings(settings);
    }

    /** A request whose output holds its videos alone. */
    public LabelRequest(
            List<String> inputs, String output, Map<String, Object> settings, Optional<String> name, boolean replace) {
        this(inputs, output, settings, name, replace, /* append= */ false);
    }

    /** A request with the default settings. */
    public LabelRequest(List<String> inputs, String output) {
        this(inputs, output, Map.of(), Optional.empty(), /* replace= */ false);
    }

    /** This request with other settings. */
    public LabelRequest with(Map<String, Object> others) {
        return new LabelRequest(inputs, output, others, name, replace, append);
    }

    /** This request, with the videos added to those of the output folder. */
    public LabelRequest appending() {
        return new LabelRequest(inputs, output, settings, name, replace, /* append= */ true);
    }
}
