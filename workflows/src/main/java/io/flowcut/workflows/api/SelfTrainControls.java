package io.flowcut.workflows.api;

import io.flowcut.workflows.Progress;
import io.temporal.workflow.QueryMethod;
import io.temporal.workflow.SignalMethod;

/** What a self-training can be asked and told. */
public interface SelfTrainControls {
    /** Counts stages; the child workflow of the stage at work knows more. */
    @QueryMethod
    Progress progress();

    /** Pauses the labelling or training at work, and starts no further stage. */
    @SignalMethod
    void pause();

    @SignalMethod
    void resume();
}
