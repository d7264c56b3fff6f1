package io.flowcut.mlflow;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.mlflow.TrackingEvent.LinkedRun;
import io.flowcut.mlflow.TrackingEvent.MetricPoint;
import io.flowcut.mlflow.TrackingEvent.RunStarted;
import io.flowcut.mlflow.TrackingEvent.RunsLinked;
import io.flowcut.mlflow.TrackingEvent.Status;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.mlflow.api.proto.Service.CreateExperiment;
import org.mlflow.api.proto.Service.CreateRun;
import org.mlflow.api.proto.Service.Metric;
import org.mlflow.api.proto.Service.Param;
import org.mlflow.api.proto.Service.RunInfo;
import org.mlflow.api.proto.Service.RunStatus;
import org.mlflow.api.proto.Service.RunTag;
import org.mlflow.api.proto.Service.ViewType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What MLflow is told of runs, through its Java client. */
final class MlflowServer implements AutoCloseable {
    /** Tag by which a run that was made before is found again. */
    static final String RUN_KEY_TAG = "flowcut.runKey";

    /** Stands in a key between the work and the time of its start. */
    static final String STARTED_AT = "-started-at-";

    private static final Pattern TIMED_KEY = Pattern.compile("(?<work>.+)" + STARTED_AT + "(?<start>[0-9]{1,18})");

    /** Tag by which MLflow 3 shows an experiment's runs first, and not its traces of language models. */
    private static final String KIND_TAG = "mlflow.experimentKind";

    private static final String KIND = "custom_model_development";

    /** Tag with the description of a run, in Markdown. */
    static final String NOTE_TAG = "mlflow.note.content";

    /** So many links fit into a description, and so many ids into a tag. */
    private static final int MOST_LINKS = 12;

    private static final int MOST_IDS = 150;
    private static final int LINK_TEXT_LENGTH = 80;

    // Limits of MLflow's REST API, from its documentation of runs/log-batch.
    static final int METRICS_PER_BATCH = 1000;
    static final int PARAMS_PER_BATCH = 100;
    static final int TAGS_PER_BATCH = 100;
    static final int DATASET_DIGEST_LENGTH = 36;

    private static final int KEY_LENGTH = 250;
    private static final int PARAM_VALUE_LENGTH = 6000;
    private static final int TAG_VALUE_LENGTH = 5000;

    private static final Logger log = LoggerFactory.getLogger(MlflowServer.class);

    private final Map<String, String> environment;
    private final ArtifactUploader uploader;
    private final ServerConnection connection;
    private final RoutedClient client;
    private final ArtifactProxy proxy;
    private final boolean databricks;

    /**
     * @param artifacts URI of the folder of its artifacts
     * @param created whether the server did not have it before
     */
    record Run(String id, String experiment, String artifacts, RunStatus status, boolean created) {
        Run(RunInfo info, boolean created) {
            this(info.getRunId(), info.getExperimentId(), info.getArtifactUri(), info.getStatus(), created);
        }
    }

    /** @throws TrackingException when the URI is not one of a server, or a variable has a value that is not allowed */
    MlflowServer(String uri, Map<String, String> environment, ArtifactUploader uploader) {
        this.environment = Map.copyOf(environment);
        this.uploader = uploader;
        connection = new ServerConnection(uri, this.environment);
        client = new RoutedClient(connection);
        databricks = HostCredentials.isDatabricks(uri);
        proxy = new ArtifactProxy(connection, this.environment);
    }

