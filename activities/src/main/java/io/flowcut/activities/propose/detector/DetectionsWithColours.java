package io.flowcut.activities.propose.detector;

import com.google.common.collect.Streams;
import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import io.flowcut.activities.base.step.FrameStep;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.propose.api.DetectStep;
import io.flowcut.activities.shots.TokensStep;
import io.flowcut.activities.video.RecycledFrames;
import io.flowcut.workflows.video.Box;
import java.util.Arrays;
import java.util.List;

/**
 * Detects the objects of every frame, and notes its colours while the image is at hand. Cuts are found by these, so no other step decodes the video. A record
 * holds the length of the detections' record, that record, and the one of the colours.
 */
record DetectionsWithColours(DetectStep step, RecycledFrames frames) implements FrameStep<DetectStep.Input> {
    /** Colours are the means of large patches, for which a sample with about this many pixels along the longer side is enough. */
    private static final int SAMPLED_SIDE = 320;

    static byte[] detections(byte[] record) {
        return Arrays.copyOfRange(record, Integer.BYTES, Integer.BYTES + Ints.fromByteArray(record));
    }

    static byte[] colours(byte[] record) {
        return Arrays.copyOfRange(record, Integer.BYTES + Ints.fromByteArray(record), record.length);
    }

    @Override
    public DetectStep.Input read(int frame) {
        return step.read(frame);
    }

    @Override
    public List<byte[]> compute(List<DetectStep.Input> inputs) {
        return Streams.zip(step.compute(inputs).stream(), inputs.stream(), (detections, input) -> {
                    RgbImage image = input.image().orElseThrow();
                    int every = Math.max(1, Math.max(image.width(), image.height()) / SAMPLED_SIDE);
                    RgbImage sample = image.sample(new Box(0, 0, image.width(), image.height()), every);
                    frames.recycle(image);
                    return Bytes.concat(
                            Ints.toByteArray(detections.length),
                            detections,
                            TokensStep.coloursOf(sample).encode());
                })
                .toList();
    }

    @Override
    public long bytes() {
        return step.bytes();
    }

    @Override
    public int batch() {
        return step.batch();
    }

    @Override
    public int place() {
        return step.place();
    }

    @Override
    public void close() {
        step.close();
    }
}
