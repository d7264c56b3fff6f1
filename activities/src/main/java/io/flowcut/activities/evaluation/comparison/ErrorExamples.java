package io.flowcut.activities.evaluation.comparison;

import com.google.common.collect.Lists;
import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import io.flowcut.activities.evaluation.frames.FrameErrors;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.RgbImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/** Keeps the frames that show each kind of error best: those with many errors, and above all those in which the models differ. They come from as many videos as possible. */
public final class ErrorExamples {
    private static final int MOST = 8;

    /** A video gives at most one frame from each of so many equal parts, since neighbouring frames show the same. */
    private static final int PARTS = 4;

    public enum Kind {
        MISSED(errors -> errors.missed().size()),
        INVENTED(errors -> errors.invented().size()),
        CONFUSED(errors -> errors.confused().size());

        @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
        private final ToIntFunction<FrameErrors> count;

        Kind(ToIntFunction<FrameErrors> count) {
            this.count = count;
        }

        private int weight(Example example) {
            IntSummaryStatistics counts =
                    example.errors().stream().mapToInt(count).summaryStatistics();
            return counts.getMax() + 2 * (counts.getMax() - counts.getMin());
        }
    }

    /**
     * @param frame its number in the video
     * @param errors of each model
     * @param image reads the frame, unless its video has expired
     */
    public record Example(
            String video, int frame, FrameSize size, List<FrameErrors> errors, Supplier<Optional<RgbImage>> image) {}

    /** @param rank among the frames of its video */
    private record Ranked(Example example, int rank) {}

    private final Table<Kind, Integer, Example> ofVideo = TreeBasedTable.create();
    private final Map<Kind, List<Ranked>> kept = new EnumMap<>(Kind.class);

    /** @param position of the frame in its video, in [0, 1) */
    void offer(Example example, double position) {
        for (Kind kind : Kind.values()) {
            Example best = ofVideo.get(kind, (int) (PARTS * position));
            if (kind.weight(example) > (best == null ? 0 : kind.weight(best))) {
                ofVideo.put(kind, (int) (PARTS * position), example);
            }
        }
    }

    void endVideo() {
        for (Kind kind : Kind.values()) {
            Comparator<Example> heaviest = Comparator.comparingInt(kind::weight).reversed();
            List<Ranked> all = kept.computeIfAbsent(kind, _ -> new ArrayList<>());
            List<Example> own =
                    ofVideo.row(kind).values().stream().sorted(heaviest).toList();
            IntStream.range(0, own.size()).forEach(rank -> all.add(new Ranked(own.get(rank), rank)));
            all.sort(Comparator.comparingInt(Ranked::rank).thenComparing(Ranked::example, heaviest));
            all.subList(Math.min(MOST, all.size()), all.size()).clear();
        }
        ofVideo.clear();
    }

    /** The best one first. */
    public List<Example> of(Kind kind) {
        return Lists.transform(kept.getOrDefault(kind, List.of()), Ranked::example);
    }
}
