package io.flowcut.workflows.request;

import io.flowcut.workflows.ActivityStubs;
import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.Memos;
import io.flowcut.workflows.Progress;
import io.flowcut.workflows.Restarts;
import io.flowcut.workflows.StagedWorkflow;
import io.flowcut.workflows.api.SelectResult;
import io.flowcut.workflows.dataset.FailureReport;
import io.flowcut.workflows.select.OpenedSelection;
import io.flowcut.workflows.select.ScanState;
import io.flowcut.workflows.select.ScanWindow;
import io.flowcut.workflows.select.SelectionOverview;
import io.temporal.failure.TemporalFailure;
import io.temporal.workflow.Workflow;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Opens the request, scans its videos on all workers, and chooses the clips. It continues as new whenever the scan has filled its history. */
public final class SelectClipsImpl extends StagedWorkflow implements RequestWorkflows.SelectClips {
    private final ActivityStubs<SelectActivities> activities = RequestWorkflows.activities(SelectActivities.class);
    private String title = "Selecting clips";
    private int videos;
    private Optional<ScanWindow> scan = Optional.empty();

    @Override
    public @Nullable SelectResult selectClips(
            Object request, @Nullable OpenedSelection given, @Nullable ScanState earlier) {
        return RequestWorkflows.run(() -> {
                    OpenedSelection opened = given != null
                            ? given
                            : activities
                                    .to("Check the request and find its videos")
                                    .openSelection(request);
                    title = "Selecting clips for " + Markdown.code(opened.name());
                    begin(Optional.of(opened.name()), opened.searchAttributes());
                    return complete(
                            () -> select(request, opened, earlier),
                            failure -> beginAgainIfLost(failure, request, opened));
                })
                .orElse(null);
    }

    /** The weights that a model in Python reads from outside its folder may have been replaced. */
    private static OpenedSelection withCurrentWeights(OpenedSelection opened) {
        return opened.model()
                .filter(model -> model.python()
                        .filter(python -> python.weights().isEmpty())
                        .isPresent())
                .map(model -> opened.with(ScanWindow.onGpu()
                        .to("Check the model")
                        .checkModelOfScan(model, Workflow.getInfo().getRunId())))
                .orElse(opened);
    }

    private Optional<SelectResult> select(Object request, OpenedSelection given, @Nullable ScanState earlier) {
        OpenedSelection opened = earlier == null ? withCurrentWeights(given) : given;
        videos = opened.videos();
        enter("scan");
        ScanState before = earlier != null ? earlier : ScanWindow.begin(opened.manifest());
        resumeClock(before.startedMillis());
        scan = Optional.of(new ScanWindow(this, opened, before));
        ScanState scanned = scan.get().run();
        if (!scan.get().isComplete()) {
            Memos.continueAsNew(request, opened, scanned);
        }
        if (opened.choice().isEmpty()) {
            return Optional.empty();
        }
        enter("choose");
        return Optional.of(
                activities.to("Choose the clips, and write the report").chooseClips(opened, scanned.recorded()));
    }

    /** The scan of a self-training fails instead, since that job begins again as a whole. */
    private void beginAgainIfLost(TemporalFailure failure, Object request, OpenedSelection opened) {
        if (opened.choice().isPresent() && Restarts.canFix(failure)) {
            awaitRunning();
            Restarts.beginAgain(failure, request);
        }
    }

    @Override
    protected Details details() {
        Progress now = progress();
        int failed = failures().count();
        List<String> facts = failed == 0 ? List.of() : List.of("Failed: " + Markdown.count(failed, "video"));
        return new Details(title, now.done(), now.total(), "part", facts);
    }

    @Override
    public Progress progress() {
        long done = scan.map(ScanWindow::partsDone).orElse(0L);
        long total = scan.map(ScanWindow::partsExpected).orElse(0L);
        long scanned = scan.map(ScanWindow::partsScanned).orElse(0L);
        // Parts that the store had took no time, so they say nothing of the time left.
        Progress timed = progress(scanned, scanned + total - done, (double) scanned, 0, 0);
        return new Progress(
                timed.stage(),
                timed.state(),
                done,
                total,
                timed.ratePerSecond(),
                timed.etaSeconds(),
                0,
                0,
                GpuUse.NONE);
    }

    @Override
    public SelectionOverview overview() {
        return new SelectionOverview(
                progress(), scan.map(ScanWindow::videosDone).orElse(0), videos, failures());
    }

    @Override
    public FailureReport failures() {
        return scan.map(ScanWindow::failures).orElse(new FailureReport(0, List.of()));
    }
}
