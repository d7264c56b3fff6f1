package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.evaluation.mot.MotEvaluator;
import io.flowcut.activities.evaluation.mot.MotOptions;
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
        name = "mot",
        description = {
            "Compute the tracking metrics HOTA, DetA, AssA, IDF1 and MOTA, as TrackEval does.",
            "",
            "Ground truth with boxes is scored by boxes, and ground truth with masks by masks. A box that matches a distractor"
                    + " (confidence 0) does not count, nor does an unmatched mask that lies mostly in an ignore region. A set with a"
                    + " seqinfo.ini follows MOTChallenge's rules unless a labels.txt names other classes: only its pedestrians count, and its classes say what a distractor is."
        },
        footer = {
            "",
            "Examples:",
            "  flowcut evaluate mot --gt MOT17/train --pred out --class person",
            "  flowcut evaluate mot --gt DAVIS --pred out --masks --json metrics.json"
        })
final class EvaluateMotCommand extends BaseCommand {
    @Option(
            names = "--gt",
            required = true,
            paramLabel = "PATH",
            description =
                    "Ground truth: MOTChallenge or MOTS text as SEQ/gt/gt.txt, gt/SEQ.txt or SEQ.txt, masks as Annotations/SEQ/FRAME.png, or an output folder of flowcut label.")
    private Path truth;

    @Option(
            names = "--pred",
            required = true,
            paramLabel = "PATH",
            description =
                    "Predicted tracks: an output folder of flowcut label, or MOTChallenge or MOTS text as SEQ.txt.")
    private Path predicted;

    @Option(names = "--masks", description = "Score masks where the ground truth has both boxes and masks.")
    private boolean masks;

    @Option(
            names = "--centres",
            description =
                    "For boxes derived from keypoints: replace the IoU with 1 minus the distance between the centres, divided"
                            + " by the longer side of the ground-truth box.")
    private boolean centres;

    @Option(
            names = "--class",
            paramLabel = "NAME",
            description =
                    "Score only this class, in the predictions and in ground truth that has several; default: all.")
    private Optional<String> category = Optional.empty();

    @Option(
            names = "--gt-class",
            paramLabel = "CLASS",
            split = ",",
            description =
                    "The classes of the ground truth that are scored, by name or number; default: that of --class.")
    private List<String> truthCategories = new ArrayList<>();

    @Option(
            names = "--gt-first-frame",
            paramLabel = "0|1",
            description =
                    "The number of the first frame in ground-truth text files; default: 0 if a file has a frame 0, otherwise"
                            + " 1.")
    private Optional<Integer> truthFirstFrame = Optional.empty();

    @Option(
            names = "--pred-first-frame",
            paramLabel = "0|1",
            description = "The number of the first frame in predicted text files, with the same default.")
    private Optional<Integer> predictedFirstFrame = Optional.empty();

    @Mixin
    private MetricsOutput output;

    @Override
    void execute() {
        refuseIf(!output.writesFile(), "without --json FILE", "--replace");
        output.evaluate(this::evaluate);
    }

    private void evaluate() {
        truthFirstFrame.ifPresent(first -> checkFirstFrame("--gt-first-frame", first));
        predictedFirstFrame.ifPresent(first -> checkFirstFrame("--pred-first-frame", first));
        MotOptions options =
                new MotOptions(masks, centres, category, truthCategories, truthFirstFrame, predictedFirstFrame);
        MotEvaluator.Result result = new MotEvaluator(predicted, options).evaluate(truth);
        Map<String, Number> combined = result.combined().metrics();
        Map<String, Map<String, Number>> sequences = new LinkedHashMap<>();
        result.sequences().forEach((name, scores) -> sequences.put(name, scores.metrics()));
        String kind = result.masks() ? "masks" : "boxes";
        String label = Terminal.column(sequences.keySet().stream(), "all sequences");
        terminal().row(label.formatted(kind), 7, combined.keySet());
        sequences.forEach((name, metrics) -> terminal().row(label.formatted(name), 7, metrics.values()));
        terminal().row(label.formatted("all sequences"), 7, combined.values());
        result.notes().forEach(this::note);

        Map<String, Object> json = new LinkedHashMap<>(Map.of("scored", kind));
        json.putAll(combined);
        json.put("sequences", sequences);
        output.write(json, terminal());

        Path labels = predicted.resolve(OutputNames.ANNOTATIONS);
        track(result.masks() ? "mots" : "mot", truth, Files.isRegularFile(labels) ? labels : predicted, combined);
    }

    private void checkFirstFrame(String option, int first) {
        require(first == 0 || first == 1, option + ": " + first + " is neither 0 nor 1");
    }
}
