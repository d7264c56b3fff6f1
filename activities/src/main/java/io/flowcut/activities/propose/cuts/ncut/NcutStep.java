package io.flowcut.activities.propose.cuts.ncut;

import io.flowcut.activities.base.step.FrameStep;
import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.objects.ProposalCodec;
import io.flowcut.activities.propose.cuts.features.FrameFeatures;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Token masks of each frame, cut from its features. */
public final class NcutStep implements FrameStep<byte[]> {
    /** Bytes for each feature of a token: as read, weighted, and as OpenBLAS takes it, 4 each; and the record. */
    private static final long BYTES_PER_FEATURE = 14;
    /** Bytes a token for the vectors of the eigensolver and for masks. */
    private static final long BYTES_PER_TOKEN = 560;
    /** Bytes for a tile of affinities, whatever the size of the frame. */
    private static final long BYTES_PER_FRAME = 2 << 20;

    private final Records features;
    private final NormalizedCut cut;
    /** The record that is read next, where {@link #bytes} looked at it. */
    private byte @Nullable [] next;

    private long bytes;

    /** @param features features of the chunk, all of one size; closed with this */
    public NcutStep(Records features, NormalizedCut cut) {
        this.features = features;
        this.cut = cut;
    }

    @Override
    public byte[] read(int frame) {
        byte[] record = next == null ? features.next() : next;
        next = null;
        return record;
    }

    @Override
    public List<byte[]> compute(List<byte[]> inputs) {
        return inputs.stream()
                .map(FrameFeatures::decode)
                .map(frame -> ProposalCodec.encode(frame.columns(), frame.rows(), cut.process(frame)))
                .toList();
    }

    @Override
    public long bytes() {
        if (bytes == 0) {
            next = features.next();
            FrameFeatures frame = FrameFeatures.decode(next);
            long tokens = frame.tokens();
            long values = (long) frame.rgb().length + frame.flow().length;
            bytes = BYTES_PER_FRAME
                    + BYTES_PER_FEATURE * values
                    + BYTES_PER_TOKEN * tokens
                    + tokens * tokens / Byte.SIZE;
        }
        return bytes;
    }

    @Override
    public int place() {
        return 2;
    }

    @Override
    public void close() {
        features.close();
    }
}
