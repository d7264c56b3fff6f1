package io.flowcut.workflows.dataset;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.upgrade.Added;
import java.util.Optional;

/**
 * A dataset to label.
 *
 * @param name name of the dataset, for search attributes and reports
 * @param manifest JSON lines, one {@code VideoSource} a line
 * @param videos number of lines
 * @param output URI of the folder that receives annotations.json, segments.json and masks/
 * @param searchAttributes whether the service knows our search attributes
 * @param resumeFrom state of an earlier run of the same workflow; empty at first
 * @param promptsPath {@code prompts.path} as an absolute path, for run.json; the job's id has it as it was given
 * @param duplicateRows the rows of its lists that repeat an earlier one, for run.json
 * @param leftOut what lies below its inputs and is in no video, for run.json; empty where that is nothing
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record DatasetRequest(
        String name,
        ArtifactRef manifest,
        int videos,
        PipelineConfig config,
        String output,
        boolean searchAttributes,
        Optional<DatasetCheckpoint> resumeFrom,
        @Added String promptsPath,
        @Added int duplicateRows,
        @Added Optional<ArtifactRef> leftOut) {
    public DatasetRequest {
        promptsPath = promptsPath == null ? "" : promptsPath;
        leftOut = leftOut == null ? Optional.empty() : leftOut;
        if (videos < 0) {
            throw new IllegalArgumentException("videos must not be negative: " + videos);
        }
    }

    /** This request under another name, or for another folder. */
    public DatasetRequest to(String otherName, String otherOutput) {
        return new DatasetRequest(
                otherName,
                manifest,
                videos,
                config,
                otherOutput,
                searchAttributes,
                resumeFrom,
                promptsPath,
                duplicateRows,
                leftOut);
    }

    /** This request for other videos or settings. */
    public DatasetRequest of(ArtifactRef otherManifest, int count, PipelineConfig settings) {
        return new DatasetRequest(
                name,
                otherManifest,
                count,
                settings,
                output,
                searchAttributes,
                resumeFrom,
                promptsPath,
                duplicateRows,
                leftOut);
    }

    /** This request without what earlier runs have done. */
    public DatasetRequest fromTheStart() {
        return new DatasetRequest(
                name,
                manifest,
                videos,
                config,
                output,
                searchAttributes,
                Optional.empty(),
                promptsPath,
                duplicateRows,
                leftOut);
    }

    public DatasetRequest resumingFrom(DatasetCheckpoint state) {
        return new DatasetRequest(
                name,
                manifest,
                videos,
                config,
                output,
                searchAttributes,
                Optional.of(state),
                promptsPath,
                duplicateRows,
                leftOut);
    }
}
