package io.flowcut.workflows.video;

import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.HistoryBudget;
import io.flowcut.workflows.Progress;
import io.flowcut.workflows.StagedWorkflow;
import io.flowcut.workflows.config.ChunkConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RequestedMethod.Step;
import io.flowcut.workflows.error.FailureCause;
import io.flowcut.workflows.upgrade.PlanVersion;
import io.flowcut.workflows.video.VideoActivities.ChunkSearch;
import io.flowcut.workflows.video.VideoActivities.ChunksMissing;
import io.flowcut.workflows.video.VideoPlan.Scope;
import io.flowcut.workflows.video.VideoPlan.Stage;
import io.temporal.failure.TemporalFailure;
import io.temporal.workflow.Async;
import io.temporal.workflow.CancellationScope;
import io.temporal.workflow.Promise;
import io.temporal.workflow.Workflow;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes all chunks of a video through some of their steps. What is stored already is looked up for many chunks at a time, and
 * needs no accelerator. Each missing chunk is a coroutine that has one activity in work at most.
 */
final class ChunkPass {
    /** Chunks that are looked up at a time. */
    private static final int LOOKED_UP = 256;

    private final StagedWorkflow workflow;
    private final VideoInfo info;
    private final PipelineConfig config;
    private final ChunkConfig cut;
    private final VideoPlan plan;
    private final Scope scope;
    private final Function<ChunkSearch, ChunksMissing> search;
    private final Optional<IntSupplier> share;
    private final int first;
    private final Set<Integer> missing = new HashSet<>();
    private final Map<String, StepStats> stats = new LinkedHashMap<>();
    private final List<Promise<Void>> coroutines = new ArrayList<>();
    private List<StepStats> stored = List.of();
    private @Nullable TemporalFailure failure;
    private int next;
    private int lookedUpTo;
    private int inWork;
    private long framesPassed;

    /** Progress counts the chunks of the settings, however this pass cuts the video. */
    private long chunksPassed;

    /**
     * @param view the frames that the chunks are of
     * @param cut how they are cut for this pass
     * @param scope that of the stages which it runs; all chunks have passed the stages before these
     * @param share how many chunks may be in work now, where the job follows the workers
     */
    ChunkPass(
            StagedWorkflow workflow,
            VideoCheckpoint from,
            VideoInfo view,
            ChunkConfig cut,
            Scope scope,
            Function<ChunkSearch, ChunksMissing> search,
            Optional<IntSupplier> share) {
        this.workflow = workflow;
        this.share = share;
        this.cut = cut;
        this.scope = scope;
        this.search = search;
        info = view;
        config = from.config();
        plan = from.plan();
        first = from.nextChunk();
        next = first;
        lookedUpTo = first;
        from.stats().forEach(this::note);
        countPassed(0, first);
    }

    /** Takes a chunk through the steps of a pass. */
    interface Work {
        /** @param done is told of each step */
        void run(ChunkRequest chunk, Consumer<StepStats> done);
    }

    int chunks() {
        return cut.chunks(info.frames());
    }

    /**
     * Works on the chunks that are missing. Those that were begun are always finished, or cancelled and waited for when one of them fails.
     *
     * @return the first chunk that was not begun, because the history is full; the number of chunks when all are done
     */
    int run(Work work) {
        CancellationScope all = Workflow.newCancellationScope(() -> guard(() -> start(work)));
        all.run();
        // What older workers are computing may be reused, and a newer one refuses its step at once.
        if (failure != null && !FailureCause.of(failure).type().equals(PlanVersion.OUTDATED)) {
            all.cancel("a step of another chunk failed");
        }
        coroutines.forEach(Promise::get);
        CancellationScope.throwCanceled();
        if (failure != null) {
            throw failure;
        }
        return next;
    }

