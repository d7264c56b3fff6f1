package io.flowcut.worker.service;

import io.flowcut.workflows.Memos;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.request.SelfTrainStage;
import io.temporal.common.interceptors.WorkerInterceptorBase;
import io.temporal.common.interceptors.WorkflowInboundCallsInterceptor;
import io.temporal.common.interceptors.WorkflowInboundCallsInterceptorBase;
import io.temporal.workflow.Async;
import io.temporal.workflow.Workflow;
import io.temporal.workflow.WorkflowInfo;
import io.temporal.workflow.unsafe.WorkflowUnsafe;
import java.util.Set;

/**
 * Makes a job that was reset in Temporal begin again with its request. Its claim, its tracking and what it had staged may be gone since the point that it was reset to.
 * Opening the request brings the first two back, and the store has the steps that were finished.
 */
final class ResetJobs extends WorkerInterceptorBase {
    private static final Set<String> JOBS =
            Set.of("SelectClips", "LabelVideos", "AssembleDataset", "TrainModel", "SelfTrain");

    @Override
    public WorkflowInboundCallsInterceptor interceptWorkflow(WorkflowInboundCallsInterceptor next) {
        return new WorkflowInboundCallsInterceptorBase(next) {
            @Override
            public WorkflowOutput execute(WorkflowInput input) {
                if (isResetJob(Workflow.getInfo())) {
                    Object request = input.getArguments()[0];
                    Workflow.newDetachedCancellationScope(() -> Async.procedure(() -> beginAgain(request)))
                            .run();
                }
                return super.execute(input);
            }
        };
    }

    private static boolean isResetJob(WorkflowInfo info) {
        String original = info.getOriginalExecutionRunId();
        boolean stage = info.getParentWorkflowId().stream()
                .anyMatch(parent -> SelfTrainStage.folders().stream()
                        .anyMatch(folder -> info.getWorkflowId().equals(parent + "/" + folder)));
        return !original.isEmpty()
                && !original.equals(info.getRunId())
                && info.getTaskQueue().equals(TaskQueues.CPU)
                && JOBS.contains(info.getWorkflowType())
                && !stage;
    }

    /** The run ends with the first task that is not replayed, so no later task has to repeat this decision. */
    private static void beginAgain(Object request) {
        Workflow.await(() -> !WorkflowUnsafe.isReplaying());
        Memos.continueAsNew(request);
    }
}
