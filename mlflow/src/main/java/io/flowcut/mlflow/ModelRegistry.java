package io.flowcut.mlflow;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.mlflow.TrackingEvent.LinkedRun;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.mlflow.api.proto.ModelRegistry.ModelVersionStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Registered models and their versions. */
final class ModelRegistry {
    private static final Pattern MODEL_URI = Pattern.compile(
            ModelVersion.SCHEME + "(?<name>[^/]+)(?:@(?<alias>[^/@]+)|/(?<version>[0-9]{1,9})|/(?i:latest))");
    private static final Pattern RUN_URI = Pattern.compile("runs:/(?<run>[^/]+)(?<path>.*)");

    private static final Logger log = LoggerFactory.getLogger(ModelRegistry.class);

    private final RoutedClient client;

    private final ServerConnection connection;
    private final boolean databricks;

    ModelRegistry(RoutedClient client, ServerConnection connection, boolean databricks) {
        this.databricks = databricks;
        this.connection = connection;
        this.client = client;
    }

    /** The version that {@code models:/NAME@ALIAS}, {@code models:/NAME/VERSION} or {@code models:/NAME/latest} names now. */
    ModelVersion find(String uri) {
        Matcher named = MODEL_URI.matcher(uri);
        if (!named.matches()) {
            throw new TrackingException(
                    "not allowed; allowed: models:/NAME@ALIAS, models:/NAME/VERSION, models:/NAME/latest");
        }
        String name = named.group("name");
        String number = Optional.ofNullable(named.group("alias"))
                .map(alias -> versionOfAlias(name, alias))
                .or(() -> Optional.ofNullable(named.group("version")))
                .orElseGet(() -> latestVersion(name));
        var version = client.getModelVersion(name, number);
        if (version.hasStatus() && version.getStatus() != ModelVersionStatus.READY) {
            throw new TrackingException("version " + number + " cannot be used: " + status(version));
        }
        String files = client.getModelVersionDownloadUri(name, number);
        Matcher inRun = RUN_URI.matcher(files);
        if (inRun.matches()) {
            files = run(inRun.group("run")).at("/info/artifact_uri").asText() + inRun.group("path");
        }
        return new ModelVersion(
                name, version.getVersion(), files, version.getCreationTimestamp(), training(version.getRunId()));
    }

    /** The champion of a registered model; empty where there is none that a training may replace. */
    Optional<ModelVersion> champion(String name) {
        return new ChampionAlias(client, name)
                .contestable()
                .map(number -> find(ModelVersion.SCHEME + name + "/" + number));
    }

