package io.flowcut.workflows.video;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.upgrade.Added;
import java.util.List;

/**
 * What is labelled of a video, and what was detected in it, as run.json says it. Frame numbers and coordinates are those of the
 * original.
 *
 * @param region the rectangle that is worked on: the region that the user chose, without bars
 * @param overlays the first of the overlays that are ignored
 * @param stride the mean number of frames that share their masks because they show slow motion; else 1
 * @param idleFrames frames that have the masks of an earlier one because only noise has changed since
 * @param hdr {@code PQ}, {@code HLG} or {@link #SDR}
 * @param toneMapped whether HDR frames were converted to SDR
 * @param frameInterval seconds from one frame to the next, on average, where the metadata of images give them; else 0
 * @param pixelSize the height of a pixel in micrometres, likewise
 * @param timeSource {@link #FROM_FILE} where the video says when its frames were taken, and {@link #ASSUMED} where they count as 25 a
 *     second; empty where a release probed it that did not record this
 * @param otherStreams the numbers of the file's video streams that are not labelled
 * @param damagedImages the first of the images of a folder that are left out since they are damaged
 * @param fingerprint identifies the frames of the whole video in any container, and at the start of a file that has grown; empty for a TIFF stack, and
 *     where an earlier release has probed the video
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record Footage(
        LabelledFrames labelled,
        Box region,
        boolean bars,
        List<Overlay> overlays,
        double stride,
        int idleFrames,
        String hdr,
        boolean toneMapped,
        @Added double frameInterval,
        @Added double pixelSize,
        @Added String timeSource,
        @Added List<Integer> otherStreams,
        @Added List<String> damagedImages,
        @Added String fingerprint) {

    public static final String SDR = "none";
    public static final String FROM_FILE = "file";
    public static final String ASSUMED = "assumed";

    /** A film has thousands of subtitles, and this record travels in histories. */
    private static final int LISTED = 8;

    private static final int LISTED_IMAGES = 100;

    public Footage {
        overlays = overlays.stream().limit(LISTED).toList();
        timeSource = timeSource == null ? "" : timeSource;
        fingerprint = fingerprint == null ? "" : fingerprint;
        otherStreams = otherStreams == null ? List.of() : List.copyOf(otherStreams);
        damagedImages = damagedImages == null
                ? List.of()
                : damagedImages.stream().limit(LISTED_IMAGES).toList();
    }

    /** Something that is fixed to the frame, from the frame {@code first} to before {@code end}. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Overlay(Box area, int first, int end) {}

    /** Of a video that is labelled whole, and as it is. */
    public static Footage plain(int frames, int width, int height) {
        return new Footage(
                LabelledFrames.all(frames),
                new Box(0, 0, width, height),
                false,
                List.of(),
                1,
                0,
                SDR,
                false,
                0,
                0,
                "",
                List.of(),
                List.of(),
                "");
    }
}