    /** The run with this key: the one made before, or a new one. Making it twice gives the same run. */
    Run ensureRun(String runKey, RunStarted started) {
        String experiment = ensureExperiment(started.experiment());
        while (true) {
            Run run = findRun(experiment, runKey).orElseGet(() -> createRun(experiment, runKey, started));
            if (!run.created()
                    || searchAll(experiment, runKey)
                            .allMatch(found -> found.getRunId().equals(run.id()))) {
                return run;
            }
            // A command and a worker have made it at the same moment. Both may give way, so each waits for another
            // time.
            remove(run.id(), runKey);
            LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(TimeUnit.SECONDS.toNanos(1)));
        }
    }

    /** Removes a second open run with this key, whose maker was killed before it could give way. Returns whether there was one. */
    boolean removeDuplicate(Run run, String runKey) {
        Optional<String> duplicate = searchAll(run.experiment(), runKey)
                .filter(found -> found.getStatus() == RunStatus.RUNNING)
                .map(RunInfo::getRunId)
                .filter(id -> !id.equals(run.id()))
                .findFirst();
        duplicate.ifPresent(id -> remove(id, runKey));
        return duplicate.isPresent();
    }

    /** A user who may edit runs but not delete them ends the duplicate, and gives it a key by which nobody looks for it. */
    private void remove(String duplicate, String runKey) {
        try {
            client.deleteRun(duplicate);
        } catch (RefusedException e) {
            if (!e.isForbidden()) {
                throw e;
            }
            endRun(duplicate, Status.KILLED, System.currentTimeMillis());
            setTags(
                    duplicate,
                    Map.of(
                            RUN_KEY_TAG,
                            "duplicate-of-" + runKey,
                            NOTE_TAG,
                            "Two processes began the same run at once. This is the duplicate, which you can delete."));
        }
    }

    String description(Run run) {
        return tags(run).getOrDefault(NOTE_TAG, "");
    }

    Map<String, String> tags(Run run) {
        return tags(client.get("runs/get", Map.of("run_id", run.id())).at("/run/data"));
    }

    /** The run with this key in the experiment of this name. */
    Optional<Run> find(String experiment, String runKey) {
        return readableExperiment(experiment).flatMap(id -> findRun(id, runKey));
    }

    /**
     * Gives a run its parameters and its first tags.
     *
     * @param parent id of the run that it is nested in
     */
    void describe(Run run, RunStarted started, Optional<String> parent) {
        List<Param> params = new ArrayList<>();
        new TreeMap<>(started.params())
                .forEach((key, value) -> params.add(Param.newBuilder()
                        .setKey(key(key))
                        .setValue(cut(value, PARAM_VALUE_LENGTH))
                        .build()));
        inBatches(params, PARAMS_PER_BATCH, batch -> client.logBatch(run.id(), List.of(), batch, List.of()));
        setTags(run.id(), started.tags());
        parent.ifPresent(id -> setTags(run.id(), Map.of("mlflow.parentRunId", id)));
    }

    private Optional<Run> findRun(String experiment, String runKey) {
        return search(experiment, runKey)
                .or(() -> ofEarlierRelease(experiment, runKey))
                .map(info -> new Run(info, false));
    }

    /** Earlier releases left the start out of the key. Their run is of the same work unless it had ended before that start. */
    private Optional<RunInfo> ofEarlierRelease(String experiment, String runKey) {
        Matcher key = TIMED_KEY.matcher(runKey);
        if (!key.matches()) {
            return Optional.empty();
        }
        long start = Long.parseLong(key.group("start"));
        return search(experiment, key.group("work")).filter(run -> run.getEndTime() == 0 || run.getEndTime() >= start);
    }

    private Optional<RunInfo> search(String experiment, String runKey) {
        return searchAll(experiment, runKey).findFirst();
    }

    private Stream<RunInfo> searchAll(String experiment, String runKey) {
        return client.searchRuns(List.of(experiment), filter(runKey), ViewType.ACTIVE_ONLY, 2).getItems().stream()
                .map(run -> run.getInfo());
    }

    private static String filter(String runKey) {
        return "tags.`" + RUN_KEY_TAG + "` = '" + runKey + "'";
    }

    private String ensureExperiment(String name) {
        JsonNode experiment = experiment(name).orElseGet(() -> createExperiment(name));
        requireActive(experiment);
        String id = experiment.path("experiment_id").asText();
        if (!tags(experiment).containsKey(KIND_TAG)) {
            try {
                client.setExperimentTag(id, KIND_TAG, KIND);
            } catch (RefusedException e) {
                // It only chooses the tab that the web interface opens first.
                log.info("the experiment has no kind: {}", e.getMessage());
            }
        }
        return id;
    }

    /** The tags of anything that the server describes. */
    static Map<String, String> tags(JsonNode tagged) {
        Map<String, String> tags = new HashMap<>();
        for (JsonNode tag : tagged.path("tags")) {
            tags.put(tag.path("key").asText(), tag.path("value").asText());
        }
        return tags;
    }

    /** Why a model cannot reach an experiment's runs, with the remedy; the experiment is made if need be. */
    Optional<String> artifactTrouble(String experiment) {
        JsonNode found = experiment(experiment).orElseGet(() -> createExperiment(experiment));
        String root = found.path("artifact_location").asText();
        boolean writable = root.isEmpty() || root.startsWith(ArtifactProxy.SCHEME) || uploader.accepts(root);
        return deleted(found)
                .map(why -> "nothing will be logged: " + why)
                .or(() -> writable
                        ? Optional.empty()
                        : Optional.of(
                                "metrics will be logged, but the model will not be registered: " + unwritable(root)));
    }

    /** A deleted experiment keeps its name, and takes no runs. */
    private Optional<String> deleted(JsonNode experiment) {
        if (!experiment.path("lifecycle_stage").asText().equals("deleted")) {
            return Optional.empty();
        }
        return Optional.of(connection.name() + ": the experiment "
                + experiment.path("name").asText() + " is deleted; restore it with mlflow experiments restore -x "
                + experiment.path("experiment_id").asText() + ", or set MLFLOW_EXPERIMENT_NAME to another name");
    }

    private void requireActive(JsonNode experiment) {
        deleted(experiment).ifPresent(why -> {
            throw new TrackingException(why);
        });
    }

    /** An experiment keeps the artifact root that it was made with, so another option of the server alone does not help. */
    private String unwritable(String root) {
        String served = "a new experiment of a server that runs with --serve-artifacts --artifacts-destination, or to ";
        return connection.name() + ": FlowCut cannot write artifacts to " + root + "; set MLFLOW_EXPERIMENT_NAME to "
                + (databricks ? "" : served) + "an experiment whose artifact location is in S3"
                + (databricks ? ", which keeps the files, although Databricks registers no model from there" : "");
    }

    String probe(String experiment) {
        experiment(experiment).ifPresent(this::requireActive);
        return connection.name();
    }

    private Optional<JsonNode> experiment(String name) {
        return RefusedException.unless(
                e -> e.code().equals("RESOURCE_DOES_NOT_EXIST"),
                () -> client.get("experiments/get-by-name", Map.of("experiment_name", name))
                        .path("experiment"));
    }

    private JsonNode createExperiment(String name) {
        try {
            client.createExperiment(CreateExperiment.newBuilder().setName(name).build());
        } catch (RefusedException e) {
            // Another process may have made it since we looked.
            return experiment(name).orElseThrow(() -> e);
        }
        return experiment(name)
                .orElseThrow(() -> new TrackingException(connection.name() + ": has lost the experiment " + name));
    }

    private Run createRun(String experiment, String runKey, RunStarted started) {
        String user = environment.getOrDefault("MLFLOW_TRACKING_USERNAME", System.getProperty("user.name"));
        CreateRun request = CreateRun.newBuilder()
                .setExperimentId(experiment)
                .setRunName(started.name())
                .setStartTime(started.startMillis())
                .addTags(tag(RUN_KEY_TAG, runKey))
                .addTags(tag("mlflow.user", user))
                .build();
        return new Run(client.createRun(request), true);
    }

    void setTags(String run, Map<String, String> tags) {
        List<RunTag> all = new ArrayList<>();
        new TreeMap<>(tags).forEach((key, value) -> all.add(tag(key, value)));
        inBatches(all, TAGS_PER_BATCH, batch -> client.logBatch(run, List.of(), List.of(), batch));
    }

    private static RunTag tag(String key, String value) {
        return RunTag.newBuilder()
                .setKey(key(key))
                .setValue(cut(value, TAG_VALUE_LENGTH))
                .build();
    }

    /**
     * Links the description of a run to other runs. The link to one that the server does not have yet is a search for its key,
     * so that outboxes may be pushed in any order.
     */
    void link(Run run, RunStarted started, Collection<RunsLinked> roles) {
        Map<String, String> tags = new HashMap<>();
        StringBuilder note = new StringBuilder(started.tags().getOrDefault(NOTE_TAG, ""));
        roles.forEach(linked -> note.append("\n\n").append(links(run, linked, tags)));
        tags.put(NOTE_TAG, note.toString().strip());
        setTags(run.id(), tags);
    }

    /** Returns the sentence with the links of one role, and adds its tag. */
    private String links(Run run, RunsLinked linked, Map<String, String> tags) {
        List<String> ids = new ArrayList<>();
        List<String> links = new ArrayList<>();
        for (LinkedRun other : linked.runs().stream().limit(MOST_IDS).toList()) {
            Optional<String> experiment = readableExperiment(other.experiment());
            Optional<Run> found = experiment.flatMap(id -> findRun(id, other.key()));
            found.ifPresent(one -> ids.add(one.id()));
            if (linked.role().equals(RunsLinked.TRAINING)) {
                found.flatMap(loggedModels()::of)
                        .ifPresent(model -> loggedModels().addOutput(run, model));
            }
            String search = "/runs?searchFilter=" + encode(filter(other.key()));
            String target = found.map(one -> path(one.experiment(), "/runs/" + one.id() + "?"))
                    .orElseGet(() -> path(experiment.orElse(run.experiment()), search + "&"));
            // Names are the user's text, and must not become markup.
            String text = cut(other.name().replaceAll("[^\\p{L}\\p{N}_.,:/-]", " "), LINK_TEXT_LENGTH);
            links.add("[`" + text + "`](" + target + ")");
        }
        int more = linked.runs().size() - MOST_LINKS;
        tags.put("flowcut.runs." + linked.role(), String.join(",", ids));
        return "Made from the " + linked.role() + " of "
                + String.join(", ", links.subList(0, Math.min(MOST_LINKS, links.size())))
                + (more > 0 ? " and " + more + " more." : ".");
    }

    /** The id of an experiment; another team's may be closed to this user, which must not hold up the link for ever. */
    private Optional<String> readableExperiment(String name) {
        return RefusedException.unless(RefusedException::isForbidden, () -> experiment(name))
                .flatMap(found -> found.map(one -> one.path("experiment_id").asText()));
    }

    /**
     * Sends those metric points that the run does not have yet: each metric goes on after its last step there.
     *
     * @param points by rising steps
     */
    void logMetrics(String run, List<MetricPoint> points) {
        Map<String, Long> last = new HashMap<>();
        for (JsonNode metric : client.get("runs/get", Map.of("run_id", run)).at("/run/data/metrics")) {
            last.put(metric.path("key").asText(), metric.path("step").asLong());
        }
        List<Metric> all = points.stream()
                .filter(point -> point.step() > last.getOrDefault(key(point.key()), -1L))
                .map(point -> Metric.newBuilder()
                        .setKey(key(point.key()))
                        .setValue(point.value())
                        .setTimestamp(point.timeMillis())
                        .setStep(point.step())
                        .build())
                .toList();
        inBatches(all, METRICS_PER_BATCH, batch -> client.logBatch(run, batch, List.of(), List.of()));
    }

    private static <T> void inBatches(List<T> items, int size, Consumer<List<T>> send) {
        for (int i = 0; i < items.size(); i += size) {
            send.accept(items.subList(i, Math.min(items.size(), i + size)));
        }
    }

    /** @param alive called as the file goes; what it throws ends the upload */
    void logArtifact(Run run, Path file, String artifactPath, Runnable alive) {
        upload(run.artifacts(), file, artifactPath, alive);
    }

    /** Uploads a file into any folder of artifacts, which is given by its URI. */
    void upload(String folder, Path file, String artifactPath, Runnable alive) {
        if (folder.startsWith(ArtifactProxy.SCHEME)) {
            proxy.upload(folder, artifactPath, file, alive);
        } else if (uploader.accepts(folder)) {
            uploader.upload(folder.replaceFirst("/+$", "") + "/" + artifactPath, file);
        } else {
            throw new TrackingException(unwritable(folder));
        }
    }

    /** Records a dataset among the inputs of a run; recording the same one twice leaves one. */
    void logDataset(String run, TrackingEvent.DatasetLogged dataset) {
        Map<String, String> described = Map.of(
                "name", key(dataset.name()),
                "digest", digest(dataset),
                "source_type", dataset.source().startsWith("s3:") ? "s3" : "local",
                "source", ServerConnection.json(Map.of("uri", dataset.source())),
                "schema", "{\"mlflow_colspec\": " + dataset.columns() + "}",
                "profile", dataset.profile());
        Map<String, ?> input =
                Map.of("dataset", described, "tags", tagList(Map.of("mlflow.data.context", dataset.context())));
        client.post("runs/log-inputs", Map.of("run_id", run, "datasets", List.of(input)));
    }

    static String digest(TrackingEvent.DatasetLogged dataset) {
        return dataset.digest().substring(0, Math.min(dataset.digest().length(), DATASET_DIGEST_LENGTH));
    }

    LoggedModels loggedModels() {
        return new LoggedModels(client, connection);
    }

    ModelRegistry registry() {
        return new ModelRegistry(client, connection, databricks);
    }

    /** Downloads the files of a version that lie behind the server. */
    void download(ModelVersion model, Path folder) {
        if (!model.files().startsWith(ArtifactProxy.SCHEME)) {
            throw new TrackingException(connection.name() + ": FlowCut cannot read " + model.files()
                    + "; fetch the model with mlflow artifacts download -u " + model.uri() + ", and name its folder");
        }
        proxy.download(model.files().replaceFirst("/+$", ""), folder);
    }

    /** Page of a run in MLflow's web interface. */
    String page(Run run) {
        return connection.name() + (databricks ? "" : "/") + path(run.experiment(), "/runs/" + run.id() + "?");
    }

    /**
     * A page of an experiment, without the server: browsers may know that by another name than workers do.
     *
     * @param page ends where a parameter may follow
     */
    private String path(String experiment, String page) {
        String workspace = connection.workspace();
        return (databricks ? "/ml" : "#") + "/experiments/" + experiment + page + "workflowType=machine_learning"
                + (workspace.isEmpty() ? "" : "&workspace=" + encode(workspace));
    }

    private static String encode(String parameter) {
        return URLEncoder.encode(parameter, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** Says that a run goes on, where the server has it as ended. */
    void reopenRun(Run run) {
        if (run.status() != RunStatus.RUNNING) {
            client.post("runs/update", Map.of("run_id", run.id(), "status", RunStatus.RUNNING.name()));
        }
    }

    void endRun(String run, Status status, long endMillis) {
        client.setTerminated(run, RunStatus.valueOf(status.name()), endMillis);
    }

    /** A key of letters, digits, underscore, dash, dot, space and slash, at most 250 characters. */
    static String key(String key) {
        return cut(key.replaceAll("[^A-Za-z0-9_\\-. /]", "_"), KEY_LENGTH);
    }

    /** Tags as JSON, for the calls that the client has no method for. */
    static List<Map<String, String>> tagList(Map<String, String> tags) {
        return tags.entrySet().stream()
                .map(tag -> Map.of("key", key(tag.getKey()), "value", cut(tag.getValue(), TAG_VALUE_LENGTH)))
                .toList();
    }

    private static String cut(String text, int length) {
        return text.length() <= length ? text : text.substring(0, length - 1) + "…";
    }

    @Override
    public void close() {
        connection.close();
    }
}
