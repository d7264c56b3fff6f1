package io.flowcut.activities.track;

import io.flowcut.activities.base.step.ChunkedRecords;
import io.flowcut.activities.flow.CameraMotion;
import io.flowcut.activities.flow.CoarseFlow;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.FlowInverter;
import io.flowcut.activities.flow.FlowPair;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The motion of a video from frame to frame, in order. Where flow was estimated to the later frame alone, the flow back is
 * derived from that of the frame before. Not thread-safe.
 */
public final class VideoMotion implements AutoCloseable {
    private final @Nullable ChunkedRecords records;
    private final FlowInverter inverter = new FlowInverter();
    private Optional<FlowField> lastForward = Optional.empty();

    /** @param records coarse flow of the video; null where none was estimated, so that nothing is known to move */
    public VideoMotion(@Nullable ChunkedRecords records) {
        this.records = records;
    }

    public CoarseFlow.Motion next() {
        if (records == null) {
            return new CoarseFlow.Motion(FlowPair.NONE, CameraMotion.Homography.IDENTITY);
        }
        CoarseFlow.Motion motion = CoarseFlow.decode(records.next());
        FlowPair flow = motion.flow();
        Optional<FlowField> backward = flow.backward().or(() -> lastForward.map(inverter::process));
        lastForward = flow.forward();
        return new CoarseFlow.Motion(new FlowPair(flow.forward(), backward), motion.camera());
    }

    @Override
    public void close() {
        if (records != null) {
            records.close();
        }
    }
}
