package io.flowcut.activities.evaluation.ytvis;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.flowcut.activities.evaluation.ytvis.VideoMatches.Area;
import io.flowcut.activities.evaluation.ytvis.VideoMatches.Instance;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.formats.vis.VisFile.Entry;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/**
 * Average precision of video instance segmentation: L. Yang, Y. Fan, N. Xu, "Video Instance Segmentation" (ICCV 2019),
 * by COCO's evaluation with the IoU of a whole track, as the official YTVOSeval computes it. One video for each core is read
 * at a time, and of its results only the 100 best of each category.
 */
public final class YtvisEvaluator {
    /** The key of all categories taken for one, which no file may use. */
    private static final int AGNOSTIC = VisFile.NO_CATEGORY;

    /**
     * @param annotations number of true objects, crowds included
     * @param classAware means over the categories
     * @param perCategory by the id of the category
     */
    public record Result(
            int videos,
            int annotations,
            int results,
            ApMetrics classAware,
            Map<Integer, ApMetrics> perCategory,
            ApMetrics classAgnostic) {}

    private record Key(int category, Area range) {}

    /** Collects the matches of one video after the other. */
    private static final class Clips {
        private final ListMultimap<Key, VideoMatches> matches = ArrayListMultimap.create();

        private void add(Map<Key, VideoMatches> video) {
            video.forEach(matches::put);
        }

        private ApMetrics metrics() {
            return metrics(List.of(AGNOSTIC));
        }

        private ApMetrics metrics(List<Integer> categories) {
            return ApMetrics.of((range, most) -> categories.stream()
                    .flatMap(category -> PrecisionCurve.of(matches.get(new Key(category, range)), most).stream())
                    .toList());
        }
    }

    /** @throws FlowCutException of type BadInput with the JSON path when a mask is malformed */
    public Result evaluate(VisFile truth, VisFile results) {
        List<Integer> categories = List.copyOf(new TreeSet<>(truth.categories().keySet()));
        List<VisFile.Video> videos = List.copyOf(new TreeMap<>(truth.videos()).values());
        Clips all = new Clips();
        videos.parallelStream()
                .map(video -> video(video, truth, results))
                .toList()
                .forEach(all::add);
        Map<Integer, ApMetrics> perCategory = new LinkedHashMap<>();
        categories.forEach(category -> perCategory.put(category, all.metrics(List.of(category))));
        return new Result(
                videos.size(),
                truth.annotations().size(),
                results.annotations().size(),
                all.metrics(categories),
                perCategory,
                all.metrics());
    }

    private static Map<Key, VideoMatches> video(VisFile.Video video, VisFile truth, VisFile results) {
        Set<Integer> categories = new TreeSet<>();
        truth.annotationsOf(video).forEach(entry -> categories.add(entry.categoryId()));
        results.annotationsOf(video).forEach(entry -> categories.add(entry.categoryId()));
        Map<Entry, Instance> read = new HashMap<>();
        Function<Entry, Instance> reader =
                entry -> read.computeIfAbsent(entry, key -> Instance.of(key, results.masks(key, video)));
        Map<Key, VideoMatches> matches = new HashMap<>();
        // With all categories as one, equal scores stand in the order of the categories.
        List<Instance> allTruths = new ArrayList<>();
        List<Entry> allFound = new ArrayList<>();
        for (int category : categories) {
            Predicate<Entry> own = entry -> entry.categoryId() == category;
            List<Instance> truths = truth.annotationsOf(video).stream()
                    .filter(own)
                    .map(entry -> Instance.of(entry, truth.masks(entry, video)))
                    .toList();
            List<Entry> found = results.annotationsOf(video).stream()
                    .filter(own)
                    .filter(entry -> !results.liesBetweenFrames(entry, video))
                    .toList();
            match(matches, category, truths, best(found, Entry::score, reader));
            allTruths.addAll(truths);
            allFound.addAll(found);
        }
        match(matches, AGNOSTIC, allTruths, best(allFound, Entry::score, reader));
        return matches;
    }

    private static <T> List<Instance> best(List<T> results, ToDoubleFunction<T> score, Function<T, Instance> reader) {
        return results.stream()
                .sorted(Comparator.comparingDouble(score).reversed())
                .limit(VideoMatches.MOST_RESULTS)
                .map(reader)
                .toList();
    }

    private static void match(
            Map<Key, VideoMatches> matches, int category, List<Instance> truths, List<Instance> results) {
        if (truths.isEmpty() && results.isEmpty()) {
            return;
        }
        double[][] iou = new double[results.size()][];
        Arrays.setAll(iou, d -> truths.stream().mapToDouble(results.get(d)::iou).toArray());
        for (Area range : Area.values()) {
            matches.put(new Key(category, range), VideoMatches.match(truths, results, iou, range));
        }
    }
}
