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
import java.util.stream.IntStream;

/** Scans parts of videos, each by a {@link ScanPass}. Thread-safe. */
public final class VideoScanner {
    /** Raise this when a scan or its binary form changes. */
    public static final int VERSION = 5;

    /** The earliest version whose scans can be decoded, and whose signatures can be compared with today's. */
    private static final int COMPARABLE = 3;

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
        return key(VERSION);
    }

    private static StepKey key(int version) {
        return StepKey.of("scan", version).input(ShippedModel.OBJECTNESS.use().sha256());
    }

    /** Whether new footage can be compared with a scan by the method of some {@link #key}. A video that has expired cannot be scanned again. */
    public static boolean isComparable(String key) {
        return IntStream.rangeClosed(COMPARABLE, VERSION)
                .anyMatch(version -> key(version).hex().equals(key));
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
