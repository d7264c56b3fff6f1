package io.flowcut.activities.video;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.workflows.ArtifactRef;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RecentArtifactsTest {
    private final MemoryStore store = new MemoryStore();

    private ArtifactRef index(int frames) {
        long[] timestamps = LongStream.range(0, frames).toArray();
        return StoredJson.write(
                store,
                new VideoIndex.File(1, 1, 1, 30, timestamps, new int[] {0}, true, null, false, 0, null, new int[0]));
    }

    @Test
    void theIndexOfALongVideoIsReadOnce() {
        ArtifactRef one = index(20_000);
        ArtifactRef other = index(20_001);
        VideoIndex read = RecentArtifacts.index(store, one);
        store.drop(one);

        assertThat(RecentArtifacts.index(store, other).frames()).isEqualTo(20_001);
        assertThat(RecentArtifacts.index(store, one)).isSameAs(read);
    }

    @Test
    void thatOfAShortOneIsNotKept() {
        ArtifactRef index = index(100);
        assertThat(RecentArtifacts.index(store, index)).isNotSameAs(RecentArtifacts.index(store, index));
    }
}
