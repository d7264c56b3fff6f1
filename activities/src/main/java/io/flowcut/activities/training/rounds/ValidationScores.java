package io.flowcut.activities.training.rounds;

import com.google.common.collect.Maps;
import io.flowcut.activities.evaluation.ytvis.YtvisEvaluator;
import io.flowcut.activities.objects.Track;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.training.Validation;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The average precision of a model over some clips: of all tracks, and of those of each class. */
final class ValidationScores {
    private final YtvisEvaluator.Clips all = new YtvisEvaluator.Clips();
    private final Map<String, YtvisEvaluator.Clips> byClass = new TreeMap<>();
    private final Set<String> labelled = new HashSet<>();

    /** @param classes those of the model */
    ValidationScores(List<String> classes) {
        if (!classes.equals(List.of(ClassNames.NONE))) {
            classes.forEach(name -> byClass.put(name, new YtvisEvaluator.Clips()));
        }
    }

    void add(int frames, List<Track> truth, List<Track> found) {
        all.add(frames, truth, found);
        truth.forEach(track -> labelled.add(className(track)));
        byClass.forEach((name, clips) -> clips.add(frames, only(name, truth), only(name, found)));
    }

    /** Step, time and samples are left to the caller. */
    Validation result(int segments) {
        Map<String, Double> classes =
                Maps.transformValues(Maps.filterKeys(byClass, labelled::contains), clips -> metric(clips, "AP50"));
        return new Validation(
                0, 0, metric(all, "AP50"), metric(all, "AP"), segments, Optional.empty(), Optional.empty(), classes);
    }

    private static List<Track> only(String name, List<Track> tracks) {
        return tracks.stream().filter(track -> className(track).equals(name)).toList();
    }

    private static String className(Track track) {
        return track.named() == null ? ClassNames.NONE : track.named().name();
    }

    /** Without a true object a metric is -1, and with no result its mean may not be defined. */
    private static double metric(YtvisEvaluator.Clips clips, String name) {
        double value = clips.metrics().summary().getOrDefault(name, 0.0);
        return Double.isFinite(value) ? Math.max(0, value) : 0;
    }
}
