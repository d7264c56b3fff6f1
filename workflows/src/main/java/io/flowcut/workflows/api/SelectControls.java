package io.flowcut.workflows.api;

import io.flowcut.workflows.Progress;
import io.flowcut.workflows.dataset.FailureReport;
import io.temporal.workflow.QueryMethod;
import io.temporal.workflow.SignalMethod;

/** The queries and signals of a selection. */
public interface SelectControls {
    /** Counts the parts of the videos. The total is an estimate until every video has been opened. */
    @QueryMethod
    Progress progress();

    /** The videos that have failed so far, and why. */
    @QueryMethod
    FailureReport failures();

    /** Starts no further part until {@link #resume()}. */
    @SignalMethod
    void pause();

    @SignalMethod
    void resume();
}
