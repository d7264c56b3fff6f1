package io.flowcut.activities.collection;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.output.CollectionChanges;
import io.flowcut.activities.output.OutputManifest;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An import, a removal or an edit that a release up to 0.7.0 has begun and not finished. Its journal says what the output is to hold, while run.json may be gone.
 *
 * @param summary run.json as it was before
 * @param found how the videos ended, before any correction
 * @param removed the videos that the labels may still have, and that {@code found} lacks
 */
record ReleasedEdit(StoredSummary summary, ArtifactRef found, List<String> removed) {
    private record Stored(
            JsonNode summary, ArtifactRef found, @Nullable List<String> removed) {}

    static Optional<ReleasedEdit> find(FileSystem files, Location output) {
        Location file = output.resolve(OutputNames.IMPORT);
        return files.read(file).map(content -> {
            try {
                Stored stored = Json.COMPACT.readValue(content, Stored.class);
                if (stored == null || stored.summary() == null || stored.found() == null) {
                    throw new IOException("summary or found is missing");
                }
                return new ReleasedEdit(
                        StoredSummary.of(stored.summary()),
                        stored.found(),
                        Objects.requireNonNullElse(stored.removed(), List.of()));
            } catch (IOException e) {
                throw FlowCutException.badInput(
                        file, "is damaged; delete it: " + FlowCutException.oneLine(e.getMessage()));
            }
        });
    }

    /** It has no digest, since no file of the labels can be trusted. */
    OutputManifest manifest(Location output, Optional<OutputManifest> beside) {
        CollectionChanges changes = beside.map(OutputManifest::changes).orElse(CollectionChanges.NONE);
        return OutputManifest.of(output.uri(), summary.name(), "", List.of(found))
                .with(changes.afterRemoving(removed.size()));
    }
}
