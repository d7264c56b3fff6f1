package io.flowcut.workflows.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.assembly.AssemblyResult.Dropped;
import io.flowcut.workflows.assembly.AssemblyResult.Split;
import io.flowcut.workflows.upgrade.Added;
import java.util.List;

/**
 * A training dataset that is in its place.
 *
 * @param state {@code done}
 * @param dataset URI of its folder
 * @param digest SHA-256 over its files
 * @param train what is to be trained on
 * @param val what is kept for validation
 * @param dropped what the filters took
 * @param read what was read of each annotated dataset, a line for each
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record AssembleResult(
        String state,
        String dataset,
        String digest,
        Split train,
        Split val,
        Dropped dropped,
        List<String> warnings,
        @Added List<String> read) {
    public AssembleResult {
        warnings = List.copyOf(warnings);
        read = read == null ? List.of() : List.copyOf(read);
    }

    /** Without annotated datasets. */
    public AssembleResult(
            String state,
            String dataset,
            String digest,
            Split train,
            Split val,
            Dropped dropped,
            List<String> warnings) {
        this(state, dataset, digest, train, val, dropped, warnings, List.of());
    }
}
