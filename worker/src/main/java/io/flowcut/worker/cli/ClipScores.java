package io.flowcut.worker.cli;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.evaluation.Predictions;
import io.flowcut.activities.evaluation.TrackAp;
import io.flowcut.activities.evaluation.TrackEvaluation;
import io.flowcut.activities.evaluation.TrackEvaluation.Result;
import io.flowcut.activities.evaluation.TrackEvaluation.TrackScore;
import io.flowcut.activities.formats.benchmark.Clip;
import io.flowcut.activities.formats.benchmark.DatasetFinder;
import io.flowcut.activities.formats.benchmark.FrameFiles;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.PackedDataset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.function.ToIntFunction;

/** What {@code flowcut evaluate tracks} says of many clips. */
final class ClipScores {
    private static final String ALL = "all clips";

    private final int clips;
    private final List<String> notes;
    private final Map<String, Result> results = new TreeMap<>();

    /** Empty where no annotations.json beside the masks gives the scores of the tracks. */
    private final OptionalDouble ap;

    /**
     * Scores those clips of the truth that have a folder among the found ones.
     *
     * @param found folder with a folder of palette PNGs or a TIFF stack for each clip
     */
    ClipScores(List<Clip> truth, Path found) {
        clips = truth.size();
        Map<String, Result> byVideoId = new TreeMap<>();
        try (Predictions predictions = new Predictions()) {
            Path all = predictions.masks(found, truth);
            Map<String, Path> paired = FrameFiles.predictionsOf(truth, all, predictions.pairing());
            for (Clip clip : truth) {
                Path own = paired.get(clip.name());
                if (own != null) {
                    Result result = TrackEvaluation.of(clip.masks(), clip.ignored(), own, predictions.pairing());
                    results.put(clip.name(), result);
                    byVideoId.put(Location.of(own).name(), result);
                }
            }
            notes = predictions.pairing().notes();
        }
        if (results.isEmpty()) {
            throw badInput(found, "no folder is named like a clip of the ground truth");
        }
        ap = scoredTracks(found).stream()
                .mapToDouble(labels -> TrackAp.of(byVideoId, labels))
                .findFirst();
    }

    private static Optional<LabelledDataset> scoredTracks(Path found) {
        Path masks = found.toAbsolutePath().normalize();
        Path labels = masks.resolveSibling(OutputNames.ANNOTATIONS);
        // Another tool's annotations.json may have any format.
        boolean own = Files.isRegularFile(masks.resolveSibling(OutputNames.SUMMARY));
        return own && masks.endsWith(OutputNames.MASKS) && Files.isRegularFile(labels)
                ? Optional.of(DatasetFinder.open(labels))
                : Predictions.packed(found).map(PackedDataset::new);
    }

    /** The means over all clips, and the numbers of tracks. */
    Map<String, Number> metrics() {
        Map<String, Number> metrics = new LinkedHashMap<>();
        metrics.put("firstTrackIou", mean(Result::firstTrackIou));
        metrics.put("meanJ", meanJ(1).orElse(1));
        metrics.putAll(ofTracks());
        return metrics;
    }

    /** The metrics that the table has no column for. */
    private Map<String, Number> ofTracks() {
        List<TrackScore> tracks = new ArrayList<>();
        results.values().forEach(result -> tracks.addAll(result.tracks()));
        Map<String, Number> metrics = new LinkedHashMap<>();
        metrics.put("tracks", tracks.size());
        long right = tracks.stream().filter(track -> track.iou() > 0.5).count();
        metrics.put("rightTracks", right);
        metrics.put("strayTracks", tracks.stream().filter(TrackScore::stray).count());
        metrics.put("unionIou", mean(Result::unionIou));
        meanJ(2).ifPresent(value -> metrics.put("multiObjectJ", value));
        ap.ifPresent(value -> metrics.put("trackAp", value));
        return metrics;
    }

    private int sum(ToIntFunction<Result> count) {
        return results.values().stream().mapToInt(count).sum();
    }

    private double mean(ToDoubleFunction<Result> metric) {
        return results.values().stream().mapToDouble(metric).average().orElseThrow();
    }

    /** Mean over all objects of the clips that have so many. */
    private OptionalDouble meanJ(int fewestObjects) {
        return results.values().stream()
                .filter(result -> result.objects().size() >= fewestObjects)
                .flatMap(result -> result.objects().stream())
                .mapToDouble(TrackEvaluation.ObjectScore::meanJ)
                .average();
    }

    void print(Terminal terminal) {
        String label = Terminal.column(results.keySet().stream(), ALL);
        terminal.printf(label + "  frames  objects  first track J  objects J%n", "clip");
        String row = label + "  %6d  %7d  %13.3f  %9.3f%n";
        results.forEach((name, clip) ->
                terminal.printf(row, name, clip.frames(), clip.objects().size(), clip.firstTrackIou(), clip.meanJ()));
        int objects = sum(clip -> clip.objects().size());
        terminal.printf(row, ALL, sum(Result::frames), objects, mean(Result::firstTrackIou), meanJ(1).orElse(1));
        StringJoiner others = new StringJoiner(", ");
        ofTracks().forEach((name, value) -> others.add(name + " " + rounded(value)));
        terminal.printf("%s%n%d of %d clips scored%n", others, results.size(), clips);
        notes.forEach(terminal::note);
    }

    private static Object rounded(Number value) {
        return value instanceof Double ? String.format(Locale.ROOT, "%.3f", value.doubleValue()) : value;
    }

    Map<String, Object> json() {
        record Row(int frames, int objects, double firstTrackIou, double meanJ, double unionIou) {}
        Map<String, Row> rows = new LinkedHashMap<>();
        results.forEach((name, clip) -> rows.put(
                name,
                new Row(clip.frames(), clip.objects().size(), clip.firstTrackIou(), clip.meanJ(), clip.unionIou())));
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("clipsScored", results.size());
        json.put("clipsOfTruth", clips);
        json.put("objects", sum(clip -> clip.objects().size()));
        json.putAll(metrics());
        json.put("clips", rows);
        return json;
    }
}
