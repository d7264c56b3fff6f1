package io.flowcut.worker.output;

import io.flowcut.worker.experiments.JobRun;
import java.util.stream.Stream;

/** Kinds of jobs, by the types of their workflows. */
public enum JobKind {
    SELECTING("select", "SelectClips"),
    LABELLING(JobRun.LABELLING, "LabelVideos"),
    ASSEMBLING(JobRun.ASSEMBLING, "AssembleDataset"),
    TRAINING("train", "TrainModel"),
    SELF_TRAINING(JobRun.SELF_TRAINING, "SelfTrain");

    /** What its MLflow runs are called. */
    public final String verb;

    /** The public workflow, which commands and applications start. */
    public final String workflow;

    JobKind(String verb, String workflow) {
        this.verb = verb;
        this.workflow = workflow;
    }

    public static JobKind of(String workflowType) {

        return Stream.of(values())
                .filter(kind -> workflowType.equals(kind.workflow))
                .findFirst()
                .orElse(ASSEMBLING);
    }
}
