package io.flowcut.workflows.video;

import io.flowcut.workflows.ActivityStubs;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.config.ChunkConfig;
import io.flowcut.workflows.error.RetryPolicy;
import io.temporal.activity.ActivityCancellationType;
import io.temporal.activity.ActivityOptions;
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

    /** Any worker of the CPU queue. */
    ActivityStubs<VideoActivities> video() {
        return new ActivityStubs<>(
                VideoActivities.class,
                common.toBuilder().setTaskQueue(TaskQueues.CPU).build());
    }

    /** Any worker of the queue. A lost one costs only the tracks that it had not stored. */
    ActivityStubs<ClassActivities> classes(String queue) {
        return new ActivityStubs<>(
                ClassActivities.class, common.toBuilder().setTaskQueue(queue).build());
    }

    /** Any host that polls the queue, for masks by SAM. */
    ActivityStubs<VideoActivities> outlining(String queue) {
        return new ActivityStubs<>(VideoActivities.class, onHost(queue).build());
    }

    /** Any host that polls the queue. */
    ActivityStubs<ChunkActivities> anyHost(String queue) {
        return new ActivityStubs<>(ChunkActivities.class, onHost(queue).build());
    }

    /** The hosts that have the flow of a chunk. */
    ActivityStubs<ChunkActivities> host(String queue) {
        return new ActivityStubs<>(
                ChunkActivities.class,
                onHost(queue).setScheduleToStartTimeout(HOST_GONE).build());
    }

    /** The summary of a step of a chunk. */
    static String summary(String step, ChunkRequest chunk) {
        return step + ", frames " + chunk.frames().first() + " to "
                + (chunk.frames().end() - 1);
    }

    private ActivityOptions.Builder onHost(String queue) {
        return common.toBuilder().setTaskQueue(queue).setRetryOptions(RetryPolicy.ON_HOST);
    }
}
