package io.flowcut.worker.run;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Kinds of jobs, by the types of their workflows: the one that commands start, and the one for other applications. */
enum JobKind {
    LABELLING("DatasetWorkflow", "LabelVideos"),
    ASSEMBLING("AssemblyWorkflow", "AssembleDataset"),
    TRAINING("TrainingWorkflow", "TrainModel"),
    SELF_TRAINING("SelfTrain", "SelfTrain");

    private final String command;
    private final String request;

    JobKind(String command, String request) {
        this.command = command;
        this.request = request;
    }

    static JobKind of(String workflowType) {
        return Arrays.stream(values())
                .filter(kind -> workflowType.equals(kind.command) || workflowType.equals(kind.request))
                .findFirst()
                .orElse(ASSEMBLING);
    }

    /** Whether a job of this kind was asked for by another application, which gets its result. */
    boolean requested(String workflowType) {
        return workflowType.equals(request);
    }

    static List<String> workflowTypes() {
        return Arrays.stream(values())
                .flatMap(kind -> Stream.of(kind.command, kind.request))
                .distinct()
                .toList();
    }
}
