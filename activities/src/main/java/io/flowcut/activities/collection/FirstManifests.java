package io.flowcut.activities.collection;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.google.common.collect.Streams;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.output.LabelFiles;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.OutputManifest;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoResult;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/**
 * Recognises the manifest of labels that FlowCut 0.1.0 wrote, which has no digest. It compares the metrics of every video, since the times that steps
 * took are hardly ever the same in two runs.
 *
 * @param name that of the dataset, as run.json has it
 */
record FirstManifests(FileSystem files, ArtifactStore store, Location output, String name) {
    private record Summary(List<Metrics> videos) {}

    private record Metrics(String videoId, String digest, int masks, int tracks, int segments, List<Step> steps) {
        static Metrics of(VideoResult video) {
            return new Metrics(
                    video.videoId(),
                    video.info().digest(),
                    video.maskCount(),
                    video.trackCount(),
                    video.segmentCount(),
                    video.stats().stream().map(step -> new Step(step.seconds())).toList());
        }
    }

    private record Step(double seconds) {}

    boolean wroteTheLabels(OutputManifest manifest) {
        if (!manifest.name().equals(name)) {
            return false;
        }
        try {
            return Streams.stream(new Outcomes(store).labelled(manifest.corrected()))
                    .map(Metrics::of)
                    .toList()
                    .equals(recorded());
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.LOST_ARTIFACT);
            // Labels that nothing is left of cannot be gone on with, whatever folder they were written to.
            return false;
        }
    }

    private List<Metrics> recorded() {
        try (InputStream in = new LabelFiles(files).open(output.toString(), OutputNames.SUMMARY)) {
            Summary summary = Json.COMPACT
                    .readerFor(Summary.class)
                    .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .readValue(in);
            return summary.videos();
        } catch (IOException e) {
            throw FlowCutException.badInput(
                    output, "run.json is not that of flowcut label: " + FlowCutException.oneLine(e.getMessage()));
        }
    }
}
