package io.flowcut.activities.evaluation.ytvis;

import io.flowcut.activities.evaluation.ytvis.VideoMatches.Instance;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.objects.Track;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/**
 * Average precision of video instance segmentation: L. Yang, Y. Fan, N. Xu, "Video Instance Segmentation" (ICCV 2019),
 * by COCO's evaluation with the IoU of a whole track, as the official YTVOSeval computes it. One video a processor is read
 * at a time, and of its results only the 100 best of each category.
 */
public final class YtvisEvaluator {
    /** The key of all categories taken for one, which no file may use. */
    private static final int AGNOSTIC = VisFile.NO_CATEGORY;

    /**
     * The metrics of YouTube-VIS.
     *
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

    private record Key(int category, Thresholds.Area range) {}

    /** Collects the matches of one video after the other. Tracks that are given in memory count as one category. */
    public static final class Clips {
        private final Map<Key, List<VideoMatches>> matches = new HashMap<>();

        public void add(int frames, List<Track> truth, List<Track> found) {
            Map<Key, VideoMatches> video = new HashMap<>();
            Function<Track, Instance> instance = track -> Instance.of(track, frames);
            match(video, AGNOSTIC, truth.stream().map(instance).toList(), best(found, Track::score, instance));
            add(video);
        }

        private void add(Map<Key, VideoMatches> video) {
            video.forEach((key, one) ->
                    matches.computeIfAbsent(key, none -> new ArrayList<>()).add(one));
        }

        public ApMetrics metrics() {
            return metrics(List.of(AGNOSTIC));
        }

        private ApMetrics metrics(List<Integer> categories) {
            return ApMetrics.of((range, most) -> categories.stream()
                    .flatMap(category ->
                            PrecisionCurve.of(matches.getOrDefault(new Key(category, range), List.of()), most).stream())
                    .toList());
        }
    }

    /** @throws FlowCutException of type BadInput with the JSON path when a mask is malformed */
    public Result evaluate(VisFile truth, VisFile results) {
        Map<Long, List<VisFile.Entry>> truths = truth.byVideo();
        Map<Long, List<VisFile.Entry>> found = results.byVideo();
        List<Integer> categories = List.copyOf(new TreeSet<>(truth.categories().keySet()));
        List<VisFile.Video> videos = new ArrayList<>(truth.videos().values());
        videos.sort(Comparator.comparingLong(VisFile.Video::id));
        Clips all = new Clips();
        videos.parallelStream()
                .map(video -> video(
                        video,
                        truth,
                        truths.getOrDefault(video.id(), List.of()),
                        results,
                        found.getOrDefault(video.id(), List.of())))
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

    private static Map<Key, VideoMatches> video(
            VisFile.Video video,
            VisFile truth,
            List<VisFile.Entry> trueEntries,
            VisFile results,
            List<VisFile.Entry> found) {
        Set<Integer> categories = new TreeSet<>();
        trueEntries.forEach(entry -> categories.add(entry.categoryId()));
        found.forEach(entry -> categories.add(entry.categoryId()));
        // With all categories as one, equal scores stand in the order of the categories.
        List<VisFile.Entry> inOrder = new ArrayList<>();
        categories.forEach(category -> inOrder.addAll(of(category, found)));
        Map<VisFile.Entry, Instance> read = new HashMap<>();
        Function<VisFile.Entry, Instance> reader =
                entry -> read.computeIfAbsent(entry, key -> Instance.of(key, results.masks(key, video)));
        Map<Key, VideoMatches> matches = new HashMap<>();
        List<Instance> allTruths = new ArrayList<>();
        for (int category : categories) {
            List<Instance> truths = of(category, trueEntries).stream()
                    .map(entry -> Instance.of(entry, truth.masks(entry, video)))
                    .toList();
            allTruths.addAll(truths);
            match(matches, category, truths, best(of(category, found), VisFile.Entry::score, reader));
        }
        match(matches, AGNOSTIC, allTruths, best(inOrder, VisFile.Entry::score, reader));
        return matches;
    }

    private static List<VisFile.Entry> of(int category, List<VisFile.Entry> entries) {
        return entries.stream().filter(entry -> entry.categoryId() == category).toList();
    }

    private static <T> List<Instance> best(List<T> results, ToDoubleFunction<T> score, Function<T, Instance> reader) {
        return results.stream()
                .sorted(Comparator.comparingDouble(score).reversed())
                .limit(Thresholds.MOST_RESULTS)
                .map(reader)
                .toList();
    }

    private static void match(
            Map<Key, VideoMatches> matches, int category, List<Instance> truths, List<Instance> results) {
        if (truths.isEmpty() && results.isEmpty()) {
            return;
        }
        double[][] iou = new double[results.size()][truths.size()];
        for (int d = 0; d < iou.length; d++) {
            for (int g = 0; g < iou[d].length; g++) {
                iou[d][g] = results.get(d).iou(truths.get(g));
            }
        }
        for (Thresholds.Area range : Thresholds.Area.values()) {
            matches.put(new Key(category, range), VideoMatches.match(truths, results, iou, range));
        }
    }
}
