package io.flowcut.worker.observability;

import io.flowcut.activities.base.step.StepStoppedException;
import io.flowcut.activities.base.storage.StorageListener;
import io.flowcut.workflows.dataset.DatasetActivities.ExportRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.error.RetryPolicy;
import io.flowcut.workflows.upgrade.WrongWorker;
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
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the activities of this process did, and what they read and wrote. It sees every activity of a worker pass, so that the
 * activities themselves need not know of metrics.
 */
final class StepMetrics extends AroundActivities implements StorageListener {
    private final MeterRegistry registry;
    final AtomicInteger inWork = new AtomicInteger();

    StepMetrics(MeterRegistry registry) {
        this.registry = registry;
        registry.gauge(Metric.ACTIVITIES_IN_WORK.meterName, inWork);
        // So that they are shown from 0 on.
        List.of(Quantity.values()).forEach(quantity -> count(quantity, 0));
    }

    @Override
    public void count(Quantity quantity, long amount) {
        switch (quantity) {
            case CACHE_HITS -> add(Metric.CACHE, amount, "result", "hit");
            case CACHE_MISSES -> add(Metric.CACHE, amount, "result", "miss");
            case BYTES_EVICTED -> add(Metric.CACHE_EVICTED, amount);
            case ARTIFACTS_READ -> add(Metric.ARTIFACTS, amount, "direction", "read");
            case BYTES_READ -> add(Metric.ARTIFACT_BYTES, amount, "direction", "read");
            case ARTIFACTS_WRITTEN -> add(Metric.ARTIFACTS, amount, "direction", "written");
            case BYTES_WRITTEN -> add(Metric.ARTIFACT_BYTES, amount, "direction", "written");
            case BYTES_DOWNLOADED -> add(Metric.S3_BYTES, amount, "direction", "downloaded");
            case BYTES_UPLOADED -> add(Metric.S3_BYTES, amount, "direction", "uploaded");
            case RETRIES -> add(Metric.S3_RETRIES, amount);
            case CORRUPTED -> add(Metric.CORRUPTED, amount);
        }
    }

    @Override
    protected ActivityOutput around(
            ActivityExecutionContext context, Object[] arguments, Supplier<ActivityOutput> activity) {
        long start = System.nanoTime();
        inWork.incrementAndGet();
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

    /** Counts an attempt at an activity, which was done unless something was thrown. */
    void ended(String activity, @Nullable Throwable thrown, Duration duration) {
        inWork.decrementAndGet();
        String outcome = thrown == null ? "done" : outcome(thrown);
        registry.timer(Metric.ACTIVITY_SECONDS.meterName, "activity", activity, "outcome", outcome)
                .record(duration);
        if (outcome.equals("failed") && thrown instanceof ApplicationFailure failure) {
            add(failure.isNonRetryable() ? Metric.FAILURES : Metric.RETRIES, 1, "error_type", failure.getType());
        } else if (outcome.equals("failed") && thrown != null) {
            add(Metric.RETRIES, 1, "error_type", thrown.getClass().getSimpleName());
        }
    }

    private static String outcome(Throwable thrown) {
        if (thrown instanceof ApplicationFailure failure) {
            boolean handedOn = failure.getType().equals(RetryPolicy.WORKER_STOPPING)
                    || WrongWorker.outdatedVersion(failure).isPresent();
            return handedOn ? "interrupted" : "failed";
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
            stage(named.stats().getLast());
        } else if (result instanceof VideoInfo probed) {
            stage(StepStats.timed("probe", probed.probeSeconds()));
        } else if (result instanceof DatasetResult dataset && !dataset.stats().isEmpty()) {
            stage(dataset.stats().getLast());
        }
    }

    private void stage(StepStats stats) {
        add(Metric.FRAMES, stats.computed(), "stage", stats.step(), "source", "computed");
        add(Metric.FRAMES, stats.reused(), "stage", stats.step(), "source", "reused");
        add(Metric.STAGE_SECONDS, Math.max(0, stats.seconds()), "stage", stats.step());
    }

    /** @param labels names and values in turn */
    private void add(Metric metric, Number amount, String... labels) {
        registry.counter(metric.meterName, labels).increment(amount.doubleValue());
    }
}
