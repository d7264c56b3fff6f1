package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.workflows.config.RoundsConfig;
import io.flowcut.workflows.training.ContestScores;
import io.flowcut.workflows.training.RoundResult;
import io.flowcut.workflows.training.TrainingResult;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Says what came out of a training. */
record TrainingReporter(Terminal terminal, OutputOptions output) {
    /**
     * Returns the exit code.
     *
     * @param rounds has the score that the model needs to pass its check
     * @param registered the model's versions in MLflow's registry
     */
    int report(TrainingResult result, RoundsConfig rounds, List<String> registered) {
        output.report(terminal, json(result, registered), () -> {
            result.rounds().forEach(round -> terminal.out().println(line(round)));
            result.bestRound()
                    .model()
                    .validation()
                    .ifPresent(metrics -> metrics.classes()
                            .forEach((name, ap50) ->
                                    terminal.out().printf(Locale.ROOT, "  %s: AP50 %.1f%n", name, 100 * ap50)));
            result.contest().ifPresent(scores -> terminal.out().println(line(scores)));
            terminal.warn(result.warnings());
            result.runUrl().ifPresent(url -> terminal.out().println("MLflow: " + url));
            registered.forEach(version -> terminal.out().println("registered: " + version));
            terminal.out().println("model: " + Location.of(result.modelUri()));
        });
        return result.bestRound()
                .model()
                .failure(rounds)
                .map(cause -> terminal.failedCheck(Location.of(result.modelUri()) + ": " + cause))
                .orElse(ExitCode.DONE);
    }

    private static Map<String, Object> json(TrainingResult result, List<String> registered) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("state", "done");
        json.put("best", result.best());
        json.put("steps", result.bestRound().model().step());
        result.bestRound().model().validation().ifPresent(metrics -> {
            json.put("ap50", metrics.ap50());
            json.put("ap", metrics.ap());
            json.put("classAp50", metrics.classes());
            metrics.score().ifPresent(score -> json.put("score", score));
        });
        result.contest().ifPresent(scores -> json.put("contest", scores));
        json.put("rounds", result.rounds().size());
        json.put("model", result.modelUri());
        if (!registered.isEmpty()) {
            json.put("registered", registered);
        }
        result.runUrl().ifPresent(url -> json.put("mlflow", url));
        json.put("warnings", result.warnings());
        return json;
    }

    static String line(ContestScores scores) {
        return String.format(
                Locale.ROOT,
                "contest: AP %.1f against %.1f of the champion, version %s, on %d validation segments: %s",
                100 * scores.ap(),
                100 * scores.championAp(),
                scores.championVersion(),
                scores.segments(),
                !scores.loss().isEmpty()
                        ? "not promoted, since it loses " + scores.loss()
                        : scores.ap() > scores.championAp() ? "won" : "not better");
    }

    private static String line(RoundResult round) {
        String metrics = round.model()
                .validation()
                .map(best -> (best.ofBoxes() ? "box " : "")
                        + String.format(Locale.ROOT, "AP50 %.1f, AP %.1f", 100 * best.ap50(), 100 * best.ap())
                        + (best.segments() > 0 ? " on " + best.segments() + " validation segments" : "")
                        + best.score()
                                .map(score -> String.format(Locale.ROOT, ", score %.2f on held-back tracks", score))
                                .orElse(""))
                .orElse("not validated");
        return "round " + round.round() + ": " + round.steps() + " steps" + (round.early() ? " (ended early)" : "")
                + ", model of step " + round.model().step() + ": " + metrics
                + (round.counts() ? "" : "; not better, left out");
    }
}
