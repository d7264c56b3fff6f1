package io.flowcut.worker.run;

import java.util.stream.Stream;

/** Kinds of jobs, by the types of their workflows: the one that commands start, and the one for other applications. */
public enum JobKind {
    LABELLING("DatasetWorkflow", "LabelVideos"),
    ASSEMBLING("AssemblyWorkflow", "AssembleDataset"),
    TRAINING("TrainingWorkflow", "TrainModel"),
    SELF_TRAINING("SelfTrain", "SelfTrain");

    final String command;
    final String request;

    JobKind(String command, String request) {
        this.command = command;
        this.request = request;
    }

    static JobKind of(String workflowType) {
        return Stream.of(values())
                .filter(kind -> workflowType.equals(kind.command) || workflowType.equals(kind.request))
                .findFirst()
                .orElse(ASSEMBLING);
    }
}
