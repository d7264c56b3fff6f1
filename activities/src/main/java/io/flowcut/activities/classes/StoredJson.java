package io.flowcut.activities.classes;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.flowcut.activities.storage.ArtifactStore;
import io.flowcut.activities.storage.Json;
import io.flowcut.activities.storage.StepKey;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;

/** Small objects in the artifact store, as JSON. */
final class StoredJson {

    private StoredJson() {}

    static ArtifactRef write(ArtifactStore store, Object value) {
        try {
            return store.put("application/json", Json.COMPACT.writeValueAsBytes(value));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(value.getClass().getSimpleName() + " cannot be written as JSON", e);
        }
    }

    static <T> T read(ArtifactStore store, ArtifactRef stored, Class<T> type) {
        try {
            return Json.COMPACT.readValue(store.read(stored), type);
        } catch (IOException e) {
            throw FlowCutException.storage(stored.uri(), "not what the naming of tracks writes: " + e.getMessage(), e);
        }
    }

    /**
     * What an earlier step stored under a key.
     *
     * @throws FlowCutException of type LostArtifact when it is gone, so that the video begins again
     */
    static ArtifactRef require(ArtifactStore store, StepKey key) {
        return store.find(key.hex())
                .orElseThrow(() -> FlowCutException.lost(key.step() + " " + key.hex(), "missing in the store", null));
    }
}
