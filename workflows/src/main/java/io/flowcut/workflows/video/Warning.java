package io.flowcut.workflows.video;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.util.Collection;
import java.util.List;

/**
 * Something that a user should know about a labelling. Programs go by its kind and its videos, and only people read its message.
 *
 * @param kind one of the constants here. It is no enum, so that a worker can pass on the kinds of a newer one
 * @param videos the ids of the videos that it is about; empty where it is about the whole output
 * @param message one line, which names the videos too
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record Warning(String kind, List<String> videos, String message) {
    /** A job has removed the labels of videos that its inputs lack. */
    public static final String REMOVED = "removed";

    /** A person has removed videos. It does not name them, since they may have been removed for privacy. */
    public static final String REMOVED_ON_REQUEST = "removedOnRequest";

    public static final String REPLACED = "replaced";
    public static final String SKIPPED_AND_KEPT = "skippedAndKept";
    public static final String RESTORED = "restored";
    public static final String OTHER_CLUSTERS = "otherClusters";
    public static final String OTHER_ARENA = "otherArena";
    public static final String UNAPPLIED_CORRECTIONS = "unappliedCorrections";

    /** Tracks of a long video lie in several parts of annotations.json. */
    public static final String DIVIDED_TRACKS = "dividedTracks";

    /** The PNGs have no room for the ids of some tracks. */
    public static final String HIDDEN_TRACKS = "hiddenTracks";

    public static final String DAMAGED = "damaged";
    public static final String NOTHING_MOVES = "nothingMoves";
    public static final String FEW_MASKS = "fewMasks";

    /** Files, images or streams below the inputs are in no video. */
    public static final String LEFT_OUT = "leftOut";

    /** The networks that made some labels restrict their use. */
    public static final String TERMS = "terms";

    /** Whatever has no kind of its own, such as what was noticed while a video was read. */
    public static final String OTHER = "other";

    public Warning {
        videos = List.copyOf(videos);
    }

    public static Warning ofOutput(String kind, String message) {
        return new Warning(kind, List.of(), message);
    }

    /** Its message begins with the id of the video. */
    public static Warning ofVideo(String kind, String video, String text) {
        return new Warning(kind, List.of(video), video + ": " + text);
    }

    /** Its message ends with the ids of the videos. */
    public static Warning ofVideos(String kind, String text, Collection<String> videos) {
        return new Warning(kind, List.copyOf(videos), text + ": " + String.join(", ", videos));
    }

    public boolean is(String other) {
        return kind.equals(other);
    }

    public static List<String> messages(List<Warning> warnings) {
        return warnings.stream().map(Warning::message).toList();
    }
}
