package io.flowcut.activities.shots;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.step.ChunkedRecords;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.workflows.video.FrameRange;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class PartWriterTest {
    private static final int FRAMES = 4800;
    private static final List<FrameRange> CHUNKS =
            new ComputedList<>(FRAMES / 16, i -> FrameRange.ofChunk(i, 16, FRAMES));

    private final MemoryStore store = new MemoryStore();

    private static StepKey key(FrameRange chunk) {
        return StepKey.of("objects", 1).frames(chunk);
    }

    private PartWriter writer() {
        return new PartWriter(store, CHUNKS, PartWriterTest::key, List.of(0), done -> {});
    }

    /** The record of a frame begins with its number. */
    private void write(int parts, int bytes) {
        PartWriter writer = writer();
        for (FrameRange part : writer.parts().subList(0, parts)) {
            writer.add(new ComputedList<>(
                    part.size(),
                    t -> ByteBuffer.allocate(bytes).putInt(part.first() + t).array()));
        }
    }

    @Test
    void aLongVideoResumesAfterAFewRequests() {
        write(13, 4);
        int before = store.reads();

        assertThat(writer().parts()).hasSize(7).startsWith(new FrameRange(13 * 240, 14 * 240));
        assertThat(store.reads() - before).isLessThanOrEqualTo(20);
    }

    @Test
    void aChunkThatWasLostIsFoundOnceTheLastIsStored() {
        write(20, 4);
        assertThat(writer().parts()).isEmpty();

        store.remove(key(CHUNKS.get(31)).hex());

        assertThat(writer().parts()).startsWith(new FrameRange(480, 720));
    }

    /** Of a size at which the chunks that are looked up together do not fit into memory together. */
    @Test
    void theRecordsAreReadBackInOrderWithOneRequestAChunk() {
        write(6, 40_000);
        int before = store.reads();

        try (ChunkedRecords records = new ChunkedRecords(20, store, CHUNKS, chunk -> chunk, PartWriterTest::key)) {
            for (int t = 20; t < 6 * 240; t++) {
                assertThat(ByteBuffer.wrap(records.next()).getInt()).isEqualTo(t);
            }
        }
        // This process knows the keys that it has written. Beyond the 89 chunks, it looks up at most half as many.
        assertThat(store.reads() - before).isBetween(89, 89 + 45);
    }
}
