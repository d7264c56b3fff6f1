package io.flowcut.activities.training.experiments;

import io.flowcut.activities.base.step.ActivityBoundary;
import io.flowcut.workflows.training.TrackingActivities;
import io.flowcut.workflows.training.TrackingActivities.Tracked;
import io.flowcut.workflows.training.TrackingActivities.TrackingRequest;

/** Telling MLflow of a training, as a Temporal activity. */
public record TrackingActivitiesImpl(TrainingTracker tracker) implements TrackingActivities {
    @Override
    public Tracked bringUpToDate(TrackingRequest request) {
        WorkflowRun workflow = WorkflowRun.current();
        return ActivityBoundary.call(progress -> tracker.bringUpToDate(request, workflow, () -> progress.finished(0)));
    }
}
