package io.flowcut.activities.formats.export;

import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.output.FrameRecords;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.activities.video.FrameClock;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.arena.Scale;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Footage;
import io.flowcut.workflows.video.VideoInfo;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Finds the times and the scale of a video, and where they come from: an option or the arena, else the file, else an assumption. What the file says is in the
 * output, or else in the artifacts of its labels. The video is read only where both lack it, or where the release that wrote them may have misread it.
 *
 * @param warn is told each assumption and doubt, without the name of the video
 */
record Calibrator(DatasetImages images, Optional<Double> frameRate, Optional<Scale> scale, Consumer<String> warn) {
    private static final String FROM_OPTION = "option";

    /** The source of a scale where there is none. */
    private static final String IN_PIXELS = "pixels";

    /** @param across the width of a pixel in the unit, and {@code down} its height */
    record Calibration(
            FrameClock clock, String timeSource, double across, double down, String unit, String scaleSource) {}

    /** @param pixelSize in micrometres; 0 where the file does not say */
    private record Stated(FrameClock clock, double pixelSize) {}

    Calibration of(LabelledVideo video) {
        Stated stated = images.source(video).map(this::stated).orElse(new Stated(FrameClock.USUAL, 0));
        FrameClock clock = frameRate.map(stated.clock()::at).orElse(stated.clock());
        if (!clock.isKnown()) {
            warn.accept(
                    "the frames have no timestamps, so times and speeds are left empty; set the frame rate with --frame-rate or in the review");
        }
        clock.warnings().forEach(line -> warn.accept(line + "; use --frame-rate to set a constant rate instead"));
        String ofTime = clock.isKnown() ? Footage.FROM_FILE : Footage.ASSUMED;
        String timeSource = frameRate.isPresent() ? FROM_OPTION : ofTime;
        double aspect = clock.pixelAspect();
        if (scale.isEmpty() && stated.pixelSize() > 0) {
            double size = stated.pixelSize();
            return new Calibration(clock, timeSource, size * aspect, size, "um", Footage.FROM_FILE);
        }
        if (scale.isEmpty() || scale.get().isPixels()) {
            return new Calibration(clock, timeSource, 1, 1, "px", IN_PIXELS);
        }
        Scale given = scale.get();
        if (aspect != 1 && !given.saysDirection()) {
            warn.accept(String.format(
                    Locale.ROOT,
                    "its pixels are %.3f times as wide as high, and --scale counts as measured %s; end it in :across or :down to say which",
                    aspect,
                    given.across() > 0 ? "across the image" : "down the image"));
        }
        double down = given.pixelHeight(aspect);
        return new Calibration(clock, timeSource, down * aspect, down, given.unit(), FROM_OPTION);
    }

    private Stated stated(SourceVideo source) {
        Optional<FrameRecords.Frames> frames = images.frames(source);
        if (frames.isPresent()) {
            return new Stated(frames.get().clock(), source.footage().pixelSize());
        }
        Optional<VideoInfo> recorded = images.recorded(source);
        return recorded.isPresent() ? fromArtifacts(source, recorded.get()) : withoutArtifacts(source);
    }

    private Stated fromArtifacts(SourceVideo source, VideoInfo recorded) {
        Stated stated = stated(recorded);
        VideoIndex index = VideoIndex.of(recorded, images.artifacts());
        if (!recorded.footage().timeSource().isEmpty() || !mayBeMisread(index)) {
            return stated;
        }
        try {
            Stated again = stated(images.labelled(source));
            return new Stated(again.clock().sharing(stated.clock()), again.pixelSize());
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.BAD_INPUT);
            if (index instanceof VideoIndex.File file) {
                // Stamps that do not rise may be the numbers of packets.
                FrameClock clock =
                        file.seekable() ? stated.clock() : stated.clock().at(VideoIndex.USUAL_RATE);
                return new Stated(clock.assumed(), 0);
            }
            warnOfEarlierRelease(recorded.footage());
            return stated;
        }
    }

    private Stated withoutArtifacts(SourceVideo source) {
        Footage footage = source.footage();
        double interval = footage.frameInterval();
        Stated inSummary =
                new Stated(interval > 0 ? FrameClock.USUAL.at(1 / interval) : FrameClock.USUAL, footage.pixelSize());
        // A scale needs the shape of the pixels.
        if (frameRate.isPresent() && scale.isEmpty() && footage.pixelSize() == 0) {
            return inSummary;
        }
        try {
            return stated(images.labelled(source));
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.BAD_INPUT);
            // One such video in a collection does not keep the others from being measured. Its times are left empty.
            if (frameRate.isEmpty() && interval == 0 && !images.wasRestored(source)) {
                throw new FlowCutException(
                        e.type(),
                        e.getMessage() + "; its times need the video, the labels' artifacts or --frame-rate",
                        e);
            }
            if (frameRate.isEmpty() && interval > 0) {
                warn.accept("without the video and the labels' artifacts, its frames are assumed to be evenly"
                        + " spaced; use --frame-rate to set another rate");
            }
            if (scale.isPresent() && footage.pixelSize() == 0) {
                warn.accept("without the video and the labels' artifacts, --scale assumes square pixels");
            }
            warnOfEarlierRelease(footage);
            return inSummary;
        }
    }

    private Stated stated(VideoInfo video) {
        return new Stated(
                FrameClock.of(video, images.artifacts()), video.footage().pixelSize());
    }

    /** Whether an earlier release may have misread something that the options do not give. */
    private boolean mayBeMisread(VideoIndex index) {
        if (index instanceof VideoIndex.File file) {
            return file.mayBeEarlierRawStream() && frameRate.isEmpty();
        }
        return index instanceof VideoIndex.Stack && (frameRate.isEmpty() || scale.isEmpty());
    }

    private void warnOfEarlierRelease(Footage footage) {
        boolean used =
                (footage.frameInterval() > 0 && frameRate.isEmpty()) || (footage.pixelSize() > 0 && scale.isEmpty());
        if (used && footage.timeSource().isEmpty()) {
            warn.accept("its timestamps and scale come from an earlier release and may be wrong, and the stack"
                    + " cannot be read again; set them with --frame-rate and --scale");
        }
    }
}
