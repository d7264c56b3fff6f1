package io.flowcut.workflows.video;

import static io.flowcut.workflows.video.VideoStubs.summary;

import io.flowcut.workflows.ActivityStubs;
import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.WorkflowStatus;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Plan.Step;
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
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Runs the steps of a chunk on one host, where they hand their results to each other. When the host is lost, they begin again on
 * another one; after {@code chunk.maxPreemptions} losses on one that is not preempted. The settings decide which queue
 * that host polls ({@link Plan#queue}).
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
    void process(ChunkRequest chunk, List<DeclaredStage> stages) {
        run(
                chunk,
                (queues, done) -> {
                    runSteps(chunk, step -> queues.apply(chunk.config().plan().queue(step)), done);
                    stages.forEach(stage -> done.accept(runStage(stage, chunk, queues)));
                },
                e -> isHostLost(e) || is(e, ErrorType.LOST_ARTIFACT.typeName()),
                stats);
    }

    /** Masks by SAM. They read the store alone, and what that has lost no other host has. */
    void segment(ChunkRequest window) {
        runSingle(
                window,
                Step.CRF.label(),
                queues -> stubs.outlining(queues.apply(window.config().plan().queue(Step.CRF)))
                        .to(summary("Segment with SAM", window))
                        .refineMasks(window));
    }

    /** The whole video on one host. Another one goes on with the part that was not stored. */
    void followPrompts(ChunkRequest video) {
        runSingle(
                video,
                Step.PROMPTS.label(),
                queues -> stubs.anyHost(queues.apply(video.config().plan().queue(Step.PROMPTS)))
                        .to("Follow the prompts")
                        .followPrompts(video));
    }

    /** A stage on the whole video, which goes on in the same way. */
    void process(DeclaredStage stage, ChunkRequest video) {
        runSingle(video, stage.name(), queues -> runStage(stage, video.ofView(), queues));
    }

    /** One activity that reads the store alone. All its work counts under this name. */
    private void runSingle(ChunkRequest frames, String name, Function<UnaryOperator<String>, StepStats> activity) {
        run(
                frames,
                (queues, done) -> done.accept(activity.apply(queues)),
                HostRun::isHostLost,
                step -> stats.accept(step.as(name)));
    }

    private StepStats runStage(DeclaredStage stage, ChunkRequest frames, UnaryOperator<String> queues) {
        return stubs.anyHost(queues.apply(stage.queue()))
                .to(summary("Run the stage " + stage.name(), frames))
                .runStage(stage, frames);
    }

    /**
     * @param steps is told which queue takes the place of each planned one
     * @param again whether another host may do better, also for what was lost from a scratch folder
     */
    private void run(
            ChunkRequest chunk,
            BiConsumer<UnaryOperator<String>, Consumer<StepStats>> steps,
            Predicate<ActivityFailure> again,
            Consumer<StepStats> noted) {
        PipelineConfig config = chunk.config();
        int maxPreemptions = config.chunk().maxPreemptions();
        for (int start = 1; ; start++) {
            status.awaitRunning();
            boolean lastResort = maxPreemptions > 0 && start > maxPreemptions;
            List<StepStats> done = new ArrayList<>();
            try {
                steps.accept(planned -> lastResort ? TaskQueues.ON_DEMAND : planned, done::add);
                done.forEach(noted);
                return;
            } catch (ActivityFailure e) {
                unfinished(e).ifPresent(done::add);
                List<StepStats> lost = done.stream().map(StepStats::asLost).toList();
                lost.forEach(noted);
                Workflow.getMetricsScope()
                        .counter("flowcut_frames_lost")
                        .inc(GpuUse.of(lost, config).lost());
                CancellationScope.throwCanceled();
                if (start == MOST_STARTS || !again.test(e)) {
                    throw e;
                }
            }
        }
    }

    /** @param queues task queue of the hosts that may begin a step */
    private void runSteps(ChunkRequest chunk, Function<Step, String> queues, Consumer<StepStats> done) {
        ActivityStubs<ChunkActivities> host = stubs.anyHost(queues.apply(Step.FLOW));
        for (Step step : chunk.config().plan().onHost()) {
            switch (step) {
                case FLOW -> {
                    FlowDone flow =
                            host.to(summary("Estimate optical flow", chunk)).estimateFlow(chunk);
                    done.accept(flow.stats());
                    flow.tokens().ifPresent(done);
                    // A trained model reads no flow, so it need not follow flow to a host without a GPU.
                    host = queues.apply(Step.FLOW).equals(TaskQueues.CPU)
                            ? stubs.anyHost(queues.apply(Step.PREDICT))
                            : stubs.host(flow.queue());
                }
                case FEATURES ->
                    done.accept(host.to(summary("Extract features", chunk)).extractFeatures(chunk));
                case NCUT ->
                    done.accept(
                            host.to(summary("Compute normalised cuts", chunk)).cutFrames(chunk));
                case PREDICT ->
                    done.accept(host.to(summary("Run inference", chunk)).predictMasks(chunk));
                case DETECT ->
                    done.accept(stubs.anyHost(queues.apply(step))
                            .to(summary("Detect objects", chunk))
                            .detectObjects(chunk));
                default -> throw new IllegalStateException(step + " is no step on a host");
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
