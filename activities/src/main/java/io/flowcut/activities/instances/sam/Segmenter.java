package io.flowcut.activities.instances.sam;

import io.flowcut.activities.mask.Rle;
import java.util.List;
import java.util.Optional;

/** What can be asked about the crops of one shot. */
interface Segmenter {
    /** The object that a rough mask means; empty when no answer fits the mask. */
    Optional<SamMask> ask(Crop crop, Rle mask);

    /**
     * The same object in another crop; its mask is empty where it is not seen.
     *
     * @param seed says which object is meant
     * @param recent the object in frames close by, the nearest first
     */
    SamMask follow(Crop crop, SamMask seed, List<SamMask> recent);
}
