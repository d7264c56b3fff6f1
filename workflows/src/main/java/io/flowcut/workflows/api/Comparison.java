package io.flowcut.workflows.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.util.List;

/**
 * What a model changed in the labels that it was trained on. It needs no ground truth, and so does not say which are right.
 *
 * @param total over all videos that both labelled
 * @param videos the first 100 of them
 * @param file URI of comparison.json, which has all videos and the numbers of their added and dropped tracks
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record Comparison(Counts total, List<Video> videos, String file) {
    public Comparison {
        videos = List.copyOf(videos);
    }

    /** The changes in one video. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Video(String videoId, Counts counts) {}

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
