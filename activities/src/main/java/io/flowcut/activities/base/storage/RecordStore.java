package io.flowcut.activities.base.storage;

import io.flowcut.workflows.error.FlowCutException;
import java.io.InputStream;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What steps made of chunks, each under the step's key: 2 to 182 letters, digits, dots, dashes and underscores, of which the
 * first two are letters or digits. Thread-safe. Every method throws {@link FlowCutException} of type Storage when the store
 * cannot be read or written.
 */
public interface RecordStore {
    boolean has(String key);

    /** Opens what is under the key; it can be read to its end even when it is removed meanwhile. */
    Optional<InputStream> open(String key);

    /** Opens what is under the next of these keys with each call. A distant store reads ahead. */
    default Supplier<Optional<InputStream>> inOrder(List<String> keys) {
        Iterator<String> rest = keys.iterator();
        return () -> open(rest.next());
    }

    /** Forgets what is under the key, if anything. */
    void remove(String key);

    /** Stores something under the key, whole or not at all, in place of what may be there. */
    void write(String key, Content content);
}
