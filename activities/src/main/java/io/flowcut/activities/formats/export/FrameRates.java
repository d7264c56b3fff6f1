package io.flowcut.activities.formats.export;

import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.video.FrameClock;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Optional;
import java.util.OptionalDouble;

/** The frame rates that an export states or plays its videos at. The pauses of a recording do not count. */
record FrameRates(Export export, DatasetImages images) {
    /** The rates at which players show a video. */
    private static final double SLOWEST = 1;

    private static final double FASTEST = 240;

    /** The rate of the labelled frames of a video. */
    double ofLabelled(LabelledVideo video) {
        return rounded(labelledShare(video) * rate(video));
    }

    /** The rate for a copy that has the labelled frames of a video alone. */
    double played(LabelledVideo video) {

        double rate = rounded(rate(video));
        if (rate < SLOWEST || rate > FASTEST) {
            noteOnce("time-lapses and high-speed recordings are played at a rate of 25 frames per second");
            rate = VideoIndex.USUAL_RATE;
        }
        return rounded(labelledShare(video) * rate);
    }

    private double labelledShare(LabelledVideo video) {
        int[] labelled = export.dataset().labelledFrames(video);
        return labelled.length < 2 ? 1 : (labelled.length - 1.0) / (labelled[labelled.length - 1] - labelled[0]);
    }

    /** Where the labels do not know the rate of a video, it is the usual rate, and the user is told. */
    private double rate(LabelledVideo video) {
        OptionalDouble known = clock(video).rate(video.frames());
        if (known.isEmpty()) {
            noteOnce("a rate of 25 frames per second is assumed for videos without timestamps");
        }
        return known.orElse(VideoIndex.USUAL_RATE);
    }

    private FrameClock clock(LabelledVideo video) {
        if (images.source(video).flatMap(images::frames).isEmpty() && !images.reachesStore()) {
            return FrameClock.USUAL;
        }
        try {
            // Its warnings are about measurements, and name an option of tables.
            return new Calibrator(images, Optional.empty(), Optional.empty(), warning -> {})
                    .of(video)
                    .clock();
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.BAD_INPUT);
            noteOnce(
                    "the frame rate of a video is not known where both the video and the artifacts of its labels are gone");
            return FrameClock.USUAL;
        }
    }

    /** To five digits, since time stamps are rounded. */
    private static double rounded(double rate) {
        return BigDecimal.valueOf(rate).round(new MathContext(5)).doubleValue();
    }

    private void noteOnce(String line) {
        if (!export.notes().contains(line)) {
            export.note(line);
        }
    }
}
