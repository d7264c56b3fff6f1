package io.flowcut.workflows.video;

import io.flowcut.workflows.ActivityStubs;
import io.flowcut.workflows.HistoryBudget;
import io.flowcut.workflows.WorkflowStatus;
import io.flowcut.workflows.config.ChunkConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Plan.Step;
import io.flowcut.workflows.video.VideoActivities.ChunkSearch;
import io.flowcut.workflows.video.VideoActivities.ChunksMissing;
import io.temporal.failure.TemporalFailure;
import io.temporal.workflow.Async;
import io.temporal.workflow.CancellationScope;
import io.temporal.workflow.Promise;
import io.temporal.workflow.Workflow;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes all chunks of a video through some of their steps. What is stored already is looked up for many chunks at a time, and
 * needs no accelerator. Each missing chunk is a coroutine that has one activity in work at most.
 */
final class ChunkPass {
    /** Chunks that are looked up at a time. */
    private static final int LOOKED_UP = 256;

    private final VideoInfo info;
    private final PipelineConfig config;
    private final ChunkConfig cut;
    private final List<Step> steps;
    private final ActivityStubs<VideoActivities> activities;
    private final WorkflowStatus status;
    private final ChunkProgress progress;
    private final int first;
    private final Set<Integer> missing = new HashSet<>();
    private List<StepStats> stored = List.of();
    private List<DeclaredStage> stages = List.of();
    private Optional<PipelineConfig> better = Optional.empty();
    private int lookedUpTo;
    private @Nullable TemporalFailure failure;
    private int inWork;

    /** @param cut how the video is cut for this pass */
    ChunkPass(
            VideoCheckpoint from,
            PipelineConfig config,
            ChunkConfig cut,
            List<Step> steps,
            ActivityStubs<VideoActivities> activities,
            WorkflowStatus status) {
        info = from.info();
        this.config = config;
        this.cut = cut;
        this.steps = steps;
        this.activities = activities;
        this.status = status;
        progress = new ChunkProgress(from, config, cut, steps);
        first = from.nextChunk();
        lookedUpTo = first;
    }

    /** Takes a chunk through the steps of a pass. */
    interface Work {
        /** @param done is told of each step */
        void run(ChunkRequest chunk, List<DeclaredStage> stages, Consumer<StepStats> done);
    }

    ChunkProgress progress() {
        return progress;
    }

    int chunks() {
        return cut.chunks(info.frames());
    }

    /** The settings of a method that suits the video better. It is asked before {@link #run}, and the same search serves both. */
    Optional<PipelineConfig> betterSettings() {
        if (first == 0 && steps.contains(Step.FLOW)) {
            lookUp(0);
        }
        return better;
    }

    /**
     * Works on the chunks that are missing. Those that were begun are always finished, or cancelled and waited for when one of them fails.
     *
     * @return the first chunk that was not begun, because the history is full; the number of chunks when all are done
     */
    int run(Work work) {
        List<Promise<Void>> coroutines = new ArrayList<>();
        int[] next = {first};
        CancellationScope scope = Workflow.newCancellationScope(() -> guard(() -> next[0] = start(work, coroutines)));
        scope.run();
        if (failure != null) {
            scope.cancel("a step of another chunk failed");
        }
        coroutines.forEach(Promise::get);
        CancellationScope.throwCanceled();
        if (failure != null) {
            throw failure;
        }
        return next[0];
    }

    /** Starts a coroutine for each chunk that needs work, and returns when all are through or one failed. */
    private int start(Work work, List<Promise<Void>> coroutines) {
        int chunk = first;
        while (chunk < chunks() && failure == null && (chunk == first || hasRoom())) {
            int next = chunk++;
            if (isMissing(next)) {
                inWork++;
                coroutines.add(Async.procedure(() -> guard(() -> {
                    work.run(new ChunkRequest(info, frames(next), config), stages, progress::note);
                    progress.passed(next);
                    status.show();
                    inWork--;
                })));
                Workflow.await(() -> failure != null || inWork < cut.parallelism());
            }
        }
        Workflow.await(() -> failure != null || inWork == 0);
        return chunk;
    }

    /** Whether the history has room for one more chunk, one more search for missing ones, and the matching. */
    private boolean hasRoom() {
        return HistoryBudget.allows(HistoryBudget.EVENTS_PER_ACTIVITY * (2 + HostRun.MOST_ACTIVITIES * (inWork + 1)));
    }

    /** The first failure ends the others, which then fail as cancelled. */
    private void guard(Runnable body) {
        try {
            body.run();
        } catch (TemporalFailure e) {
            if (failure == null) {
                failure = e;
            }
        }
    }

    private FrameRange frames(int chunk) {
        return FrameRange.ofChunk(chunk, cut.frames(), info.frames());
    }

    private boolean isMissing(int chunk) {
        if (chunk >= lookedUpTo) {
            lookUp(chunk);
        }
        if (missing.contains(chunk)) {
            return true;
        }
        for (StepStats step : stored) {
            progress.note(step.reusing(frames(chunk).size()));
        }
        progress.passed(chunk);
        status.show();
        return false;
    }

    private void lookUp(int chunk) {
        lookedUpTo = Math.min(chunks(), chunk + LOOKED_UP);
        status.awaitRunning();
        ChunksMissing found = activities
                .to("Look up which of the chunks " + chunk + " to " + (lookedUpTo - 1) + " are stored")
                .findMissing(new ChunkSearch(info, config, chunk, lookedUpTo, steps.contains(Step.CRF)));
        missing.addAll(found.chunks());
        better = found.better();
        Set<String> names = new HashSet<>();
        steps.forEach(step -> names.add(step.label()));
        if (steps.contains(Step.FLOW)) {
            names.add(Step.TOKENS.label());
            stages = found.stages();
            stages.forEach(stage -> names.add(stage.name()));
        }
        stored = found.steps().stream()
                .filter(step -> names.contains(step.step()))
                .toList();
    }
}
