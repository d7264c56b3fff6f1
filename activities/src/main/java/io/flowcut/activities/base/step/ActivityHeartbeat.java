package io.flowcut.activities.base.step;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.flowcut.activities.base.storage.SignOfLife;
import io.flowcut.workflows.video.StepStats;
import io.temporal.activity.ActivityExecutionContext;
import io.temporal.client.ActivityCanceledException;
import io.temporal.client.ActivityCompletionException;
import io.temporal.client.ActivityWorkerShutdownException;
import io.temporal.common.converter.DataConverter;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports progress as heartbeats of a Temporal activity, whose details are the finished frames, or what else the step
 * reports. Between two reports the last one is repeated in the background, so that a process that died is told from a
 * step that takes long within seconds. That ends when the step has neither reported nor given a {@link SignOfLife} for ten
 * minutes, for then it hangs.
 */
public final class ActivityHeartbeat implements StepProgress, AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    private static final Set<ActivityHeartbeat> OPEN = ConcurrentHashMap.newKeySet();
    private static final Duration REPEAT = Duration.ofSeconds(1);

    private static final Logger log = LoggerFactory.getLogger(ActivityHeartbeat.class);

    /** Shared by all activities of the process; a repeated heartbeat is a hand-over to Temporal's own sender. */
    private static final ScheduledExecutorService REPEATER =
            Executors.newSingleThreadScheduledExecutor(Daemons.named("heartbeats"));

    private final ActivityExecutionContext context;
    private final ScheduledFuture<?> repeats;
    private Object lastDetails;
    private volatile long lastNanos = System.nanoTime();
    private volatile boolean stored;

    /** The last attempt that has stored a part of the result, plus the refusals since; 0 if there are neither. */
    private volatile int storedIn;

    private volatile @Nullable String cursor;

    /** The attempts that ended because a worker handed the step back. */
    private final int refusals;

    private boolean cancellable = true;

    public ActivityHeartbeat(ActivityExecutionContext context) {
        this.context = context;
        lastDetails = context.getHeartbeatDetails(Object.class).orElse(0);
        refusals = lastDetails instanceof Map<?, ?> earlier ? number(earlier, "refusals") : 0;
        if (lastDetails instanceof Map<?, ?> earlier && earlier.get("storedIn") instanceof Integer attempt) {
            storedIn = attempt;
            cursor = earlier.get("cursor") instanceof String text ? text : null;
        }
        repeats = REPEATER.scheduleWithFixedDelay(
                this::repeat, REPEAT.toMillis(), REPEAT.toMillis(), TimeUnit.MILLISECONDS);
        OPEN.add(this);
    }

    /**
     * Notes that the attempt of this thread ends with a refusal, so that it does not count against the step. What earlier attempts have reported is kept.
     *
     * @return the number of refusals so far, this one included
     */
    public static int countRefusal(ActivityExecutionContext context) {
        // Where this attempt has reported something, the details are that object itself.
        DataConverter converter = context.getWorkflowClient().getOptions().getDataConverter();
        Object reported = context.getHeartbeatDetails(Object.class)
                .flatMap(converter::toPayload)
                .map(payload -> converter.fromPayload(payload, Object.class, Object.class))
                .orElse(0);
        Map<Object, Object> details = new HashMap<>(reported instanceof Map<?, ?> earlier ? earlier : Map.of());
        int refusals = number(details, "refusals") + 1;
        details.put("refusals", refusals);
        // This mark moves on by the attempt that does not count.
        details.put("storedIn", Math.min(number(details, "storedIn") + 1, attemptOf(context)));
        details.put("stored", false);
        // After a timeout, workflows read the details as StepStats, which need a name.
        details.putIfAbsent("step", "");
        try {
            context.heartbeat(details);
        } catch (RejectedExecutionException e) {
            // The SDK has sent it, but a worker that is shutting down can schedule no further one.
            log.debug("a step is handed back during the shutdown", e);
        }
        return refusals;
    }

    private static int number(Map<?, ?> details, String name) {
        return details.get(name) instanceof Integer number ? number : 0;
    }

    private static int attemptOf(ActivityExecutionContext context) {
        // Temporal's test environment counts from 0.
        return Math.max(1, context.getInfo().getAttempt());
    }

    /** The longest time for which a running step of this process has not shown any progress. */
    public static Duration longestSilence() {
        long now = System.nanoTime();
        return Duration.ofNanos(
                OPEN.stream().mapToLong(step -> now - step.lastNanos).reduce(0, Math::max));
    }

    /** One at a time with the reports, or an older one might be the last that the service hears of. */
    private synchronized void repeat() {
        if (System.nanoTime() - lastNanos > PATIENCE.toNanos()) {
            return;
        }
        try {
            context.heartbeat(lastDetails);
        } catch (RuntimeException e) {
            // The step learns it from its own next report.
            log.debug("a repeated heartbeat was refused: {}", e.toString());
        }
    }

    void alive() {
        lastNanos = System.nanoTime();
    }

    /** For a step that would do harm if it ended halfway. It still stops when another attempt takes its place. */
    public synchronized void ignoreCancellation() {
        cancellable = false;
    }

    @Override
    public void finished(int frames) {
        report(frames);
    }

    @Override
    public void done(StepStats soFar) {
        report(soFar);
    }

    /** One JSON object, which reads as either. */
    record Both(
            @JsonUnwrapped StepStats stats, @JsonUnwrapped Work work) {}

    /**
     * The details of a step that has stored a part of its result, which still read as they would alone.
     *
     * @param stored tells the workflow that this attempt has made progress
     * @param storedIn tells later attempts which one did so last
     * @param refusals tells them how many attempts do not count
     * @param cursor tells them where to go on
     */
    private record Marked(
            @JsonUnwrapped Object details,
            boolean stored,
            int storedIn,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) int refusals,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String cursor) {}

    /** A number alone has no room for the marks. */
    private record Frames(Number frames) {}

    @Override
    public void done(StepStats soFar, Work meanwhile) {
        report(new Both(soFar, meanwhile));
    }

    @Override
    public void stored() {
        storedIn = attemptOf(context);
        stored = true;
    }

    @Override
    public void storedUpTo(String next) {
        cursor = next;
        stored();
    }

    @Override
    public Optional<String> cursor() {
        return Optional.ofNullable(cursor);
    }

    /** Which attempt this is since the last one that made progress, from 1. Only these count against a step. */
    int attemptSinceProgress() {
        return Math.max(1, attemptOf(context) - storedIn);
    }

    @Override
    public StepProgress counting(String what, long total) {
        return new WorkProgress(what, total, this::report);
    }

    /**
     * Reports any details that can be written as JSON, as {@link #finished} reports frames.
     *
     * @throws StepStoppedException when the step shall end here
     */
    public synchronized void report(Object details) {
        alive();
        lastDetails = storedIn == 0
                ? details
                : new Marked(
                        details instanceof Number frames ? new Frames(frames) : details,
                        stored,
                        storedIn,
                        refusals,
                        cursor);
        try {
            context.heartbeat(lastDetails);
        } catch (ActivityCanceledException e) {
            if (cancellable) {
                throw new StepStoppedException(StepStoppedException.Reason.CANCELLED, e);
            }
        } catch (ActivityWorkerShutdownException e) {
            throw new StepStoppedException(StepStoppedException.Reason.DRAINING, e);
        } catch (ActivityCompletionException e) {
            // The service gave this attempt up: another one goes on.
            throw new StepStoppedException(StepStoppedException.Reason.INTERRUPTED, e);
        }
    }

    @Override
    public int attempt() {
        return Math.max(1, attemptOf(context) - refusals);
    }

    @Override
    public void close() {
        OPEN.remove(this);
        repeats.cancel(false);
    }
}
