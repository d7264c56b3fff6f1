package io.flowcut.workflows.training;

import io.flowcut.workflows.Progress;
import io.temporal.workflow.QueryMethod;
import io.temporal.workflow.SignalMethod;

/** What every workflow that trains a model can be asked and told. */
public interface TrainingControls {
    @QueryMethod
    Progress progress();

    /** Progress with losses and metrics, as of the last interval; live ones stand in the heartbeat of the activity. */
    @QueryMethod
    TrainingProgress training();

    /** Keeps a checkpoint and waits. */
    @SignalMethod
    void pause();

    @SignalMethod
    void resume();
}
