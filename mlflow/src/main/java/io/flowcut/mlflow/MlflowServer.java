package io.flowcut.mlflow;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.mlflow.TrackingEvent.MetricPoint;
import io.flowcut.mlflow.TrackingEvent.Status;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** What MLflow is told of runs, in the words of its REST API. */
final class MlflowServer implements AutoCloseable {
    /** Tag by which a run that was made before is found again. */
    static final String RUN_KEY_TAG = "flowcut.runKey";

    /** Tag by which MLflow 3 shows an experiment's runs first, and not its traces of language models. */
    private static final String KIND_TAG = "mlflow.experimentKind";

    private static final String KIND = "custom_model_development";

    /** Status of a run that has not ended. */
    private static final String RUNNING = "RUNNING";

    // Limits of MLflow's REST API, from its documentation of runs/log-batch.
    static final int METRICS_PER_BATCH = 1000;
    static final int PARAMS_PER_BATCH = 100;
    static final int TAGS_PER_BATCH = 100;
    static final int DATASET_DIGEST_LENGTH = 36;

    private static final int KEY_LENGTH = 250;
    private static final int PARAM_VALUE_LENGTH = 6000;
    private static final int TAG_VALUE_LENGTH = 5000;

    private final Map<String, String> environment;
    private final ArtifactUploader uploader;
    private final ServerConnection connection;
    private final ArtifactProxy proxy;

    /**
     * A run as the server has it.
     *
     * @param artifacts URI of the folder of its artifacts
     */
    record Run(String id, String experiment, String artifacts, String status) {}

    /**
     * @param uri the server, {@code http:} or {@code https:}
     * @param environment variables of MLflow's clients
     * @param uploader writes artifacts that the server does not serve
     * @throws TrackingException when the URI is not one of a server, or a variable has a value that is not allowed
     */
    MlflowServer(String uri, Map<String, String> environment, ArtifactUploader uploader) {
        this.environment = Map.copyOf(environment);
        this.uploader = uploader;
        connection = new ServerConnection(uri, this.environment);
        proxy = new ArtifactProxy(connection, this.environment);
    }

    /**
     * The run with this key: the one made before, or a new one. Making it twice gives the same run.
     *
     * @param parent id of the run that it is nested in
     */
    Run ensureRun(String runKey, TrackingEvent.RunStarted started, Optional<String> parent) {
        String experiment = ensureExperiment(started.experiment());
        ObjectNode search = json().put("filter", "tags.`" + RUN_KEY_TAG + "` = '" + runKey + "'");
        search.put("run_view_type", "ACTIVE_ONLY").put("max_results", 1);
        search.putArray("experiment_ids").add(experiment);
        JsonNode found = connection.post("runs/search", search).at("/runs/0");
        Run run = run(found.isMissingNode() ? createRun(experiment, runKey, started) : found);
        logBatches(run.id(), "params", PARAMS_PER_BATCH, pairs(started.params(), MlflowServer::paramValue));
        setTags(run.id(), started.tags());
        parent.ifPresent(id -> setTags(run.id(), Map.of("mlflow.parentRunId", id)));
        return run;
    }

    private static Run run(JsonNode run) {
        JsonNode info = run.path("info");
        return new Run(
                info.path("run_id").asText(),
                info.path("experiment_id").asText(),
                info.path("artifact_uri").asText(),
                info.path("status").asText());
    }

    private String ensureExperiment(String name) {
        JsonNode experiment = experiment(name).orElseGet(() -> createExperiment(name));
        String id = experiment.path("experiment_id").asText();
        for (JsonNode tag : experiment.path("tags")) {
            if (tag.path("key").asText().equals(KIND_TAG)) {
                return id;
            }
        }
        connection.post("experiments/set-experiment-tag", pair(KIND_TAG, KIND).put("experiment_id", id));
        return id;
    }

    String probe(String experiment) {
        experiment(experiment);
        return connection.name();
    }

