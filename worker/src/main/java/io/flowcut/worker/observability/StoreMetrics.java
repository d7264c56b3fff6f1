package io.flowcut.worker.observability;

import io.flowcut.activities.base.storage.StorageListener;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.stream.Stream;

/** What goes in and out of the storage of this process. */
final class StoreMetrics implements StorageListener {
    private final MeterRegistry registry;

    /** Registers all counters, so that they are shown from 0 on. */
    StoreMetrics(MeterRegistry registry) {
        this.registry = registry;
        Stream.of(Quantity.values()).forEach(this::counter);
    }

    private Counter counter(Quantity quantity) {
        return switch (quantity) {
            case CACHE_HITS -> registry.counter(Metric.CACHE.meterName(), "result", "hit");
            case CACHE_MISSES -> registry.counter(Metric.CACHE.meterName(), "result", "miss");
            case BYTES_EVICTED -> registry.counter(Metric.CACHE_EVICTED.meterName());
            case ARTIFACTS_READ -> registry.counter(Metric.ARTIFACTS.meterName(), "direction", "read");
            case BYTES_READ -> registry.counter(Metric.ARTIFACT_BYTES.meterName(), "direction", "read");
            case ARTIFACTS_WRITTEN -> registry.counter(Metric.ARTIFACTS.meterName(), "direction", "written");
            case BYTES_WRITTEN -> registry.counter(Metric.ARTIFACT_BYTES.meterName(), "direction", "written");
            case BYTES_DOWNLOADED -> registry.counter(Metric.S3_BYTES.meterName(), "direction", "downloaded");
            case BYTES_UPLOADED -> registry.counter(Metric.S3_BYTES.meterName(), "direction", "uploaded");
            case RETRIES -> registry.counter(Metric.S3_RETRIES.meterName());
            case CORRUPTED -> registry.counter(Metric.CORRUPTED.meterName());
        };
    }

    @Override
    public void count(Quantity quantity, long amount) {
        counter(quantity).increment((double) amount);
    }
}
