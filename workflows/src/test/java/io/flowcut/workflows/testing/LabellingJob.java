package io.flowcut.workflows.testing;

import io.flowcut.workflows.api.LabelResult;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.dataset.LabellingControls;
import io.temporal.workflow.WorkflowInterface;
import io.temporal.workflow.WorkflowMethod;

/** The workflow {@code LabelVideos} with the request that {@link FakeRequests} opens. */
@WorkflowInterface
public interface LabellingJob extends LabellingControls {
    @WorkflowMethod(name = "LabelVideos")
    LabelResult label(DatasetRequest request);
}
