package io.flowcut.workflows.tracking;

import io.temporal.activity.ActivityInterface;

/** What {@link TrackJob} does at intervals. */
@ActivityInterface
public interface TrackJobActivities {
    /** The type of the activity, as Temporal names it. */
    String CHECK = "CheckJob";

    /** Sends the counts of a running job to MLflow. For one that has ended, it ends the runs, frees the output folder, and sends what waits. */
    TrackedJob checkJob(TrackedJob job);
}
