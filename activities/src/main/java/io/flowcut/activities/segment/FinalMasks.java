package io.flowcut.activities.segment;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.config.RequestedMethod;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import java.util.List;

/** The segmenter of a proposer that stores its final masks itself, for every frame. */
public enum FinalMasks implements Segmenter {
    BY_CHUNK,
    BY_PART;

    @Override
    public boolean storesChunks() {
        return this == BY_CHUNK;
    }

    /** None is left to make. */
    @Override
    public List<FrameRange> units(VideoKeys keys, FrameRange frames) {
        return List.of();
    }

    @Override
    public List<Record> settings() {
        return List.of();
    }

    @Override
    public StepKey key(Proposals proposals, FrameRange chunk) {
        return proposals.objects().apply(chunk);
    }

    @Override
    public StepStats run(Proposals proposals, FrameRange chunk, Host host, StepProgress progress) {
        return new StepStats(RequestedMethod.Step.REFINE.label(), 0, chunk.size(), 0);
    }
}
