package io.flowcut.activities.video.probe;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.StoredJson;
import java.util.Optional;
import java.util.function.Consumer;

/** The finished sections of one pass of the probe over a long video. They are remembered for as long as the files stay the same. */
final class Checkpoints<T> {
    private final ProbeCache cache;
    private final String pass;
    private final Class<T> type;
    private final StepProgress progress;
    private int sections;

    /** @param pass tells it from other passes over the same files */
    Checkpoints(ProbeCache cache, String pass, Class<T> type, StepProgress progress) {
        this.cache = cache;
        this.pass = pass;
        this.type = type;
        this.progress = progress;
    }

    /** Shows those that an earlier attempt has stored, in their order. */
    void restore(Consumer<T> restored) {
        for (Optional<T> next = find(); next.isPresent(); next = find()) {
            restored.accept(next.get());
            sections++;
        }
    }

    private Optional<T> find() {
        return StoredJson.find(cache.store(), nextKey(), type);
    }

    /** Stores the next one, unless the files may still be changing. */
    void keep(T checkpoint) {
        if (cache.settled()) {
            StoredJson.keep(cache.store(), nextKey(), checkpoint);
            progress.stored();
        }
        sections++;
    }

    private String nextKey() {
        return cache.key(pass + ", section " + sections);
    }
}
