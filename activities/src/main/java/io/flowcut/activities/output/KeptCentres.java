package io.flowcut.activities.output;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.workflows.ArtifactRef;
import java.util.Map;

/** Keeps a collection's migrated cluster centres from the garbage collection. No video refers to them until one is added. */
public final class KeptCentres {
    private static final String PREFIX = "centres-";

    private KeptCentres() {}

    /** @param output URI of the collection, or of its staging folder */
    public static void keep(ArtifactStore store, String output, ArtifactRef centres) {
        store.keep(id(output), Json.bytes(Map.of("centres", centres)));
    }

    /** The name of their manifest in the store. */
    public static String id(String output) {
        return PREFIX + OutputManifest.id(OutputManifest.published(output));
    }

    public static boolean isId(String id) {
        return id.startsWith(PREFIX);
    }
}
