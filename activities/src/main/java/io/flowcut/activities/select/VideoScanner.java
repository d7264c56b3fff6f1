package io.flowcut.activities.select;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.store.ShippedSet;
import io.flowcut.activities.select.Scan.Sample;
import io.flowcut.activities.select.Scan.Shot;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntToDoubleFunction;

/** Scans a part of a video. It describes the scene once a second. Thread-safe. */
public final class VideoScanner {
    /** Raise this when a scan or its binary form changes. */
    public static final int VERSION = 1;

    /** The longer side, in pixels, at which the frames are to be opened. */
    public static final int SIDE = 320;

    private final ObjectnessNetwork network;

    public VideoScanner(ModelRuntime runtime) {
        network = new ObjectnessNetwork(runtime, ShippedSet.OPEN);
    }

    /** The identity of the method, to which the caller adds the video and the part. */
    public static StepKey key() {
        return StepKey.of("scan", VERSION)
                .input(ShippedSet.OPEN.objectness().use().sha256());
    }

    /**
     * @param seconds gives the time of each frame of the video
     * @param length the number of frames of the video
     * @param progress is told the finished frames of the part
     */
    public Scan process(
            FrameSource frames, IntToDoubleFunction seconds, int length, FrameRange part, StepProgress progress) {
        List<Sample> samples = new ArrayList<>();
        for (int frame = part.first(); frame < part.end(); frame += 25) {
            Signature scene = Signature.of(
                    network.tokens(List.of(frames.read(frame)), 1, 1).values());
            samples.add(new Sample(frame, seconds.applyAsDouble(frame), 0, Optional.empty(), scene));
            progress.finished(frame - part.first());
        }
        boolean continues = part.end() < length;
        double end = continues ? seconds.applyAsDouble(part.end()) : seconds.applyAsDouble(length - 1) + 0.04;
        return new Scan(List.of(new Shot(part, seconds.applyAsDouble(part.first()), end, continues, samples)));
    }
}
