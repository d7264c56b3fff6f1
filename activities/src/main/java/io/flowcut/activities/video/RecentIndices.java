package io.flowcut.activities.video;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.workflows.ArtifactRef;

/**
 * Keeps the indices of the long videos that this process opened last. Each chunk opens its video, so to read the whole index
 * each time would cost the square of the length. A reference names its content, so nothing here gets old. Thread-safe.
 */
final class RecentIndices {
    /** Bytes from which an index is kept: about 500 files of a folder, or 10,000 frames of a file. */
    private static final long LONG = 50_000;

    private static final int KEPT = 16;
    private static final Cache<ArtifactRef, VideoIndex> indices = Caffeine.newBuilder()
            .maximumSize(KEPT)
            .softValues()
            .executor(Runnable::run)
            .build();

    private RecentIndices() {}

    static VideoIndex read(ArtifactStore store, ArtifactRef ref) {
        VideoIndex index = indices.getIfPresent(ref);
        if (index == null) {
            index = StoredJson.read(store, ref, VideoIndex.class);
            if (ref.size() >= LONG) {
                indices.put(ref, index);
            }
        }
        return index;
    }
}
