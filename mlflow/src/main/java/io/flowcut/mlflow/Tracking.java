package io.flowcut.mlflow;

import java.util.Map;

/**
 * The one way to MLflow: whoever has something to tell appends it to an outbox, and pushes that to the server that the
 * environment names.
 */
public final class Tracking {
    /** Variable with the address of the tracking server. */
    public static final String URI_VARIABLE = "MLFLOW_TRACKING_URI";

    private final Map<String, String> environment;
    private final ArtifactUploader uploader;

    /**
     * @param environment variables of MLflow's clients
     * @param uploader writes artifacts that the server does not serve
     */
    public Tracking(Map<String, String> environment, ArtifactUploader uploader) {
        this.environment = Map.copyOf(environment);
        this.uploader = uploader;
    }

    /** Whether a server is named. */
    public boolean hasServer() {
        return environment.containsKey(URI_VARIABLE);
    }

    /** Name of the experiment that runs belong to. */
    public String experiment() {
        return environment.getOrDefault("MLFLOW_EXPERIMENT_NAME", "flowcut");
    }

    /**
     * Asks the server for the experiment, which need not exist, and changes nothing there.
     *
     * @return its address without credentials
     * @throws TrackingException when it does not answer, or refuses
     */
    public String probe() {
        try (MlflowServer server =
                new MlflowServer(environment.getOrDefault(URI_VARIABLE, ""), environment, uploader)) {
            return server.probe(experiment());
        }
    }

    /**
     * Sends what waits in an outbox. What a server does not take, or cannot take now, stays there.
     *
     * @param alive called now and then; what it throws ends the sending
     * @throws TrackingException when no server is named, or a variable has a value that is not allowed
     */
    public Pushed push(Outbox outbox, Runnable alive) {
        String uri = environment.get(URI_VARIABLE);
        if (uri == null) {
            throw new TrackingException(URI_VARIABLE + " is not set; it names the tracking server");
        }
        try (MlflowServer server = new MlflowServer(uri, environment, uploader)) {
            return new Push(outbox, server, alive).run();
        }
    }
}
