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

    /** The frame that {@link #at} was last asked for, and its answer. */
    private int position = -1;

    private CoarseFlow.@Nullable Motion present;

    /** @param records coarse flow of the video; null where none was estimated, so that nothing is known to move */
    public VideoMotion(@Nullable ChunkedRecords records) {
        this.records = records;
    }

    /** The motion of a frame, for records that were opened at frame 0. Frames are asked for in ascending order, and may be repeated or left out. */
    CoarseFlow.Motion at(int frame) {
        if (records != null && frame > position + 1) {
            lastForward = CoarseFlow.decode(records.at(frame - 1)).flow().forward();
        }
        if (present == null || frame != position) {
            present = next();
            position = frame;
        }
        return present;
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
