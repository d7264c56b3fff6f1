package io.flowcut.activities.matching;

import io.flowcut.activities.flow.CoarseFlow;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.step.Records;
import io.flowcut.activities.storage.RecordStore;
import java.util.ArrayList;
import java.util.List;

/** The coarse flow of any frame of a video; that of one chunk is in memory. Not thread-safe. */
final class StoredFlow {
    private final RecordStore store;
    private final List<VideoMatching.Chunk> chunks;
    private final List<FlowPair> read = new ArrayList<>();
    private int first;

    StoredFlow(RecordStore store, List<VideoMatching.Chunk> chunks) {
        this.store = store;
        this.chunks = chunks;
    }

    FlowPair of(int frame) {
        if (frame < first || frame >= first + read.size()) {
            VideoMatching.Chunk chunk = chunks.stream()
                    .filter(one -> frame < one.frames().end())
                    .findFirst()
                    .orElseThrow();
            first = chunk.frames().first();
            read.clear();
            try (Records records = Records.open(store, chunk.key())) {
                while (read.size() < chunk.frames().size()) {
                    read.add(CoarseFlow.decode(records.next()).flow());
                }
            }
        }
        return read.get(frame - first);
    }
}
