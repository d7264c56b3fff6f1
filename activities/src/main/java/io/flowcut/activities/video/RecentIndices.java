package io.flowcut.activities.video;

import io.flowcut.activities.storage.ArtifactStore;
import io.flowcut.workflows.ArtifactRef;
import java.lang.ref.SoftReference;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the indices of the long videos that this process opened last. Each chunk opens its video, so to read the whole index
 * each time would cost the square of the length. A reference names its content, so nothing here gets old. Thread-safe.
 */
final class RecentIndices {
    /** Bytes from which an index is kept: about 500 files of a folder, or 10,000 frames of a file. */
    private static final long LONG = 50_000;

    private static final int KEPT = 16;
    private static final Map<ArtifactRef, SoftReference<VideoIndex>> indices = new LinkedHashMap<>(KEPT, 0.75f, true);

    private RecentIndices() {}

    static VideoIndex read(ArtifactStore store, ArtifactRef ref) {
        VideoIndex index = find(ref);
        if (index == null) {
            index = VideoIndex.readJson(store, ref, VideoIndex.class);
            if (ref.size() >= LONG) {
                keep(ref, index);
            }
        }
        return index;
    }

    private static synchronized @Nullable VideoIndex find(ArtifactRef ref) {
        SoftReference<VideoIndex> kept = indices.get(ref);
        return kept == null ? null : kept.get();
    }

    private static synchronized void keep(ArtifactRef ref, VideoIndex index) {
        indices.put(ref, new SoftReference<>(index));
        if (indices.size() > KEPT) {
            indices.remove(indices.keySet().iterator().next());
        }
    }
}
