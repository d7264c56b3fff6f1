package io.flowcut.activities.video;

import com.google.common.primitives.Ints;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.workflows.video.VideoInfo;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.OptionalDouble;
import java.util.TreeSet;
import java.util.function.IntToDoubleFunction;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * When the frames of a whole video were taken, and what else measurements need of its index.
 *
 * @param isKnown false where the usual rate was assumed
 * @param spans gives the frame of the {@link View} whose masks a frame has
 * @param pixelAspect width over height of a pixel
 * @param warnings where the video allows other times as well, a line each
 * @param afterPauses the photographs that follow a pause
 */
public record FrameClock(
        IntToDoubleFunction times,
        boolean isKnown,
        IntUnaryOperator spans,
        double pixelAspect,
        List<String> warnings,
        NavigableSet<Integer> afterPauses) {
    /** How a message begins that reports the use of {@link VideoIndex#USUAL_RATE}. */
    public static final String ASSUMPTION = "the frames have no timestamps, so 25 frames per second is assumed";

    /** Of frames about which nothing is known. */
    public static final FrameClock USUAL = new FrameClock(
            frame -> frame / VideoIndex.USUAL_RATE,
            false,
            frame -> frame,
            1,
            List.of(),
            Collections.emptyNavigableSet());

    public static FrameClock of(VideoInfo video, ArtifactStore store) {
        VideoIndex index = VideoIndex.of(video, store);
        return new FrameClock(
                index.seconds(),
                index.hasTimes(),
                View.of(video, store)::at,
                VideoIndex.pixelAspect(video, store),
                index.timeWarnings(),
                new TreeSet<>(Ints.asList(VideoIndex.afterPauses(video, store))));
    }

    /** This clock with a constant number of frames a second. */
    public FrameClock at(double rate) {
        return new FrameClock(
                frame -> frame / rate, true, spans, pixelAspect, List.of(), Collections.emptyNavigableSet());
    }

    /** This clock, marked as one whose times are a guess. */
    public FrameClock assumed() {
        return new FrameClock(times, false, spans, pixelAspect, warnings, afterPauses);
    }

    /** This clock, with frames that share their masks as those of another clock do. */
    public FrameClock sharing(FrameClock other) {
        return new FrameClock(times, isKnown, other.spans, pixelAspect, warnings, afterPauses);
    }

    /** Since the first frame of the video. */
    public double seconds(int frame) {
        return times.applyAsDouble(frame);
    }

    /** Whether the camera has paused between a frame and a later one. */
    public boolean pausesBetween(int frame, int later) {
        return !afterPauses.subSet(frame, false, later, true).isEmpty();
    }

    /** Frames a second outside the pauses of a video of this length; empty where that is not known. */
    public OptionalDouble rate(int frames) {
        return isKnown
                ? Pauses.rate(IntStream.range(0, frames).mapToDouble(times).toArray())
                : OptionalDouble.empty();
    }

    /** Whether two labelled frames got their masks from one image. */
    public boolean share(int frame, int other) {
        return spans.applyAsInt(frame) == spans.applyAsInt(other);
    }
}
