package io.flowcut.workflows.select;

import io.flowcut.workflows.config.DetectorConfig;
import io.flowcut.workflows.video.VideoSource;
import io.temporal.activity.ActivityInterface;

/** Fills the store with the signs that a model is wrong in the scans of videos. */
@ActivityInterface
public interface ModelScanActivities {
    /**
     * The settings of a model in Python, with the revision of the weights that the workers have.
     *
     * @param job tells this job from earlier ones with the same id
     */
    DetectorConfig checkModelOfScan(DetectorConfig model, String job);

    /** Divides a video into parts, and looks in which of these the store lacks the model's results. It does not run the model. */
    ScanActivities.OpenedVideo openInspection(VideoSource video, DetectorConfig model);

    /** Runs the model in the samples of a part that has been scanned, unless the store has its results. */
    void inspectPart(VideoSource video, int part, DetectorConfig model);
}
