package io.flowcut.activities.segment;

import io.flowcut.activities.base.step.FrameStep;
import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.video.FrameSource;
import java.util.List;
import java.util.function.Supplier;

/** Makes the masks of each frame from the objects that a proposer has stored. */
final class MaskStep implements FrameStep<Supplier<byte[]>> {
    private final FrameSource source;
    private final Records proposals;
    private final long bytes;
    private final Masks masks;

    /** @param source closed with this, as are the proposals and the masks */
    MaskStep(FrameSource source, Records proposals, long bytes, Masks masks) {
        this.source = source;
        this.proposals = proposals;
        this.bytes = bytes;
        this.masks = masks;
    }

    @Override
    public long bytes() {
        return bytes;
    }

    interface Masks extends AutoCloseable {
        /**
         * Reads what a frame needs, and returns the work that makes its record, which any thread may do.
         *
         * @param image decodes the frame, which is not needed where it has no objects
         */
        Supplier<byte[]> prepare(int frame, byte[] proposals, Supplier<RgbImage> image);

        @Override
        default void close() {}
    }

    @Override
    public Supplier<byte[]> read(int frame) {
        return masks.prepare(frame, proposals.next(), () -> source.read(frame));
    }

    @Override
    public List<byte[]> compute(List<Supplier<byte[]>> inputs) {
        return inputs.stream().map(Supplier::get).toList();
    }

    @Override
    public int place() {
        return 3;
    }

    @Override
    public void close() {
        proposals.close();
        source.close();
        masks.close();
    }
}
