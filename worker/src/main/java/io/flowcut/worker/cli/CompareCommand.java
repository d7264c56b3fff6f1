package io.flowcut.worker.cli;

import com.google.common.base.Splitter;
import com.google.common.base.Suppliers;
import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.evaluation.comparison.GroundTruth;
import io.flowcut.activities.evaluation.frames.Metrics;
import io.flowcut.activities.models.trained.TrainingVideos;
import io.flowcut.mlflow.ModelVersion;
import io.flowcut.worker.comparison.ComparisonOutput;
import io.flowcut.worker.comparison.ComparisonOutput.Candidate;
import io.flowcut.worker.comparison.ComparisonSummary;
import io.flowcut.worker.comparison.TrackedComparison;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.jobs.client.LabelJob;
import io.flowcut.worker.output.Output;
import io.flowcut.workflows.config.PipelineConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "compare",
        customSynopsis = "flowcut compare MODEL... --gt=LABELS -o=DIR [OPTIONS]",
        description = {
            "Score models against labels, and show where they are wrong.",
            "",
            "Each model predicts the labelled frames, as with flowcut predict. The first model is the baseline for the others."
                    + " Writes report.html and comparison.json, with box and mask AP, recall, precision and HOTA, in total, by class"
                    + " and by group. Predictions are stored, so running it again into the same folder predicts only what is new."
        },
        footer = {
            "",
            "Examples:",
            "  flowcut compare models:/forklifts@champion out/training/model --gt out/test-labels --out out/comparison",
            "  flowcut compare best.pt out/predicted --gt coco/ --split val --out out/comparison",
            "",
            "Exit codes: 0 done, 1 failed, 2 usage, 3 done with skipped videos, 130/143 stopped."
        })
final class CompareCommand extends BaseCommand {
    @Parameters(
            arity = "1..*",
            paramLabel = "MODEL",
            description = "Any model that flowcut predict accepts, or an output folder with its predictions.")
    private List<String> models;

    @Option(
            names = "--gt",
            required = true,
            paramLabel = "LABELS",
            description =
                    "The ground truth: a reviewed output folder, an assembled dataset, DAVIS, or a YOLO, COCO, YouTube-VIS,"
                            + " LabelMe or Pascal VOC dataset. Its test split is scored, or else its validation split, or else all of it.")
    private String truth;

    @Option(
            names = {"-o", "--out"},
            required = true,
            paramLabel = "DIR",
            description = "Folder for the report and the predictions, or s3://bucket/prefix.")
    private String out;

    @Mixin
    private SplitOption split;

    @Mixin
    private ReplaceOption replace;

    @Mixin
    private ConfigOptions.Sources config;

    @Mixin
    private OutputOptions output;

    @Mixin
    private TemporalOptions temporal;

    private boolean skippedVideos;

    @Override
    public Integer call() {
        long started = System.currentTimeMillis();
        Location folder = Output.root(out);
        Location place = Output.root(truth);
        FlowCutConfig settings = config.load(environment(), Map.of(), List.of());
        try (Storage storage = new Storage(Output.store(settings.storage(), out));
                ComparisonOutput comparison = new ComparisonOutput(storage, folder, replace.wanted)) {
            comparison.requireFree();
            GroundTruth labels = comparison.readTruth(
                    place, split.name(), settings.assembly().format());
            Supplier<Location> videos = Suppliers.memoize(() -> comparison.listVideos(place, labels));
            // All models are looked up before the first one runs, so that a wrong name costs no time.
            List<Supplier<Candidate>> candidates = Streams.zip(
                            shortNames(models).stream(),
                            models.stream(),
                            (name, model) -> find(name, model, comparison, videos, storage))
                    .toList();
            ComparisonSummary summary = comparison.write(
                    place, labels, candidates.stream().map(Supplier::get).toList());
            Optional<String> trouble = tracking()
                    .of(storage.files(), folder, "compare", Optional.empty())
                    .finished(new TrackedComparison(summary, folder, started, System.currentTimeMillis()));
            output.report(terminal(), summary, () -> print(summary, folder));
            trouble.ifPresent(this::note);
        }
        return skippedVideos ? ExitCode.DONE_WITH_SKIPPED_VIDEOS : ExitCode.DONE;
    }

