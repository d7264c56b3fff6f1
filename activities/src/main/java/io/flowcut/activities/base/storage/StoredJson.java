package io.flowcut.activities.base.storage;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import java.util.function.Supplier;

/** Objects in the artifact store, as JSON. The text is never in memory as a whole: the index of a long video has millions of numbers. */
public final class StoredJson {
    private static final ObjectWriter WRITER = Json.COMPACT
            .writer()
            .without(SerializationFeature.WRAP_EXCEPTIONS)
            .withoutFeatures(JsonGenerator.Feature.AUTO_CLOSE_TARGET, JsonGenerator.Feature.FLUSH_PASSED_TO_STREAM);

    private StoredJson() {}

    public static ArtifactRef write(ArtifactStore store, Object value) {
        try (ArtifactSink sink = store.create("application/json")) {
            DiskFiles.at(store.folder("tmp"), () -> writeTo(sink.stream(), value));
            return sink.commit();
        }
    }

    /** Stores what the step with this key produced. */
    public static ArtifactRef keep(ArtifactStore store, String key, Object value) {
        ArtifactRef stored = write(store, value);
        store.link(key, stored);
        return stored;
    }

    /** What the step with this key produced, if it finished before. */
    public static <T> Optional<T> find(ArtifactStore store, String key, Class<T> type) {
        return store.find(key).map(stored -> read(store, stored, type));
    }

    /** The stored result of the step with this key, which is computed and stored if it is missing. */
    public static <T> T computeIfAbsent(ArtifactStore store, String key, Class<T> type, Supplier<T> compute) {
        return store.recall(key).map(stored -> read(store, stored, type)).orElseGet(() -> {
            T value = compute.get();
            keep(store, key, value);
            return value;
        });
    }

    /** Writes an object as it goes, and leaves the stream open. */
    static void writeTo(OutputStream out, Object value) throws IOException {
        try {
            WRITER.writeValue(out, value);
        } catch (JsonProcessingException e) {
            throw Json.unwritable(value, e);
        }
    }

    /** @throws FlowCutException of type Storage when it is of another form, and of type LostArtifact when it is gone or damaged */
    public static <T> T read(ArtifactStore store, ArtifactRef stored, Class<T> type) {
        ObjectReader reader = Json.COMPACT
                .readerFor(type)
                .without(DeserializationFeature.WRAP_EXCEPTIONS)
                .without(JsonParser.Feature.AUTO_CLOSE_SOURCE);
        try (InputStream in = store.open(stored)) {
            try {
                return reader.readValue(in);
            } finally {
                // The digest is verified at the end. Damage is the better explanation for JSON that is malformed.
                in.transferTo(OutputStream.nullOutputStream());
            }
        } catch (JsonProcessingException e) {
            throw FlowCutException.storage(stored.uri(), "not what FlowCut stored: " + e.getOriginalMessage(), e);
        } catch (IOException e) {
            throw FlowCutException.storage(stored.uri(), "cannot be read: " + e.getMessage(), e);
        }
    }

    /** Reads a small object that can be made again, so that one of another form counts as lost. */
    public static <T> T readOrLost(ArtifactStore store, ArtifactRef stored, Class<T> type) {
        try {
            return Json.COMPACT.readValue(store.read(stored), type);
        } catch (IOException e) {
            throw FlowCutException.lost(stored.uri(), "not what FlowCut stored: " + e.getMessage(), e);
        }
    }

    /**
     * What an earlier step stored under a key.
     *
     * @throws FlowCutException of type LostArtifact when it is gone, so that the video begins again
     */
    public static ArtifactRef require(ArtifactStore store, StepKey key) {
        return store.find(key.hex())
                .orElseThrow(() -> FlowCutException.lost(key.step() + " " + key.hex(), "missing in the store", null));
    }
}
