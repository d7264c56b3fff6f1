package io.flowcut.workflows.request;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The stages of a self-training that are child workflows, in their order. */
public enum SelfTrainStage {
    LABEL("LabelVideos", "labels"),
    ASSEMBLE("AssembleDataset", "dataset"),
    TRAIN("TrainModel", "training"),
    PREDICT("LabelVideos", "predicted");

    /** The folder of the labels of the mirrored copies. They belong to the first stage, and have a workflow of their own. */
    public static final String COPY = "mirrored";

    /** What ends the id of the workflow that scans the videos for a sample. It writes only to the store. */
    public static final String SCAN = "scan";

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

    /** The names of all folders of stages, which also end the ids of their workflows. */
    public static List<String> folders() {
        return Stream.concat(Stream.of(values()).map(SelfTrainStage::folder), Stream.of(COPY, SCAN))
                .toList();
    }

    /** The id of the workflow that labels the mirrored copies, given that of the self-training. */
    public static String copyId(String parent) {
        return parent + "/" + COPY;
    }

    /** The id of the workflow that scans the videos for a sample, given that of the self-training. */
    public static String scanId(String parent) {
        return parent + "/" + SCAN;
    }

    /** The id of its workflow, given that of the self-training. */
    public String workflowId(String parent) {
        return parent + "/" + folder;
    }
}
