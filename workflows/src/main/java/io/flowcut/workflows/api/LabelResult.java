package io.flowcut.workflows.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.dataset.VideoOutcome.FailedVideo;
import java.util.List;

/**
 * Labels that are in their place; the words are those of run.json.
 *
 * @param state {@code done}, or {@code doneWithSkippedVideos}
 * @param failures the first 100 skipped videos
 * @param annotations URI of annotations.json, or of packed.json in the packed layout
 * @param run URI of run.json
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record LabelResult(
        String state,
        Counts counts,
        List<FailedVideo> failures,
        List<String> warnings,
        String annotations,
        String run) {
    public LabelResult {
        failures = List.copyOf(failures);
        warnings = List.copyOf(warnings);
    }

    /** How much there is of everything, over all labelled videos. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Counts(int videos, int skippedVideos, long frames, long masks, long tracks, long segments) {}
}
