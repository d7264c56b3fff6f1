package io.flowcut.worker.service;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.flowcut.activities.base.step.ActivityBoundary;
import io.flowcut.activities.base.step.ActivityHeartbeat;
import io.flowcut.activities.base.step.JobContext;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.HostFault;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.models.python.ModelNotHere;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.RequestActivities;
import io.flowcut.workflows.tracking.TrackJobActivities;
import io.flowcut.workflows.training.TrainingRequest;
import io.flowcut.workflows.upgrade.WrongWorker;
import io.flowcut.workflows.video.ChunkRequest;
import io.temporal.activity.ActivityExecutionContext;
import io.temporal.activity.ActivityInfo;
import io.temporal.common.interceptors.ActivityInboundCallsInterceptor;
import io.temporal.common.interceptors.ActivityInboundCallsInterceptor.ActivityInput;
import io.temporal.common.interceptors.ActivityInboundCallsInterceptor.ActivityOutput;
import io.temporal.common.interceptors.ActivityInboundCallsInterceptorBase;
import io.temporal.common.interceptors.WorkerInterceptorBase;
import io.temporal.failure.ApplicationFailure;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a process run only the steps that are for it, and runs each with the {@link JobContext} of its job. A worker refuses the steps of a job with another store, and a
 * command also those of any job but its own. Both refuse a step whose model in Python they lack, or that meets a {@link HostFault}.
 *
 * <p>A refused step costs no attempt. It goes back into its queue, and waits there while this process {@linkplain QueueRests rests}.
 */
final class StepGate extends WorkerInterceptorBase {
    private static final Logger LOG = LoggerFactory.getLogger(StepGate.class);

    /** After so many refusals, which take long enough for a new node to start, the workflow pauses the step. An autoscaler would otherwise keep wrong workers running for good. */
    private static final int MOST_REFUSALS = 100;

    /** After so many refusals, a denied access counts against the file: it is unlikely that any worker may read it. */
    private static final int MOST_DENIALS = 30;

    /** The limit for the first step of a job, whose user is waiting for an answer. */
    private static final int MOST_DENIALS_AT_THE_START = 3;

    /** They need no store, so any worker can end a job that no worker could do. */
    private static final Set<String> WITHOUT_STORE = Set.of(TrackJobActivities.CHECK, "DiscardLabels");

    /** The first steps of the jobs that commands open. */
    private static final Set<String> FIRST = Set.of("IndexManifest", "SelectSegments", "OpenData");

    private final ArtifactStore store;
    private final Optional<OwnJob> own;
    private final Consumer<Location> accessCheck;
    private final QueueRests rests;
    private final String process = ManagementFactory.getRuntimeMXBean().getName();
    private final Set<String> storeIds = ConcurrentHashMap.newKeySet();
    private final Cache<String, Boolean> warned =
            Caffeine.newBuilder().expireAfterWrite(Duration.ofMinutes(1)).build();

    /** The types of the steps that this process has finished. */
    private final Set<String> done = ConcurrentHashMap.newKeySet();

    private volatile boolean refused;

    /**
     * @param own empty for a worker
     * @param accessCheck throws unless this process has the permissions that a job with this output needs
     */
    StepGate(ArtifactStore store, Optional<OwnJob> own, Consumer<Location> accessCheck) {
        this.store = store;
        this.own = own;
        this.accessCheck = accessCheck;
        rests = new QueueRests(own);
    }

    boolean hasRefused() {
        return refused;
    }

