package io.flowcut.workflows;

import io.temporal.common.SearchAttributeKey;
import io.temporal.common.SearchAttributeUpdate;
import io.temporal.failure.TemporalFailure;
import io.temporal.workflow.CancellationScope;
import io.temporal.workflow.Workflow;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A workflow that passes through stages and can be paused. It holds new work back during a pause, computes its progress, writes the current
 * details for Temporal's UI, and keeps the search attributes up to date, which the service must know before a request may ask for them.
 */
public abstract class StagedWorkflow {
    public static final SearchAttributeKey<String> DATASET = SearchAttributeKey.forKeyword("FlowCutDataset");

    /** As {@link Progress#stage()}. */
    public static final SearchAttributeKey<String> STAGE = SearchAttributeKey.forKeyword("FlowCutStage");

    /** As {@link Progress#state()}. */
    public static final SearchAttributeKey<String> STATE = SearchAttributeKey.forKeyword("FlowCutState");

    private static final String RUNNING = "running";

    private String stage = "starting";
    private String state = RUNNING;
    private boolean searchAttributes;
    private boolean paused;
    private long pausedMillis;
    private long startedMillis = Workflow.currentTimeMillis();

    /**
     * What a workflow says of itself in Temporal's UI; all of it is Markdown.
     *
     * @param title what it works on
     * @param done units finished, of {@code total}; the time left follows from them
     * @param total 0 while not known
     * @param unit what is counted, in the singular
     */
    public record Details(String title, long done, long total, String unit, List<String> facts) {}

    /** Asked whenever the stage or the state changes, and by {@link #show}. */
    protected abstract Details details();

    /**
     * Begins a run; called first thing in the workflow method, whose cancellation is shown from then on.
     *
     * @param dataset name of the dataset, if any
     * @param attributes whether the service knows our search attributes
     */
    protected void begin(Optional<String> dataset, boolean attributes) {
        searchAttributes = attributes;
        if (attributes) {
            dataset.ifPresent(name -> Workflow.upsertTypedSearchAttributes(DATASET.valueSet(name)));
        }
        showState();
        CancellationScope.current().getCancellationRequest().thenApply(reason -> {
            state = "cancelling";
            showState();
            return reason;
        });
    }

    /**
     * Does the work of a run that has begun, and shows how it ended.
     *
     * @param cleanUp is given a failure or a cancellation before the workflow ends with it
     */
    protected <R> R complete(Supplier<R> work, Consumer<TemporalFailure> cleanUp) {
        try {
            R result = work.get();
            end("done");
            return result;
        } catch (TemporalFailure e) {
            cleanUp.accept(e);
            endAsFailed();
            throw e;
        }
    }

    /** Shows a failure. A cancelled workflow ends as cancelled instead, whichever of its activities or children said so first. */
    protected void endAsFailed() {
        CancellationScope.throwCanceled();
        end("failed");
    }

    /** Goes on with the clock of an earlier run of the same workflow. */
    public void resumeClock(long started) {
        startedMillis = started;
    }

    /** Workflow time of the start, moved on by the length of every pause, in milliseconds since 1970. */
    public long startedMillis() {
        return startedMillis;
    }

    public void stage(String name) {
        stage = name;
        upsert(STAGE.valueSet(name));
        show();
    }

    /** Shows a stage, and waits until its work may begin. */
    public void enter(String name) {
        stage(name);
        awaitRunning();
    }

    /** Ends in the given state, {@code done} or {@code failed}. */
    protected void end(String last) {
        state = last;
        showState();
    }

    public void pause() {
        if (!paused) {
            paused = true;
            pausedMillis = Workflow.currentTimeMillis();
            showState();
        }
    }

    public void resume() {
        if (paused) {
            paused = false;
            startedMillis += Workflow.currentTimeMillis() - pausedMillis;
            showState();
        }
    }

    public boolean paused() {
        return paused;
    }

    /**
     * Waits until the workflow is not paused; called before every activity.
     *
     * @throws io.temporal.failure.CanceledFailure when the scope is cancelled, before or meanwhile
     */
    public void awaitRunning() {
        CancellationScope.throwCanceled();
        if (paused) {
            Workflow.await(() -> !paused);
        }
    }

    /**
     * Progress at the time of the last workflow task.
     *
     * @param rated what the rate counts: frames or videos that are finished
     */
    public Progress progress(long done, long total, double rated, long frames, long totalFrames) {
        long now = paused ? pausedMillis : Workflow.currentTimeMillis();
        double seconds = Math.max(0, now - startedMillis) / 1000.0;
        double rate = seconds > 0 ? rated / seconds : 0;
        double eta = done > 0 && total > 0 ? seconds * (total - done) / done : -1;
        return new Progress(stage, state(), done, total, rate, eta, frames, totalFrames, GpuUse.NONE);
    }

    /** Brings the current details up to date. They add nothing to the history: the UI asks a worker for them. */
    public void show() {
        Details now = details();
        List<String> lines = new ArrayList<>();
        lines.add("State: " + state() + (state.equals("done") ? "" : ", in the stage " + stage));
        if (now.total() > 0) {
            lines.add("Progress: " + Markdown.share(now.done(), now.total(), now.unit()));
        }
        if (state.equals(RUNNING) && (now.total() == 0 || now.done() < now.total())) {
            double seconds = progress(now.done(), now.total(), 0, 0, 0).etaSeconds();
            // A workflow's clock stands still between its events, so the estimate says when it was made.
            Instant made = Instant.ofEpochMilli(Workflow.currentTimeMillis()).truncatedTo(ChronoUnit.SECONDS);
            String left = seconds < 0 ? "not known yet" : "about " + Markdown.duration(seconds) + ", as of " + made;
            lines.add("Time left: " + left);
        }
        lines.addAll(now.facts());
        Workflow.setCurrentDetails(now.title() + "\n\n- " + String.join("\n- ", lines));
    }

    private String state() {
        return paused && state.equals(RUNNING) ? "paused" : state;
    }

    private void showState() {
        upsert(STATE.valueSet(state()));
        show();
    }

    private void upsert(SearchAttributeUpdate<String> update) {
        if (searchAttributes) {
            Workflow.upsertTypedSearchAttributes(update);
        }
    }
}
