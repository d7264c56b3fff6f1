package io.flowcut.worker.cli;

import io.flowcut.activities.evaluation.Predictions;
import io.flowcut.activities.evaluation.davis.DavisEvaluator;
import io.flowcut.activities.evaluation.davis.DavisEvaluator.Task;
import io.flowcut.activities.evaluation.davis.DavisResult;
import io.flowcut.activities.evaluation.davis.DavisResult.Sequence;
import io.flowcut.activities.formats.benchmark.Clip;
import io.flowcut.activities.formats.benchmark.DatasetFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "davis",
        description = {
            "Compute the DAVIS metrics J and F (mean, recall, decay), as the official evaluator does.",
            "",
            "The objects of a sequence are those of its first frame. Predicted objects are matched to them one to"
                    + " one, so that J&F is highest. Void pixels (255) of the ground truth are background. Every"
                    + " ground-truth frame needs a predicted mask of the same name. The default split is val.",
            "",
            "With --year 2016 a sequence has one object, and its first and last frame do not count. J and F are"
                    + " printed for the track that FlowCut ranks first (label 1), for all tracks together, and for the best"
                    + " track, which is chosen using the ground truth. Sequences without a folder in --pred are left out."
                    + " The default splits are train and val."
        },
        footer = {
            "",
            "Example:",
            "  flowcut evaluate davis --gt DAVIS --pred out/masks --json metrics.json",
            "  flowcut evaluate davis --year 2016 --gt DAVIS --pred out/masks --sheet worst.png"
        })
final class EvaluateDavisCommand extends BaseCommand {
    @Option(
            names = "--gt",
            required = true,
            paramLabel = "DIR",
            description =
                    "Ground-truth masks: a DAVIS root (with Annotations and ImageSets), or a folder that holds a folder of"
                            + " palette PNGs for each sequence.")
    private Path truth;

    @Option(
            names = "--pred",
            required = true,
            paramLabel = "DIR",
            description =
                    "Predicted masks: a folder of palette PNGs for each sequence, such as OUT/masks of flowcut label.")
    private Path found;

    @Mixin
    private SplitOption split;

    @Option(
            names = "--max-proposals",
            defaultValue = "" + DavisEvaluator.MAX_PROPOSALS,
            paramLabel = "N",
            description =
                    "Highest label that a predicted object may have; default: ${DEFAULT-VALUE}, as in the challenge.")
    private int maxProposals;

    @Option(
            names = "--semi-supervised",
            description =
                    "Score the semi-supervised task instead: predicted objects carry the labels of the ground truth, and"
                            + " the first and last frame do not count.")
    private boolean semiSupervised;

    @Option(
            names = "--year",
            defaultValue = "2017",
            paramLabel = "YEAR",
            description = "Benchmark of 2016 or 2017 (default: ${DEFAULT-VALUE}).")
    private int year;

    @Option(
            names = "--sheet",
            paramLabel = "FILE",
            description = "With --year 2016: write a PNG image of the frames where the first track has the lowest J,"
                    + " with the tracks in colour and a white line along the ground-truth object.")
    private Optional<Path> sheet = Optional.empty();

    @Mixin
    private MetricsOutput output;

    @Override
    void execute() {
        require(year == 2016 || year == 2017, "--year: " + year + " is not allowed; allowed: 2016, 2017");
        refuseIf(year == 2016, "with --year 2016", "--semi-supervised", "--max-proposals");
        refuseIf(year == 2017, "with --year 2017", "--sheet");
        refuseIf(semiSupervised, "with --semi-supervised", "--max-proposals");
        refuseIf(!output.writesFile() && sheet.isEmpty(), "without --json FILE or --sheet", "--replace");
        refuseIf(
                Files.isDirectory(truth) && !DatasetFinder.hasLists(truth),
                "on ground truth without ImageSets",
                "--split");
        boolean fitsPalette = maxProposals >= 1 && maxProposals <= 254;
        require(fitsPalette, "--max-proposals: " + maxProposals + " is not allowed; allowed: 1 to 254");
        try (Predictions predictions = new Predictions()) {
            sheet.ifPresent(output::requireFree);
            output.evaluate(() -> evaluate(predictions));
            predictions.pairing().notes().forEach(this::note);
        }
    }

