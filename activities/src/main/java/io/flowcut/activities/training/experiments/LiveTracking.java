package io.flowcut.activities.training.experiments;

import io.flowcut.activities.base.step.Daemons;
import io.flowcut.activities.base.step.JobContext;
import io.flowcut.activities.base.step.StepStoppedException;
import io.flowcut.workflows.training.RoundState;
import io.flowcut.workflows.training.TrackingActivities.Stage;
import io.flowcut.workflows.training.TrackingActivities.Tracked;
import io.flowcut.workflows.training.TrackingActivities.TrackingRequest;
import io.flowcut.workflows.training.TrainingRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps MLflow up to date from within an activity that takes as long as a whole training. It works beside that activity, so a slow server delays no checkpoint. */
public final class LiveTracking implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(LiveTracking.class);
    /** Each update goes through the whole curve, so they become rarer as that grows. */
    private static final Duration SHORTEST_PAUSE = Duration.ofSeconds(10);

    private static final int PAUSES_IN_TRAINING = 100;

    private final TrainingTracker tracker;
    private final TrainingRequest request;
    private final TrackedWorkflow workflow;
    private final Optional<JobContext> job = JobContext.current();
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(Daemons.named("tracking"));
    private final AtomicReference<Optional<RoundState>> latest = new AtomicReference<>(Optional.empty());
    private long nextMillis;

    /** It is made on the thread of the activity. */
    public LiveTracking(TrainingTracker tracker, TrainingRequest request, TrackedWorkflow workflow) {
        this.tracker = tracker;
        this.request = request;
        this.workflow = workflow;
        var _ = thread.scheduleWithFixedDelay(this::sendIfDue, 1, 1, TimeUnit.SECONDS);
    }

    /** Takes a state that is stored. Only the latest one is sent. */
    public void offer(RoundState state) {
        latest.set(Optional.of(state));
    }

    private void sendIfDue() {
        if (System.currentTimeMillis() >= nextMillis) {
            latest.getAndSet(Optional.empty()).ifPresent(this::send);
        }
    }

    private void send(RoundState state) {
        TrackingRequest now = new TrackingRequest(
                request.resumingFrom(request.resumeFrom().orElseThrow().with(state)), Stage.RUNNING, "");
        Supplier<Tracked> update = () -> tracker.bringUpToDate(now, workflow, this::requireOpen);
        try {
            var _ = job.isPresent() ? job.get().during(update) : update.get();
        } catch (RuntimeException e) {
            // The next checkpoint may have replaced this one meanwhile.
            log.info("MLflow gets these steps with the next update: {}", e.toString());
        }
        long time = System.currentTimeMillis();
        nextMillis = time + Math.max(SHORTEST_PAUSE.toMillis(), (time - state.startedMillis()) / PAUSES_IN_TRAINING);
    }

    private void requireOpen() {
        if (thread.isShutdown()) {
            throw new StepStoppedException(StepStoppedException.Reason.INTERRUPTED, "the trainer has ended");
        }
    }

    /** Waits for an update that is under way, since the workflow's next one would otherwise repeat its points. */
    @Override
    public void close() {
        thread.close();
    }
}
