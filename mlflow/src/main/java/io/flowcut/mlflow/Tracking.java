package io.flowcut.mlflow;

import io.flowcut.mlflow.TrackingEvent.MetricPoint;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.mlflow.api.proto.Service.RunStatus;
import org.mlflow.tracking.MlflowClientException;

/**
 * The one way to MLflow: whoever has something to tell appends it to an outbox, and pushes that to the server that the
 * environment names.
 */
public final class Tracking {
    /** Variable with the address of the tracking server. */
    public static final String URI_VARIABLE = "MLFLOW_TRACKING_URI";

    public static final String EXPERIMENT_VARIABLE = "MLFLOW_EXPERIMENT_NAME";

    public static final String DEFAULT_EXPERIMENT = "flowcut";

    /** How long a check before a job waits for the server. */
    private static final String CHECK_SECONDS = "5";

    private final Map<String, String> environment;
    private final ArtifactUploader uploader;

    public Tracking(Map<String, String> environment, ArtifactUploader uploader) {
        this.environment = Map.copyOf(environment);
        this.uploader = uploader;
    }

    public boolean hasServer() {
        return environment.containsKey(URI_VARIABLE);
    }

    /** Name of the experiment that runs belong to. */
    public String experiment() {
        return environment.getOrDefault(EXPERIMENT_VARIABLE, DEFAULT_EXPERIMENT);
    }

    /** The key of a run whose work may be done more than once, each time as a run of its own. */
    public static String runKey(String work, long startMillis) {
        return work + MlflowServer.STARTED_AT + startMillis;
    }

    /**
     * Asks the server for the experiment, which need not exist, and changes nothing there.
     *
     * @return its address without credentials
     * @throws TrackingException when it does not answer, or refuses, or the experiment is deleted
     */
    public String probe() {
        return ask(environment, server -> server.probe(experiment()));
    }

    /**
     * Why the model of a training will not reach the server, with the remedy. The experiment is made where it does not exist, since only
     * then the server says where its artifacts lie.
     *
     * @throws TrackingException when the server refuses, or does not answer within a few seconds
     */
    public Optional<String> artifactTrouble() {
        return ask(impatient().environment, server -> server.artifactTrouble(experiment()));
    }

    /** This tracking for a caller that a job waits for. It gives the server only a few seconds. */
    public Tracking impatient() {
        Map<String, String> variables = new HashMap<>(environment);
        variables.put(ServerConnection.TIMEOUT_VARIABLE, CHECK_SECONDS);
        return new Tracking(variables, uploader);
    }

    /**
     * Gives a running run values that the next ones replace, and which therefore need no outbox. A run that has ended stays as it is.
     *
     * @return its page; empty where the server does not have the run
     * @throws TrackingException when the server refuses, or does not answer
     */
    public Optional<String> update(
            String experiment, String runKey, Map<String, String> tags, List<MetricPoint> points) {
        return ask(
                environment,
                server -> server.find(experiment, runKey).map(run -> {
                    if (run.status() == RunStatus.RUNNING) {
                        server.setTags(run.id(), tags);
                        server.logMetrics(run.id(), points);
                    }
                    return server.page(run);
                }));
    }

    /**
     * Gives a run that has ended its last description and its end again, where an {@link #update} or a start has overtaken them.
     *
     * @param isProvisional tells by the tags of the run whether an update has given its description
     * @throws TrackingException when the server refuses, or does not answer
     */
    public void restoreEnd(Outbox outbox, String runKey, Predicate<Map<String, String>> isProvisional) {
        ask(environment, server -> new Push(outbox, server, () -> {}).restoreEnd(runKey, isProvisional));
    }

    /**
     * The version that a URI names now.
     *
     * @param uri {@code models:/NAME@ALIAS}, {@code models:/NAME/VERSION} or {@code models:/NAME/latest}
     * @throws TrackingException when there is none, or the server does not answer
     */
    public ModelVersion findModel(String uri) {
        return ask(environment, server -> server.registry().find(uri));
    }

    /**
     * The versions that a training run has registered, each as {@code models:/NAME/VERSION}.
     *
     * @throws TrackingException when the server refuses, or does not answer
     */
    public List<String> registeredBy(String experiment, String runKey) {
        return ask(
                environment,
                server -> server.find(experiment, runKey)
                        .map(server.registry()::registeredBy)
                        .orElse(List.of()));
    }

    /**
     * The champion of a registered model; empty where there is none that a training may replace.
     *
     * @throws TrackingException when the server refuses, or does not answer
     */
    public Optional<ModelVersion> champion(String name) {
        return ask(environment, server -> server.registry().champion(name));
    }

    /**
     * Downloads all files of a version into an empty folder.
     *
     * @throws TrackingException when they do not lie behind the server, or it does not give them
     */
    public void download(ModelVersion model, Path folder) {
        try (MlflowServer server = connect(environment)) {
            server.download(model, folder);
        }
    }

    /**
     * Sends what waits in an outbox. What a server does not take, or cannot take now, stays there.
     *
     * @param alive called now and then; what it throws ends the sending
     * @throws TrackingException when no server is named, or a variable has a value that is not allowed
     */
    public Pushed push(Outbox outbox, Runnable alive) {
        return ask(environment, server -> new Push(outbox, server, alive).run());
    }

    private <T> T ask(Map<String, String> variables, Function<MlflowServer, T> question) {
        try (MlflowServer server = connect(variables)) {
            return question.apply(server);
        } catch (MlflowClientException e) {
            // Transports throw our own exceptions; this one comes from reading an answer.
            throw new TrackingException(URI_VARIABLE + ": names a server whose answers are not those of MLflow", e);
        }
    }

    private MlflowServer connect(Map<String, String> variables) {
        String uri = variables.get(URI_VARIABLE);
        if (uri == null) {
            throw new TrackingException(URI_VARIABLE + " is not set; it names the tracking server");
        }
        return new MlflowServer(uri, variables, uploader);
    }
}
