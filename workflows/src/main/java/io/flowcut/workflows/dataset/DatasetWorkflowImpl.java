package io.flowcut.workflows.dataset;

import io.flowcut.workflows.Memos;

/** Labels a dataset whose manifest is in the store already. */
public final class DatasetWorkflowImpl extends Labelling implements DatasetWorkflow {
    @Override
    public DatasetResult labelDataset(DatasetRequest request) {
        return run(request, Memos::continueAsNew, labelled -> labelled);
    }
}
