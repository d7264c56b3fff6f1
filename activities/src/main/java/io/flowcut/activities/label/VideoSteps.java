package io.flowcut.activities.label;

import io.flowcut.activities.base.step.ActivityBoundary;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.workflows.upgrade.PlanVersion;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.util.function.Function;

/** The way into every activity of a video's workflow: it does no work on a video that workers of another version have begun. */
final class VideoSteps {
    private VideoSteps() {}

    static <T> T call(VideoSource video, Function<StepProgress, T> work) {
        PlanVersion.requireCurrent(video.planVersion());
        return ActivityBoundary.call(work);
    }

    static <T> T call(VideoInfo video, Function<StepProgress, T> work) {
        return call(video.source(), work);
    }
}
