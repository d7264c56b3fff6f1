package io.flowcut.activities.instances;

import io.flowcut.activities.flow.CoarseFlow;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.foreground.FrameTokens;
import io.flowcut.activities.instances.ObjectFinder.Chunk;
import io.flowcut.activities.step.ChunkedRecords;
import io.flowcut.activities.storage.RecordStore;
import java.util.List;

/** Flow and tokens of a video, frame by frame. */
final class VideoRecords implements AutoCloseable {
    private final ChunkedRecords flows;
    private final ChunkedRecords tokens;

    /** @param first the frame that is read first */
    VideoRecords(RecordStore store, List<Chunk> chunks, int first) {
        flows = new ChunkedRecords(first, store, chunks, Chunk::frames, Chunk::coarseFlow);
        tokens = new ChunkedRecords(first, store, chunks, Chunk::frames, Chunk::tokens);
    }

    FlowPair flow() {
        return CoarseFlow.decode(flows.next()).flow();
    }

    FrameTokens tokens() {
        return FrameTokens.decode(tokens.next());
    }

    @Override
    public void close() {
        flows.close();
        tokens.close();
    }
}