    /** The server names the latest version of each stage. */
    private String latestVersion(String name) {
        return client.get("registered-models/get", Map.of("name", name))
                .at("/registered_model/latest_versions")
                .valueStream()
                .map(version -> version.path("version").asLong())
                .max(Long::compare)
                .orElseThrow(() -> new TrackingException("this model has no version"))
                .toString();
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
     * @param logged the logged model, where the server has such
     * @return what a user would not expect, and what to use instead
     */
    Optional<String> register(
            MlflowServer.Run run, TrackingEvent.ModelRegistered model, Optional<LoggedModels.Model> logged) {
        try {
            ensureModel(model.name());
        } catch (RefusedException e) {
            if (!e.code().equals("INVALID_PARAMETER_VALUE")) {
                throw e;
            }
            // No later push would change the name.
            String note = notRegistered(run, model)
                    + "; running the same command with another name registers it without training again ("
                    + e.getMessage()
                    + ")";
            return Optional.of(note);
        }
        String version = versionOf(run.id(), model.name()).orElseGet(() -> createVersion(run, model, logged));
        var made = client.getModelVersion(model.name(), version);
        if (made.hasStatus() && made.getStatus() == ModelVersionStatus.FAILED_REGISTRATION) {
            return Optional.of(notRegistered(run, model) + " (" + uri(model, version) + ": " + status(made) + ")");
        }
        if (made.hasStatus() && made.getStatus() == ModelVersionStatus.PENDING_REGISTRATION) {
            // It may yet fail, so the next push looks at it again.
            throw new TrackingException(uri(model, version) + " is not registered yet: " + status(made));
        }
        nameInDescription(model, version);
        return chooseChampionIfAllowed(run, model, version);
    }

    private static String status(org.mlflow.api.proto.ModelRegistry.ModelVersion version) {
        String reason = version.getStatusMessage().strip().replaceAll("\\s+", " ");
        return "its status is " + version.getStatus() + (reason.isEmpty() ? "" : "; " + reason);
    }

    /** The number is known only when the version exists. A user may have the right to add versions, and none to edit them. */
    private void nameInDescription(TrackingEvent.ModelRegistered model, String version) {
        String description = model.description().replace(uri(model, "VERSION"), uri(model, version));
        try {
            // A person may have edited it since an earlier push.
            if (!description.equals(model.description())
                    && client.getModelVersion(model.name(), version)
                            .getDescription()
                            .equals(model.description())) {
                connection.patch(
                        "model-versions/update",
                        Map.of("name", model.name(), "version", version, "description", description));
            }
        } catch (RefusedException e) {
            if (e.mayPass()) {
                throw e;
            }
            log.info("the description of {} lacks its number: {}", uri(model, version), e.getMessage());
        }
    }

    private Optional<String> chooseChampionIfAllowed(
            MlflowServer.Run run, TrackingEvent.ModelRegistered model, String version) {
        try {
            return new ChampionAlias(client, model.name()).decide(run, model, version);
        } catch (RefusedException e) {
            if (e.mayPass()) {
                throw e;
            }
            return Optional.of("the alias " + ChampionAlias.NAME + " is left out; use " + uri(model, version) + " ("
                    + e.getMessage() + ")");
        }
    }

    static String notRegistered(MlflowServer.Run run, TrackingEvent.ModelRegistered model) {
        return "the model is not registered; its files are in runs:/" + run.id() + "/" + model.artifactPath();
    }

    private static String uri(TrackingEvent.ModelRegistered model, String version) {
        return ModelVersion.SCHEME + model.name() + "/" + version;
    }

    private void ensureModel(String name) {
        String description = "Video instance segmentation models, trained by FlowCut";
        RefusedException.unless(
                e -> e.code().equals("RESOURCE_ALREADY_EXISTS"),
                () -> client.post("registered-models/create", Map.of("name", name, "description", description)));
    }

    private List<org.mlflow.api.proto.ModelRegistry.ModelVersion> versionsOf(String run) {
        return client.searchModelVersions("run_id='" + run + "'").getItems();
    }

    /** The URIs of the versions that a run has registered. */
    List<String> registeredBy(MlflowServer.Run run) {
        return versionsOf(run.id()).stream()
                .map(version -> ModelVersion.SCHEME + version.getName() + "/" + version.getVersion())
                .toList();
    }

    private Optional<String> versionOf(String run, String name) {
        return versionsOf(run).stream()
                .filter(version -> version.getName().equals(name))
                .map(version -> version.getVersion())
                .findFirst();
    }

    /** Whether a version, under any name, consists of the files in a run's folder of the model, or of their copy in its logged model. */
    boolean hasVersion(MlflowServer.Run run) {
        // Without a registry, or without access to it, the run's files are still to be sent.
        return RefusedException.unless(e -> !e.mayPass(), () -> versionsOf(run.id())).stream()
                .flatMap(List::stream)
                .anyMatch(version -> version.getSource()
                        .matches(ModelVersion.SCHEME + "[^/]+|.*/(artifacts|" + TrackingEvent.ModelRegistered.FOLDER
                                + ")/?"));
    }

    private String createVersion(
            MlflowServer.Run run, TrackingEvent.ModelRegistered model, Optional<LoggedModels.Model> logged) {
        Map<String, String> tags = new HashMap<>(model.tags());
        tags.putAll(ChampionAlias.tags(model));
        // The workspace registry of Databricks refuses the id of a logged model as a source.
        String source = logged.map(one -> databricks ? one.files() : ModelVersion.SCHEME + one.id())
                .orElse(run.artifacts() + "/" + model.artifactPath());
        Map<String, Object> request = new HashMap<>(Map.of(
                "name", model.name(),
                "source", source,
                "run_id", run.id(),
                "description", model.description(),
                "tags", MlflowServer.tagList(tags)));
        logged.ifPresent(one -> request.put("model_id", one.id()));
        return client.post("model-versions/create", request)
                .at("/model_version/version")
                .asText();
    }
}
