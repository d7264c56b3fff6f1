package io.flowcut.activities.track;

import io.flowcut.activities.flow.FlowField;
import java.util.Optional;

/** An object as tracking compares it from frame to frame. Lengths are in cells of the grid that flow is known on. */
interface Footprint {
    /**
     * Where it is expected in the next frame.
     *
     * @param forward flow from its frame to the next one; empty: nothing moved
     * @param back flow from the next frame to its own, likewise
     */
    Footprint carry(Optional<FlowField> forward, Optional<FlowField> back);

    /** How well an object of the same kind, found where this one is expected, fits it; in [0, 1]. */
    double likeness(Footprint found);

    /** Tells a found object which one it continues, and whether it was found in one mask with others. */
    default void follow(Footprint expected, boolean shared) {}

    /** Cells that it covers; 0 once it has left the frame. */
    double area();

    /** Its centre: x and y. */
    double[] centre();
}
