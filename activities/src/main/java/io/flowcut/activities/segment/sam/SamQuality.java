package io.flowcut.activities.segment.sam;

import io.flowcut.activities.models.sam2.Sam;
import io.flowcut.workflows.config.OutlineConfig;

/** Which shortcuts are taken with SAM. The settings choose, and never the device, so that all workers give the same masks. */
public enum SamQuality {
    /** For a CPU: small crops around the objects, key frames, and a memory of the first and the last mask. */
    FAST,
    /** As SAM 2.1 was published. Only small objects are still enlarged. */
    FULL;

    public static SamQuality of(OutlineConfig outline) {
        return outline.fullQuality() ? FULL : FAST;
    }

    /** The height and width at which SAM sees a crop. */
    int cropSide(Sam sam) {
        return this == FULL ? Sam.TRAINED_SIDE : sam.fastSide();
    }

    /** The height and width at which SAM sees a whole frame with many objects. */
    int sceneSide(Sam sam) {
        return this == FULL ? Sam.TRAINED_SIDE : sam.sceneSide();
    }

    /** The recent masks of an object that SAM remembers, beside the first. */
    int memories() {
        return this == FULL ? Sam.MOST_RECENT : 1;
    }

    /** The key frames in a row without an object, after which it is not looked for any more. At full quality they lie closer together. */
    public int patience() {
        return ObjectFollower.PATIENCE * (this == FULL ? PromptFollower.STEPS : 1);
    }
}
