package io.flowcut.workflows.video;

import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.WorkflowStatus;
import io.flowcut.workflows.config.ChunkSteps.Step;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.RetryPolicy;
import io.flowcut.workflows.video.ChunkActivities.FlowDone;
import io.temporal.common.converter.DataConverterException;
import io.temporal.failure.ActivityFailure;
import io.temporal.failure.ApplicationFailure;
import io.temporal.failure.TimeoutFailure;
import io.temporal.workflow.CancellationScope;
import io.temporal.workflow.Workflow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Runs the steps of a chunk on one host, where they hand their results to each other. When the host is lost, they begin again on
 * another one; after {@code chunk.maxPreemptions} losses on one that nobody takes away.
 */
final class HostRun {
    /** Activities of a chunk whose host is lost once; of one that is lost more often there are few. */
    static final int MOST_ACTIVITIES = 7;

    /** How often a chunk is begun: one that ends every host is to blame itself. */
    private static final int MOST_STARTS = 10;

    private final VideoStubs stubs;
    private final WorkflowStatus status;
    private final Consumer<StepStats> stats;

    /**
     * @param status a pause holds back what has not begun
     * @param stats told of every step, also of those that were done in vain
     */
    HostRun(VideoStubs stubs, WorkflowStatus status, Consumer<StepStats> stats) {
        this.stubs = stubs;
        this.status = status;
        this.stats = stats;
    }

    /** The steps before objects are found. */
    void process(ChunkRequest chunk) {
        run(
                chunk,
                (queue, done) -> runSteps(chunk, queue, done),
                e -> isHostLost(e) || is(e, ErrorType.LOST_ARTIFACT.typeName()),
                stats);
    }

    /** Outlines by a network. They read the store alone, and what that has lost no other host has. */
    void outline(ChunkRequest stretch) {
        run(
                stretch,
                (queue, done) -> done.accept(stubs.outlining(queue).refineMasks(stretch)),
                HostRun::isHostLost,
                step -> stats.accept(step.as(Step.CRF.label())));
    }

    /** @param again whether another host may do better, also for what was lost from a scratch folder */
    private void run(
            ChunkRequest chunk,
            BiConsumer<String, Consumer<StepStats>> steps,
            Predicate<ActivityFailure> again,
            Consumer<StepStats> noted) {
        int maxPreemptions = chunk.config().chunk().maxPreemptions();
        for (int start = 1; ; start++) {
            status.awaitRunning();
            boolean lastResort = maxPreemptions > 0 && start > maxPreemptions;
            List<StepStats> done = new ArrayList<>();
            try {
                steps.accept(lastResort ? TaskQueues.ON_DEMAND : TaskQueues.GPU, done::add);
                done.forEach(noted);
                return;
            } catch (ActivityFailure e) {
                unfinished(e).ifPresent(done::add);
                List<StepStats> lost = done.stream().map(StepStats::asLost).toList();
                lost.forEach(noted);
                Workflow.getMetricsScope()
                        .counter("flowcut_frames_lost")
                        .inc(GpuUse.of(lost).lost());
                CancellationScope.throwCanceled();
                if (start == MOST_STARTS || !again.test(e)) {
                    throw e;
                }
            }
        }
    }

    /** @param queue task queue of the hosts that may begin */
    private void runSteps(ChunkRequest chunk, String queue, Consumer<StepStats> done) {
        ChunkActivities host = stubs.anyHost(queue);
        for (Step step : chunk.config().steps().onHost()) {
            switch (step) {
                case FLOW -> {
                    FlowDone flow = host.estimateFlow(chunk);
                    done.accept(flow.stats());
                    host = stubs.host(flow.queue());
                }
                case FEATURES -> done.accept(host.extractFeatures(chunk));
                case NCUT -> done.accept(host.cutFrames(chunk));
                case PREDICT -> done.accept(host.predictMasks(chunk));
                case CRF -> throw new IllegalStateException("masks are refined when all objects are found");
            }
        }
    }

    /** Whether the host does not answer, or stops. */
    private static boolean isHostLost(ActivityFailure failure) {
        return failure.getCause() instanceof TimeoutFailure || is(failure, RetryPolicy.WORKER_STOPPING);
    }

    private static boolean is(ActivityFailure failure, String type) {
        return failure.getCause() instanceof ApplicationFailure thrown
                && thrown.getType().equals(type);
    }

    /** What a step had done when its host gave the last sign of life. */
    private static Optional<StepStats> unfinished(ActivityFailure failure) {
        if (!(failure.getCause() instanceof TimeoutFailure timeout)
                || timeout.getLastHeartbeatDetails().getSize() == 0) {
            return Optional.empty();
        }
        try {
            return Optional.ofNullable(timeout.getLastHeartbeatDetails().get(StepStats.class));
        } catch (DataConverterException e) {
            // Before the first frame a step only says that it lives.
            return Optional.empty();
        }
    }
}
