package io.flowcut.worker.service;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.worker.config.WorkerConfig;
import io.flowcut.worker.observability.AroundActivities;
import io.flowcut.worker.service.Pipeline.Steps;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.request.AssembleDatasetImpl;
import io.flowcut.workflows.request.LabelVideosImpl;
import io.flowcut.workflows.request.SelectClipsImpl;
import io.flowcut.workflows.request.SelfTrainImpl;
import io.flowcut.workflows.request.TrainModelImpl;
import io.flowcut.workflows.tracking.TrackJobActivities;
import io.flowcut.workflows.tracking.TrackJobImpl;
import io.flowcut.workflows.upgrade.RefusedSteps;
import io.flowcut.workflows.upgrade.UnknownSteps;
import io.flowcut.workflows.video.Capacity;
import io.flowcut.workflows.video.VideoWorkflowImpl;
import io.temporal.activity.ActivityExecutionContext;
import io.temporal.common.VersioningBehavior;
import io.temporal.common.WorkerDeploymentVersion;
import io.temporal.common.interceptors.ActivityInboundCallsInterceptor.ActivityOutput;
import io.temporal.common.interceptors.WorkerInterceptor;
import io.temporal.failure.ApplicationFailure;
import io.temporal.worker.Worker;
import io.temporal.worker.WorkerDeploymentOptions;
import io.temporal.worker.WorkerFactory;
import io.temporal.worker.WorkerOptions;
import io.temporal.worker.tuning.ActivitySlotInfo;
import io.temporal.worker.tuning.CompositeTuner;
import io.temporal.worker.tuning.FixedSizeSlotSupplier;
import io.temporal.worker.tuning.SlotPermit;
import io.temporal.worker.tuning.SlotReleaseContext;
import io.temporal.worker.tuning.SlotReserveContext;
import io.temporal.worker.tuning.SlotSupplierFuture;
import io.temporal.worker.tuning.WorkerTuner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The workers of a factory, one for each task queue: what is registered with which, how much each does at a time, and how chunks
 * are finished before the end. The factory may hold workers of others as well.
 */
final class QueueWorkers extends AroundActivities {
    /** Heartbeats carry cancellation back, and show that the process lives: they may not be held back for long. */
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(2);

    /** On a loaded machine a workflow thread may well wait longer for a core than the second that is the default. */
    private static final Duration DEADLOCK_TIMEOUT = Duration.ofSeconds(30);

    /** Steps that may wait on the host's own queue: each begins at once and waits for cores, not for a slot. */
    private static final int HOST_SLOTS = 500;

    /** When no step of a chunk ran for so long, none follows on this host. */
    private static final Duration QUIET = Duration.ofSeconds(1);

    /** Our own words, and those of the operating system where a library passes them on. */
    private static final Pattern FULL = Pattern.compile("(?i)no space left|disk quota exceeded");

    /** A short clip waits for S3 about as long as it computes, so twice the usual number of videos keeps the cores busy. */
    private static final int VIDEOS_BESIDE_S3 = 4;

    /** Where the process works, which decides how much a job gives it at a time. */
    enum Setup {
        /** Other workers can join its service, and jobs follow them. */
        CLUSTER,
        ALONE_ON_DISK,
        ALONE_WITH_S3
    }

    private final Consumer<String> diskFull;
    private final Setup setup;
    private final StepGate gate;
    private final boolean ofCommand;
    private final SlotCount slotsOfAll = new SlotCount();
    private final DeviceGuard guard = new DeviceGuard(this::polls, this::takeNoMoreWork);
    private final IdleTimer idle = new IdleTimer();
    private final IdleTimer chunksIdle = new IdleTimer();
    private final List<Worker> workers = new ArrayList<>();
    private final List<Worker> beginners = new ArrayList<>();
    private final List<ClosingSlots> beginning = new ArrayList<>();

    /**
     * @param own the job of a command on a Temporal service; empty for a worker, and on the embedded service
     * @param accessCheck as in {@link StepGate}
     * @param diskFull is told the message of each activity that meets a full disk, on the activity's thread
     */
    QueueWorkers(
            Setup setup,
            ArtifactStore store,
            Optional<OwnJob> own,
            Consumer<Location> accessCheck,
            Consumer<String> diskFull) {
        this.setup = setup;
        gate = new StepGate(store, own, accessCheck);
        ofCommand = own.isPresent();
        this.diskFull = diskFull;
    }

