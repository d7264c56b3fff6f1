package io.flowcut.activities.segment.sam;

import java.util.List;

/**
 * Asks SAM for an object in another crop.
 *
 * @param seed says which object is meant
 * @param recent the object in frames close by, the nearest first
 */
record FollowQuery(Crop crop, SamMask seed, List<SamMask> recent) {
    FollowQuery {
        recent = recent.stream().filter(mask -> !mask.equals(seed)).toList();
    }
}
