package io.flowcut.activities.objects;

import io.flowcut.activities.flow.CoarseFlow;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.step.ChunkedRecords;
import io.flowcut.activities.storage.RecordStore;
import io.flowcut.workflows.video.FrameRange;
import java.util.List;

/** Flow and tokens of a video, frame by frame. */
final class VideoRecords implements AutoCloseable {
    private final ChunkedRecords flows;
    private final ChunkedRecords tokens;

    /** @param first the frame that is read first */
    VideoRecords(RecordStore store, List<ObjectFinder.Chunk> all, int first) {
        List<ObjectFinder.Chunk> chunks =
                all.stream().filter(chunk -> chunk.frames().end() > first).toList();
        List<FrameRange> ranges =
                chunks.stream().map(ObjectFinder.Chunk::frames).toList();
        flows = new ChunkedRecords(
                first,
                store,
                ranges,
                chunks.stream().map(ObjectFinder.Chunk::coarseFlow).toList());
        tokens = new ChunkedRecords(
                first,
                store,
                ranges,
                chunks.stream().map(ObjectFinder.Chunk::tokens).toList());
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
