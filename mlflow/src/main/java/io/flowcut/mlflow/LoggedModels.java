package io.flowcut.mlflow;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The models that MLflow 3 lists under an experiment and its runs. Older servers have none, and lose nothing else. */
final class LoggedModels {
    private static final String READY = "LOGGED_MODEL_READY";
    private static final String FAILED = "LOGGED_MODEL_UPLOAD_FAILED";

    private static final Logger log = LoggerFactory.getLogger(LoggedModels.class);

    private final RoutedClient client;
    private final ServerConnection connection;

    LoggedModels(RoutedClient client, ServerConnection connection) {
        this.client = client;
        this.connection = connection;
    }

    /**
     * Makes the model of a run, once.
     *
     * @param version its version in the registry
     * @param upload puts the model's files into the folder with this URI
     */
    void ensure(MlflowServer.Run run, String name, Optional<String> version, Consumer<String> upload) {
        try {
            JsonNode model = of(run).map(id -> client.get("logged-models/" + id, Map.of()))
                    .orElseGet(() -> create(run, name, version))
                    .at("/model/info");
            String id = model.path("model_id").asText();
            if (!id.isEmpty() && !model.path("status").asText().equals(READY)) {
                addOutput(run, id);
                fill(id, () -> upload.accept(model.path("artifact_uri").asText()));
            }

        } catch (RefusedException e) {
            if (e.mayPass()) {
                throw e;
            }
            log.info("the model is not listed among those of the experiment: {}", e.getMessage());
        }
    }

    private void fill(String id, Runnable upload) {
        try {
            upload.run();
        } catch (RuntimeException failure) {
            try {
                setStatus(id, FAILED);
            } catch (RuntimeException second) {
                failure.addSuppressed(second);
            }
            throw failure;
        }
        setStatus(id, READY);
    }

    private void setStatus(String id, String status) {
        connection.patch("logged-models/" + id, Map.of("model_id", id, "status", status));
    }

    private JsonNode create(MlflowServer.Run run, String name, Optional<String> version) {
        // The registry allows more characters in a name.
        String allowed = name.replaceAll("[.%\"'/:]", "_");
        ArrayNode versions = JsonNodeFactory.instance.arrayNode();
        version.ifPresent(number -> versions.addObject().put("name", name).put("version", number));
        return client.post(
                "logged-models",
                Map.of(
                        "experiment_id",
                        run.experiment(),
                        "source_run_id",
                        run.id(),
                        "name",
                        allowed,
                        "tags",
                        MlflowServer.tagList(Map.of("mlflow.modelVersions", versions.toString()))));
    }

    /** The id of the model that a run has made. */
    Optional<String> of(MlflowServer.Run run) {
        return outputs(run).stream().findFirst();
    }

    void addOutput(MlflowServer.Run run, String model) {
        if (!outputs(run).contains(model)) {
            client.post(
                    "runs/outputs",
                    Map.of("run_id", run.id(), "models", List.of(Map.of("model_id", model, "step", 0))));
        }
    }

    private List<String> outputs(MlflowServer.Run run) {
        return client.get("runs/get", Map.of("run_id", run.id()))
                .at("/run/outputs")
                .findValuesAsText("model_id");
    }
}
