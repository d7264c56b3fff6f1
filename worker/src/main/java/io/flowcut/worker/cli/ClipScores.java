package io.flowcut.worker.cli;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.evaluation.TrackAp;
import io.flowcut.activities.evaluation.TrackEvaluation;
import io.flowcut.activities.formats.benchmark.Clip;
import io.flowcut.activities.formats.benchmark.DatasetFinder;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** What {@code flowcut evaluate tracks} says of many clips. */
final class ClipScores {
    private static final String ALL = "all clips";

    private final int clips;
    private final Map<String, TrackEvaluation.Result> results = new TreeMap<>();

    /** Empty where no annotations.json beside the masks gives the scores of the tracks. */
    private final OptionalDouble ap;

    /**
     * Scores those clips of the truth that have a folder among the found ones.
     *
     * @param found folder with a folder of palette PNGs for each clip
     */
    ClipScores(List<Clip> truth, Path found) {
        clips = truth.size();
        for (Clip clip : truth) {
            if (Files.isDirectory(found.resolve(clip.name()))) {
                results.put(clip.name(), TrackEvaluation.of(clip.masks(), clip.ignored(), found.resolve(clip.name())));
            }
        }
        if (results.isEmpty()) {
            throw badInput(found, "no folder is named like a clip of the ground truth");
        }
        Path masks = found.toAbsolutePath().normalize();
        Path labels = masks.resolveSibling(OutputNames.ANNOTATIONS);
        // Another tool's annotations.json may have any format.
        boolean own = Files.isRegularFile(masks.resolveSibling(OutputNames.SUMMARY));
        ap = own && masks.endsWith(OutputNames.MASKS) && Files.isRegularFile(labels)
                ? OptionalDouble.of(TrackAp.of(results, DatasetFinder.open(labels)))
                : OptionalDouble.empty();
    }

    private long tracks(Predicate<TrackEvaluation.TrackScore> counted) {
        return results.values().stream()
                .flatMap(result -> result.tracks().stream())
                .filter(counted)
                .count();
    }

    /** The metrics that the table has no column for. */
    private Map<String, Number> ofTracks() {
        Map<String, Number> metrics = new LinkedHashMap<>();
        metrics.put("tracks", tracks(track -> true));
        metrics.put("rightTracks", tracks(track -> track.iou() > 0.5));
        metrics.put("strayTracks", tracks(TrackEvaluation.TrackScore::stray));
        metrics.put("unionIou", mean(TrackEvaluation.Result::unionIou));
        meanJ(2).ifPresent(value -> metrics.put("multiObjectJ", value));
        ap.ifPresent(value -> metrics.put("trackAp", value));
        return metrics;
    }

    private int objects() {
        return results.values().stream()
                .mapToInt(result -> result.objects().size())
                .sum();
    }

    /** Mean over the clips. */
    private double mean(ToDoubleFunction<TrackEvaluation.Result> metric) {
        return results.values().stream().mapToDouble(metric).average().orElseThrow();
    }

    private double firstTrack() {
        return mean(TrackEvaluation.Result::firstTrackIou);
    }

    /** Mean over all objects of all clips; 1 where there are none. */
    private double meanJ() {
        return meanJ(1).orElse(1);
    }

    private OptionalDouble meanJ(int fewestObjects) {
        return results.values().stream()
                .filter(result -> result.objects().size() >= fewestObjects)
                .flatMap(result -> result.objects().stream())
                .mapToDouble(TrackEvaluation.ObjectScore::meanJ)
                .average();
    }

    void print(PrintWriter out) {
        int width = results.keySet().stream().mapToInt(String::length).reduce(ALL.length(), Math::max);
        String row = "%-" + width + "s  %6s  %7s  %13s  %9s%n";
        out.printf(row, "clip", "frames", "objects", "first track J", "objects J");
        results.forEach((name, result) -> out.printf(
                row,
                name,
                result.frames(),
                result.objects().size(),
                rounded(result.firstTrackIou()),
                rounded(result.meanJ())));
        int frames = results.values().stream()
                .mapToInt(TrackEvaluation.Result::frames)
                .sum();
        out.printf(row, ALL, frames, objects(), rounded(firstTrack()), rounded(meanJ()));
        out.println(ofTracks().entrySet().stream()
                .map(one ->
                        one.getKey() + " " + (one.getValue() instanceof Double value ? rounded(value) : one.getValue()))
                .collect(Collectors.joining(", ")));
        out.printf("%d of %d clips scored%n", results.size(), clips);
    }

    private static String rounded(double value) {
        return String.format(Locale.ROOT, "%.3f", value);
    }

    /** The means over all clips. */
    Map<String, Double> metrics() {
        Map<String, Double> metrics = new TreeMap<>(Map.of("firstTrackIou", firstTrack(), "meanJ", meanJ()));
        ofTracks().forEach((name, value) -> metrics.put(name, value.doubleValue()));
        return metrics;
    }

    Map<String, Object> json() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("clipsScored", results.size());
        json.put("clipsOfTruth", clips);
        json.put("objects", objects());
        json.put("firstTrackIou", firstTrack());
        json.put("meanJ", meanJ());
        json.putAll(ofTracks());
        Map<String, Object> each = new LinkedHashMap<>();
        results.forEach((name, result) -> each.put(
                name,
                Map.of(
                        "frames", result.frames(),
                        "objects", result.objects().size(),
                        "firstTrackIou", result.firstTrackIou(),
                        "meanJ", result.meanJ())));
        json.put("clips", each);
        return json;
    }
}
