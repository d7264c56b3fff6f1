package io.flowcut.workflows.dataset;

import io.flowcut.workflows.Memos;
import io.temporal.workflow.Workflow;

/** Labels a dataset whose manifest is in the store already. */
public final class DatasetWorkflowImpl extends Labelling<DatasetResult> implements DatasetWorkflow {
    @Override
    public DatasetResult labelDataset(DatasetRequest request) {
        return run(request);
    }

    @Override
    protected void continueAsNew(DatasetRequest rest) {
        Workflow.newContinueAsNewStub(DatasetWorkflow.class, Memos.carriedOver())
                .labelDataset(rest);
    }

    @Override
    protected DatasetResult finish(DatasetResult labelled) {
        return labelled;
    }
}
