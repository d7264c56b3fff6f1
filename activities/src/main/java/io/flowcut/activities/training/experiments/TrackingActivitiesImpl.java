package io.flowcut.activities.training.experiments;

import io.flowcut.activities.base.step.ActivityBoundary;
import io.flowcut.workflows.training.TrackingActivities;
import io.flowcut.workflows.training.TrackingActivities.Tracked;
import io.flowcut.workflows.training.TrackingActivities.TrackingRequest;
import io.temporal.activity.Activity;
import io.temporal.activity.ActivityInfo;

/** Telling MLflow of a training, as a Temporal activity. */
public record TrackingActivitiesImpl(TrainingTracker tracker) implements TrackingActivities {
    @Override
    public Tracked bringUpToDate(TrackingRequest request) {
        TrackedWorkflow workflow = currentWorkflow();
        return ActivityBoundary.call(progress -> tracker.bringUpToDate(request, workflow, () -> progress.finished(0)));
    }

    /** The workflow of the activity that this thread runs. */
    public static TrackedWorkflow currentWorkflow() {
        ActivityInfo info = Activity.getExecutionContext().getInfo();
        return new TrackedWorkflow(info.getNamespace(), info.getWorkflowId(), info.getWorkflowRunId());
    }
}
