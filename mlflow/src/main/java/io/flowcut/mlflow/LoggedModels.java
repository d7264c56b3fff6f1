package io.flowcut.mlflow;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.mlflow.TrackingEvent.DatasetLogged;
import io.flowcut.mlflow.TrackingEvent.ModelRegistered;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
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

    /** @param files URI of its folder */
    record Model(String id, String files, boolean ready) {}

    /** The model of a run, which is made once, with the parameters of the run. */
    Optional<Model> ensure(MlflowServer.Run run, String name, Map<String, String> params) {
        return ifOffered(() -> {
                    JsonNode info = of(run).map(id -> client.get("logged-models/" + id, Map.of()))
                            .orElseGet(() -> create(run, name, params))
                            .at("/model/info");
                    Model model = new Model(
                            info.path("model_id").asText(),
                            info.path("artifact_uri").asText(),
                            info.path("status").asText().equals(READY));
                    if (!model.id().isEmpty()) {
                        addOutput(run, model.id());
                    }
                    return model;
                })
                .filter(model -> !model.id().isEmpty());
    }

    /**
     * Gives a model its metrics, by which MLflow also knows its dataset, and its files.
     *
     * @param upload puts the model's files into the folder with this URI
     * @return whether the server has taken them
     */
    boolean complete(
            MlflowServer.Run run,
            Model model,
            ModelRegistered registered,
            Optional<DatasetLogged> dataset,
            Consumer<String> upload) {
        List<Map<String, Object>> metrics = new ArrayList<>();
        registered.tags().forEach((tag, value) -> {
            if (tag.startsWith(ModelRegistered.METRIC)) {
                Map<String, Object> metric = new HashMap<>(
                        Map.of("model_id", model.id(), "step", 0, "timestamp", System.currentTimeMillis()));
                metric.put("key", "model/" + tag.substring(ModelRegistered.METRIC.length()));
                metric.put("value", Double.valueOf(value));
                dataset.ifPresent(data -> metric.putAll(Map.of(
                        "dataset_name", MlflowServer.key(data.name()), "dataset_digest", MlflowServer.digest(data))));
                metrics.add(metric);
            }
        });
        return ifOffered(() -> {
                    client.post("runs/log-batch", Map.of("run_id", run.id(), "metrics", metrics));
                    fill(model.id(), () -> upload.accept(model.files()));
                    return model;
                })
                .isPresent();
    }

    private static <T> Optional<T> ifOffered(Supplier<T> calls) {
        try {
            return Optional.of(calls.get());
        } catch (RefusedException e) {
            if (e.mayPass()) {
                throw e;
            }
            log.info("the model is not listed among those of the experiment: {}", e.getMessage());
            return Optional.empty();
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

    private JsonNode create(MlflowServer.Run run, String name, Map<String, String> params) {
        // The registry allows more characters in a name.
        String allowed = name.replaceAll("[.%\"'/:]", "_");
        return client.post(
                "logged-models",
                Map.of(
                        "experiment_id",
                        run.experiment(),
                        "source_run_id",
                        run.id(),
                        "name",
                        allowed,
                        "params",
                        MlflowServer.tagList(params)));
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
