package io.flowcut.workflows.video;

import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.config.ChunkConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Plan.Step;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** What is done of a video while a pass works on its chunks. */
final class ChunkProgress {
    private final VideoInfo info;
    private final PipelineConfig pipeline;
    private final ChunkConfig cut;
    private final int stepsOfAChunk;
    private final int stepsOfThePass;
    /** To find the objects of the whole video takes about as long as a step of all chunks; to find its shots alone does not. */
    private final int stepsOfAFrame;

    private final Map<String, StepStats> stats = new LinkedHashMap<>();
    private long stepsDone;
    private long stepFrames;

    /**
     * @param cut how the video is cut for this pass; steps are counted by the chunks of the settings all the same
     * @param pass the steps of this pass; all chunks have passed the ones before them
     */
    ChunkProgress(VideoCheckpoint from, PipelineConfig pipeline, ChunkConfig cut, List<Step> pass) {
        info = from.info();
        this.pipeline = pipeline;
        this.cut = cut;
        stepsOfAChunk = pipeline.plan().ofChunk().size();
        stepsOfThePass = pass.size();
        int between = pipeline.plan().proposesInWholeVideo() ? 1 : 0;
        stepsOfAFrame = stepsOfAChunk + between;
        int earlier = pipeline.plan().ofChunk().indexOf(pass.get(0));
        stepsDone = (long) earlier * chunks() + stepsOfThePass * chunksBefore(from.nextChunk());
        stepFrames = (earlier == 0 ? 0L : earlier + between) * info.frames()
                + (long) stepsOfThePass * framesBefore(from.nextChunk());
        from.stats().forEach(this::note);
    }

    private int chunks() {
        return pipeline.chunk().chunks(info.frames());
    }

    private long framesBefore(int chunk) {
        return Math.min((long) chunk * cut.frames(), info.frames());
    }

    private long chunksBefore(int chunk) {
        return pipeline.chunk().chunks((int) framesBefore(chunk));
    }

    /** Takes note of what a step did. */
    void note(StepStats step) {
        stats.merge(step.step(), step, StepStats::plus);
    }

    /** Takes note that a chunk has passed the steps of this pass. */
    void passed(int chunk) {
        stepsDone += stepsOfThePass * (chunksBefore(chunk + 1) - chunksBefore(chunk));
        stepFrames += stepsOfThePass * (framesBefore(chunk + 1) - framesBefore(chunk));
    }

    /** Finished steps of chunks, of {@link #allSteps}. */
    long stepsDone() {
        return stepsDone;
    }

    long allSteps() {
        return (long) stepsOfAChunk * chunks();
    }

    /** Frames that are done; one that has passed half of the steps counts a half. */
    double framesDone() {
        return (double) stepFrames / stepsOfAFrame;
    }

    /** What the steps did so far, those before this pass included. */
    List<StepStats> stats() {
        return List.copyOf(stats.values());
    }

    /** What all of it has taken of the GPU queue's workers so far. */
    GpuUse gpu() {
        return GpuUse.of(stats.values(), pipeline);
    }
}
