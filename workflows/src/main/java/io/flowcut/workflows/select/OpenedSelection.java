package io.flowcut.workflows.select;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.DetectorConfig;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.upgrade.Added;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A selection whose videos were found.
 *
 * @param output URI of the output folder
 * @param manifest the videos, as in the request of a labelling job
 * @param choice empty where the videos are only scanned, as for the sample of a self-training
 * @param startedMillis when it was opened, in milliseconds since 1970
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record OpenedSelection(
        String name,
        String output,
        ArtifactRef manifest,
        int videos,
        Optional<Choice> choice,
        boolean searchAttributes,
        long startedMillis) {

    /**
     * What is chosen from the scans.
     *
     * @param inputs the number of videos to choose from. They come first in the manifest, and the others are labelled footage to compare with
     * @param unlike URI of the output folder whose videos the clips are to differ from
     * @param footage the settings of the request, which the manifest has already applied to each video
     * @param replace whether files of the user may be overwritten
     * @param warnings about the inputs
     * @param model the clips in which it is probably wrong are preferred
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Choice(
            int inputs,
            int clips,
            double seconds,
            Optional<String> unlike,
            FootageConfig footage,
            boolean replace,
            List<String> warnings,
            @Added Optional<DetectorConfig> model) {
        public Choice {
            model = model == null ? Optional.empty() : model;
        }
    }

    /** The model whose errors are looked for, if there is one. */
    public Optional<DetectorConfig> model() {
        return choice.flatMap(Choice::model);
    }

    public OpenedSelection with(DetectorConfig model) {
        Choice changed = Settings.with(choice.orElseThrow(), Map.of("model", Optional.of(model)));
        return new OpenedSelection(
                name, output, manifest, videos, Optional.of(changed), searchAttributes, startedMillis);
    }
}
