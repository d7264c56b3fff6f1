package io.flowcut.workflows.dataset;

import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.Progress;
import io.flowcut.workflows.video.VideoEnd;
import io.flowcut.workflows.video.VideoWorkflow;
import io.temporal.workflow.QueryMethod;
import io.temporal.workflow.SignalMethod;
import java.util.List;
import java.util.Optional;

/** What every workflow that labels videos can be asked and told. */
public interface LabellingControls {
    @QueryMethod
    Progress progress();

    /** The videos in work, 200 at most; each can be asked for its own progress. */
    @QueryMethod
    List<RunningVideo> runningVideos();

    /** The videos that failed so far, and why. */
    @QueryMethod
    FailureReport failures();

    /**
     * The outcomes recorded so far, in the store: those of the runs of this workflow before the one at work. Empty
     * before the first were recorded.
     */
    @QueryMethod
    Optional<ArtifactRef> recordedOutcomes();

    /** Starts no further video, and pauses those in work, until {@link #resume()}. */
    @SignalMethod
    void pause();

    @SignalMethod
    void resume();

    /** Runs the failed videos once more before the dataset is assembled; after that it has no effect. */
    @SignalMethod
    void retryFailed();

    /**
     * How a video ended; every video reports that, just before its workflow closes.
     *
     * @hidden
     */
    @SuppressWarnings("InvalidBlockTag") // Javadoc allows the tag on methods, which Error Prone does not know
    @SignalMethod(name = VideoWorkflow.ENDED_SIGNAL)
    void videoEnded(VideoEnd end);
}
