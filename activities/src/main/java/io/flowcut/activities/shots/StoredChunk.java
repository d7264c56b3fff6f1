package io.flowcut.activities.shots;

import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.workflows.video.FrameRange;

/** The keys of what the store has of a chunk, for the steps that look at a whole video. */
public record StoredChunk(FrameRange frames, StepKey coarseFlow, StepKey tokens, StepKey objects) {}
