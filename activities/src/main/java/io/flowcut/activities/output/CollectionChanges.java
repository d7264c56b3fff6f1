package io.flowcut.activities.output;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.activities.method.Provenance;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.video.Warning;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a job has changed in the videos of its output, and what the videos that it has kept mean for the labels as a whole.
 *
 * @param appended null unless the job has appended
 * @param labelledBy the methods of all videos together; empty where no video was kept
 * @param warningDetails name the videos whose labels have left the output, and the skipped ones that have kept theirs
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record CollectionChanges(@Nullable AppendedVideos appended, String labelledBy, List<Warning> warningDetails) {
    public static final CollectionChanges NONE = new CollectionChanges(null, "", List.of());

    private static final int NAMED = 10;

    public CollectionChanges {
        warningDetails = List.copyOf(warningDetails);
    }

    /** These changes after a person has removed some videos. The earlier warnings may name those videos, so they go. */
    public CollectionChanges afterRemoving(int videos) {
        String message = "removed the labels of " + Markdown.count(videos, "video") + " on request";
        return videos == 0
                ? this
                : new CollectionChanges(
                        appended, labelledBy, List.of(Warning.ofOutput(Warning.REMOVED_ON_REQUEST, message)));
    }

    public CollectionChanges with(List<Warning> more) {
        return new CollectionChanges(
                appended,
                labelledBy,
                Stream.concat(warningDetails.stream(), more.stream()).toList());
    }

    /** Whether a person has removed videos since the job. */
    public boolean hasRemovalOnRequest() {
        return warningDetails.stream().anyMatch(warning -> warning.is(Warning.REMOVED_ON_REQUEST));
    }

    /** Some videos for a line on a terminal, such as {@code a, b, c and 12 more}. */
    public static String firstOf(Collection<String> videos) {
        String named = videos.stream().limit(NAMED).collect(Collectors.joining(", "));
        return videos.size() > NAMED ? named + " and " + (videos.size() - NAMED) + " more" : named;
    }

    /** How the labels were made, given the method of the job. */
    public Provenance labelledByOr(Provenance ofTheJob) {
        return labelledBy.isEmpty() ? ofTheJob : Provenance.of(labelledBy);
    }
}
