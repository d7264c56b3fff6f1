package io.flowcut.mlflow;

import io.flowcut.mlflow.TrackingEvent.LinkedRun;
import java.util.Optional;

/**
 * A version of a model in MLflow's registry.
 *
 * @param files URI of the folder with its files
 * @param createdMillis tells it from a version that had its number before the model was deleted
 * @param run the training that made it; empty when FlowCut did not, or the run cannot be read
 */
public record ModelVersion(String name, String version, String files, long createdMillis, Optional<LinkedRun> run) {
    /** How the URIs of registered models begin. */
    public static final String SCHEME = "models:/";

    private static final int LONGEST_NAME = 256;

    /** Why MLflow's registry refuses a name of a model; empty when it takes it. */
    public static Optional<String> nameTrouble(String name) {
        boolean refused = name.isBlank() || name.length() > LONGEST_NAME || name.matches("(?s).*[/:].*|\\.|\\.\\..*");
        return refused
                ? Optional.of("\"" + name + "\" is not allowed; a name in MLflow's registry has 1 to " + LONGEST_NAME
                        + " characters, no / and no :, and is not . and does not begin with ..")
                : Optional.empty();
    }

    /** The URI that names this version for good. */
    public String uri() {
        return SCHEME + name + "/" + version;
    }
}
