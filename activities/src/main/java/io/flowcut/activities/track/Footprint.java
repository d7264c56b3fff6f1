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

    /** Tells a found object which one it continues. */
    default void follow(Footprint expected) {}

    /** False where it is known to touch another object, so that its size and colours may not be its own. */
    default boolean isAlone() {
        return true;
    }

    /** Cells that it covers; 0 once it has left the frame. */
    double area();

    /** Its centre: x and y. */
    double[] centre();
}