    private void evaluate(Predictions predictions) {
        if (year == 2016) {
            List<Clip> clips = DatasetFinder.davis2016(truth, split.name());
            SingleObjectScores scores =
                    new SingleObjectScores(clips, predictions.masks(found, clips), predictions.pairing());
            scores.print(terminal());
            sheet.ifPresent(file -> output.write(file, scores.worstFrames()));
            output.write(scores.json(), terminal());
            track("davis2016", truth, found, scores.metrics());
            return;
        }
        var layout = semiSupervised ? DatasetFinder.SEMI_SUPERVISED : DatasetFinder.UNSUPERVISED;
        List<Clip> sequences = DatasetFinder.davis(truth, layout, split.name().orElse("val"));
        Task task = semiSupervised ? Task.SEMI_SUPERVISED : Task.UNSUPERVISED;
        DavisResult result = new DavisEvaluator(task, maxProposals)
                .evaluate(sequences, predictions.masks(found, sequences), predictions.pairing());
        print(result);
        output.write(json(result), terminal());
        track(semiSupervised ? "davisSemiSupervised" : "davis", truth, found, result.metrics());
    }

    private void print(DavisResult result) {
        String label = Terminal.column(result.sequences().stream().map(Sequence::name), "all objects") + " %7s";
        Map<String, Double> total = result.metrics();
        terminal().row(label.formatted("sequence", "objects"), 8, total.keySet());
        int objects = 0;
        for (Sequence sequence : result.sequences()) {
            String own = label.formatted(sequence.name(), sequence.objects().size());
            terminal().row(own, 8, sequence.metrics().values());
            objects += sequence.objects().size();
        }
        terminal().row(label.formatted("all objects", objects), 8, total.values());
    }

    /** The metrics under their official names: global ones at the top, then per sequence and object. */
    private static Map<String, Object> json(DavisResult result) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("task", result.task() == Task.UNSUPERVISED ? "unsupervised" : "semi-supervised");
        json.putAll(finite(result.metrics()));
        json.put("global", finite(result.metrics()));
        Map<String, Object> sequences = new LinkedHashMap<>();
        result.sequences().forEach(sequence -> sequences.put(sequence.name(), sequence(sequence)));
        json.put("sequences", sequences);
        return json;
    }

    private static Map<String, Object> sequence(Sequence sequence) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("frames", sequence.frames());
        json.put("framesEvaluated", sequence.framesEvaluated());
        json.put("height", sequence.height());
        json.put("width", sequence.width());
        json.put("gtObjects", sequence.objects().size());
        json.put("proposals", sequence.proposals());
        json.put("sequence", finite(sequence.metrics()));
        List<Map<String, Object>> objects = new ArrayList<>();
        for (DavisResult.Subject object : sequence.objects()) {
            Map<String, Object> entry = new LinkedHashMap<>();
            entry.put("officialKey", sequence.name() + "_" + (objects.size() + 1));
            entry.put("gtObject", object.truth());
            entry.put("predObject", object.found());
            entry.putAll(DavisResult.metrics(List.of(object)));
            entry.remove("J&F-Mean");
            entry.put("J-perFrame", object.regionPerFrame());
            entry.put("F-perFrame", object.contourPerFrame());
            objects.add(entry);
        }
        json.put("objects", objects);
        return json;
    }

    /** JSON has no NaN; the metric of no object is null. */
    private static Map<String, Object> finite(Map<String, Double> metrics) {
        Map<String, Object> finite = new LinkedHashMap<>();
        metrics.forEach((name, value) -> finite.put(name, value.isNaN() ? null : value));
        return finite;
    }
}
