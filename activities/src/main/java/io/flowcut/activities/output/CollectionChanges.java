package io.flowcut.activities.output;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.Markdown;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a job has changed in the videos of its output, and what the videos that it has kept mean for the labels as a whole.
 *
 * @param appended null unless the job has appended
 * @param warnings name the videos whose labels have left the output, and the skipped ones that have kept theirs
 * @param labelledBy the methods of all videos together; empty where no video was kept
 * @param firstClasses the classes that keep their numbers
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record CollectionChanges(
        @Nullable AppendedVideos appended, List<String> warnings, String labelledBy, List<String> firstClasses) {

    public static final CollectionChanges NONE = new CollectionChanges(null, List.of(), "", List.of());

    private static final int NAMED = 10;

    /** The warning for videos whose labels have left an output. */
    public static String removal(Collection<String> videos, String cause) {
        return "removed the labels of " + Markdown.count(videos.size(), "video") + " " + cause + ": "
                + String.join(", ", videos);
    }

    /** The same after a person has removed some videos. The earlier warnings may name them, and go. */
    public CollectionChanges without(List<String> videos) {
        return videos.isEmpty()
                ? this
                : new CollectionChanges(appended, List.of(removal(videos, "on request")), labelledBy, firstClasses);
    }

    /** Some videos for a line on a terminal, such as {@code a, b, c and 12 more}. */
    public static String firstOf(Collection<String> videos) {
        String named = videos.stream().limit(NAMED).collect(Collectors.joining(", "));
        return videos.size() > NAMED ? named + " and " + (videos.size() - NAMED) + " more" : named;
    }

    /** How the labels were made, given the method of the job. */
    public String labelledByOr(String ofTheJob) {
        return labelledBy.isEmpty() ? ofTheJob : labelledBy;
    }
}
