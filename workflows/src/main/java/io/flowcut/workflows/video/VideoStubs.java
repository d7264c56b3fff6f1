package io.flowcut.workflows.video;

import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.config.ChunkConfig;
import io.flowcut.workflows.error.RetryPolicy;
import io.temporal.activity.ActivityCancellationType;
import io.temporal.activity.ActivityOptions;
import io.temporal.workflow.Workflow;
import java.time.Duration;

/** The activities of a video as its workflow calls them: on which queue, and for how long. */
final class VideoStubs {
    /**
     * How long a step waits for a host that has a slot for every one: longer, and the host is gone. A busy host begins the
     * step, which then waits for its processors.
     */
    private static final Duration HOST_GONE = Duration.ofSeconds(15);

    private final ActivityOptions common;

    VideoStubs(ChunkConfig chunk) {
        // Cancelled activities are waited for, so that they leave the store tidy.
        common = ActivityOptions.newBuilder()
                .setStartToCloseTimeout(Duration.ofHours(12))
                .setHeartbeatTimeout(Duration.ofSeconds(chunk.heartbeatTimeout()))
                .setRetryOptions(RetryPolicy.STANDARD)
                .setCancellationType(ActivityCancellationType.WAIT_CANCELLATION_COMPLETED)
                .build();
    }

    VideoActivities video() {
        return Workflow.newActivityStub(
                VideoActivities.class,
                common.toBuilder().setTaskQueue(TaskQueues.CPU).build());
    }

    /** Any host that polls the queue, for outlines by a network. */
    VideoActivities outlining(String queue) {
        return Workflow.newActivityStub(VideoActivities.class, onHost(queue).build());
    }

    /** Any host that polls the queue. */
    ChunkActivities anyHost(String queue) {
        return Workflow.newActivityStub(ChunkActivities.class, onHost(queue).build());
    }

    /** The hosts that have the flow of a chunk. */
    ChunkActivities host(String queue) {
        return Workflow.newActivityStub(
                ChunkActivities.class,
                onHost(queue).setScheduleToStartTimeout(HOST_GONE).build());
    }

    private ActivityOptions.Builder onHost(String queue) {
        return common.toBuilder().setTaskQueue(queue).setRetryOptions(RetryPolicy.ON_HOST);
    }
}