    /** Starts a coroutine for each chunk that needs work, and returns when all are through or one failed. */
    private void start(Work work) {
        while (next < chunks() && failure == null && (next == first || hasRoom())) {
            int chunk = next++;
            if (chunk >= lookedUpTo) {
                lookUp(chunk);
            }
            FrameRange frames = FrameRange.ofChunk(chunk, cut.frames(), info.frames());
            if (missing.contains(chunk)) {
                inWork++;
                coroutines.add(Async.procedure(() -> guard(() -> {
                    work.run(new ChunkRequest(info, frames, config), this::note);
                    countPassed(chunk, chunk + 1);
                    workflow.show();
                    inWork--;
                })));
                int most = mostInWork();
                Workflow.await(() -> failure != null || inWork < most);
            } else {
                stored.forEach(step -> note(step.reusing(frames.size())));
                countPassed(chunk, chunk + 1);
                workflow.show();
            }
        }
        Workflow.await(() -> failure != null || inWork == 0);
    }

    /** A share is never less than the setting, so a short video does not ask for it. */
    private int mostInWork() {
        boolean limits = inWork >= cut.parallelism() && next < chunks();
        return limits && share.isPresent() ? share.get().getAsInt() : cut.parallelism();
    }

    /** Whether the history has room for one more chunk, one more search for missing ones, and the matching. */
    private boolean hasRoom() {
        // Many chunks lie on many hosts, and do not all lose theirs. The same room for each would leave none for work.
        int each = share.isPresent() ? (int) activities(scope) + 1 : HostSteps.MOST_ACTIVITIES;
        return HistoryBudget.allows(HistoryBudget.EVENTS_PER_ACTIVITY * (2 + each * (inWork + 1)));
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

    private void lookUp(int chunk) {
        lookedUpTo = Math.min(chunks(), chunk + LOOKED_UP);
        ChunksMissing found = search.apply(
                new ChunkSearch(info, config, chunk, lookedUpTo, scope == Scope.WINDOW, scope == Scope.PART));
        missing.addAll(found.chunks());
        List<String> names = plan.stages(scope).stream().map(Stage::name).toList();
        stored = found.steps().stream()
                .filter(step -> names.contains(step.step()))
                .toList();
    }

    private void note(StepStats step) {
        stats.merge(step.step(), step, StepStats::plus);
    }

    /** What the steps did so far, those before this pass included. */
    List<StepStats> stats() {
        return List.copyOf(stats.values());
    }

    private void countPassed(int firstChunk, int endChunk) {
        int from = (int) Math.min((long) firstChunk * cut.frames(), info.frames());
        int to = (int) Math.min((long) endChunk * cut.frames(), info.frames());
        framesPassed += to - from;
        chunksPassed += config.chunk().chunks(to) - config.chunk().chunks(from);
    }

    /** How far the video is, in steps of chunks. A frame that has passed half of its steps counts a half. */
    Progress progress() {
        long steps = activities(scope);
        long all = activities(Scope.CHUNK) + activities(Scope.PART) + activities(Scope.WINDOW);
        long earlier = switch (scope) {
            case CHUNK -> 0;
            case PART -> activities(Scope.CHUNK);
            case WINDOW, VIDEO -> all - steps;
        };
        // To find the objects of the whole video takes about as long as a step of all chunks; to find its shots
        // alone does not, nor to sample it.
        int between = plan.stage(Step.OBJECTS)
                        .filter(stage -> !stage.proposers().isEmpty() && activities(Scope.CHUNK) > 0)
                        .isPresent()
                ? 1
                : 0;
        long stepFrames = (scope == Scope.CHUNK ? 0 : earlier + between) * info.frames() + steps * framesPassed;
        double frames = (double) stepFrames / (all + between);
        long chunks = config.chunk().chunks(info.frames());
        long done = earlier * chunks + steps * chunksPassed;
        Progress progress = workflow.progress(done, all * chunks, frames, (long) frames, info.frames());
        return progress.with(GpuUse.of(stats.values(), config));
    }

    /** How many a chunk has in a pass. Tokens are part of the activity of flow. */
    private long activities(Scope of) {
        return plan.stages(of).stream().filter(stage -> !stage.is(Step.TOKENS)).count();
    }
}
