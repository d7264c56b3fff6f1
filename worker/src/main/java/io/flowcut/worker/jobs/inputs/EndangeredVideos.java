package io.flowcut.worker.jobs.inputs;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.AnyFiles;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.collection.OutputSnapshot;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.jobs.ownership.JobOutput;
import io.flowcut.worker.output.Output;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the videos whose labels a job would remove from its output, so that a command can ask first. It writes nothing to the output. */
public final class EndangeredVideos {
    private EndangeredVideos() {}

    /** The ids of these videos, in the order of the output. */
    public static List<String> of(List<String> inputs, String out, FlowCutConfig config) {
        JobOutput output = new JobOutput(Output.root(out));
        try (AnyFiles files = new AnyFiles(config.storage().options(""))) {
            // As an input, the output folder stands for its own videos.
            if (!output.hasLabels(files) || inputs.stream().map(Output::root).anyMatch(output.place()::equals)) {
                return List.of();
            }
        }
        try (Storage storage = new Storage(Output.store(config.storage(), out))) {
            Map<String, String> given = new HashMap<>();
            new Preparation(storage, config, /* attributes= */ false, StepProgress.UNSHOWN, note -> {})
                    .resolve(
                            inputs,
                            config.pipeline(),
                            OutputSnapshot.knownVideos(storage.files(), storage.artifacts(), output.place()))
                    .videos()
                    .forEach(video -> given.put(video.videoId(), video.uri()));
            return new OutputSnapshot(storage.files(), storage.artifacts(), output.place())
                    .videos().stream()
                            .filter(video -> Optional.ofNullable(given.get(video.videoId()))
                                    .filter(uri -> video.isAt(uri, storage))
                                    .isEmpty())
                            .map(OutputSnapshot.Listed::videoId)
                            .toList();
        }
    }
}
