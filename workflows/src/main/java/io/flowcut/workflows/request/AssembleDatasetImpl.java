package io.flowcut.workflows.request;

import io.flowcut.workflows.ActivityStubs;
import io.flowcut.workflows.Progress;
import io.flowcut.workflows.api.AssembleResult;
import io.flowcut.workflows.assembly.AssemblyRequest;
import io.flowcut.workflows.assembly.AssemblyResult;
import io.flowcut.workflows.assembly.AssemblyWorkflowImpl;

/** Understands the request, and puts the dataset together. */
public final class AssembleDatasetImpl implements RequestWorkflows.AssembleDataset {
    private final ActivityStubs<RequestActivities> activities = Requests.activities();
    private final AssemblyWorkflowImpl assembly = new AssemblyWorkflowImpl();

    @Override
    public AssembleResult assembleDataset(Object request) {
        return Requests.run(() -> {
            AssemblyRequest opened = activities.to("Check the request").openAssembly(request);
            AssemblyResult made = assembly.assembleDataset(opened);
            return new AssembleResult(
                    "done", opened.output(), made.digest(), made.train(), made.val(), made.dropped(), made.warnings());
        });
    }

    @Override
    public Progress progress() {
        return assembly.progress();
    }
}
