package io.flowcut.activities.base.storage;

import io.flowcut.workflows.ArtifactRef;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Opens what lies under some keys in S3, one after the other, and waits for many of them at once. Not thread-safe. */
final class DistantRecords implements Supplier<Optional<InputStream>> {
    private static final int MOST_KEYS = 128;

    /** What is held in memory. A larger object is read when its turn comes. */
    private static final long MOST_BYTES = 4 << 20;

    private final ArtifactStore store;
    private final List<String> keys;
    private final Deque<Optional<ArtifactRef>> ahead = new ArrayDeque<>();
    private final Map<ArtifactRef, byte[]> fetched = new ConcurrentHashMap<>();
    private int opened;

    DistantRecords(ArtifactStore store, List<String> keys) {
        this.store = store;
        this.keys = keys;
    }

    @Override
    public Optional<InputStream> get() {
        if (ahead.isEmpty()) {
            lookAhead();
        }
        Optional<InputStream> next = ahead.getFirst().map(this::open);
        ahead.removeFirst();
        opened++;
        return next;
    }

    /** Many readers want only a chunk or two, so it looks ahead by half of what was read. */
    private void lookAhead() {
        int end = Math.min(keys.size(), opened + Math.max(1, Math.min(MOST_KEYS, opened / 2)));
        List<String> next = List.copyOf(keys.subList(opened, end));
        Map<String, ArtifactRef> links = store.recallLinks(next);
        next.forEach(key -> ahead.add(Optional.ofNullable(links.get(key))));
    }

    private InputStream open(ArtifactRef ref) {
        if (!fetched.containsKey(ref)) {
            fetchAhead();
        }
        byte[] content = fetched.get(ref);
        return content == null ? store.open(ref) : new ByteArrayInputStream(content);
    }

    private void fetchAhead() {
        List<ArtifactRef> fitting = new ArrayList<>();
        long bytes = 0;
        for (ArtifactRef ref :
                ahead.stream().flatMap(Optional::stream).distinct().toList()) {
            bytes += ref.size();
            if (bytes <= MOST_BYTES) {
                fitting.add(ref);
            }
        }
        fetched.clear();
        store.forEach(fitting, ref -> fetched.put(ref, store.read(ref)));
    }
}
