package io.flowcut.workflows.dataset;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.dataset.VideoOutcome.FailedVideo;
import io.flowcut.workflows.video.StepStats;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Result of labelling a dataset.
 *
 * @param outcomes outcome of every video, in the store
 * @param digest SHA-256 over annotations.json and segments.json, or over packed.json
 * @param failures the first 100 failed videos
 * @param stats sum over all videos, a step each
 * @param classes empty where tracks were not named
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record DatasetResult(
        ArtifactRef outcomes,
        String digest,
        int videos,
        int failedVideos,
        long frames,
        long masks,
        long tracks,
        long segments,
        List<FailedVideo> failures,
        List<StepStats> stats,
        List<String> warnings,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<ClassCounts> classes) {
    public DatasetResult {
        failures = List.copyOf(failures);
        stats = List.copyOf(stats);
        warnings = List.copyOf(warnings);
        classes = classes == null ? Optional.empty() : classes;
    }

    public DatasetResult after(StepStats step) {
        List<StepStats> all = Stream.concat(stats.stream(), Stream.of(step)).toList();
        return with(outcomes, digest, all, classes);
    }

    /** These counts for labels that were written again. */
    public DatasetResult with(ArtifactRef all, String labels, List<StepStats> steps, Optional<ClassCounts> named) {
        return new DatasetResult(
                all, labels, videos, failedVideos, frames, masks, tracks, segments, failures, steps, warnings, named);
    }
}
