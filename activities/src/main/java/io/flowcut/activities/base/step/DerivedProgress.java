package io.flowcut.activities.base.step;

import io.flowcut.workflows.video.StepStats;

/**
 * The progress of a step that derives its result from that of an earlier step on the same host. The earlier result is lost with the host, so
 * heartbeats go on telling of it, with the time of both steps.
 */
public record DerivedProgress(StepProgress activity, StepStats earlier) implements StepProgress {
    @Override
    public void finished(int frames) {
        activity.done(earlier);
    }

    @Override
    public void done(StepStats soFar) {
        activity.done(earlier.plus(StepStats.timed(earlier.step(), soFar.seconds())));
    }

    @Override
    public int attempt() {
        return activity.attempt();
    }
}
