package io.flowcut.workflows.request;

import static io.flowcut.workflows.request.RequestWorkflows.REQUESTS;

import io.flowcut.workflows.Progress;
import io.flowcut.workflows.api.AssembleResult;
import io.flowcut.workflows.assembly.AssemblyRequest;
import io.flowcut.workflows.assembly.AssemblyResult;
import io.flowcut.workflows.assembly.AssemblyWorkflowImpl;
import io.flowcut.workflows.error.FailureCause;
import io.flowcut.workflows.request.RequestActivities.Assembled;
import io.temporal.failure.ActivityFailure;
import io.temporal.workflow.CancellationScope;
import io.temporal.workflow.Workflow;
import java.util.ArrayList;
import java.util.List;

/** Understands the request, and puts the dataset together. */
public final class AssembleDatasetImpl implements RequestWorkflows.AssembleDataset {
    private final AssemblyWorkflowImpl assembly = new AssemblyWorkflowImpl();

    @Override
    public AssembleResult assembleDataset(Object request) {
        return RequestWorkflows.run(() -> {
            long started = Workflow.currentTimeMillis();
            AssemblyRequest opened = REQUESTS.to("Check the request").openAssembly(request);
            AssemblyResult made = assembly.assembleDataset(opened);
            List<String> warnings = new ArrayList<>(made.warnings());
            if (Workflow.getVersion("tracked", Workflow.DEFAULT_VERSION, 1) == 1) {
                warnings.addAll(track(new Assembled(opened, made, started)));
            }
            return new AssembleResult(
                    "done", opened.output(), made.digest(), made.train(), made.val(), made.dropped(), warnings);
        });
    }

    /** The dataset is there; that MLflow was not told is no reason to fail. */
    private List<String> track(Assembled dataset) {
        try {
            return REQUESTS.to("Record the MLflow run").trackAssembly(dataset);
        } catch (ActivityFailure e) {
            CancellationScope.throwCanceled();
            return List.of("tracking: " + FailureCause.of(e).message());
        }
    }

    @Override
    public Progress progress() {
        return assembly.progress();
    }
}