    private Optional<JsonNode> experiment(String name) {
        try {
            return Optional.of(connection
                    .get("experiments/get-by-name", Map.of("experiment_name", name))
                    .path("experiment"));
        } catch (RefusedException e) {
            if (e.code().equals("RESOURCE_DOES_NOT_EXIST")) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private JsonNode createExperiment(String name) {
        try {
            return connection.post("experiments/create", json().put("name", name));
        } catch (RefusedException e) {
            // Another process may have made it since we looked.
            return experiment(name).orElseThrow(() -> e);
        }
    }

    private JsonNode createRun(String experiment, String runKey, TrackingEvent.RunStarted started) {
        ObjectNode request = json().put("experiment_id", experiment);
        request.put("run_name", started.name()).put("start_time", started.startMillis());
        String user = environment.getOrDefault("MLFLOW_TRACKING_USERNAME", System.getProperty("user.name"));
        request.putArray("tags").add(pair(RUN_KEY_TAG, runKey)).add(pair("mlflow.user", user));
        return connection.post("runs/create", request).path("run");
    }

    void setTags(String run, Map<String, String> tags) {
        logBatches(run, "tags", TAGS_PER_BATCH, pairs(tags, MlflowServer::tagValue));
    }

    /**
     * Sends those metric points that the run does not have yet: each metric goes on after its last step there.
     *
     * @param points by rising steps
     */
    void logMetrics(String run, List<MetricPoint> points) {
        Map<String, Long> last = new HashMap<>();
        for (JsonNode metric : connection.get("runs/get", Map.of("run_id", run)).at("/run/data/metrics")) {
            last.put(metric.path("key").asText(), metric.path("step").asLong());
        }
        List<ObjectNode> all = points.stream()
                .filter(point -> point.step() > last.getOrDefault(key(point.key()), -1L))
                .map(point -> json().put("key", key(point.key()))
                        .put("value", point.value())
                        .put("timestamp", point.timeMillis())
                        .put("step", point.step()))
                .toList();
        logBatches(run, "metrics", METRICS_PER_BATCH, all);
    }

    /** @param kind what the items are, in the words of runs/log-batch */
    private void logBatches(String run, String kind, int size, List<ObjectNode> items) {
        for (int i = 0; i < items.size(); i += size) {
            ObjectNode request = json().put("run_id", run);
            request.putArray(kind).addAll(items.subList(i, Math.min(items.size(), i + size)));
            connection.post("runs/log-batch", request);
        }
    }

    /**
     * Uploads a file into the artifacts of a run.
     *
     * @param alive called as the file goes; what it throws ends the upload
     */
    void logArtifact(Run run, Path file, String artifactPath, Runnable alive) {
        String folder = run.artifacts();
        if (folder.startsWith(ArtifactProxy.SCHEME)) {
            proxy.upload(folder, artifactPath, file, alive);
        } else if (uploader.accepts(folder)) {
            uploader.upload(folder.replaceFirst("/+$", "") + "/" + artifactPath, file);
        } else {
            throw new TrackingException(connection.name() + ": artifacts lie at " + folder
                    + ", neither behind the server nor in S3; start it with --serve-artifacts");
        }
    }

    /** Records a dataset among the inputs of a run; recording the same one twice leaves one. */
    void logDataset(String run, TrackingEvent.DatasetLogged dataset) {
        ObjectNode described = json();
        described.put("name", key(dataset.name()));
        described.put("digest", datasetDigest(dataset.digest()));
        described.put("source_type", dataset.source().startsWith("s3:") ? "s3" : "local");
        described.put("source", json().put("uri", dataset.source()).toString());
        described.put("schema", "{\"mlflow_colspec\": " + dataset.columns() + "}");
        described.put("profile", dataset.profile());
        ObjectNode request = json().put("run_id", run);
        ObjectNode input = request.putArray("datasets").addObject();
        input.putArray("tags").addObject().put("key", "mlflow.data.context").put("value", dataset.context());
        input.set("dataset", described);
        connection.post("runs/log-inputs", request);
    }

    /** Registers a version of a model, once for each run, and makes it the champion where it is the better one. */
    void registerModel(Run run, TrackingEvent.ModelRegistered model) {
        new ModelRegistry(connection).register(run.id(), run.artifacts() + "/" + model.artifactPath(), model);
    }

    /** Page of a run in MLflow's web interface. */
    String page(Run run) {
        String workspace = environment.getOrDefault("MLFLOW_WORKSPACE", "").strip();
        return connection.name() + "/#/experiments/" + run.experiment() + "/runs/" + run.id()
                + "?workflowType=machine_learning"
                + (workspace.isEmpty() ? "" : "&workspace=" + URLEncoder.encode(workspace, StandardCharsets.UTF_8));
    }

    /** Says that a run goes on, where the server has it as ended. */
    void reopenRun(Run run) {
        if (!run.status().equals(RUNNING)) {
            connection.post("runs/update", json().put("run_id", run.id()).put("status", RUNNING));
        }
    }

    void endRun(String run, Status status, long endMillis) {
        ObjectNode request = json().put("run_id", run);
        connection.post("runs/update", request.put("status", status.name()).put("end_time", endMillis));
    }

    private static ObjectNode json() {
        return JsonNodeFactory.instance.objectNode();
    }

    private static ObjectNode pair(String key, String value) {
        return json().put("key", key(key)).put("value", value);
    }

    /** @param cut makes a value as short as it has to be */
    private static List<ObjectNode> pairs(Map<String, String> all, UnaryOperator<String> cut) {
        return all.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(entry -> pair(entry.getKey(), cut.apply(entry.getValue())))
                .toList();
    }

    /** A key of letters, digits, underscore, dash, dot, space and slash, at most 250 characters. */
    static String key(String key) {
        return cut(key.replaceAll("[^A-Za-z0-9_\\-. /]", "_"), KEY_LENGTH);
    }

    static String paramValue(String value) {
        return cut(value, PARAM_VALUE_LENGTH);
    }

    static String tagValue(String value) {
        return cut(value, TAG_VALUE_LENGTH);
    }

    static String datasetDigest(String digest) {
        return digest.substring(0, Math.min(digest.length(), DATASET_DIGEST_LENGTH));
    }

    private static String cut(String text, int length) {
        return text.length() <= length ? text : text.substring(0, length - 1) + "…";
    }

    @Override
    public void close() {
        connection.close();
    }
}
