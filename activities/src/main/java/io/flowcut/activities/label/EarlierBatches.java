package io.flowcut.activities.label;

import com.google.common.collect.Sets;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.output.OutputManifest;
import io.flowcut.activities.output.packed.PackedFolder;
import io.flowcut.activities.output.packed.PackedManifest;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What there is of packed labels before they are written again.
 *
 * @param batches those of the published labels
 * @param tracksByBatch as in {@link OutputManifest}
 * @param finished the paths of the parts that need not be written again, since they are published or staged
 */
public record EarlierBatches(
        List<PackedManifest.Batch> batches, Map<String, Map<String, Long>> tracksByBatch, Set<String> finished) {

    public static final EarlierBatches NONE = new EarlierBatches(List.of(), Map.of(), Set.of());

    private static final Logger LOG = LoggerFactory.getLogger(EarlierBatches.class);

    /** @param run the one that wrote the labels */
    public static EarlierBatches of(PackedFolder published, Optional<OutputManifest> run) {
        Optional<FileSystem.Entry> manifest =
                published.files().stat(published.root().resolve(OutputNames.PACKED));
        if (manifest.isEmpty()) {
            return NONE;
        }
        try {
            return new EarlierBatches(
                    published.manifest().batches(),
                    run.map(OutputManifest::tracksByBatch).orElse(Map.of()),
                    // Something else has written to a part that is younger than its manifest, so labelling again
                    // repairs it.
                    published.partsOlderThan(manifest.get().modifiedAtTheLatest()));
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.BAD_INPUT);
            LOG.warn("{}; all parts are written again", e.getMessage());
            return NONE;
        }
    }

    /** These batches, and the parts that an earlier attempt has staged. */
    EarlierBatches and(Set<String> staged) {
        return new EarlierBatches(batches, tracksByBatch, Sets.union(finished, staged));
    }

    boolean areFinished(List<PackedManifest.Part> parts) {
        return parts.stream().allMatch(part -> finished.contains(part.path()));
    }
}
