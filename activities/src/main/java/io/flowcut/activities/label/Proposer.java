package io.flowcut.activities.label;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Plan;
import io.flowcut.workflows.config.Plan.Step;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.ModelUse;
import io.flowcut.workflows.video.StepStats;
import java.util.BitSet;
import java.util.List;
import java.util.Map;

/**
 * A way to find objects, with the settings of one run. Its last step stores the objects of each frame ({@code ProposalCodec}, or {@code KeyFrameCodec}) under
 * its {@link #key}. Masks, tracking and naming read them there, and know the proposer by its {@link #traits} and {@link #classes} alone.
 */
public interface Proposer {
    Plan.Traits traits();

    /** The classes that its objects may have; empty if it does not name them. */
    default List<String> classes(ArtifactStore store) {
        return List.of();
    }

    /** What outputs say has named its objects. */
    default String name() {
        return PipelineConfig.MODEL;
    }

    /** What else of a chunk is kept in the store, so that a run with other settings finds it. */
    default List<StepKey> kept(ChunkKeys keys, FrameRange chunk) {
        return List.of();
    }

    /** The models that the statistics of its steps name. */
    default Map<Step, List<ModelUse>> models() {
        return Map.of();
    }

    /** Whether it only adds to another one, and has added nothing to a video. Its objects are then not tracked. */
    default boolean isIdle(ChunkKeys keys, ArtifactStore store) {
        return false;
    }

    /** The frames of the view in which weaker proposers are known to fail. Their tracks that lie mostly in these are left out. */
    default BitSet exclusiveFrames(ChunkKeys keys, ArtifactStore store) {
        return new BitSet();
    }

    /** The key of the objects of a chunk. It covers all that they depend on, and loads no network. */
    StepKey key(ChunkKeys keys, FrameRange chunk);

    /**
     * Runs one of the steps that {@link Plan.Proposer} lists for it, unless the result is stored.
     *
     * @param frames a chunk, or the whole video for {@link Step#OBJECTS} and {@link Step#PROMPTS}
     */
    StepStats run(Step step, ChunkKeys keys, FrameRange frames, Host host, StepProgress progress);
}
