package io.flowcut.activities.output;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Json;
import java.util.Map;

/**
 * Keeps the list of videos, the prompts and the classes of the last job into an output folder from the garbage collection. Unlike the results of steps, they
 * cannot be computed again once the user's files have changed.
 */
public final class KeptInputs {
    private static final String PREFIX = "inputs-";

    private KeptInputs() {}

    /** @param request anything whose JSON holds the references */
    public static void keep(ArtifactStore store, String output, Object request) {
        store.keep(id(output), Json.bytes(Map.of("inputsOf", output, "request", request)));
    }

    /** The name of their manifest in the store. */
    public static String id(String output) {
        return PREFIX + OutputManifest.id(output);
    }

    public static boolean isId(String manifest) {
        return manifest.startsWith(PREFIX);
    }
}
