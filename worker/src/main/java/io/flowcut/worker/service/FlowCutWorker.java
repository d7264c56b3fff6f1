package io.flowcut.worker.service;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.worker.config.WorkerConfig;
import io.flowcut.worker.service.Pipeline.Steps;
import io.temporal.client.WorkflowClient;
import io.temporal.common.interceptors.WorkerInterceptor;
import io.temporal.worker.WorkerFactory;
import io.temporal.worker.WorkerFactoryOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Polls task queues and runs the workflows and activities, with a factory of its own. */
public final class FlowCutWorker implements AutoCloseable {
    /** For the results of steps that ended at the last moment, which an interruption would keep from the service. */
    private static final Duration LAST_RESULTS = Duration.ofMillis(500);

    /** What became of the steps that ran when a worker was told to stop. */
    public enum Drained {
        /** All of them have ended. */
        FINISHED,
        /** Some had not ended in time; another worker can begin them at once. */
        HANDED_BACK,
        /** The service could not be told of those; they go on after their heartbeat timeout. */
        ABANDONED
    }

    private final WorkerFactory factory;
    private final UnfinishedSteps unfinished;
    private final TrainingNotice trainingNotice = new TrainingNotice();
    private final QueueWorkers workers;

    /**
     * A worker on all queues that belongs to one run in one process.
     *
     * @param jobs the ids of the jobs whose steps it takes on a Temporal service; they may be added after its start
     * @param diskFull is told the message of each step that meets a full disk
     */
    public FlowCutWorker(
            TemporalService service, WorkerConfig config, Steps steps, Set<String> jobs, Consumer<String> diskFull) {
        this(
                service.client(),
                new QueueWorkers(
                        setup(service, steps.store()),
                        steps.store(),
                        service.durable() ? Optional.of(new OwnJob(service.client(), jobs)) : Optional.empty(),
                        // A command has tested its permissions when it opened its job.
                        output -> {},
                        diskFull),
                List.of());
        workers.addTo(factory, config, EnumSet.allOf(WorkerQueue.class), Optional.empty(), steps);
    }

    /**
     * A factory for workers that are yet to be added to it.
     *
     * @param inner wrap every workflow and activity, the last outermost
     */
    FlowCutWorker(WorkflowClient client, QueueWorkers workers, List<WorkerInterceptor> inner) {
        this.workers = workers;
        unfinished = new UnfinishedSteps(client, workers.guard());
        List<WorkerInterceptor> interceptors = new ArrayList<>(inner);
        interceptors.addAll(workers.interceptors());
        interceptors.add(trainingNotice);
        interceptors.add(unfinished);
        WorkerFactoryOptions.Builder options = WorkerFactoryOptions.newBuilder();
        options.setWorkerInterceptors(interceptors.toArray(WorkerInterceptor[]::new));
        factory = WorkerFactory.newInstance(client, options.build());
    }

    private static QueueWorkers.Setup setup(TemporalService service, ArtifactStore store) {
        if (service.durable()) {
            return QueueWorkers.Setup.CLUSTER;
        }
        return store.isDistant() ? QueueWorkers.Setup.ALONE_WITH_S3 : QueueWorkers.Setup.ALONE_ON_DISK;
    }

    WorkerFactory factory() {
        return factory;
    }

    public void start() {
        factory.start();
    }

    /** Whether no activity has run for so long. */
    public boolean idleFor(Duration time) {
        return workers.idleFor(time);
    }

    /**
     * Begins no further chunk, finishes those that were begun here, then stops polling and finishes what runs. An interval of a
     * training ends with its next heartbeat. What has not ended in time is handed back to the service.
     *
     * @param grace how long to wait for all that
     */
    public Drained drain(Duration grace) {
        long end = System.nanoTime() + grace.toNanos();
        trainingNotice.give();
        workers.finishChunks(end);
        factory.shutdown();
        factory.awaitTermination(Math.max(0, end - System.nanoTime()), TimeUnit.NANOSECONDS);
        if (factory.isTerminated()) {
            return Drained.FINISHED;
        }
        boolean idle = workers.idleFor(Duration.ZERO);
        if (!unfinished.handBack()) {
            return Drained.ABANDONED;
        }
        factory.awaitTermination(LAST_RESULTS.toMillis(), TimeUnit.MILLISECONDS);
        return idle ? Drained.FINISHED : Drained.HANDED_BACK;
    }

    /** Begins to stop. That takes half a second even where nothing runs, which {@link #close} waits for. */
    public void beginToClose() {
        factory.shutdownNow();
    }

    /** Stops at once; running activities are interrupted. */
    @Override
    public void close() {
        factory.shutdownNow();
        factory.awaitTermination(5, TimeUnit.SECONDS);
    }
}
