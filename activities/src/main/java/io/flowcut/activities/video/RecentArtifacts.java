package io.flowcut.activities.video;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.workflows.ArtifactRef;

/**
 * Keeps the large JSON artifacts that this process read last, where many steps need the same one. Each chunk opens its video, so to read the whole index
 * each time would cost the square of the length. A reference names its content, so nothing here gets old. Thread-safe.
 */
public final class RecentArtifacts {
    /** Bytes from which an artifact is kept: an index of about 500 files of a folder, or 10,000 frames of a file. */
    private static final long LARGE = 50_000;

    private static final int KEPT = 16;
    private static final Cache<ArtifactRef, Object> values = Caffeine.newBuilder()
            .maximumSize(KEPT)
            .softValues()
            .executor(Runnable::run)
            .build();

    private RecentArtifacts() {}

    static VideoIndex index(ArtifactStore store, ArtifactRef ref) {
        return read(store, ref, VideoIndex.class);
    }

    /** Threads share the result, so it must not be changed. */
    public static <T> T read(ArtifactStore store, ArtifactRef ref, Class<T> type) {
        Object value = values.getIfPresent(ref);
        if (value == null) {
            value = StoredJson.read(store, ref, type);
            if (ref.size() >= LARGE) {
                values.put(ref, value);
            }
        }
        return type.cast(value);
    }
}
