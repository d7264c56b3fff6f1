package io.flowcut.activities.base.storage;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.flowcut.workflows.ArtifactRef;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The small objects of a store in S3 that this process wrote or read last. The steps of a video read its index and its tracks many
 * times. An object is named by its content, so a copy is never out of date. It also knows the keys that this process has just
 * linked, since the next step of a short video often runs here too. Thread-safe.
 */
final class RecentObjects {
    private static final int LARGEST = 1 << 20;
    private static final long BYTES = 32 << 20;

    /** What an entry takes beside its content. */
    private static final int OVERHEAD = 256;

    private static final int LINKS = 4096;

    /** Another process may remove a key. The garbage collection leaves a new one alone for much longer than this. */
    private static final Duration LINK_TRUSTED = Duration.ofMinutes(1);

    private final boolean enabled;

    private final Cache<String, ArtifactRef> links = CacheBuilder.newBuilder()
            .maximumSize(LINKS)
            .expireAfterWrite(LINK_TRUSTED)
            .build();

    /** Guava's drops what was used least recently. Caffeine would keep the much-read objects of finished videos, and refuse new ones. */
    private final Cache<String, byte[]> contents = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumWeight(BYTES)
            .<String, byte[]>weigher((digest, content) -> OVERHEAD + content.length)
            .build();

    /** On a disk, the operating system does this. */
    RecentObjects(Location store) {
        enabled = store.path().isEmpty();
    }

    /** A reference with the size 0 may not know its size. */
    boolean takes(ArtifactRef ref) {
        return enabled && ref.size() > 0 && ref.size() <= LARGEST;
    }

    byte @Nullable [] get(ArtifactRef ref) {
        return contents.getIfPresent(ref.sha256());
    }

    /** @param content has the digest of the reference */
    void put(ArtifactRef ref, byte[] content) {
        contents.put(ref.sha256(), content);
    }

    void forget(ArtifactRef ref) {
        contents.invalidate(ref.sha256());
        links.asMap().values().removeIf(linked -> linked.sha256().equals(ref.sha256()));
    }

    void link(String key, ArtifactRef ref) {
        if (enabled) {
            links.put(key, ref);
        }
    }

    Optional<ArtifactRef> linked(String key) {
        return Optional.ofNullable(links.getIfPresent(key));
    }

    void unlink(String key) {
        links.invalidate(key);
    }
}
