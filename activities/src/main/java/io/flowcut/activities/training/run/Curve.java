package io.flowcut.activities.training.run;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.training.run.Checkpoints.Checkpoint;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.training.Validation;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The curve of a round in the artifact store: objects of JSON lines, a point a line. Points are only ever appended; the
 * last object is written again with them until it is full.
 */
public final class Curve {
    /** Name of the loss, all terms weighted; each term has its own below it. */
    public static final String LOSS = "train/loss";

    /** The names under which a user's trainer logs its loss. */
    static final List<String> LOSSES = List.of(LOSS, "loss");
    /** Name of the score on the confirmed tracks that a dataset holds back. */
    public static final String SCORE = "val/score";

    /** Name of the average precision at an IoU of 0.5. */
    public static final String AP50 = "val/AP50";

    /** Name of the average precision over all thresholds, which models are compared by without that score. */
    public static final String AP = "val/AP";

    /** Name of the time that the intervals of the round have taken so far, without validations. */
    public static final String SECONDS = "wall/seconds";

    /** Name of the share of that time in which they waited for data. */
    public static final String DATA_WAIT = "wall/dataWaitShare";

    /** Prefix of the curves that go through all rounds of a training. */
    public static final String OF_ALL_ROUNDS = "curves/";

    private static final String MEDIA_TYPE = "application/jsonl";

    /** Bytes from which an object is left as it is and another one begun. */
    private static final int FULL = 1 << 20;

    private Curve() {}

    /**
     * Values of metrics at a step.
     *
     * @param step optimizer step, from 1
     * @param timeMillis when they were measured, in milliseconds since 1970
     * @param values by name, such as {@code train/loss}; all finite
     */
    public record Point(long step, long timeMillis, Map<String, Double> values) {
        public Point {
            values = Collections.unmodifiableMap(new TreeMap<>(values));
        }

        Optional<Double> loss() {
            return LOSSES.stream().filter(values::containsKey).findFirst().map(values::get);
        }

        static Point of(Validation metrics) {
            Map<String, Double> values = new HashMap<>(Map.of(AP50, metrics.ap50(), AP, metrics.ap()));
            metrics.score().ifPresent(score -> values.put(SCORE, score));
            Set<String> taken = new HashSet<>();
            metrics.classes().forEach((name, ap50) -> {
                // The name of a metric is a column of a table, and to MLflow a path.
                String safe = name.replaceAll("[^A-Za-z0-9_ -]", "_");
                while (!taken.add(safe)) {
                    safe += "_";
                }
                values.put("val/classes/" + safe + "/AP50", ap50);
            });
            return new Point(metrics.step(), metrics.timeMillis(), values);
        }
    }

    /**
     * All points of a round so far.
     *
     * @param checkpoint the last checkpoint; empty before the first
     * @param last the last validation, which may be newer
     */
    public static List<Point> of(ArtifactStore store, Optional<ArtifactRef> checkpoint, Optional<Validation> last) {
        List<Point> points = new ArrayList<>();
        long validated = 0;
        if (checkpoint.isPresent()) {
            Checkpoint kept = Checkpoints.read(store, checkpoint.get());
            kept.curve().forEach(part -> read(store, part, points));
            validated = kept.validated();
        }
        if (last.isPresent() && last.get().hasMetrics() && last.get().step() > validated) {
            points.add(Point.of(last.get()));
        }
        return points;
    }

    /** The points in the last two objects of a curve, of which one may hold nothing but a validation. */
    static List<Point> end(ArtifactStore store, List<ArtifactRef> curve) {
        List<Point> points = new ArrayList<>();
        curve.subList(Math.max(0, curve.size() - 2), curve.size()).forEach(part -> read(store, part, points));
        return points;
    }

    /** The objects of a curve with these points after its last one. */
    static List<ArtifactRef> append(ArtifactStore store, List<ArtifactRef> curve, List<Point> points) {
        List<ArtifactRef> longer = new ArrayList<>(curve);
        if (points.isEmpty()) {
            return longer;
        }
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        if (!curve.isEmpty() && curve.getLast().size() < FULL) {
            content.writeBytes(store.read(longer.removeLast()));
        }
        points.forEach(point -> content.writeBytes(Json.line(point)));
        longer.add(store.put(MEDIA_TYPE, content.toByteArray()));
        return longer;
    }

    private static void read(ArtifactStore store, ArtifactRef part, List<Point> points) {
        try {
            Json.readLines(new ByteArrayInputStream(store.read(part)), Point.class, points::add);
        } catch (IOException e) {
            throw FlowCutException.lost(part.uri(), "not a curve: " + e.getMessage(), e);
        }
    }
}
