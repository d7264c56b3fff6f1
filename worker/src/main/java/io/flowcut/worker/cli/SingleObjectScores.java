package io.flowcut.worker.cli;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.evaluation.davis.DavisResult;
import io.flowcut.activities.evaluation.davis.SingleObjectEvaluator;
import io.flowcut.activities.evaluation.davis.SingleObjectEvaluator.Choice;
import io.flowcut.activities.evaluation.davis.SingleObjectEvaluator.Sequence;
import io.flowcut.activities.evaluation.davis.WorstFrames;
import io.flowcut.activities.formats.benchmark.Clip;
import io.flowcut.activities.formats.benchmark.FrameFiles;
import io.flowcut.activities.formats.pairing.Pairing;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** What {@code flowcut evaluate davis --year 2016} prints and draws. */
final class SingleObjectScores {
    private static final String ALL_SEQUENCES = "all sequences";
    private static final List<Choice> CHOICES = List.of(Choice.values());

    private final int ofTruth;

    private final List<Sequence> sequences;

    /** Scores those sequences of the truth that have a folder among the found ones. */
    SingleObjectScores(List<Clip> truth, Path found, Pairing pairing) {
        ofTruth = truth.size();
        Map<String, Path> paired = FrameFiles.predictionsOf(truth, found, pairing);
        sequences = truth.stream()
                .flatMap(clip -> Stream.ofNullable(paired.get(clip.name()))
                        .map(own -> new SingleObjectEvaluator().evaluate(clip, own, pairing)))
                .toList();
        if (sequences.isEmpty()) {
            throw badInput(found, "no folder is named like a sequence of the ground truth");
        }
    }

    /** J and F of each sequence, then all metrics as means over the sequences. */
    void print(Terminal terminal) {
        String name = Terminal.column(sequences.stream().map(Sequence::name), ALL_SEQUENCES);
        terminal.printf(name, "");
        CHOICES.forEach(choice -> terminal.printf("  %15s", choice.title()));
        terminal.printf("%n" + name + "        J       F".repeat(CHOICES.size()) + "%n", "sequence");
        for (Sequence sequence : sequences) {
            terminal.printf(name, sequence.name());
            for (Choice choice : CHOICES) {
                DavisResult.Subject score = sequence.score(choice);
                terminal.printf(
                        "  %7.4f %7.4f", score.region().mean(), score.contour().mean());
            }
            terminal.printf("%n");
        }
        terminal.printf("%n");
        terminal.row(name.formatted(ALL_SEQUENCES), 8, means(Choice.FIRST).keySet());
        CHOICES.forEach(choice ->
                terminal.row(name.formatted(choice.title()), 8, means(choice).values()));
        terminal.printf("%d of %d sequences scored%n", sequences.size(), ofTruth);
    }

    private Map<String, Double> means(Choice choice) {
        return DavisResult.metrics(
                sequences.stream().map(sequence -> sequence.score(choice)).toList());
    }

    /** The means over all sequences, such as {@code first/J-Mean}. */
    Map<String, Double> metrics() {
        Map<String, Double> metrics = new LinkedHashMap<>();
        CHOICES.forEach(choice -> means(choice).forEach((name, value) -> metrics.put(key(choice) + "/" + name, value)));
        return metrics;
    }

    /** The metrics under their official names: means at the top, then those of each sequence. */
    Map<String, Object> json() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("sequencesScored", sequences.size());
        json.put("sequencesOfTruth", ofTruth);
        CHOICES.forEach(choice -> json.put(key(choice), means(choice)));
        Map<String, Object> each = new LinkedHashMap<>();
        for (Sequence sequence : sequences) {
            Map<String, Object> scores = new LinkedHashMap<>();
            CHOICES.forEach(choice -> scores.put(key(choice), DavisResult.metrics(List.of(sequence.score(choice)))));
            scores.put("bestTrack", sequence.best().found());
            each.put(sequence.name(), scores);
        }
        json.put("sequences", each);
        return json;
    }

    private static String key(Choice choice) {
        return choice.name().toLowerCase(Locale.ROOT);
    }

    /** A PNG of the frames with the lowest scores. */
    byte[] worstFrames() {
        return new WorstFrames().process(sequences);
    }
}