    /** To be among the interceptors of the factory. */
    List<WorkerInterceptor> interceptors() {
        List<WorkerInterceptor> all = new ArrayList<>(List.of(guard, this, new RefusedSteps()));
        if (setup == Setup.CLUSTER) {
            // The gate is outside of the others, so a refused step does not count as work.
            all.addAll(List.of(Capacity.countedBy(slotsOfAll::last), new JobContexts(), new ResetJobs(), gate));
        } else if (setup == Setup.ALONE_WITH_S3) {
            all.add(Capacity.offering(VIDEOS_BESIDE_S3));
        }
        return all;
    }

    DeviceGuard guard() {
        return guard;
    }

    private boolean polls(String queue) {
        return workers.stream().anyMatch(worker -> worker.getTaskQueue().equals(queue));
    }

    private void takeNoMoreWork() {
        beginning.forEach(ClosingSlots::close);
        suspend();
    }

    /**
     * Adds the workers to a factory that does not poll yet.
     *
     * @param polled shared task queues that they poll
     * @param version version of the program in a Worker Deployment; empty: without versions
     */
    void addTo(
            WorkerFactory factory,
            WorkerConfig config,
            Set<WorkerQueue> polled,
            Optional<WorkerDeploymentVersion> version,
            Steps steps) {
        guard.countIn(steps.store());
        if (setup == Setup.CLUSTER && polled.contains(WorkerQueue.CPU)) {
            slotsOfAll.follow(factory, config.effectiveSlots());
        }
        for (WorkerQueue queue : polled) {
            ClosingSlots slots = new ClosingSlots(slots(queue, config), factory, queue.taskQueue());
            beginning.add(slots);
            WorkerOptions.Builder options = options(factory, slots);
            if (queue == WorkerQueue.TRAINING) {
                // It may take hours: a heartbeat that is refused tells it to leave a checkpoint to another worker.
                options.setAllowActivityHeartbeatDuringShutdown(false);
            }
            version.ifPresent(own -> options.setDeploymentOptions(WorkerDeploymentOptions.newBuilder()
                    .setUseVersioning(true)
                    .setVersion(own)
                    // A job of weeks needs no workers of weeks ago, since the next release replays its history.
                    .setDefaultVersioningBehavior(VersioningBehavior.AUTO_UPGRADE)
                    .build()));
            Worker worker = add(factory, queue.taskQueue(), options, steps);
            if (queue != WorkerQueue.CPU) {
                beginners.add(worker);
            } else {
                worker.registerWorkflowImplementationTypes(
                        VideoWorkflowImpl.class,
                        SelectClipsImpl.class,
                        LabelVideosImpl.class,
                        AssembleDatasetImpl.class,
                        TrainModelImpl.class,
                        SelfTrainImpl.class,
                        TrackJobImpl.class);
            }
        }
        if (polled.contains(WorkerQueue.GPU) || polled.contains(WorkerQueue.ONDEMAND)) {
            // Its queue dies with the scratch folder, so that it needs no versions.
            add(
                    factory,
                    steps.hostQueue(),
                    options(factory, new ClosingSlots(HOST_SLOTS, factory, steps.hostQueue())),
                    steps);
        }
    }

    private int slots(WorkerQueue queue, WorkerConfig config) {
        if (queue == WorkerQueue.TRAINING) {
            // An interval of a training takes the whole device, or all cores.
            return 1;
        }
        boolean waits = setup == Setup.ALONE_WITH_S3 && queue == WorkerQueue.CPU && config.slots() == 0;
        return Math.max(config.effectiveSlots(), waits ? VIDEOS_BESIDE_S3 : 1);
    }

    private Worker add(WorkerFactory factory, String queue, WorkerOptions.Builder options, Steps steps) {
        Worker worker = factory.newWorker(queue, options.build());
        worker.registerActivitiesImplementations(steps.activities().toArray());
        worker.registerActivitiesImplementations(new UnknownSteps());
        workers.add(worker);
        return worker;
    }

