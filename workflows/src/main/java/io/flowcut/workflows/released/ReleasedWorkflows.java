package io.flowcut.workflows.released;

import java.util.List;
import java.util.Map;

/** Lists the workflows of this package for the workers that register them, and for the commands that meet their jobs. */
public final class ReleasedWorkflows {
    public static final List<Class<?>> IMPLEMENTATIONS =
            List.of(DatasetWorkflowImpl.class, AssemblyWorkflowImpl.class, TrainingWorkflowImpl.class);

    /** For the type of each released workflow, the type of the public workflow that has taken its place. */
    public static final Map<String, String> SUCCESSORS = Map.of(
            "DatasetWorkflow", "LabelVideos",
            "AssemblyWorkflow", "AssembleDataset",
            "TrainingWorkflow", "TrainModel");

    private ReleasedWorkflows() {}
}
