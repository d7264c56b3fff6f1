package io.flowcut.activities.video.probe;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.Orientation;
import io.flowcut.activities.video.decode.FrameConverter;
import io.flowcut.activities.video.decode.VideoDecoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes one {@linkplain Survey#SECTION section} of a video file, notes the time stamps of its frames, and surveys them.
 *
 * @param size that of the video's first frame, like {@code orientation}
 * @param progress is told the frames of the video up to the decoded one
 */
record SectionDecoder(FrameSize size, Orientation orientation, boolean surveys, StepProgress progress) {
    /**
     * @param after the time stamp of the frame before it; 0 for the first section
     * @param keyFrames of the section, counted from its first frame
     * @param warnings of all frames so far, like {@code damaged}
     */
    record Section(
            long after,
            long[] timestamps,
            int[] keyFrames,
            List<String> warnings,
            boolean damaged,
            Survey.@Nullable Section survey) {}

    /**
     * Where a section begins, and what is known of the frames before it.
     *
     * @param damagedBySeeking the packets that the decoder reports as damaged only because they depend on frames before its seek
     */
    record Start(int frame, long after, List<String> warnings, long damagedBySeeking) {}

    /** @param hasMore whether the decoder holds the first frame of another section */
    record Decoded(Section section, boolean hasMore) {}

    /** The name of a section in the {@link ProbeCache}. */
    static String part(int number, boolean surveyed) {
        return "section " + number + " decoded " + surveyed;
    }

    /** @param decoder holds the section's first frame */
    Decoded decode(VideoDecoder decoder, Start start) {
        long[] timestamps = new long[Survey.SECTION];
        BitSet keyFrames = new BitSet();
        List<String> warnings = new ArrayList<>(start.warnings());
        SurveySection survey = surveys ? new SurveySection(start.frame()) : null;
        int frames = 0;
        boolean hasMore = true;
        try (FrameConverter converter = new FrameConverter()) {
            while (hasMore && frames < Survey.SECTION) {
                if (warnings.isEmpty() && !decoder.size().equals(size)) {
                    warnings.add("the size changes to " + decoder.size() + " at frame " + (start.frame() + frames)
                            + "; all frames are labelled at " + size + ", the size of the first");
                }
                if (survey != null) {
                    survey.add(SmallImage.of(decoder.frame(), size.turned(orientation), converter), orientation);
                }
                keyFrames.set(frames, decoder.isKeyFrame());
                timestamps[frames++] = decoder.timestamp();
                progress.finished(start.frame() + frames);
                hasMore = decoder.next();
            }
        }
        Section section = new Section(
                start.after(),
                Arrays.copyOf(timestamps, frames),
                keyFrames.stream().toArray(),
                warnings,
                decoder.damaged() > start.damagedBySeeking(),
                survey == null ? null : survey.finish());
        return new Decoded(section, hasMore);
    }
}
