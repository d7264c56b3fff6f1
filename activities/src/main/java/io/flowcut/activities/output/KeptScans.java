package io.flowcut.activities.output;

import com.fasterxml.jackson.databind.MappingIterator;
import io.flowcut.activities.base.storage.ArtifactSink;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.upgrade.Added;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.Consumer;

/** Keeps the scans that the last selection into an output folder has used from the garbage collection. Closing this without a commit leaves no trace. */
public final class KeptScans implements AutoCloseable {
    private static final String PREFIX = "scans-";

    private final ArtifactStore store;
    private final ArtifactSink lines;

    /**
     * The scan of one video.
     *
     * @param fingerprint identifies its frames; empty for a TIFF stack
     * @param listing what was read of its packets
     * @param method identifies the scanner and its network
     * @param signs where a model may be wrong in its parts
     */
    public record Entry(
            String uri,
            String fingerprint,
            ArtifactRef listing,
            List<ArtifactRef> parts,
            String method,
            @Added List<ArtifactRef> signs) {
        public Entry {
            signs = signs == null ? List.of() : signs;
        }

        /** A scan that no model has looked at. */
        public Entry(String uri, String fingerprint, ArtifactRef listing, List<ArtifactRef> parts, String method) {
            this(uri, fingerprint, listing, parts, method, List.of());
        }

        public Entry with(List<ArtifactRef> ofModel) {
            return new Entry(uri, fingerprint, listing, parts, method, ofModel);
        }
    }

    private record Root(String scansOf, ArtifactRef entries) {}

    public KeptScans(ArtifactStore store) {
        this.store = store;
        lines = store.create("application/jsonl");
    }

    public void add(Entry entry) {
        lines.write(Json.line(entry));
    }

    /** Takes the place of the scans that were kept for this output before. */
    public void commit(String output) {
        store.keep(id(output), Json.bytes(new Root(output, lines.commit())));
    }

    @Override
    public void close() {
        lines.close();
    }

    /** The name of their manifest in the store. */
    public static String id(String output) {
        return PREFIX + OutputManifest.id(output);
    }

    /** Reads the entries of all outputs of a store. */
    public static void forEach(ArtifactStore store, Consumer<Entry> action) {
        store.lastKept(PREFIX, Integer.MAX_VALUE).stream()
                .flatMap(id -> store.kept(id).stream())
                .flatMap(root -> store.present(Json.own(root, Root.class).entries()).stream())
                .forEach(entries -> {
                    try (InputStream in = store.open(entries);
                            MappingIterator<Entry> all =
                                    Json.COMPACT.readerFor(Entry.class).readValues(in)) {
                        while (all.hasNextValue()) {
                            action.accept(all.nextValue());
                        }
                    } catch (IOException e) {
                        throw FlowCutException.storage(entries.uri(), "cannot be read: " + e.getMessage(), e);
                    }
                });
    }
}
