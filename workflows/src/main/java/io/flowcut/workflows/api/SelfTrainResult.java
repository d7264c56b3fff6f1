package io.flowcut.workflows.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.util.List;
import java.util.Optional;

/**
 * A finished self-training.
 *
 * @param state {@code done}, or {@code doneWithSkippedVideos}
 * @param labels the first labels
 * @param dataset what was assembled from them
 * @param training the model that was trained on that
 * @param predicted the labels of the model
 * @param comparison how these differ from the first labels
 * @param runUrl page of the parent run on the tracking server
 * @param warnings those of all stages
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record SelfTrainResult(
        String state,
        LabelResult labels,
        AssembleResult dataset,
        TrainResult training,
        LabelResult predicted,
        Comparison comparison,
        Optional<String> runUrl,
        List<String> warnings) {
    public SelfTrainResult {
        warnings = List.copyOf(warnings);
    }
}
