package io.flowcut.workflows.video;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A reason to think that the labels of a video are wrong.
 *
 * @param cause a name such as {@code shortTracks}. It is no enum, so that a worker can pass on the causes of a newer one
 * @param frames where to look, in frames of the whole video, ascending
 * @param severity from 0 to 1: roughly the share of the labels that is in doubt
 * @param message what was observed, as a clause without a full stop
 * @param advice what to try, as a sentence without a full stop
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record Doubt(String cause, List<FrameRange> frames, double severity, String message, String advice) {
    public Doubt {
        frames = List.copyOf(frames);
    }

    /** The doubt on one line. Frames count from 0, as they do for {@code --start}. */
    public String warning() {
        String ranges = frames.stream().map(Doubt::inWords).collect(Collectors.joining(", "));
        return message + ". " + advice + ". Frames: " + ranges;
    }

    private static String inWords(FrameRange range) {
        return range.size() == 1 ? String.valueOf(range.first()) : range.first() + "-" + (range.end() - 1);
    }
}
