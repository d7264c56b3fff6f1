package io.flowcut.workflows.released;

import io.flowcut.workflows.Memos;
import io.flowcut.workflows.Restarts;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.dataset.Labelling;

/** Finishes the jobs that the commands of 0.5.0 and earlier have started. Today they start {@code LabelVideos}. */
public final class DatasetWorkflowImpl extends Labelling implements DatasetWorkflow {
    @Override
    public DatasetResult labelDataset(DatasetRequest request) {
        begin(request);
        return complete(() -> label(request), failure -> {
            if (stopAfter(failure)) {
                Restarts.beginAgain(failure, request.fromTheStart());
            }
        });
    }

    private DatasetResult label(DatasetRequest request) {
        labelNextVideos(request).ifPresent(Memos::continueAsNew);
        return assemble(request);
    }
}
