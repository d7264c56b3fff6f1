package io.flowcut.workflows.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.upgrade.Added;
import java.util.List;
import java.util.Optional;

/**
 * What a model changed in the labels that it was trained on. It needs no ground truth, so its advice is an estimate.
 *
 * @param total over all videos that both labelled
 * @param videos the first 100 of them
 * @param file URI of comparison.json, which has all videos and the numbers of their added and dropped tracks
 * @param verdict empty where the model learned from a few frames
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record Comparison(
        Counts total,
        List<Video> videos,
        String file,
        @Added Optional<Verdict> verdict) {
    public Comparison {
        videos = List.copyOf(videos);
        verdict = verdict == null ? Optional.empty() : verdict;
    }

    /** One without a verdict. */
    public Comparison(Counts total, List<Video> videos, String file) {
        this(total, videos, file, Optional.empty());
    }

    /** The changes in one video, and which of its labels to use. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Video(
            String videoId, Counts counts, @Added Optional<Advice> advice) {

        public Video {
            advice = advice == null ? Optional.empty() : advice;
        }

        /** One without advice. */
        public Video(String videoId, Counts counts) {
            this(videoId, counts, Optional.empty());
        }
    }

    /**
     * Which labels of a video to use. All numbers lie between 0 and 1.
     *
     * @param use {@code predicted} or {@code labels}, which are folders of the output; {@code neither} where the video has yet to be labelled
     * @param reason why, in one line
     * @param agreement of the model with the confirmed tracks that were held back; empty where the video has none
     * @param steadiness how well the model's tracks keep their area and last
     * @param steadinessOfLabels the same of the first labels; empty where these do not cover the video
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Advice(
            String use,
            String reason,
            Optional<Double> agreement,
            double steadiness,
            Optional<Double> steadinessOfLabels) {

        public static final String PREDICTED = "predicted";
        public static final String LABELS = "labels";
        public static final String NEITHER = "neither";
    }

    /**
     * What the job makes of its model.
     *
     * @param score on the confirmed tracks that were held back, from 0 to 1; empty where there are none
     * @param passed false where that is below {@code rounds.minScore}
     * @param usePredicted the number of videos for which the model's labels are advised
     * @param useLabels that of those for which the first labels are
     * @param useNeither that of the others
     * @param unlike up to 100 of these, which a further round samples first
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Verdict(
            Optional<Double> score,
            boolean passed,
            int usePredicted,
            int useLabels,
            int useNeither,
            List<String> unlike) {

        public Verdict {
            unlike = List.copyOf(unlike);
        }
    }

    /**
     * A mask has a counterpart if the other labels cover at least half of it, and a track if at least half of its masks have one.
     *
     * @param addedTracks tracks of the model without a counterpart
     * @param droppedTracks tracks of the first labels without one
     * @param keptTracks the other tracks of the first labels
     * @param addedMasks masks of the model without a counterpart
     * @param droppedMasks masks of the first labels without one
     * @param keptMasks the other masks of the first labels
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Counts(
            long addedTracks, long droppedTracks, long keptTracks, long addedMasks, long droppedMasks, long keptMasks) {
        public static final Counts NONE = new Counts(0, 0, 0, 0, 0, 0);

        /** Both together. */
        public Counts plus(Counts other) {
            return new Counts(
                    addedTracks + other.addedTracks,
                    droppedTracks + other.droppedTracks,
                    keptTracks + other.keptTracks,
                    addedMasks + other.addedMasks,
                    droppedMasks + other.droppedMasks,
                    keptMasks + other.keptMasks);
        }
    }
}
