package io.flowcut.activities.track;

import io.flowcut.workflows.video.DetectionCounts;

/** Counts the confident detections of a video that do not reach its labels as the detector returned them. Not thread-safe. */
final class DetectionTally {
    int duplicates;
    int groups;
    int reclassified;
    int contradicted;

    DetectionCounts counts() {
        return new DetectionCounts(duplicates, groups, reclassified, contradicted);
    }
}
