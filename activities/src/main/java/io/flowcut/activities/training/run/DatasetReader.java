package io.flowcut.activities.training.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.assembly.VideoEvidence;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.output.LabelFiles;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.training.TrainingData;
import java.io.IOException;
import java.io.InputStream;

/** Reads what a dataset says of itself: the files that {@code flowcut dataset assemble} writes. */
public record DatasetReader(LabelFiles files) {

    /** @throws FlowCutException of type BadInput when it is none, or has nothing to train on */
    public TrainingData read(String uri) {
        JsonNode description = json(uri, "dataset.json");
        JsonNode statistics = json(uri, "statistics.json");
        String digest = description.path("digest").asText();
        long segments = statistics.at("/train/segments").asLong();
        long validation = statistics.at("/val/segments").asLong();
        if (digest.isEmpty() || segments < 1) {
            throw FlowCutException.badInput(
                    uri, "no training dataset; expected the output of flowcut dataset assemble");
        }
        String name = description.path("name").asText("dataset");
        long windows = description.path("heldBackWindows").asLong();
        String validated = files.digest(uri, validation == 0 && windows > 0 ? VideoEvidence.FILE : "val.json");
        return new TrainingData(uri, digest, name, segments, validation == 0 ? windows : validation, validated);
    }

    /** The columns of a dataset as MLflow's column specification, a JSON array. */
    public String columns(String uri) {
        return json(uri, "dataset.json").path("schema").toString();
    }

    private JsonNode json(String uri, String name) {
        try (InputStream in = files.open(uri, name)) {
            return Json.COMPACT.readTree(in);
        } catch (IOException e) {
            throw FlowCutException.badInput(uri, name + " cannot be read: " + e.getMessage());
        }
    }
}
