package io.flowcut.worker.jobs.opening;

import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.worker.output.Output;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.dataset.DatasetRequest;
import java.util.List;

/**
 * The ways in which one labelling is named, each as the request that {@link WorkflowIds#dataset} makes an id of. An output folder remembers all of them, so the same
 * inputs and settings are the same labelling for a command and for an application.
 *
 * @param inputs as they were written
 * @param given the settings before a model of the registry was looked up, with absolute paths
 * @param byVideos the videos that were found, the settings that they are labelled with, and the output folder
 */
record LabellingIds(List<String> inputs, PipelineConfig given, DatasetRequest byVideos) {
    /** The first is the one by which workers of every release know an application's request. */
    List<DatasetRequest> all() {
        List<String> normalised =
                inputs.stream().map(input -> Output.root(input).toString()).toList();
        return List.of(byNames(inputs), byNames(normalised), byVideos);
    }

    private DatasetRequest byNames(List<String> names) {
        return byVideos.of(new ArtifactRef("", "", Sha256.of(String.join("\n", names)), 0), 0, given);
    }
}
