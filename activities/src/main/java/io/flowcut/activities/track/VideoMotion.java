package io.flowcut.activities.track;

import io.flowcut.activities.base.step.ChunkedRecords;
import io.flowcut.activities.flow.CoarseFlow;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.FlowInverter;
import io.flowcut.activities.flow.FlowPair;
import java.util.Optional;

/**
 * The motion of a video from frame to frame, in order. Where flow was estimated to the later frame alone, the flow back is
 * derived from that of the frame before. Not thread-safe.
 */
public final class VideoMotion implements AutoCloseable {
    private final ChunkedRecords records;
    private final FlowInverter inverter = new FlowInverter();
    private Optional<FlowField> lastForward = Optional.empty();

    /** @param records coarse flow of the video */
    public VideoMotion(ChunkedRecords records) {
        this.records = records;
    }

    public CoarseFlow.Motion next() {
        CoarseFlow.Motion motion = CoarseFlow.decode(records.next());
        FlowPair flow = motion.flow();
        Optional<FlowField> backward = flow.backward().or(() -> lastForward.map(inverter::process));
        lastForward = flow.forward();
        return new CoarseFlow.Motion(new FlowPair(flow.forward(), backward), motion.camera());
    }

    @Override
    public void close() {
        records.close();
    }
}
