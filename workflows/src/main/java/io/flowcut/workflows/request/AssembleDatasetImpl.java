package io.flowcut.workflows.request;

import static io.flowcut.workflows.request.RequestWorkflows.REQUESTS;

import io.flowcut.workflows.ActivityStubs;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.Progress;
import io.flowcut.workflows.Restarts;
import io.flowcut.workflows.StagedWorkflow;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.api.AssembleResult;
import io.flowcut.workflows.assembly.AssemblyActivities;
import io.flowcut.workflows.assembly.AssemblyActivities.SegmentSelection;
import io.flowcut.workflows.assembly.AssemblyActivities.SelectRequest;
import io.flowcut.workflows.assembly.AssemblyActivities.WriteRequest;
import io.flowcut.workflows.assembly.AssemblyRequest;
import io.flowcut.workflows.assembly.AssemblyResult;
import io.flowcut.workflows.error.FailureCause;
import io.flowcut.workflows.request.RequestActivities.Assembled;
import io.temporal.failure.ActivityFailure;
import io.temporal.workflow.Async;
import io.temporal.workflow.CancellationScope;
import io.temporal.workflow.Promise;
import io.temporal.workflow.Workflow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Opens the request, selects the segments of each label output, a few outputs at a time, and writes them as one dataset. */
public final class AssembleDatasetImpl extends StagedWorkflow implements RequestWorkflows.AssembleDataset {
    /** Label outputs that are read at a time. */
    private static final int PARALLEL_OUTPUTS = 4;

    private String title = "Assembling a training dataset";
    private int selected;
    private int total;

    @Override
    public AssembleResult assembleDataset(Object request) {
        return RequestWorkflows.run(() -> {
            long started = Workflow.currentTimeMillis();
            AssemblyRequest opened = REQUESTS.to("Check the request").openAssembly(request);
            AssemblyResult made = assembleOrBeginAgain(request, opened);
            List<String> warnings = new ArrayList<>(made.warnings());
            try {
                warnings.addAll(
                        REQUESTS.to("Record the MLflow run").trackAssembly(new Assembled(opened, made, started)));
            } catch (ActivityFailure e) {
                CancellationScope.throwCanceled();
                // The dataset is there; that MLflow was not told is no reason to fail.
                warnings.add("tracking: " + FailureCause.of(e).message());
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
            if (Restarts.canFix(e)) {
                Restarts.beginAgain(e, request);
            }
            throw e;
        }
    }

    private AssemblyResult assemble(AssemblyRequest request) {
        title = "Assembling the training dataset " + Markdown.code(request.name());
        begin(Optional.of(request.name()), false);
        ActivityStubs<AssemblyActivities> activities =
                ActivityStubs.on(TaskQueues.CPU, AssemblyActivities.class, /* heartbeatSeconds= */ 600);
        // One more for the writing.
        total = request.labels().size() + 1;
        stage("select");
        List<Promise<SegmentSelection>> inWork = new ArrayList<>();
        for (String labels : request.labels()) {
            int started = inWork.size();
            Workflow.await(() -> started - selected < PARALLEL_OUTPUTS || failed(inWork));
            if (failed(inWork)) {
                break;
            }
            String summary = "Select the segments of " + Markdown.code(labels);
            SelectRequest select = new SelectRequest(labels, request.config());
            Promise<SegmentSelection> selecting = Async.function(activities.to(summary)::selectSegments, select);
            inWork.add(selecting.thenApply(selection -> {
                selected++;
                show();
                return selection;
            }));
        }
        List<SegmentSelection> selections = inWork.stream().map(Promise::get).toList();
        stage("write");
        AssemblyResult result = activities
                .to("Split and write the dataset")
                .writeDataset(new WriteRequest(request.name(), selections, request.config(), request.output()));
        selected++;
        end("done");
        return result;
    }

    private static boolean failed(List<Promise<SegmentSelection>> selections) {
        return selections.stream().anyMatch(selection -> selection.isCompleted() && selection.getFailure() != null);
    }

    @Override
    protected Details details() {
        return new Details(title, selected, total, "step", List.of());
    }

    @Override
    public Progress progress() {
        return progress(selected, total, selected, 0, 0);
    }
}
