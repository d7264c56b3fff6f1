package io.flowcut.workflows.request;

import java.util.Locale;

/** The stages of a self-training that are child workflows, in their order. */
public enum SelfTrainStage {
    LABEL("LabelVideos", "labels"),
    ASSEMBLE("AssembleDataset", "dataset"),
    TRAIN("TrainModel", "training"),
    PREDICT("LabelVideos", "predicted");

    private final String workflowType;
    private final String folder;

    SelfTrainStage(String workflowType, String folder) {
        this.workflowType = workflowType;
        this.folder = folder;
    }

    String workflowType() {
        return workflowType;
    }

    /** The name of its folder in the output folder. */
    public String folder() {
        return folder;
    }

    /** What the query for progress calls it. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The id of its workflow, given that of the self-training. */
    public String workflowId(String parent) {
        return parent + "/" + folder;
    }
}
