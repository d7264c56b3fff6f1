package io.flowcut.workflows.released;

import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.dataset.LabellingControls;
import io.temporal.workflow.WorkflowInterface;
import io.temporal.workflow.WorkflowMethod;

/** Labels every video of a manifest through a sliding window of VideoWorkflow children, then assembles the dataset. */
@WorkflowInterface
public interface DatasetWorkflow extends LabellingControls {
    @WorkflowMethod
    DatasetResult labelDataset(DatasetRequest request);
}
