package io.flowcut.activities.track;

import io.flowcut.activities.flow.CoarseFlow.Motion;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.objects.BoxedMask;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Where optical flow leads through several frames. */
public final class FlowPath {
    private FlowPath() {}

    /**
     * For each frame, how far a mask has come from the first frame, or back from the last one: x and y in pixels.
     *
     * @param motion of frames in a row
     * @param width of the frame that the mask lies in
     */
    public static double[][] of(BoxedMask mask, List<Motion> motion, int width, boolean forward) {
        int last = motion.size() - 1;
        double[][] path = new double[last + 1][2];
        for (int i = 0; i < last; i++) {
            int step = forward ? i : last - i;
            double[] at = path[step];
            FlowPair flow = motion.get(step).flow();
            BoxedMask there = mask.moved(at[0], at[1]);
            double[] shift = (forward ? flow.forward() : flow.backward())
                    .map(field -> RigidMask.shift(there.box(), there::has, field, (double) field.width() / width))
                    .orElse(new double[2]);
            path[forward ? step + 1 : step - 1] = new double[] {at[0] + shift[0], at[1] + shift[1]};
        }
        return path;
    }

    /** The flow that leads through several frames, one after the other. */
    public static Optional<FlowField> chain(List<Motion> steps, Function<FlowPair, Optional<FlowField>> direction) {
        Stream<FlowField> fields =
                steps.stream().map(Motion::flow).map(direction).flatMap(Optional::stream);
        return fields.reduce(FlowField::then);
    }
}
