package io.flowcut.worker.experiments;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.activities.training.experiments.OutputOutbox;
import io.flowcut.mlflow.TrackingEvent;
import io.flowcut.mlflow.TrackingEvent.DatasetLogged;
import io.flowcut.mlflow.TrackingEvent.LinkedRun;
import io.flowcut.mlflow.TrackingEvent.RunsLinked;
import io.flowcut.mlflow.TrackingException;
import io.flowcut.worker.config.ConfigSchema;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.assembly.AssemblyResult;
import io.flowcut.workflows.request.RequestActivities.Assembled;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** What MLflow is told of a finished training dataset. It is shown among the datasets of the run. */
public record AssemblyRun(Assembled made, long endMillis) implements FinishedRun {
    private AssemblyResult result() {
        return made.result();
    }

    private Location out() {
        return Location.of(made.request().output());
    }

    @Override
    public String name() {
        return made.request().name();
    }

    @Override
    public long startMillis() {
        return made.startedMillis();
    }

    @Override
    public Map<String, Map<String, Object>> parameters() {
        return ConfigSchema.sections(ConfigSchema.keys(made.request().config()));
    }

    @Override
    public Map<String, String> tags() {
        String description = "**Done** in %s: %s for training, and %d for validation.\n\nThe dataset is in %s."
                .formatted(
                        Markdown.duration((endMillis - startMillis()) / 1e3),
                        Markdown.count(result().train().segments(), "segment"),
                        result().val().segments(),
                        Markdown.longCode(out().toString()));
        return Map.of(
                OutputOutbox.DESCRIPTION_TAG,
                description,
                OutputOutbox.OUTPUT_TAG,
                out().uri(),
                "flowcut.dataset",
                name(),
                OutputOutbox.DIGEST_TAG,
                result().digest());
    }

    @Override
    public Map<String, Number> metrics() {
        Map<String, Number> metrics = new LinkedHashMap<>();
        RunTracking.fields(result().train()).forEach((field, value) -> metrics.put("train/" + field, value));
        RunTracking.fields(result().val()).forEach((field, value) -> metrics.put("val/" + field, value));
        return metrics;
    }

    @Override
    public List<String> artifacts() {
        return List.of("dataset.json", "statistics.json", "README.md");
    }

    /** The dataset, and links to the runs of its labels. */
    @Override
    public List<TrackingEvent> inputs(FileSystem files) {
        JsonNode described = description(files);
        record Profile(int videos, long trainSegments, long valSegments, long instances) {}
        AssemblyResult.Split train = result().train();
        AssemblyResult.Split val = result().val();
        String profile = Json.text(new Profile(
                train.videos() + val.videos(), train.segments(), val.segments(), train.instances() + val.instances()));
        String columns = described.path("schema").toString();
        DatasetLogged dataset = new DatasetLogged(name(), result().digest(), out().uri(), columns, profile, "training");
        List<LinkedRun> labels = new ArrayList<>();
        for (JsonNode uri : described.path("labels")) {
            if (StoredSummary.mayBeIn(uri.asText())) {
                OutputOutbox.lastRun(files, Location.of(uri.asText()), RunTracking.LABELLING)
                        .ifPresent(labels::add);
            }
        }
        return labels.isEmpty() ? List.of(dataset) : List.of(dataset, new RunsLinked("labels", labels));
    }

    private JsonNode description(FileSystem files) {
        Location file = out().resolve("dataset.json");
        try (InputStream in = files.open(file).orElseThrow(() -> new TrackingException(file + ": is missing"))) {
            return Json.COMPACT.readTree(in);
        } catch (IOException e) {
            throw new TrackingException(file + ": cannot be read: " + e.getMessage(), e);
        }
    }
}
