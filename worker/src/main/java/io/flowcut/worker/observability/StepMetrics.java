package io.flowcut.worker.observability;

import io.flowcut.activities.base.step.StepStoppedException;
import io.flowcut.workflows.dataset.DatasetActivities.ExportRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.error.RetryPolicy;
import io.flowcut.workflows.video.ChunkActivities.FlowDone;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoActivities.MatchingResult;
import io.flowcut.workflows.video.VideoActivities.ObjectsFound;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import io.micrometer.core.instrument.MeterRegistry;
import io.temporal.activity.ActivityExecutionContext;
import io.temporal.client.ActivityCanceledException;
import io.temporal.client.ActivityCompletionException;
import io.temporal.common.interceptors.ActivityInboundCallsInterceptor.ActivityOutput;
import io.temporal.failure.ApplicationFailure;
import io.temporal.failure.CanceledFailure;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the activities of this process did. It sees every activity of a worker pass, so that the activities themselves
 * need not know of metrics.
 */
final class StepMetrics extends AroundActivities {
    private final MeterRegistry registry;
    private final AtomicInteger inWork = new AtomicInteger();

    StepMetrics(MeterRegistry registry) {
        this.registry = registry;
        registry.gauge(Metric.ACTIVITIES_IN_WORK.meterName(), inWork);
    }

    @Override
    protected ActivityOutput around(
            ActivityExecutionContext context, Object[] arguments, Supplier<ActivityOutput> activity) {
        long start = System.nanoTime();
        begun();
        Throwable thrown = null;
        try {
            ActivityOutput output = activity.get();
            note(arguments, output.getResult());
            return output;
        } catch (RuntimeException | Error e) {
            thrown = e;
            throw e;
        } finally {
            ended(context.getInfo().getActivityType(), thrown, Duration.ofNanos(System.nanoTime() - start));
        }
    }

    void begun() {
        inWork.incrementAndGet();
    }

    /**
     * Counts an attempt at an activity.
     *
     * @param thrown what left the activity; null when it was done
     */
    void ended(String activity, @Nullable Throwable thrown, Duration duration) {
        inWork.decrementAndGet();
        String outcome = thrown == null ? "done" : outcome(thrown);
        registry.timer(Metric.ACTIVITY_SECONDS.meterName(), "activity", activity, "outcome", outcome)
                .record(duration);
        if (thrown != null && outcome.equals("failed")) {
            String error = thrown.getClass().getSimpleName();
            boolean again = true;
            if (thrown instanceof ApplicationFailure failure) {
                error = failure.getType();
                again = !failure.isNonRetryable();
            }
            Metric metric = again ? Metric.RETRIES : Metric.FAILURES;
            registry.counter(metric.meterName(), "error_type", error).increment();
        }
    }

    private static String outcome(Throwable thrown) {
        if (thrown instanceof ApplicationFailure failure) {
            return failure.getType().equals(RetryPolicy.WORKER_STOPPING) ? "interrupted" : "failed";
        }
        if (thrown instanceof StepStoppedException stopped) {
            return stopped.reason() == StepStoppedException.Reason.CANCELLED ? "cancelled" : "interrupted";
        }
        if (thrown instanceof ActivityCanceledException || thrown instanceof CanceledFailure) {
            return "cancelled";
        }
        return thrown instanceof ActivityCompletionException ? "interrupted" : "failed";
    }

    private void note(Object[] arguments, Object result) {
        if (arguments.length == 1 && arguments[0] instanceof ExportRequest export && result instanceof StepStats step) {
            stage(new StepStats(step.step(), export.video().info().labelled().count(), 0, step.seconds()));
        } else if (result instanceof StepStats step) {
            stage(step);
        } else if (result instanceof FlowDone flow) {
            stage(flow.stats());
            flow.tokens().ifPresent(this::stage);
        } else if (result instanceof ObjectsFound objects) {
            stage(objects.stats());
        } else if (result instanceof MatchingResult matching) {
            stage(matching.stats());
        } else if (result instanceof VideoResult named) {
            stage(named.stats().get(named.stats().size() - 1));
        } else if (result instanceof VideoInfo probed) {
            stage(StepStats.timed("probe", probed.probeSeconds()));
        } else if (result instanceof DatasetResult dataset && !dataset.stats().isEmpty()) {
            stage(dataset.stats().get(dataset.stats().size() - 1));
        }
    }

    private void stage(StepStats stats) {
        frames(stats.step(), "computed", stats.computed());
        frames(stats.step(), "reused", stats.reused());
        registry.counter(Metric.STAGE_SECONDS.meterName(), "stage", stats.step())
                .increment(Math.max(0, stats.seconds()));
    }

    private void frames(String stage, String source, int frames) {
        registry.counter(Metric.FRAMES.meterName(), "stage", stage, "source", source)
                .increment(frames);
    }
}
