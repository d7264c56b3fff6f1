package io.flowcut.activities.select;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.video.FrameRange;
import java.util.function.IntToDoubleFunction;

/** Scans parts of videos, each by a {@link ScanPass}. Thread-safe. */
public final class VideoScanner {
    /** Raise this when a scan or its binary form changes. */
    public static final int VERSION = 3;

    /** The longer side, in pixels, at which the frames are to be opened. */
    public static final int SIDE = 320;

    private final Appearances appearances;

    public VideoScanner(ModelRuntime runtime) {
        appearances = new Appearances(new ObjectnessNetwork(runtime));
    }

    Appearances appearances() {
        return appearances;
    }

    /** The identity of the method, to which the caller adds the video and the part. */
    public static StepKey key() {
        return StepKey.of("scan", VERSION).input(ShippedModel.OBJECTNESS.use().sha256());
    }

    /**
     * Reads some frames of the part in ascending order, and a few after it to find a cut at its end.
     *
     * @param seconds gives the time of each frame of the video
     * @param length the number of frames of the video
     * @param progress is told the finished frames of the part
     */
    public Scan process(
            FrameSource frames, IntToDoubleFunction seconds, int length, FrameRange part, StepProgress progress) {
        NativeLibraries.load();
        frames.passThrough();
        try (ScanPass pass = new ScanPass(frames, seconds, length, part, appearances)) {
            return pass.process(progress);
        }
    }
}
