package io.flowcut.mlflow;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.mlflow.TrackingEvent.LinkedRun;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Registered models, their versions, and the alias of the best one. */
record ModelRegistry(RoutedClient client) {
    /** Alias of the best version. */
    static final String CHAMPION = "champion";

    /** Errors by which servers of different versions say that no version has an alias. */
    private static final Set<String> NO_ALIAS = Set.of("RESOURCE_DOES_NOT_EXIST", "INVALID_PARAMETER_VALUE");

    private static final String FIGURE_TAG = "flowcut.figure";
    private static final String VALUE_TAG = "flowcut.value";
    private static final String JUDGED_ON_TAG = "flowcut.judgedOn";

    private static final Pattern MODEL_URI =
            Pattern.compile(ModelVersion.SCHEME + "(?<name>[^/]+)(?:@(?<alias>[^/@]+)|/(?<version>[0-9]{1,9}))");
    private static final Pattern RUN_URI = Pattern.compile("runs:/(?<run>[^/]+)(?<path>.*)");

    private static final Logger log = LoggerFactory.getLogger(ModelRegistry.class);

    /** The version that {@code models:/NAME@ALIAS} or {@code models:/NAME/VERSION} names now. */
    ModelVersion find(String uri) {
        Matcher named = MODEL_URI.matcher(uri);
        if (!named.matches()) {
            throw new TrackingException("not allowed; allowed: models:/NAME@ALIAS, models:/NAME/VERSION");
        }
        String name = named.group("name");
        String number =
                named.group("alias") == null ? named.group("version") : versionOfAlias(name, named.group("alias"));
        var version = client.getModelVersion(name, number);
        String files = client.getModelVersionDownloadUri(name, number);
        Matcher inRun = RUN_URI.matcher(files);
        if (inRun.matches()) {
            files = run(inRun.group("run")).at("/info/artifact_uri").asText() + inRun.group("path");
        }
        return new ModelVersion(
                name, version.getVersion(), files, version.getCreationTimestamp(), training(version.getRunId()));
    }

    private String versionOfAlias(String name, String alias) {
        try {
            return aliased(name, alias).path("version").asText();
        } catch (RefusedException e) {
            String remedy = "name a version, as in " + ModelVersion.SCHEME + name + "/1";
            throw e.isUnsupported() ? new TrackingException("this registry has no aliases; " + remedy, e) : e;
        }
    }

    private JsonNode aliased(String name, String alias) {
        return client.get("registered-models/alias", Map.of("name", name, "alias", alias))
                .path("model_version");
    }

    private JsonNode run(String id) {
        return client.get("runs/get", Map.of("run_id", id)).path("run");
    }

    private Optional<LinkedRun> training(String id) {
        if (id.isEmpty()) {
            return Optional.empty();
        }
        try {
            JsonNode run = run(id);
            String experimentId = run.at("/info/experiment_id").asText();
            String experiment = client.get("experiments/get", Map.of("experiment_id", experimentId))
                    .at("/experiment/name")
                    .asText();
            return Optional.ofNullable(MlflowServer.tags(run.path("data")).get(MlflowServer.RUN_KEY_TAG))
                    .map(key -> new LinkedRun(run.at("/info/run_name").asText(), experiment, key));
        } catch (RefusedException e) {
            // A model outlives its run, and may be shared with people who cannot read the run.
            log.info("the run of the model is not linked: {}", e.getMessage());
            return Optional.empty();
        }
    }

    /**
     * Makes a version, once for each run, and makes it the champion where it is the better one.
     *
     * @return what was left out, and what to use instead
     */
    Optional<String> register(MlflowServer.Run run, TrackingEvent.ModelRegistered model) {
        ensureModel(model.name());
        String version = versionOf(run.id(), model.name()).orElseGet(() -> createVersion(run, model));
        try {
            if (champion(model.name()).map(present -> beats(model, present)).orElse(true)) {
                client.post(
                        "registered-models/alias", Map.of("name", model.name(), "alias", CHAMPION, "version", version));
            }
            return Optional.empty();
        } catch (RefusedException e) {
            if (e.mayPass()) {
                throw e;
            }
            return Optional.of("the alias " + CHAMPION + " is left out; use " + ModelVersion.SCHEME + model.name() + "/"
                    + version + " (" + e.getMessage() + ")");
        }
    }

    private void ensureModel(String name) {
        String description = "Video instance segmentation models, trained by FlowCut";
        RefusedException.unless(
                e -> e.code().equals("RESOURCE_ALREADY_EXISTS"),
                () -> client.post("registered-models/create", Map.of("name", name, "description", description)));
    }

    private Optional<String> versionOf(String run, String name) {
        return client.searchModelVersions("run_id='" + run + "'").getItems().stream()
                .filter(version -> version.getName().equals(name))
                .map(version -> version.getVersion())
                .findFirst();
    }

    private String createVersion(MlflowServer.Run run, TrackingEvent.ModelRegistered model) {
        Map<String, String> tags = new HashMap<>(model.tags());
        tags.put(FIGURE_TAG, model.figure());
        tags.put(JUDGED_ON_TAG, model.judgedOn());
        model.value().ifPresent(value -> tags.put(VALUE_TAG, Double.toString(value)));
        Map<String, ?> request = Map.of(
                "name", model.name(),
                "source", run.artifacts() + "/" + model.artifactPath(),
                "run_id", run.id(),
                "description", model.description(),
                "tags", MlflowServer.tagList(tags));
        return client.post("model-versions/create", request)
                .at("/model_version/version")
                .asText();
    }

    /** Tags of the version that has the alias. */
    private Optional<Map<String, String>> champion(String name) {
        return RefusedException.unless(
                e -> NO_ALIAS.contains(e.code()), () -> MlflowServer.tags(aliased(name, CHAMPION)));
    }

    /** Figures on other data say nothing of which model is better. */
    private static boolean beats(TrackingEvent.ModelRegistered model, Map<String, String> champion) {
        Optional<Double> present = Optional.ofNullable(champion.get(VALUE_TAG)).map(Double::valueOf);
        return model.value().isPresent()
                && model.judgedOn().equals(champion.get(JUDGED_ON_TAG))
                && model.figure().equals(champion.get(FIGURE_TAG))
                && present.map(value -> model.value().get() > value).orElse(true);
    }
}
