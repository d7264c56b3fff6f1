package io.flowcut.workflows.request;

import static io.flowcut.workflows.request.RequestWorkflows.REQUESTS;

import io.flowcut.workflows.Restarts;
import io.flowcut.workflows.api.AssembleResult;
import io.flowcut.workflows.assembly.Assembly;
import io.flowcut.workflows.assembly.AssemblyRequest;
import io.flowcut.workflows.assembly.AssemblyResult;
import io.flowcut.workflows.error.FailureCause;
import io.flowcut.workflows.request.RequestActivities.Assembled;
import io.temporal.failure.ActivityFailure;
import io.temporal.workflow.CancellationScope;
import io.temporal.workflow.Workflow;
import java.util.ArrayList;
import java.util.List;

/** Understands the request, and puts the dataset together. */
public final class AssembleDatasetImpl extends Assembly implements RequestWorkflows.AssembleDataset {

    @Override
    public AssembleResult assembleDataset(Object request) {
        return RequestWorkflows.run(() -> {
            long started = Workflow.currentTimeMillis();
            AssemblyRequest opened = REQUESTS.to("Check the request").openAssembly(request);
            AssemblyResult made = assembleOrBeginAgain(request, opened);
            List<String> warnings = new ArrayList<>(made.warnings());
            if (Workflow.getVersion("tracked", Workflow.DEFAULT_VERSION, 1) == 1) {
                try {
                    warnings.addAll(
                            REQUESTS.to("Record the MLflow run").trackAssembly(new Assembled(opened, made, started)));
                } catch (ActivityFailure e) {
                    CancellationScope.throwCanceled();
                    // The dataset is there; that MLflow was not told is no reason to fail.
                    warnings.add("tracking: " + FailureCause.of(e).message());
                }
            }
            return new AssembleResult(
                    "done",
                    opened.output(),
                    made.digest(),
                    made.train(),
                    made.val(),
                    made.dropped(),
                    warnings,
                    made.read());
        });
    }

    private AssemblyResult assembleOrBeginAgain(Object request, AssemblyRequest opened) {
        try {
            return assemble(opened);
        } catch (ActivityFailure e) {
            if (Restarts.mend(e)) {
                Restarts.beginAgain(e, request);
            }
            throw e;
        }
    }
}
