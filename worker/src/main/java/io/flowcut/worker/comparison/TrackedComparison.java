package io.flowcut.worker.comparison;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Lists;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.evaluation.frames.Metrics;
import io.flowcut.activities.training.experiments.OutputOutbox;
import io.flowcut.mlflow.TrackingEvent;
import io.flowcut.worker.experiments.FinishedRun;
import io.flowcut.workflows.Markdown;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.commons.lang3.StringUtils;

/** What MLflow is told of a comparison. Each metric begins with the name of its model. */
public record TrackedComparison(ComparisonSummary summary, Location folder, long startMillis, long endMillis)
        implements FinishedRun {
    @Override
    public String name() {
        return String.join(", ", Lists.transform(summary.models(), ComparisonSummary.Model::name));
    }

    @Override
    public Map<String, Map<String, Object>> parameters() {
        Map<String, Object> own = new LinkedHashMap<>(Map.of("groundTruth", summary.groundTruth()));
        summary.models().forEach(model -> own.put("model." + key(model.name()), model.source()));
        return Map.of("compare", own);
    }

    @Override
    public Map<String, String> tags() {
        return Map.of(
                OutputOutbox.DESCRIPTION_TAG,
                String.join("\n\n", Lists.transform(summary.verdict(), Markdown::longCode)),
                OutputOutbox.OUTPUT_TAG,
                folder.uri(),
                OutputOutbox.DIGEST_TAG,
                Sha256.of(Json.text(summary)));
    }

    @Override
    public Map<String, Number> metrics() {
        Map<String, Number> metrics = new LinkedHashMap<>();
        for (ComparisonSummary.Model model : summary.models()) {
            String prefix = key(model.name()) + "/";
            add(metrics, prefix, model.total());
            model.classes().forEach((name, own) -> add(metrics, prefix + "class/" + key(name) + "/", own));
            model.groups().forEach((name, own) -> add(metrics, prefix + "group/" + key(name) + "/", own));
            Optional.ofNullable(model.millisecondsPerFrame())
                    .ifPresent(time -> metrics.put(prefix + "millisecondsPerFrame", time));
        }
        return metrics;
    }

    /** The counts are left to comparison.json. */
    private static void add(Map<String, Number> metrics, String prefix, Metrics own) {
        Json.COMPACT.<JsonNode>valueToTree(own).forEachEntry((name, value) -> {
            if (value.isDouble()) {
                metrics.put(prefix + name, value.asDouble());
            }
        });
    }

    /** MLflow allows few other characters in a key. */
    private static String key(String name) {
        return StringUtils.left(name, 80).replaceAll("[^\\p{L}\\p{N}_-]", "_");
    }

    @Override
    public List<String> artifacts() {
        return List.of(OutputNames.COMPARISON, OutputNames.REPORT);
    }

    @Override
    public List<TrackingEvent> inputs(FileSystem files) {
        return List.of();
    }
}