    private WorkerOptions.Builder options(WorkerFactory factory, ClosingSlots slots) {
        String process = factory.getWorkflowClient().getOptions().getIdentity();
        WorkerOptions.Builder options = WorkerOptions.newBuilder();
        if (ofCommand) {
            // Each poll that is open when the command begins to rest takes one more step of another job.
            options.setMaxConcurrentActivityTaskPollers(1);
        }
        return options.setWorkerTuner(slots.tuner())
                .setIdentity(SlotCount.identity(
                        ofCommand ? Pollers.ofCommand(process) : process,
                        slots.getMaximumSlots().orElseThrow()))

                // Without a sign of life the service would give a step away that is being finished.
                .setAllowActivityHeartbeatDuringShutdown(true)
                .setDefaultDeadlockDetectionTimeout(DEADLOCK_TIMEOUT.toMillis())
                .setMaxHeartbeatThrottleInterval(HEARTBEAT_INTERVAL)
                .setDefaultHeartbeatThrottleInterval(HEARTBEAT_INTERVAL);
    }

    /** Takes no further work, until {@link #resume()}; what is at work goes on. */
    void suspend() {
        workers.forEach(Worker::suspendPolling);
    }

    void resume() {
        workers.forEach(Worker::resumePolling);
    }

    /** Whether no activity has run for so long. */
    boolean idleFor(Duration time) {
        return idle.isIdleFor(time);
    }

    /**
     * Begins no further chunk, and waits until those that were begun here are finished.
     *
     * @param end when to give up, by {@link System#nanoTime()}
     */
    void finishChunks(long end) {
        beginning.forEach(ClosingSlots::close);
        beginners.forEach(Worker::suspendPolling);
        try {
            while (!chunksIdle.isIdleFor(QUIET) && System.nanoTime() < end) {
                Thread.sleep(50);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Sees every activity begin and end. One that meets a full disk is still retried, because another host may have room. */
    @Override
    protected ActivityOutput around(
            ActivityExecutionContext context, Object[] arguments, Supplier<ActivityOutput> activity) {
        if (context.getInfo().getActivityType().equals(TrackJobActivities.CHECK)) {
            // It goes on while a job is paused, and would keep a worker from ever being idle.
            return activity.get();
        }
        String queue = context.getInfo().getActivityTaskQueue();
        // No step on the same host follows one of the CPU queue.
        boolean chunk = !queue.equals(TaskQueues.CPU) && !queue.equals(TaskQueues.TRAINING);
        Supplier<ActivityOutput> timed = chunk ? () -> chunksIdle.during(activity) : activity;
        try {
            return polls(queue) ? idle.during(timed) : activity.get();
        } catch (ApplicationFailure e) {
            String message = String.valueOf(e.getOriginalMessage());
            if (!e.isNonRetryable() && FULL.matcher(message).find()) {
                diskFull.accept(message);
            }
            throw e;
        }
    }

    /**
     * The activities that may be in work from a queue at a time. The SDK lets several pollers wait for a slot, and suspending the
     * worker does not stop those: each would still take a chunk when a slot is free. Once closed, no slot becomes free.
     */
    private final class ClosingSlots extends FixedSizeSlotSupplier<ActivitySlotInfo> {
        /** The SDK's own number for what a worker does besides. */
        private static final int OTHERS = 200;

        private final WorkerFactory factory;
        private final String queue;
        private volatile boolean closed;

        ClosingSlots(int slots, WorkerFactory factory, String queue) {
            super(slots);
            this.factory = factory;
            this.queue = queue;
        }

        @Override
        public SlotSupplierFuture reserveSlot(SlotReserveContext<ActivitySlotInfo> context) throws Exception {
            gate.rests().awaitTurn(queue, factory::isShutdown);
            return super.reserveSlot(context);
        }

        /** By this, a workflow gives a step straight to its own process, which might refuse it again and again. */
        @Override
        public Optional<SlotPermit> tryReserveSlot(SlotReserveContext<ActivitySlotInfo> context) {
            return gate.hasRefused() ? Optional.empty() : super.tryReserveSlot(context);
        }

        WorkerTuner tuner() {
            return new CompositeTuner(
                    new FixedSizeSlotSupplier<>(OTHERS),
                    this,
                    new FixedSizeSlotSupplier<>(OTHERS),
                    new FixedSizeSlotSupplier<>(OTHERS));
        }

        void close() {
            closed = true;
        }

        @Override
        public void releaseSlot(SlotReleaseContext<ActivitySlotInfo> context) {
            if (!closed) {
                super.releaseSlot(context);
            }
        }
    }
}
