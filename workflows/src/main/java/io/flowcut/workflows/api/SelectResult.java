package io.flowcut.workflows.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.dataset.VideoOutcome.FailedVideo;
import java.util.List;

/**
 * A finished selection.
 *
 * @param state {@code done}, or {@code doneWithSkippedVideos}
 * @param failures the first 100 skipped videos
 * @param clips URI of clips.csv, which {@link LabelRequest} takes as an input
 * @param report URI of the HTML report
 * @param table URI of the Parquet table of the scan
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record SelectResult(
        String state,
        Counts counts,
        List<FailedVideo> failures,
        List<String> warnings,
        String clips,
        String report,
        String table) {

    public SelectResult {
        failures = List.copyOf(failures);
        warnings = List.copyOf(warnings);
    }

    /**
     * @param videos those that were scanned
     * @param seconds the length of these videos
     * @param emptySeconds how much of that shows no moving object
     * @param clips those that were chosen
     * @param clipSeconds their length
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Counts(
            int videos, int skippedVideos, double seconds, double emptySeconds, int clips, double clipSeconds) {}
}
