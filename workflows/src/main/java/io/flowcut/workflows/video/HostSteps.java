package io.flowcut.workflows.video;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.ActivityStubs;
import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.StagedWorkflow;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RequestedMethod.Step;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.RetryPolicy;
import io.flowcut.workflows.video.ChunkActivities.FlowDone;
import io.flowcut.workflows.video.VideoPlan.Stage;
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
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Runs the steps of a chunk on one host, where they hand their results to each other. When the host is lost, they begin again on
 * another one; after {@code chunk.maxPreemptions} losses on one that is not preempted. The plan says which queue that
 * host polls.
 */
final class HostSteps {
    /** Activities of a chunk whose host is lost once; of one that is lost more often there are few. */
    static final int MOST_ACTIVITIES = 7;

    /** How often in a row a chunk is begun without progress: one that ends every host is to blame itself. */
    private static final int MOST_STARTS = 10;

    /** Losses that do not count against a stage on the whole video. It bounds the history. */
    private static final int MOST_EXCUSED = 500;

    /**
     * How long a step waits for a host that has a slot for every one: longer, and the host is gone. A busy host begins the
     * step, which then waits for its cores.
     */
    private static final Duration HOST_GONE = Duration.ofSeconds(15);

    private final ChunkRequest chunk;
    private final StagedWorkflow workflow;
    private final Consumer<StepStats> stats;

    /** What the steps have done since the chunk was last begun. */
    private final List<StepStats> done = new ArrayList<>();

    private boolean lastResort;

    /** Whether the step goes on where it was, and may take longer than any host lives. */
    private boolean resumes;

    /** What a heartbeat says of the parts that an attempt has finished. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    private record Reached(boolean stored) {}

    /**
     * @param chunk a chunk, a part, a window or the whole video
     * @param workflow its pause holds back what has not begun
     * @param stats told of every step, also of those that were done in vain
     */
    HostSteps(ChunkRequest chunk, StagedWorkflow workflow, Consumer<StepStats> stats) {
        this.chunk = chunk;
        this.workflow = workflow;
        this.stats = stats;
    }

    /** Activities that are retried as usual, on whichever host. */
    static <A> ActivityStubs<A> stubs(Class<A> type, String queue, PipelineConfig config) {
        return ActivityStubs.on(queue, type, config.chunk().heartbeatTimeout());
    }

    static ActivityStubs<VideoActivities> onCpu(PipelineConfig config) {
        return stubs(VideoActivities.class, TaskQueues.CPU, config);
    }

    /** Activities that fail when their host is lost, on any host that polls the queue. */
    private static <A> ActivityStubs<A> anyHost(Class<A> type, String queue, PipelineConfig config) {
        return stubs(type, queue, config).with(options -> options.setRetryOptions(RetryPolicy.ON_HOST));
    }

    private ActivityStubs<ChunkActivities> anyHost(String queue) {
        return anyHost(ChunkActivities.class, queue, chunk.config());
    }

    /** The steps of a chunk before objects are found, or those of a part. What is lost from a scratch folder, another host computes again. */
    void process(List<Stage> stages, boolean checkpoints) {
        resumes = checkpoints;
        run(() -> runOnHost(stages), e -> isHostLost(e) || is(e, ErrorType.LOST_ARTIFACT.typeName()), stats);
    }

    /** A stage on the whole video. Another host goes on with the part that was not stored. */
    void process(DeclaredStage stage) {
        resumes = true;
        runSingle(stage.name(), () -> {
            ActivityStubs<ChunkActivities> host = anyHost(queue(stage.queue()));
            return stage.name().equals(Step.PROMPTS.label())
                    ? host.to("Follow the prompts").followPrompts(chunk)
                    : runStage(stage, host, chunk.ofView());
        });
    }

    /** Masks by SAM. */
    void segment(String planned) {
        Supplier<StepStats> refine = () -> anyHost(VideoActivities.class, queue(planned), chunk.config())
                .to(summary("Segment with SAM", chunk))
                .refineMasks(chunk);
        runSingle(Step.REFINE.label(), refine);
    }

    /** One activity that reads the store alone, and what that has lost no other host has. All its work counts under this name. */
    private void runSingle(String name, Supplier<StepStats> activity) {
        run(() -> done.add(activity.get()), HostSteps::isHostLost, step -> stats.accept(step.as(name)));
    }

