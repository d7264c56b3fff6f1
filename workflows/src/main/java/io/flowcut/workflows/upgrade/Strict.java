package io.flowcut.workflows.upgrade;

import com.fasterxml.jackson.annotation.JsonAnySetter;
import org.jspecify.annotations.Nullable;

/**
 * A record that says what to compute. A worker that ignored an unknown field of it would compute something else than was asked for,
 * so it refuses the record, even where its data converter ignores unknown fields. The job then waits for a newer worker.
 */
public interface Strict {
    @JsonAnySetter
    default void refuse(String field, @Nullable Object value) {
        throw new IllegalArgumentException(
                "unknown field \"" + field + "\" of " + getClass().getSimpleName());
    }
}
