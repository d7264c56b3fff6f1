package io.flowcut.activities.evaluation.frames;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.flowcut.activities.evaluation.mot.MotScores;
import io.flowcut.activities.evaluation.ytvis.PrecisionCurve;
import io.flowcut.activities.evaluation.ytvis.VideoMatches;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The scores of one model in some videos, from which its metrics in any class or group follow. */
public record Scorecard(ScoringRules rules, List<VideoScorer.Scored> videos) {
    /** A class or a group with fewer labelled objects says too little about a model. */
    private static final int ENOUGH_OBJECTS = 5;

    private static final VideoMatches NO_MATCHES = VideoMatches.joined(List.of());

    public Metrics total() {
        return metrics(videos, _ -> true);
    }

    /** Empty where all objects count as one class. */
    public SortedMap<String, Metrics> byClass() {
        SortedMap<String, Metrics> byClass = new TreeMap<>();
        if (!rules.classes().isEmpty()) {
            classes(videos).forEach(name -> byClass.put(name, metrics(videos, name::equals)));
        }
        return byClass;
    }

    /** Videos without a group are left out. */
    public SortedMap<String, Metrics> byGroup() {
        return by(video -> video.group);
    }

    public SortedMap<String, Metrics> byVideo() {
        return by(video -> video.name);
    }

    private SortedMap<String, Metrics> by(Function<VideoScorer.Scored, String> key) {
        SortedMap<String, Metrics> metrics = new TreeMap<>();
        videos.stream()
                .filter(video -> !key.apply(video).isEmpty())
                .collect(Collectors.groupingBy(key))
                .forEach((name, some) -> metrics.put(name, metrics(some, _ -> true)));
        return metrics;
    }

    /** The AP50 of each class and group that has enough objects, under names such as {@code the class car}. */
    public SortedMap<String, Double> parts() {
        SortedMap<String, Metrics> parts = new TreeMap<>();
        byClass().forEach((name, metrics) -> parts.put("the class " + name, metrics));
        byGroup().forEach((name, metrics) -> parts.put("the group " + name, metrics));
        parts.values().removeIf(metrics -> metrics.objects() < ENOUGH_OBJECTS);
        return new TreeMap<>(Maps.transformValues(parts, Metrics::ap50));
    }

    /** Gives the AP of a sample that has each video so many times. It is NaN if the sample has no object. */
    ToDoubleFunction<int[]> resampledAp() {
        List<PrecisionCurve.Ranking> rankings = classes(videos).stream()
                .map(name -> ranking(videos, name, rules.masks()))
                .toList();
        return copies -> rankings.stream()
                .flatMap(ranking -> ranking.curve(video -> copies[video]).stream())
                .mapToDouble(PrecisionCurve::ap)
                .average()
                .orElse(Double.NaN);
    }

    private static List<String> classes(List<VideoScorer.Scored> some) {
        return some.stream()
                .flatMap(video -> video.classes.keySet().stream())
                .distinct()
                .sorted()
                .toList();
    }

    private static PrecisionCurve.Ranking ranking(List<VideoScorer.Scored> some, String name, boolean ofMasks) {
        List<VideoMatches> matches = some.stream()
                .map(video -> Optional.ofNullable(video.classes.get(name))
                        .map(result -> ofMasks ? result.masks() : result.boxes())
                        .orElse(NO_MATCHES))
                .toList();
        return new PrecisionCurve.Ranking(matches, Integer.MAX_VALUE);
    }

    private static Metrics metrics(List<VideoScorer.Scored> some, Predicate<String> wanted) {
        List<String> names = classes(some).stream().filter(wanted).toList();
        List<ClassTally.Result> results = some.stream()
                .flatMap(video -> names.stream().flatMap(name -> Stream.ofNullable(video.classes.get(name))))
                .toList();
        long frames = some.stream().mapToLong(video -> video.frames).sum();
        long objects = results.stream().mapToLong(ClassTally.Result::objects).sum();
        long found = results.stream().mapToLong(ClassTally.Result::found).sum();
        long invented = results.stream().mapToLong(ClassTally.Result::invented).sum();
        boolean complete = some.stream().anyMatch(video -> video.completeFrames > 0);
        List<PrecisionCurve> boxes = curves(some, names, /* ofMasks= */ false);
        List<PrecisionCurve> masks = curves(some, names, /* ofMasks= */ true);
        Number hota = MotScores.combined(Lists.transform(results, ClassTally.Result::tracks))
                .metrics()
                .getOrDefault("HOTA", 0);
        return new Metrics(
                frames,
                objects,
                objects - found,
                invented,
                mean(boxes, PrecisionCurve::ap),
                mean(boxes, PrecisionCurve::ap50),
                mean(masks, PrecisionCurve::ap),
                mean(masks, PrecisionCurve::ap50),
                objects == 0 ? null : (double) found / objects,
                complete && found + invented > 0 ? (double) found / (found + invented) : null,
                objects > 0 && frames > some.size() ? hota.doubleValue() : null);
    }

    private static List<PrecisionCurve> curves(List<VideoScorer.Scored> some, List<String> names, boolean ofMasks) {
        return names.stream()
                .flatMap(name -> ranking(some, name, ofMasks).curve(_ -> 1).stream())
                .toList();
    }

    private static @Nullable Double mean(List<PrecisionCurve> curves, ToDoubleFunction<PrecisionCurve> value) {
        return curves.isEmpty()
                ? null
                : curves.stream().mapToDouble(value).average().orElseThrow();
    }
}
