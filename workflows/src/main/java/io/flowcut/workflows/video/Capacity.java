package io.flowcut.workflows.video;

import io.flowcut.workflows.config.ChunkConfig;
import io.flowcut.workflows.config.DatasetConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.temporal.common.interceptors.WorkerInterceptor;
import io.temporal.common.interceptors.WorkerInterceptorBase;
import io.temporal.common.interceptors.WorkflowInboundCallsInterceptor;
import io.temporal.common.interceptors.WorkflowInboundCallsInterceptorBase;
import io.temporal.workflow.Workflow;
import io.temporal.workflow.WorkflowLocal;
import io.temporal.workflow.unsafe.WorkflowUnsafe;
import java.time.Duration;
import java.util.Optional;
import java.util.function.IntSupplier;

/**
 * How much work a job offers when it follows the workers of its service: twice what they can do at a time. One half fills them. The other half waits
 * in the queue, where an autoscaler sees it and adds workers, whereupon the job offers more. Labels do not depend on it.
 *
 * <p>The worker that runs the workflow counts the slots, and the history records its answer. So neither the request nor the id of a job says how
 * large the cluster is.
 */
public final class Capacity {

    /** How long a count of the slots is used. */
    public static final Duration VALID = Duration.ofSeconds(30);

    private static final int OFFERED_PER_SLOT = 2;

    /** The most that {@code chunk.parallelism} allows. */
    private static final int MOST_CHUNKS = 64;

    private static final WorkflowLocal<Optional<IntSupplier>> COUNTER =
            WorkflowLocal.withCachedInitial(Optional::empty);

    private int offered;
    private long expiresMillis;

    private Capacity() {}

    /**
     * Makes the jobs of a worker follow the workers of its service.
     *
     * @param slots gives the activities that all of them can run at a time, without waiting
     */
    public static WorkerInterceptor countedBy(IntSupplier slots) {
        return new WorkerInterceptorBase() {
            @Override
            public WorkflowInboundCallsInterceptor interceptWorkflow(WorkflowInboundCallsInterceptor next) {
                return new WorkflowInboundCallsInterceptorBase(next) {
                    @Override
                    public WorkflowOutput execute(WorkflowInput input) {
                        COUNTER.set(Optional.of(slots));
                        return super.execute(input);
                    }
                };
            }
        };
    }

    /** Makes the jobs of a worker that is alone offer an even number of activities at a time. */
    public static WorkerInterceptor offering(int activities) {
        return countedBy(() -> activities / OFFERED_PER_SLOT);
    }

    /** Empty where the user has chosen a parallelism, and where the worker has neither interceptor. */
    public static Optional<Capacity> of(PipelineConfig config) {
        boolean follows = config.dataset().parallelism() == DatasetConfig.DEFAULT.parallelism()
                && config.chunk().parallelism() == ChunkConfig.DEFAULT.parallelism()
                // In a replay, the marker alone says whether the worker of that time could count.
                && (COUNTER.get().isPresent() || WorkflowUnsafe.isReplaying())
                && Workflow.getVersion("follows the workers", Workflow.DEFAULT_VERSION, 1) == 1;
        return follows ? Optional.of(new Capacity()) : Optional.empty();
    }

    /** The videos in work. Each can fill a slot, also in the steps that are not divided into chunks. */
    public int videos() {
        return Math.max(DatasetConfig.DEFAULT.parallelism(), offered());
    }

    /** The chunks in work of one of so many unfinished videos. The fewer these are, the larger is its share. */
    public int chunks(int videosLeft) {
        int share = (offered() + videosLeft - 1) / videosLeft;
        return Math.max(ChunkConfig.DEFAULT.parallelism(), Math.min(share, MOST_CHUNKS));
    }

    /** Whether so many unfinished videos may leave slots idle, or no backlog, in a step that takes one slot each. */
    boolean exceeds(int videosLeft) {
        return videosLeft < offered();
    }

    private int offered() {
        if (Workflow.currentTimeMillis() >= expiresMillis) {
            IntSupplier slots = COUNTER.get().orElse(() -> 0);
            offered = OFFERED_PER_SLOT * Workflow.sideEffect(Integer.class, slots::getAsInt);
            expiresMillis = Workflow.currentTimeMillis() + VALID.toMillis();
        }
        return offered;
    }
}