    QueueRests rests() {
        return rests;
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
                return run(Objects.requireNonNull(context), input, () -> next.execute(input));
            }
        };
    }

    private ActivityOutput run(ActivityExecutionContext context, ActivityInput input, Supplier<ActivityOutput> work) {
        ActivityInfo step = context.getInfo();
        if (own.isPresent() && !own.get().has(step, input.getArguments())) {
            throw refuse(context, "waits for a worker; a command on this queue runs only its own job");
        }
        Optional<JobContext> job = JobContexts.of(input.getHeader(), context.getWorkflowClient());
        Supplier<ActivityOutput> inJob = job.isPresent() ? () -> job.get().during(work) : work;
        if (WITHOUT_STORE.contains(step.getActivityType())) {
            return inJob.get();
        }
        try {
            job.ifPresent(known -> admit(context, known));
            ActivityOutput output = inJob.get();
            job.ifPresent(any -> rests.noteDone());
            done.add(step.getActivityType());
            return output;
        } catch (ApplicationFailure e) {
            if (e.getCause() instanceof ModelNotHere lack) {
                throw refuseWithoutModel(context, input.getArguments(), lack);
            }
            throw HostFault.behind(e)
                    .flatMap(fault -> refuseAfterFault(context, fault))
                    .orElse(e);
        }
    }

    private void admit(ActivityExecutionContext context, JobContext job) {
        try {
            if (!storeIds.contains(job.storeId()) && !store.hasId(job.storeId())) {
                throw refuseOtherStore(context, job);
            }
            storeIds.add(job.storeId());
            // The job's opener may be another user than this worker.
            if (FIRST.contains(context.getInfo().getActivityType())) {
                accessCheck.accept(Location.of(job.output()));
            }
        } catch (FlowCutException e) {
            throw ErrorType.toFailure(e);
        }
    }

    private ApplicationFailure refuseOtherStore(ActivityExecutionContext context, JobContext job) {
        String ownStore = store.location().toString();
        String other = ownStore.equals(job.store())
                ? "another store under that name, for example because a disk is not shared or was emptied"
                : "the store " + ownStore;
        if (isNews(job.storeId())) {
            LOG.warn(
                    "job {} has the store {}, and this process has {}; its steps are left to other workers (storage.uri)",
                    context.getInfo().getWorkflowId(),
                    job.store(),
                    other);
        }
        return refuse(
                context,
                "waits for a worker with its store " + job.store() + "; the worker " + process + " has " + other
                        + " (storage.uri)");
    }

    private ApplicationFailure refuseWithoutModel(
            ActivityExecutionContext context, Object[] arguments, ModelNotHere lack) {
        String model = modelOf(arguments[0]);
        if (isNews(model)) {
            LOG.warn(
                    "steps of job {} are left to other workers: {}",
                    context.getInfo().getWorkflowId(),
                    lack.getMessage());
        }
        return refuse(
                context,
                "waits for a worker with " + model + "; the worker " + process + " cannot run it: "
                        + lack.getMessage());
    }

    private static String modelOf(Object request) {
        return switch (request) {
            case ChunkRequest chunk ->
                named(
                        "model",
                        chunk.config().detector().name(),
                        chunk.config().detector().sha256());
            case TrainingRequest training ->
                named(
                        "trainer",
                        training.config().trainer().name(),
                        training.config().trainer().sha256());
            default -> "the job's trainer";
        };
    }

    private static String named(String kind, String name, String digest) {
        return "the " + kind + " " + name + " (SHA-256 " + digest + ")";
    }

    /** Empty where access has been denied so often that the step is to fail. */
    private Optional<ApplicationFailure> refuseAfterFault(ActivityExecutionContext context, HostFault fault) {
        ActivityInfo step = context.getInfo();
        if (isNews(HostFault.class.getName())) {
            LOG.warn(
                    "this process cannot reach a file, and leaves such steps to other workers: {}", fault.getMessage());
        }
        if (step.getActivityTaskQueue().startsWith(TaskQueues.scratch(""))) {
            // No other host polls that queue, so the chunk has to begin again.
            return Optional.of(ActivityBoundary.workerStopping());
        }
        int refusals = ActivityHeartbeat.countRefusal(context);
        if (FileSystem.isDenied(fault) && isDeniedToAll(step.getActivityType(), refusals)) {
            return Optional.empty();
        }
        String waits = "waits for a worker that can reach its files; on " + process + ", " + fault.getMessage();
        return Optional.of(handBack(step, refusals, waits));
    }

    private boolean isDeniedToAll(String type, int refusals) {
        // The steps that open the requests of applications test the permissions themselves.
        if (FIRST.contains(type) || RequestActivities.OPENINGS.contains(type)) {
            return refusals > MOST_DENIALS_AT_THE_START;
        }
        // A worker that fails at every such step and keeps polling may take one any number of times before a busy sound
        // worker does.
        return refusals > MOST_DENIALS && (done.contains(type) || !rests.keepsPolling());
    }

    private ApplicationFailure refuse(ActivityExecutionContext context, String waits) {
        return handBack(context.getInfo(), ActivityHeartbeat.countRefusal(context), waits);
    }

    private ApplicationFailure handBack(ActivityInfo step, int refusals, String waits) {
        refused = true;
        Duration delay = rests.noteRefused(step, refusals);
        return refusals < MOST_REFUSALS ? WrongWorker.requeued(waits, delay) : WrongWorker.failure(waits);
    }

    /** A cause is logged once a minute. */
    private boolean isNews(String cause) {
        return warned.asMap().putIfAbsent(cause, true) == null;
    }
}
