package io.flowcut.activities.outline;

import io.flowcut.activities.mask.Rle;
import java.util.List;
import java.util.Optional;

/** What can be asked about the views of one shot. */
interface Drawing {
    /** The object that a rough mask means; empty when no answer fits the mask. */
    Optional<Drawn> ask(View view, Rle mask);

    /**
     * The same object in another view; its mask is empty where it is not seen.
     *
     * @param seed says which object is meant
     * @param recent the object in frames close by, the nearest first
     */
    Drawn follow(View view, Drawn seed, List<Drawn> recent);
}
