package io.flowcut.activities.assembly;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.output.DatasetFolder;
import io.flowcut.workflows.video.FrameRange;
import java.util.List;
import java.util.Optional;

/**
 * What a dataset of confirmed pseudo-labels knows of a video besides the objects that are taught: a line of {@value #FILE}.
 *
 * @param counts of all masks of the labels, also of those in frames that were not chosen
 * @param frames those that the dataset has
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record VideoEvidence(
        @JsonProperty("video_id") String video,
        Counts counts,
        List<Frame> frames,
        @JsonProperty("held_back") List<Window> heldBack) {

    public static final String FILE = DatasetFolder.EVIDENCE;

    public static final VideoEvidence NONE = new VideoEvidence("", Counts.NONE, List.of(), List.of());

    /** @param heldBack those of the confirmed masks that lie in a window */
    public record Counts(long confirmed, long doubtful, long refuted, long heldBack) {

        public static final Counts NONE = new Counts(0, 0, 0, 0);

        public Counts plus(Counts other) {
            return new Counts(
                    confirmed + other.confirmed,
                    doubtful + other.doubtful,
                    refuted + other.refuted,
                    heldBack + other.heldBack);
        }

        public String text() {
            return confirmed + " confirmed (" + heldBack + " of them held back), " + doubtful + " doubtful, " + refuted
                    + " refuted";
        }
    }

    /**
     * @param exhaustive whether the pixels that no mask of any kind has are background
     * @param doubtful masks that are neither object nor background
     * @param refuted masks that show no object
     */
    public record Frame(int frame, boolean exhaustive, List<Rle> doubtful, List<Rle> refuted) {

        /** Of a frame whose labels were not sorted. */
        public static Frame unknown(int frame) {
            return new Frame(frame, false, List.of(), List.of());
        }
    }

    /** Consecutive labelled frames whose pseudo-labels are not taught, so that a model can be judged on their confirmed tracks. */
    public record Window(List<Frame> frames, List<Track> tracks) {

        public FrameRange range() {
            return new FrameRange(frames.get(0).frame(), frames.getLast().frame() + 1);
        }
    }

    /** Empty for a frame that the dataset lacks. */
    public Optional<Frame> at(int frame) {
        return frames.stream().filter(one -> one.frame() == frame).findFirst();
    }

    public boolean holdsBack(int frame) {
        return FrameRanges.contain(heldBack.stream().map(Window::range).toList(), frame);
    }

    /** That of several parts or labellings of one video. */
    static VideoEvidence merged(String name, List<VideoEvidence> parts) {
        return new VideoEvidence(
                name,
                parts.stream().map(VideoEvidence::counts).reduce(Counts.NONE, Counts::plus),
                parts.stream().flatMap(part -> part.frames.stream()).toList(),
                parts.stream().flatMap(part -> part.heldBack.stream()).toList());
    }
}
