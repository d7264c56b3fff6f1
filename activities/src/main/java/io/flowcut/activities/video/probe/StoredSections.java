package io.flowcut.activities.video.probe;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.StoredJson;
import java.util.Optional;
import java.util.function.Predicate;

/** The finished sections of one pass of the probe over a long video. They are remembered for as long as the files stay the same. */
final class StoredSections<T> {
    private final ProbeCache cache;
    private final String pass;
    private final Class<T> type;
    private final StepProgress progress;

    /** @param pass tells it from other passes over the same files */
    StoredSections(ProbeCache cache, String pass, Class<T> type, StepProgress progress) {
        this.cache = cache;
        this.pass = pass;
        this.type = type;
        this.progress = progress;
    }

    /** Shows those that are stored, from the first one on, until one is missing or refused. */
    void restore(Predicate<T> taken) {
        int number = 0;
        while (find(number).filter(taken).isPresent()) {
            number++;
        }
    }

    Optional<T> find(int number) {
        return StoredJson.find(cache.store(), key(number), type);
    }

    /** Stores one, unless the files may still be changing. */
    void keep(int number, T section) {
        if (cache.settled()) {
            StoredJson.keep(cache.store(), key(number), section);
            progress.stored();
        }
    }

    private String key(int number) {
        return cache.key("section " + number + " " + pass);
    }
}
