package io.flowcut.workflows.request;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.api.LabelResult;
import io.flowcut.workflows.assembly.AssemblyRequest;
import io.flowcut.workflows.assembly.AssemblyResult;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.training.TrainingRequest;
import io.flowcut.workflows.upgrade.Added;
import io.temporal.activity.ActivityInterface;
import java.util.List;
import java.util.Set;

/** Turns requests as users write them into those that name everything, and brings labels to their place. */
@ActivityInterface
public interface RequestActivities {
    /** The types of the activities that read the requests of the public workflows. */
    Set<String> OPENINGS = Set.of("OpenSelection", "OpenLabels", "OpenAssembly", "OpenTraining", "OpenSelfTraining");

    /**
     * A labelling request that was understood.
     *
     * @param request writes to a staging folder in the output folder
     * @param output URI of the output folder
     * @param job id by which the output folder is known as that of this request, whatever videos it finds each time
     * @param startedMillis when it was opened, in milliseconds since 1970
     * @param untracked whether MLflow is not told of it, as of a preview
     * @param aliases further ids of the same labelling, since commands and requests name it differently
     * @param guarded whether its commit must keep every video of the output, since the job was not told to replace labels
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record OpenedLabels(
            DatasetRequest request,
            String output,
            String job,
            long startedMillis,
            @Added boolean untracked,
            @Added List<String> aliases,
            @Added boolean guarded) {
        public OpenedLabels {
            aliases = aliases == null ? List.of() : List.copyOf(aliases);
        }

        /** These labels with other videos left to do. */
        OpenedLabels with(DatasetRequest rest) {
            return new OpenedLabels(rest, output, job, startedMillis, untracked, aliases, guarded);
        }
    }

    /** Labels that are finished in their staging folder. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record StagedLabels(OpenedLabels opened, DatasetResult result) {}

    /** A dataset that is finished, and when it was begun, in milliseconds since 1970. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Assembled(AssemblyRequest request, AssemblyResult result, long startedMillis) {}

    /** Reads a {@link io.flowcut.workflows.api.LabelRequest}, and finds its videos. */
    OpenedLabels openLabels(Object request);

    /** Writes the list of videos, the prompts and the classes to the store again. They get the references that they had, unless the inputs have changed. */
    void restoreInputs(Object request, OpenedLabels opened);

    /** Moves labels from the staging folder to their place, and writes run.json and the report beside them. */
    LabelResult publishLabels(StagedLabels labels);

    /** Removes the staging folder of labels that will not be finished. */
    void discardLabels(OpenedLabels opened);

    /** Reads an {@link io.flowcut.workflows.api.AssembleRequest}. */
    AssemblyRequest openAssembly(Object request);

    /** Records the MLflow run of a dataset, and returns warnings; it does not fail when the server is away. */
    List<String> trackAssembly(Assembled dataset);

    /** Reads a {@link io.flowcut.workflows.api.TrainRequest}. */
    TrainingRequest openTraining(Object request);
}
