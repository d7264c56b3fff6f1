package io.flowcut.activities.shots;

import io.flowcut.activities.base.step.ChunkedRecords;
import io.flowcut.activities.base.storage.RecordStore;
import io.flowcut.activities.flow.CoarseFlow;
import io.flowcut.activities.flow.FlowPair;

/** Flow and tokens of a video, frame by frame. */
public final class VideoRecords implements AutoCloseable {
    private final ChunkedRecords flows;
    private final ChunkedRecords tokens;

    /** @param first the frame that is read first */
    public VideoRecords(RecordStore store, VideoKeys keys, int first) {
        flows = keys.records(store, first, keys::coarseFlow);
        tokens = keys.records(store, first, keys::tokens);
    }

    public FlowPair flow() {
        return CoarseFlow.decode(flows.next()).flow();
    }

    public FrameTokens tokens() {
        return FrameTokens.decode(tokens.next());
    }

    @Override
    public void close() {
        flows.close();
        tokens.close();
    }
}
