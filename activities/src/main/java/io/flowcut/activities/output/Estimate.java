package io.flowcut.activities.output;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How good labels are, from a person's verdicts on a random sample of their tracks and frames.
 *
 * @param drawn the day on which the sample was drawn; the estimate is of the labels as they were then
 * @param precision the share of tracks that are right; null before the first verdict on one
 * @param missed the share of objects in a frame that have no mask; null before the first frame with an object
 * @param scope null where the sample covers all videos of the output
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Estimate(
        String drawn,
        @Nullable Share precision,
        @Nullable Share missed,
        @Nullable Scope scope) {
    /** The quantile of the normal distribution for an interval of 95%. */
    private static final double Z = 1.96;

    /** For how many of the output's videos an estimate holds. The others were added or labelled again after the sample was drawn. */
    public record Scope(int videos, int allVideos) {}

    /**
     * A share with its 95% confidence interval.
     *
     * @param judged the tracks or frames that it rests on
     */
    public record Share(double value, double low, double high, int judged) {
        /** Of things that were drawn one by one. */
        public static Share of(int hits, int judged) {
            return wilson((double) hits / judged, judged, judged);
        }

        /**
         * Of objects that were drawn a frame at a time. Misses come in groups, so the objects count as fewer independent ones: their number
         * follows from the variance between the frames, and shrinks further where the frames are few.
         *
         * @param hits for each frame
         * @param objects for each frame, the hits among them; not all are 0
         */
        public static Share ofClusters(int[] hits, int[] objects) {
            int frames = hits.length;
            double all = Arrays.stream(objects).sum();
            double share = Arrays.stream(hits).sum() / all;
            double squares = 0;
            for (int i = 0; i < frames; i++) {
                squares += Math.pow(hits[i] - share * objects[i], 2);
            }
            double least = Math.min(frames, all);
            if (frames < 2 || squares < 1e-9) {
                return wilson(share, least, frames);
            }
            double freedom = frames - 1;
            double variance = squares * frames / freedom / (all * all);
            // An approximation of Student's quantile.
            double t = Z + 2.4 / freedom + 3 / (freedom * freedom);
            double effective = Math.min(all, share * (1 - share) / variance) * Math.pow(Z / t, 2);
            return wilson(share, effective, frames);
        }

        private static Share wilson(double share, double size, int judged) {
            double pull = Z * Z / size;
            double centre = (share + pull / 2) / (1 + pull);
            double half = Math.sqrt(pull * share * (1 - share) + pull * pull / 4) / (1 + pull);
            return new Share(share, Math.max(0, centre - half), Math.min(1, centre + half), judged);
        }

        private String text(String of) {
            String interval =
                    String.format(Locale.ROOT, "%.0f%% to %.0f%%", Math.floor(100 * low), Math.ceil(100 * high - 1e-9));
            String sample = judged + " " + (judged == 1 ? of : of + "s");
            return String.format(Locale.ROOT, "%.0f%% (95%% interval %s, from %s)", 100 * value, interval, sample);
        }
    }

    /** A sentence for each share, and one for the scope. */
    public List<String> sentences() {
        List<String> sentences = new ArrayList<>();
        if (precision != null) {
            sentences.add("The precision of the tracks is " + precision.text("track") + ".");
        }
        if (missed != null) {
            sentences.add("The share of missed objects is " + missed.text("frame") + ".");
        }
        if (scope != null) {
            sentences.add("This holds for " + scope.videos() + " of the " + scope.allVideos()
                    + " videos; the others were added or labelled again after the sample was drawn.");
        }
        return sentences;
    }

    /** For a report or a card. */
    public String text() {
        return "A person judged a random sample of the labels as they were on " + drawn + ". "
                + String.join(" ", sentences());
    }

    /** The numbers by their keys in MLflow. */
    public Map<String, Double> metrics() {
        Map<String, Double> metrics = new LinkedHashMap<>();
        put(metrics, "precision", precision);
        put(metrics, "missed", missed);
        if (scope != null) {
            metrics.put("videos", (double) scope.videos());
            metrics.put("allVideos", (double) scope.allVideos());
        }
        return metrics;
    }

    private static void put(Map<String, Double> metrics, String name, @Nullable Share share) {
        if (share != null) {
            metrics.put(name, share.value());
            metrics.put(name + "Low", share.low());
            metrics.put(name + "High", share.high());
            metrics.put(name + "Judged", (double) share.judged());
        }
    }
}
