package io.flowcut.mlflow;

import org.jspecify.annotations.Nullable;

/** Carries the calls of MLflow's REST API to a server. */
interface Transport {
    /**
     * Makes one call and returns its answer, a JSON object.
     *
     * @param path below {@code api/2.0/mlflow/}, with its query
     * @param json content of a POST; null for a GET
     * @throws ServerAwayException when the server does not answer
     * @throws RefusedException when it answers with an error
     */
    String send(String path, @Nullable String json);

    /** What messages call the call. */
    static String name(String path) {
        return path.replaceFirst("\\?.*", "");
    }
}
