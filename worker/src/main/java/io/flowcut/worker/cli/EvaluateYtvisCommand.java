package io.flowcut.worker.cli;

import io.flowcut.activities.evaluation.Predictions;
import io.flowcut.activities.evaluation.ytvis.ApMetrics;
import io.flowcut.activities.evaluation.ytvis.YtvisEvaluator;
import io.flowcut.activities.formats.vis.VisFile;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "ytvis",
        description = {
            "Compute the YouTube-VIS metrics AP and AR, as the official evaluator does.",
            "",
            "The IoU is that of whole tracks. Metrics are given over all categories, for each category, and class-agnostic, which"
                    + " is how pseudo-labels of one category are scored. Small, medium and large are mean areas"
                    + " up to 128x128, up to 256x256 and above. A metric without any ground-truth object is -1."
        },
        footer = {"", "Example:", "  flowcut evaluate ytvis --gt valid.json --pred results.json --json metrics.json"})
final class EvaluateYtvisCommand extends BaseCommand {
    @Option(
            names = "--gt",
            required = true,
            paramLabel = "FILE",
            description = "Ground truth: a YouTube-VIS JSON file.")
    private Path truth;

    @Option(
            names = "--pred",
            required = true,
            paramLabel = "FILE",
            description = "Results: a JSON list with video_id, category_id, score and segmentations, or an"
                    + " annotations.json or packed.json of flowcut label (its videos are matched by name).")
    private Path found;

    @Mixin
    private MetricsOutput output;

    @Override
    void execute() {
        refuseIf(!output.writesFile(), "without --json FILE", "--replace");
        output.evaluate(this::evaluate);
    }

    private void evaluate() {
        VisFile annotations = VisFile.open(truth);
        YtvisEvaluator.Result result;
        try (Predictions predictions = new Predictions()) {
            VisFile results = VisFile.openResults(predictions.annotations(found), annotations);
            result = new YtvisEvaluator().evaluate(annotations, results);
            results.notes().forEach(this::note);
        }
        print(result, annotations);
        output.write(json(result), terminal());
        Map<String, Double> metrics = new LinkedHashMap<>(result.classAware().summary());
        result.classAgnostic().summary().forEach((name, value) -> metrics.put("agnostic/" + name, value));
        // -1 stands for a metric without any ground-truth object.
        metrics.values().removeIf(value -> value < 0);
        track("ytvis", truth, found, metrics);
    }

    private void print(YtvisEvaluator.Result result, VisFile annotations) {
        printf("%d videos, %d true objects, %d results%n", result.videos(), result.annotations(), result.results());
        row("", result.classAware().summary().keySet());
        row("with categories", result.classAware().summary().values());
        row("without categories", result.classAgnostic().summary().values());
        if (result.perCategory().size() > 1) {
            result.perCategory().forEach((id, values) -> {
                VisFile.Category category = annotations.categories().get(id);
                String name = category == null || category.name().isEmpty() ? String.valueOf(id) : category.name();
                row("  " + name, values.summary().values());
            });
        }
    }

    private void row(String name, Collection<?> cells) {
        terminal().row("%-24s".formatted(name), 7, cells);
    }

    private static Map<String, Object> json(YtvisEvaluator.Result result) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("videos", result.videos());
        json.put("annotations", result.annotations());
        json.put("results", result.results());
        json.putAll(result.classAware().summary());
        Map<String, Object> aware = json(result.classAware());
        Map<Object, Object> perCategory = new LinkedHashMap<>();
        result.perCategory().forEach((id, values) -> perCategory.put(id, values.summary()));
        aware.put("perCategory", perCategory);
        json.put("useCats1", aware);
        json.put("useCats0", json(result.classAgnostic()));
        return json;
    }

    private static Map<String, Object> json(ApMetrics values) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("summary", values.summary());
        json.put("precisionMeanByIouThreshold", values.precisionByThreshold());
        json.put("recallMeanByIouThreshold", values.recallByThreshold());
        return json;
    }
}
