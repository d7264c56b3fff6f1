package io.flowcut.workflows.video;

import io.flowcut.workflows.ActivityStubs;
import io.flowcut.workflows.WorkflowStatus;
import io.flowcut.workflows.config.ChunkConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Plan.Step;
import io.flowcut.workflows.video.VideoActivities.ChunkSearch;
import io.flowcut.workflows.video.VideoActivities.ChunksMissing;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Takes all chunks of a video through some of their steps. What is stored already is looked up for many chunks at a time, and
 * needs no accelerator.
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

    /**
     * @param from where the pass begins
     * @param cut how the video is cut for this pass
     * @param steps the steps of this pass
     */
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
     * Works on the chunks that are missing.
     *
     * @return the first chunk that was not begun, because the history is full; the number of chunks when all are done
     */
    int run(Work work) {
        return new ChunkWindow(chunks(), cut.parallelism()).run(first, this::isMissing, chunk -> {
            work.run(new ChunkRequest(info, frames(chunk), config), stages, progress::note);
            progress.passed(chunk);
            status.show();
        });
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
