package io.flowcut.worker.review;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The results of recent edits, by the idempotency keys of their requests. A page that has lost a reply sends its request again, and a second swap would
 * undo the first. Thread-safe.
 */
final class AppliedEdits<T> {
    private final Cache<String, T> results =
            Caffeine.newBuilder().expireAfterWrite(Duration.ofDays(3)).build();

    /** Makes an edit, unless one with this key has succeeded. An edit that has failed may be tried again. */
    synchronized T once(Optional<String> key, Supplier<T> edit) {
        return key.map(one -> results.get(one, unknown -> edit.get())).orElseGet(edit);
    }
}
