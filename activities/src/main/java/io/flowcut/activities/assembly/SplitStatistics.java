package io.flowcut.activities.assembly;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.flowcut.activities.assembly.DatasetVideos.DatasetVideo;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment;
import io.flowcut.workflows.assembly.AssemblyResult.Split;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.video.Bisection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Counts and histograms over one side of a dataset's split. Its fields are those of statistics.json, with each bin named by one of its ends. */
@JsonAutoDetect(fieldVisibility = JsonAutoDetect.Visibility.NON_PRIVATE)
@JsonInclude(JsonInclude.Include.NON_NULL)
final class SplitStatistics {
    /** Upper ends of the classes of an instance's share of the image; the last is the whole image. */
    private static final double[] SIZES = {0.001, 0.003, 0.01, 0.03, 0.1, 0.3, 1};
    /** Upper ends of the classes of a video's length in frames; longer ones are "more". */
    private static final int[] LENGTHS = {10, 30, 100, 300, 1000, 10000};

    private static final int SCORES = 10;

    private double scoreSum;
    int videos;

    /** The videos and images without objects. */
    @JsonInclude(JsonInclude.Include.NON_DEFAULT)
    int background;

    long frames;
    long objects;
    long segments;
    long instances;
    double meanScore;

    /** The instances of each class; null where there are no classes. */
    final @Nullable Map<String, Long> classes;

    final Map<String, Long> framesOfVideos = new LinkedHashMap<>();
    final Map<Integer, Long> framesBetween = new TreeMap<>();
    final Map<Integer, Long> objectsOfSegments = new TreeMap<>();
    final Map<String, Long> shareOfPicture = new LinkedHashMap<>();
    final Map<String, Long> score = new LinkedHashMap<>();

    SplitStatistics(List<String> names) {
        Map<String, Long> counted = new LinkedHashMap<>();
        names.forEach(name -> counted.put(name, 0L));
        classes = names.equals(List.of(ClassNames.NONE)) ? null : counted;
        IntStream.of(LENGTHS).forEach(end -> framesOfVideos.put("to " + end, 0L));
        framesOfVideos.put("more", 0L);
        DoubleStream.of(SIZES).forEach(end -> shareOfPicture.put("to " + end, 0L));
        IntStream.range(0, SCORES).forEach(i -> score.put("from " + i / (double) SCORES, 0L));
    }

    /** @param taken of its segments in the dataset */
    void add(DatasetVideo video, FrameCounts taken) {
        frames += taken.frames();
        objects += taken.objects();
        videos++;
        background += video.hasObjects() ? 0 : 1;
        int length = Bisection.count(LENGTHS.length, i -> video.video().frames() > LENGTHS[i]);
        framesOfVideos.merge(length < LENGTHS.length ? "to " + LENGTHS[length] : "more", 1L, Long::sum);
    }

    void add(Segment segment) {
        segments++;
        framesBetween.merge(segment.frames().get(1) - segment.frames().get(0), 1L, Long::sum);
        objectsOfSegments.merge(segment.objects().size(), 1L, Long::sum);
        for (Segment.SegmentObject object : segment.objects()) {
            instances++;
            if (classes != null) {
                classes.merge(object.className(), 1L, Long::sum);
            }
            scoreSum += object.score();
            meanScore = scoreSum / instances;
            int bin = Math.min(SCORES - 1, (int) (object.score() * SCORES));
            score.merge("from " + bin / (double) SCORES, 1L, Long::sum);
            shareOfPicture.merge("to " + sizeClass(object), 1L, Long::sum);
        }
    }

    private static double sizeClass(Segment.SegmentObject object) {
        double area = 0;
        for (Rle mask : object.masks()) {
            area += (double) mask.area() / mask.width() / mask.height();
        }
        double share = area / object.masks().size();
        return SIZES[Bisection.count(SIZES.length - 1, i -> share > SIZES[i])];
    }

    Split split() {
        return new Split(videos, segments, instances, meanScore);
    }
}
