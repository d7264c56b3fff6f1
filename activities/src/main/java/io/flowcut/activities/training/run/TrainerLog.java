package io.flowcut.activities.training.run;

import io.flowcut.activities.models.python.PythonTrainer;
import io.flowcut.workflows.training.StepReport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.commons.lang3.StringUtils;

/** The curve of a user's trainer, and its state after the last step. It goes on from what earlier attempts have stored. Not thread-safe. */
final class TrainerLog {

    private static final int LONGEST_NAME = 200;
    /** Keeps histories and heartbeats small. */
    private static final int MOST_WARNINGS = 5;

    /** The last step that earlier attempts have stored of each metric. A resumed trainer repeats some steps, and the curve has each of them once. */
    private final Map<String, Long> storedUpTo = new HashMap<>();

    private final List<Curve.Point> unstored = new ArrayList<>();
    private final Set<String> warnings = new LinkedHashSet<>();
    private final Set<String> notFinite = new HashSet<>();
    private Optional<String> divergence;
    private Optional<Curve.Point> first = Optional.empty();
    private boolean changed;
    private long step;
    private double loss;
    private double seconds;

    TrainerLog(List<Curve.Point> stored, Optional<StepReport> report) {
        stored.forEach(
                point -> point.values().keySet().forEach(name -> storedUpTo.merge(name, point.step(), Math::max)));
        report.flatMap(StepReport::trainer).ifPresent(earlier -> warnings.addAll(earlier.warnings()));
        divergence = report.flatMap(StepReport::trainer).flatMap(StepReport.OfTrainer::divergence);
        step = report.map(StepReport::step).orElse(0L);
        loss = report.map(StepReport::loss).orElse(StepReport.NO_LOSS);
        seconds = report.map(StepReport::seconds).orElse(0.0);
    }

    void add(PythonTrainer.Logged logged) {
        changed = true;
        Map<String, Double> values = new HashMap<>();
        logged.metrics().forEach((name, value) -> values.put(allowed(name), value));
        Curve.Point point = new Curve.Point(logged.step(), System.currentTimeMillis(), values);
        step = Math.max(step, point.step());
        point.loss().ifPresent(finite -> {
            loss = finite;
            divergence = Optional.empty();
        });
        logged.notFinite().forEach(name -> noteNotFinite(allowed(name), point.step()));
        first = first.or(() -> Optional.of(point));
        first.filter(start -> start.step() < point.step())
                .ifPresent(start ->
                        seconds = (point.timeMillis() - start.timeMillis()) / 1e3 / (point.step() - start.step()));
        values.keySet().removeIf(name -> point.step() <= storedUpTo.getOrDefault(name, Long.MIN_VALUE));
        if (!values.isEmpty()) {
            unstored.add(new Curve.Point(point.step(), point.timeMillis(), values));
        }
    }

    /** The name of a metric is a column of a table, and to MLflow a path. */
    private static String allowed(String name) {
        String plain = StringUtils.left(name, LONGEST_NAME)
                .replaceAll("[^A-Za-z0-9_./ -]", "_")
                .replaceAll("^[./]|[./]$|(?<=[./])[./]", "_");
        return plain.isBlank() ? "_" : plain;
    }

    private void noteNotFinite(String name, long at) {
        String what = "NaN or infinity for " + name + " at step " + at;
        if (Curve.LOSSES.contains(name)) {
            divergence = divergence.or(() -> Optional.of(what));
        }
        if (notFinite.add(name) && warnings.size() < MOST_WARNINGS) {
            warnings.add("the trainer logged " + what + "; such values are left out of the curves");
        }
    }

    void warn(String warning) {
        warnings.add(warning);
    }

    /** Present if the loss has not been finite since some step, which it names. */
    Optional<String> divergence() {
        return divergence;
    }

    boolean hasUnstored() {
        return changed;
    }

    /** Returns the points that are not stored yet, and forgets them. */
    List<Curve.Point> takeUnstored() {
        List<Curve.Point> points = List.copyOf(unstored);
        unstored.clear();
        changed = false;
        return points;
    }

    /** @param leftOut the videos that the export lacks */
    StepReport report(String packages, Collection<String> leftOut) {
        return new StepReport(
                step,
                loss,
                Map.of(),
                /* learningRate= */ 0,
                /* gradientNorm= */ 0,
                seconds,
                /* reducedBatch= */ 0,
                leftOut.stream().sorted().limit(StepReport.MOST_NAMED).toList(),
                Optional.of(new StepReport.OfTrainer(packages, List.copyOf(warnings), divergence)));
    }
}
