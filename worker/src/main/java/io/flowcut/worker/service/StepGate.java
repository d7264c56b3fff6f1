package io.flowcut.worker.service;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.flowcut.activities.base.step.JobContext;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.models.python.ModelNotHere;
import io.flowcut.workflows.config.DetectorConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.tracking.TrackJobActivities;
import io.flowcut.workflows.upgrade.WrongWorker;
import io.flowcut.workflows.video.ChunkRequest;
import io.temporal.activity.ActivityExecutionContext;
import io.temporal.activity.ActivityInfo;
import io.temporal.common.interceptors.ActivityInboundCallsInterceptor;
import io.temporal.common.interceptors.ActivityInboundCallsInterceptor.ActivityOutput;
import io.temporal.common.interceptors.ActivityInboundCallsInterceptorBase;
import io.temporal.common.interceptors.WorkerInterceptorBase;
import io.temporal.failure.ApplicationFailure;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a process run only the steps that are for it, and runs each with the {@link JobContext} of its job. A worker refuses the steps of a job with another store, and a
 * command also those of any job but its own. Both refuse a step whose model in Python they lack. A refused step is offered again and costs no attempt.
 *
 * <p>A process that refuses steps always has a free slot, and would empty a queue of all that waits there. So it then rests from that queue: a command until its job has a step there that no
 * worker will take, and a worker for some seconds. A worker that has just had jobs of its own store does not rest, or one wrong job would hold up all of these.
 */
final class StepGate extends WorkerInterceptorBase {
    private static final Logger LOG = LoggerFactory.getLogger(StepGate.class);
    private static final Duration REST_OF_A_WORKER = Duration.ofSeconds(5);

    /** The workers that poll may all have another store. */
    private static final Duration REST_OF_A_COMMAND = Duration.ofMinutes(5);

    private static final Duration IN_USE = Duration.ofMinutes(10);

    private static final long LOOK_MILLISECONDS = 500;

    /** They need no store, so any worker can end a job that no worker could do. */
    private static final Set<String> WITHOUT_STORE = Set.of(TrackJobActivities.CHECK, "DiscardLabels");

    /** This step may yet find that its model is not here, so it counts as accepted only when it is done. */
    private static final String DETECT = "DetectObjects";

    private final ArtifactStore store;
    private final Optional<OwnJob> own;
    private final Set<String> storeIds = ConcurrentHashMap.newKeySet();
    private final Cache<String, Boolean> warned =
            Caffeine.newBuilder().expireAfterWrite(Duration.ofMinutes(1)).build();

    /** When each queue that this process rests from brought the last wrong step, by {@link System#nanoTime()}. */
    private final Map<String, Long> refusals = new ConcurrentHashMap<>();

    private volatile boolean refused;
    private volatile Instant lastAccepted = Instant.EPOCH;

    /** @param own empty for a worker */
    StepGate(ArtifactStore store, Optional<OwnJob> own) {
        this.store = store;
        this.own = own;
    }

    boolean hasRefused() {
        return refused;
    }

    /**
     * Returns when a queue is to be polled.
     *
     * @param stopping ends the wait
     */
    void awaitTurn(String queue, BooleanSupplier stopping) throws InterruptedException {
        Duration rest = own.isPresent() ? REST_OF_A_COMMAND : REST_OF_A_WORKER;
        for (Long since = refusals.get(queue); since != null && !stopping.getAsBoolean(); since = refusals.get(queue)) {
            if (System.nanoTime() - since > rest.toNanos()
                    || own.filter(job -> job.dependsOnCommand(queue)).isPresent()) {
                refusals.remove(queue, since);
            } else {
                Thread.sleep(LOOK_MILLISECONDS);
            }
        }
    }

    @Override
    public ActivityInboundCallsInterceptor interceptActivity(ActivityInboundCallsInterceptor next) {
        return new ActivityInboundCallsInterceptorBase(next) {
            private @Nullable ActivityExecutionContext context;

            @Override
            public void init(ActivityExecutionContext given) {
                context = given;
                super.init(given);
            }

            @Override
            public ActivityOutput execute(ActivityInput input) {
                ActivityInfo step = Objects.requireNonNull(context).getInfo();
                if (own.isPresent() && !own.get().has(step, input.getArguments())) {
                    throw refuse(step, "waits for a worker; a command on this queue works only at its own job");
                }
                Optional<JobContext> job = JobContexts.of(input.getHeader(), context.getWorkflowClient());
                job.ifPresent(known -> requireStore(step, known));
                try {
                    ActivityOutput output =
                            job.isPresent() ? job.get().during(() -> next.execute(input)) : next.execute(input);
                    if (job.isPresent() && step.getActivityType().equals(DETECT)) {
                        lastAccepted = Instant.now();
                    }
                    return output;
                } catch (ApplicationFailure e) {
                    throw e.getCause() instanceof ModelNotHere lack ? refuse(step, input.getArguments(), lack) : e;
                }
            }
        };
    }

    private void requireStore(ActivityInfo step, JobContext job) {
        if (WITHOUT_STORE.contains(step.getActivityType())) {
            return;
        }
        if (hasStoreOf(job)) {
            if (!step.getActivityType().equals(DETECT)) {
                lastAccepted = Instant.now();
            }
            return;
        }
        String ownStore = store.location().toString();
        String other = ownStore.equals(job.store())
                ? "another store under that name, as where a disk is not shared or was emptied"
                : "the store " + ownStore;
        String process = ManagementFactory.getRuntimeMXBean().getName();
        if (warned.asMap().putIfAbsent(job.storeId(), true) == null) {
            LOG.warn(
                    "job {} has the store {}, and this process has {}; its steps are left to other workers (storage.uri)",
                    step.getWorkflowId(),
                    job.store(),
                    other);
        }
        throw refuse(
                step,
                "waits for a worker with its store " + job.store() + "; the worker " + process + " has " + other
                        + " (storage.uri)");
    }

    private boolean hasStoreOf(JobContext job) {
        try {
            if (!storeIds.contains(job.storeId()) && store.hasId(job.storeId())) {
                storeIds.add(job.storeId());
            }
            return storeIds.contains(job.storeId());
        } catch (FlowCutException e) {
            throw ErrorType.toFailure(e);
        }
    }

    private ApplicationFailure refuse(ActivityInfo step, Object[] arguments, ModelNotHere lack) {
        DetectorConfig detector = ((ChunkRequest) arguments[0]).config().detector();
        String process = ManagementFactory.getRuntimeMXBean().getName();
        if (warned.asMap().putIfAbsent(detector.sha256(), true) == null) {
            LOG.warn("steps of job {} are left to other workers: {}", step.getWorkflowId(), lack.getMessage());
        }
        return refuse(
                step,
                "waits for a worker with the model " + detector.name() + " (SHA-256 " + detector.sha256()
                        + "); the worker " + process + " cannot run it: " + lack.getMessage());
    }

    private ApplicationFailure refuse(ActivityInfo step, String waits) {
        refused = true;
        if (own.isPresent() || lastAccepted.plus(IN_USE).isBefore(Instant.now())) {
            refusals.put(step.getActivityTaskQueue(), System.nanoTime());
        }
        return WrongWorker.failure(step.getActivityType(), waits);
    }
}
