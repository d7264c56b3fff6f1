package io.flowcut.worker.output;

import io.flowcut.worker.experiments.JobRun;
import java.util.stream.Stream;

/** Kinds of jobs, by the types of their workflows. */
public enum JobKind {
    LABELLING(JobRun.LABELLING, "LabelVideos", "DatasetWorkflow"),
    ASSEMBLING(JobRun.ASSEMBLING, "AssembleDataset", "AssemblyWorkflow"),
    TRAINING("train", "TrainModel", "TrainingWorkflow"),
    SELF_TRAINING(JobRun.SELF_TRAINING, "SelfTrain", "SelfTrain");

    /** What its MLflow runs are called. */
    public final String verb;

    /** The public workflow, which commands and applications start. */
    public final String workflow;

    /** The workflow that the commands of 0.5.0 and earlier started. */
    public final String released;

    JobKind(String verb, String workflow, String released) {
        this.verb = verb;
        this.workflow = workflow;
        this.released = released;
    }

    public static JobKind of(String workflowType) {
        return Stream.of(values())
                .filter(kind -> workflowType.equals(kind.workflow) || workflowType.equals(kind.released))
                .findFirst()
                .orElse(ASSEMBLING);
    }
}
