package io.flowcut.activities.training.rounds;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.output.LabelRun;
import io.flowcut.activities.training.input.AssembledDataset;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.LabelledFrames;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The frames of a dataset's videos that the user had labelled. A dataset does not say it, but the label outputs that it names do. */
final class LabelledRanges {
    /** The key in dataset.json that names the label outputs. */
    static final String LABELS = "labels";

    private final List<String> outputs;
    private final Map<String, List<LabelledFrames>> byDigest = new HashMap<>();

    LabelledRanges(AssembledDataset dataset, FileSystem files) {
        outputs = outputs(dataset);
        outputs.stream()
                .filter(LabelRun::mayBeIn)
                .map(Location::of)
                .filter(place ->
                        files.stat(place).filter(FileSystem.Entry::folder).isPresent())
                .flatMap(folder -> LabelRun.find(files, folder).stream())
                .flatMap(run -> run.videos().stream())
                .forEach(video -> byDigest.computeIfAbsent(video.digest(), none -> new ArrayList<>())
                        .add(video.coverage().frames()));
    }

    private static List<String> outputs(AssembledDataset dataset) {
        try {
            JsonNode description =
                    Json.COMPACT.readTree(dataset.file("dataset.json").toFile());
            return description.path(LABELS).valueStream().map(JsonNode::asText).toList();
        } catch (IOException e) {
            throw FlowCutException.storage(dataset.toString(), "dataset.json cannot be read: " + e.getMessage(), e);
        }
    }

    /** The URIs of the label outputs. */
    List<String> outputs() {
        return outputs;
    }

    /** The ranges of a video; empty where no label output has it any more. */
    Optional<List<LabelledFrames>> of(DatasetVideo video) {
        return Optional.ofNullable(byDigest.get(video.digest()));
    }
}
