package io.flowcut.workflows.video;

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
import java.time.Duration;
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

    /**
     * How long a step waits for a host that has a slot for every one: longer, and the host is gone. A busy host begins the
     * step, which then waits for its processors.
     */
    private static final Duration HOST_GONE = Duration.ofSeconds(15);

    private final ChunkRequest chunk;
    private final WorkflowStatus status;
    private final Consumer<StepStats> stats;

    /**
     * @param chunk a chunk, a window or the whole video
     * @param status a pause holds back what has not begun
     * @param stats told of every step, also of those that were done in vain
     */
    HostRun(ChunkRequest chunk, WorkflowStatus status, Consumer<StepStats> stats) {
        this.chunk = chunk;
        this.status = status;
        this.stats = stats;
    }

    /** The steps before objects are found. */
    void process(List<DeclaredStage> stages) {
        run(
                (queues, done) -> {
                    runSteps(step -> queues.apply(queue(step)), done);
                    stages.forEach(stage -> done.accept(runStage(stage, chunk, queues.apply(stage.queue()))));
                },
                e -> isHostLost(e) || is(e, ErrorType.LOST_ARTIFACT.typeName()),
                stats);
    }

    /** Masks by SAM. They read the store alone, and what that has lost no other host has. */
    void segment() {
        runSingle(Step.CRF.label(), queue(Step.CRF), this::refine);
    }

    private StepStats refine(String queue) {
        return anyHost(VideoActivities.class, queue, chunk.config())
                .to(summary("Segment with SAM", chunk))
                .refineMasks(chunk);
    }

    /** The whole video on one host. Another one goes on with the part that was not stored. */
    void followPrompts() {
        runSingle(
                Step.PROMPTS.label(),
                queue(Step.PROMPTS),
                queue -> anyHost(queue).to("Follow the prompts").followPrompts(chunk));
    }

    /** A stage on the whole video, which goes on in the same way. */
    void process(DeclaredStage stage) {
        runSingle(stage.name(), stage.queue(), queue -> runStage(stage, chunk.ofView(), queue));
    }

    /** One activity that reads the store alone, given its queue. All its work counts under this name. */
    private void runSingle(String name, String planned, Function<String, StepStats> activity) {
        run(
                (queues, done) -> done.accept(activity.apply(queues.apply(planned))),
                HostRun::isHostLost,
                step -> stats.accept(step.as(name)));
    }

    private StepStats runStage(DeclaredStage stage, ChunkRequest frames, String queue) {
        return anyHost(queue)
                .to(summary("Run the stage " + stage.name(), frames))
                .runStage(stage, frames);
    }

    private String queue(Step step) {
        return chunk.config().plan().queue(step);
    }

    /** Any host that polls the queue. */
    static <A> ActivityStubs<A> anyHost(Class<A> type, String queue, PipelineConfig config) {
        return ActivityStubs.on(queue, type, Duration.ofSeconds(config.chunk().heartbeatTimeout()))
                .with(options -> options.setRetryOptions(RetryPolicy.ON_HOST));
    }

    private ActivityStubs<ChunkActivities> anyHost(String queue) {
        return anyHost(ChunkActivities.class, queue, chunk.config());
    }

    static String summary(String step, ChunkRequest chunk) {
        return step + ", frames " + chunk.frames().first() + " to "
                + (chunk.frames().end() - 1);
    }

    /**
     * @param steps is told which queue takes the place of each planned one
     * @param again whether another host may do better, also for what was lost from a scratch folder
     */
    private void run(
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
    private void runSteps(Function<Step, String> queues, Consumer<StepStats> done) {
        ActivityStubs<ChunkActivities> host = anyHost(queues.apply(Step.FLOW));
        for (Step step : chunk.config().plan().onHost()) {
            switch (step) {
                case FLOW -> {
                    FlowDone flow =
                            host.to(summary("Estimate optical flow", chunk)).estimateFlow(chunk);
                    done.accept(flow.stats());
                    flow.tokens().ifPresent(done);
                    // A trained model reads no flow, so it need not follow flow to a host without a GPU.
                    host = queues.apply(Step.FLOW).equals(TaskQueues.CPU)
                            ? anyHost(queues.apply(Step.PREDICT))
                            : anyHost(flow.queue()).with(options -> options.setScheduleToStartTimeout(HOST_GONE));
                }
                case FEATURES ->
                    done.accept(host.to(summary("Extract features", chunk)).extractFeatures(chunk));
                case NCUT ->
                    done.accept(
                            host.to(summary("Compute normalised cuts", chunk)).cutFrames(chunk));
                case PREDICT ->
                    done.accept(host.to(summary("Run inference", chunk)).predictMasks(chunk));
                case DETECT ->
                    done.accept(anyHost(queues.apply(step))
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
