package io.flowcut.activities.assembly;

import io.flowcut.activities.assembly.DatasetVideos.IndexedVideo;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment;
import io.flowcut.workflows.assembly.AssemblyResult.Split;
import io.flowcut.workflows.config.ClassNames;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Counts and histograms over one side of a dataset's split. */
final class SplitStatistics {
    /** Upper ends of the classes of an instance's share of the picture; the last is the whole picture. */
    private static final double[] SIZES = {0.001, 0.003, 0.01, 0.03, 0.1, 0.3, 1};
    /** Upper ends of the classes of a video's length in frames; longer ones are "more". */
    private static final int[] LENGTHS = {10, 30, 100, 300, 1000, 10000};

    private static final int SCORES = 10;

    private int videos;
    private long frames;
    private long objectsOfFrames;
    private long segments;
    private long instances;
    private double scoreSum;
    private final Map<String, Long> lengths = new LinkedHashMap<>();
    private final Map<Integer, Long> gaps = new TreeMap<>();
    private final Map<Integer, Long> objects = new TreeMap<>();
    private final Map<String, Long> sizes = new LinkedHashMap<>();
    private final Map<String, Long> scores = new LinkedHashMap<>();
    private final Map<String, Long> byClass = new HashMap<>();

    SplitStatistics() {
        for (int end : LENGTHS) {
            lengths.put("to " + end, 0L);
        }
        lengths.put("more", 0L);
        for (double end : SIZES) {
            sizes.put("to " + end, 0L);
        }
        for (int i = 0; i < SCORES; i++) {
            scores.put("from " + i / (double) SCORES, 0L);
        }
    }

    /** @param taken of its segments in the dataset */
    void add(IndexedVideo video, FrameCounts taken) {
        frames += taken.frames();
        objectsOfFrames += taken.objects();
        videos++;
        int length = 0;
        while (length < LENGTHS.length && video.frames() > LENGTHS[length]) {
            length++;
        }
        lengths.merge(length < LENGTHS.length ? "to " + LENGTHS[length] : "more", 1L, Long::sum);
    }

    void add(Segment segment) {
        segments++;
        gaps.merge(segment.frames().get(1) - segment.frames().get(0), 1L, Long::sum);
        objects.merge(segment.objects().size(), 1L, Long::sum);
        for (Segment.SegmentObject object : segment.objects()) {
            instances++;
            byClass.merge(Objects.requireNonNullElse(object.category(), ClassNames.NONE), 1L, Long::sum);
            scoreSum += object.score();
            int score = Math.min(SCORES - 1, (int) (object.score() * SCORES));
            scores.merge("from " + score / (double) SCORES, 1L, Long::sum);
            sizes.merge("to " + sizeClass(object), 1L, Long::sum);
        }
    }

    private static double sizeClass(Segment.SegmentObject object) {
        double area = 0;
        for (Rle mask : object.masks()) {
            area += (double) mask.area() / mask.width() / mask.height();
        }
        double share = area / object.masks().size();
        int size = 0;
        while (size + 1 < SIZES.length && share > SIZES[size]) {
            size++;
        }
        return SIZES[size];
    }

    Split split() {
        return new Split(videos, segments, instances, instances == 0 ? 0 : scoreSum / instances);
    }

    /** Everything, for statistics.json: each histogram by the upper end of its bins, and the instances of each class where there are classes. */
    Map<String, Object> values(List<String> classes) {
        Map<String, Object> values = new LinkedHashMap<>();
        values.put("videos", videos);
        values.put("frames", frames);
        values.put("objects", objectsOfFrames);
        values.put("segments", segments);
        values.put("instances", instances);
        values.put("meanScore", split().meanScore());
        if (!classes.equals(List.of(ClassNames.NONE))) {
            Map<String, Long> counted = new LinkedHashMap<>();
            classes.forEach(name -> counted.put(name, byClass.getOrDefault(name, 0L)));
            values.put("classes", counted);
        }
        values.put("framesOfVideos", lengths);
        values.put("framesBetween", gaps);
        values.put("objectsOfSegments", objects);
        values.put("shareOfPicture", sizes);
        values.put("score", scores);
        return values;
    }
}
