package io.flowcut.worker.report;

import io.flowcut.activities.doubts.Doubts;
import io.flowcut.workflows.video.Doubt;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The doubts of a job, in a size that does not grow with it.
 *
 * @param videos how many have a doubt
 * @param causes how many videos have each cause
 * @param mostDoubtful the first {@value #MOST_LISTED} by falling severity; equal ones are in the order of the job
 */
public record DoubtRanking(int videos, Map<String, Integer> causes, List<DoubtfulVideo> mostDoubtful) {
    public static final DoubtRanking NONE = new DoubtRanking(0, Map.of(), List.of());

    private static final int MOST_LISTED = 100;

    /** Doubts that the end of a command has room for. */
    private static final int MOST_PRINTED = 5;

    public DoubtRanking {
        causes = Collections.unmodifiableMap(new TreeMap<>(causes));
        mostDoubtful = List.copyOf(mostDoubtful);
    }

    /**
     * @param severity of all its doubts together
     * @param doubts the most severe first
     */
    public record DoubtfulVideo(String videoId, double severity, List<Doubt> doubts) {
        public DoubtfulVideo {
            doubts = List.copyOf(doubts);
        }

        private Stream<String> warnings() {
            return doubts.stream().map(doubt -> videoId + ": " + doubt.warning());
        }
    }

    /** The ranking with the next video of the job. */
    public DoubtRanking with(String videoId, List<Doubt> doubts) {
        if (doubts.isEmpty()) {
            return this;
        }
        Map<String, Integer> counted = new TreeMap<>(causes);
        doubts.forEach(doubt -> counted.merge(doubt.cause(), 1, Integer::sum));
        DoubtfulVideo added = new DoubtfulVideo(videoId, Doubts.severity(doubts), doubts);
        List<DoubtfulVideo> ranked = Stream.concat(mostDoubtful.stream(), Stream.of(added))
                .sorted(Comparator.comparingDouble(DoubtfulVideo::severity).reversed())
                .limit(MOST_LISTED)
                .toList();
        return new DoubtRanking(videos + 1, counted, ranked);
    }

    /** A line for each doubt of the listed videos. */
    public List<String> warnings() {
        return mostDoubtful.stream().flatMap(DoubtfulVideo::warnings).toList();
    }

    /** A line for each doubt, if the doubts are few. Otherwise, the most severe doubt of each of the first videos, and where to find the rest. */
    public List<String> briefWarnings() {
        List<String> all = warnings();
        if (all.size() <= MOST_PRINTED) {
            return all;
        }
        List<String> lines = new ArrayList<>();
        mostDoubtful.stream()
                .limit(MOST_PRINTED)
                .flatMap(video -> video.warnings().limit(1))
                .forEach(lines::add);
        lines.add((videos == 1 ? "1 video has" : videos + " videos have")
                + " doubtful labels; the report and run.json have more doubts than these");
        return lines;
    }
}