    private static StepStats runStage(DeclaredStage stage, ActivityStubs<ChunkActivities> host, ChunkRequest frames) {
        return host.to(summary("Run the stage " + stage.name(), frames)).runStage(stage, frames);
    }

    private String queue(String planned) {
        return lastResort ? TaskQueues.ON_DEMAND : planned;
    }

    static String summary(String step, ChunkRequest chunk) {
        FrameRange frames = chunk.frames();
        return step + ", frames " + frames.first() + " to " + (frames.end() - 1);
    }

    /** @param again whether another host may do better */
    private void run(Runnable steps, Predicate<ActivityFailure> again, Consumer<StepStats> noted) {
        int maxPreemptions = chunk.config().chunk().maxPreemptions();
        int excused = 0;
        int inARow = 0;
        for (int start = 1; ; start++) {
            workflow.awaitRunning();
            lastResort = maxPreemptions > 0 && start > maxPreemptions;
            done.clear();
            try {
                steps.run();
                done.forEach(noted);
                return;
            } catch (ActivityFailure e) {
                // The heartbeat of a refusal names no step.
                lastHeartbeat(e, StepStats.class)
                        .filter(step -> !"".equals(step.step()))
                        .ifPresent(done::add);
                List<StepStats> lost = done.stream().map(StepStats::asLost).toList();
                lost.forEach(noted);
                long frames = GpuUse.of(lost, chunk.config()).lost();
                Workflow.getMetricsScope().counter("flowcut_frames_lost").inc(frames);
                CancellationScope.throwCanceled();
                if (resumes && excused < MOST_EXCUSED && isExcused(e)) {
                    excused++;
                    inARow = hasStored(e) ? 0 : inARow;
                } else {
                    inARow++;
                }
                if (inARow == MOST_STARTS || !again.test(e)) {
                    throw e;
                }
            }
        }
    }

    /** The step is not to blame when its worker was told to stop, or when it stored a further part before the loss. */
    static boolean isExcused(ActivityFailure loss) {
        return is(loss, RetryPolicy.WORKER_STOPPING) || hasStored(loss);
    }

    private static boolean hasStored(ActivityFailure loss) {
        return lastHeartbeat(loss, Reached.class).filter(Reached::stored).isPresent();
    }

    private void runOnHost(List<Stage> stages) {
        Optional<ActivityStubs<ChunkActivities>> withFlow = Optional.empty();
        for (Stage stage : stages) {
            String queue = queue(stage.queue());
            if (stage.is(Step.FLOW)) {
                FlowDone flow = call(anyHost(queue), "Estimate optical flow").estimateFlowAndObjectness(chunk);
                done.add(flow.stats());
                flow.tokens().ifPresent(done::add);
                // Workers that poll only the CPU queue have no queue of their own.
                if (!queue.equals(TaskQueues.CPU)) {
                    withFlow = Optional.of(
                            anyHost(flow.queue()).with(options -> options.setScheduleToStartTimeout(HOST_GONE)));
                }
            } else if (!stage.is(Step.TOKENS)) {
                done.add(runAfterFlow(
                        stage, stage.inputs().isEmpty() ? anyHost(queue) : withFlow.orElse(anyHost(queue))));
            }
        }
    }

    private StepStats runAfterFlow(Stage stage, ActivityStubs<ChunkActivities> host) {
        Optional<Step> step = stage.step();
        if (step.isEmpty()) {
            return runStage(DeclaredStage.of(stage), host, chunk);
        }
        return switch (step.get()) {
            case FEATURES -> call(host, "Extract features").extractFeatures(chunk);
            case NCUT -> call(host, "Compute normalised cuts").cutFrames(chunk);
            case PREDICT -> call(host, "Run inference").predictMasks(chunk);
            case DETECT -> call(host, "Detect objects").detectObjects(chunk);
            default -> throw new IllegalStateException(stage.name() + " is not a stage of a chunk");
        };
    }

    private ChunkActivities call(ActivityStubs<ChunkActivities> host, String step) {
        return host.to(summary(step, chunk));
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
    private static <T> Optional<T> lastHeartbeat(ActivityFailure failure, Class<T> type) {
        if (!(failure.getCause() instanceof TimeoutFailure timeout)
                || timeout.getLastHeartbeatDetails().getSize() == 0) {
            return Optional.empty();
        }
        try {
            return Optional.ofNullable(timeout.getLastHeartbeatDetails().get(type));
        } catch (DataConverterException e) {
            // Before the first frame a step only says that it lives.
            return Optional.empty();
        }
    }
}