    /** The result predicts, unless the model is an output already. */
    private Supplier<Candidate> find(
            String name, String model, ComparisonOutput comparison, Supplier<Location> videos, Storage storage) {
        if (!model.startsWith(ModelVersion.SCHEME) && comparison.isLabels(Output.root(model))) {
            return () -> new Candidate(name, model, Output.root(model), TrainingVideos.NONE);
        }
        List<String> inputs = List.of(videos.get().toString());
        FlowCutConfig given =
                config.load(environment(), Map.of(), List.of("prediction.model=" + MethodOptions.forAllWorkers(model)));
        FlowCutConfig loaded = withModel(given, inputs, store -> Output.store(store, out));
        PipelineConfig pipeline = loaded.pipeline();
        String found = pipeline.detector().named()
                ? pipeline.detector().model()
                : pipeline.prediction().model();
        return () -> {
            Location predictions = comparison.predictionsOf(name, pipeline);
            LabelJob job = new LabelJob(inputs, name, replace.wanted, given.pipeline())
                    .appending()
                    .untracked();
            LabelJob.Labelled labelled =
                    run(job, loaded, predictions.toString(), temporal.services(environment()), output);
            terminal().failures("skipped", labelled.summary().failures().stream());
            skippedVideos |= !labelled.summary().failures().isEmpty();
            TrainingVideos learned = TrainingVideos.of(found, loaded.models().open(), storage.files());
            return new Candidate(name, model, predictions, learned);
        };
    }

    /** The shortest ends of the paths that tell the models apart. The folder of every trained model has the same name, which says nothing. */
    static List<String> shortNames(List<String> models) {
        List<List<String>> paths = models.stream()
                .map(model -> Splitter.on('/').omitEmptyStrings().splitToList(model))
                .toList();
        List<String> names = new ArrayList<>();
        for (List<String> path : paths) {
            int parts = 1;
            while (parts < path.size() && !isTelling(path, parts, paths)) {
                parts++;
            }
            String name = String.join("/", end(path, parts));
            names.add(names.contains(name) ? name + " (" + (names.size() + 1) + ")" : name);
        }
        return names;
    }

    private static boolean isTelling(List<String> path, int parts, List<List<String>> all) {
        List<String> own = end(path, parts);
        return !String.join("/", own).matches("model|latest|\\d+")
                && all.stream()
                        .noneMatch(other ->
                                !other.equals(path) && end(other, parts).equals(own));
    }

    private static List<String> end(List<String> path, int parts) {
        return path.subList(Math.max(0, path.size() - parts), path.size());
    }

    private void print(ComparisonSummary summary, Location folder) {
        summary.verdict().forEach(this::println);
        Map<String, ComparisonSummary.Model> byName = Maps.uniqueIndex(summary.models(), ComparisonSummary.Model::name);
        String label = Terminal.column(byName.keySet().stream(), "model");
        terminal()
                .row(
                        label.formatted("model"),
                        9,
                        List.of("box AP", "mask AP", "recall", "precision", "HOTA", "ms/frame"));
        byName.forEach((name, model) -> {
            Metrics total = model.total();
            List<String> cells = Stream.of(
                            total.boxAP(), total.maskAP(), total.recall(), total.precision(), total.hota())
                    .map(share -> cell(share, 100))
                    .collect(Collectors.toCollection(ArrayList::new));
            cells.add(cell(model.millisecondsPerFrame(), 1));
            terminal().row(label.formatted(name), 9, cells);
        });
        terminal().warn(summary.notes());
        println("report: " + folder.resolve(OutputNames.REPORT));
    }

    private static String cell(@Nullable Double value, double factor) {
        return value == null ? "-" : String.format(Locale.ROOT, "%.1f", factor * value);
    }
}
