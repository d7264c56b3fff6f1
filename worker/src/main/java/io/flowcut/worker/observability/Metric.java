package io.flowcut.worker.observability;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.Supplier;

/**
 * FlowCut's own metrics: what they are called where Prometheus reads them, and what they mean. Dashboards and alerts
 * build on these names, so one that was released keeps its name; docs/operations.md lists them with their labels.
 */
enum Metric {
    /** Frames that a stage finished; source is computed, or reused where the store had them. */
    FRAMES("flowcut_frames_total"),
    /** Frames that went with their host and were computed again; counted by the workers of the queue cpu. */
    FRAMES_LOST("flowcut_frames_lost_total"),
    /** Seconds that a stage took of this process; those of all stages are the time in which it had work. */
    STAGE_SECONDS("flowcut_stage_seconds_total"),
    /**
     * Attempts at activities: _count and _sum, and _max of the last minutes; outcome is done, failed, cancelled or
     * interrupted.
     */
    ACTIVITY_SECONDS("flowcut_activity_seconds"),
    /** Failed attempts that will be made again. */
    RETRIES("flowcut_retries_total"),
    /** Failed attempts that will not be made again. */
    FAILURES("flowcut_failures_total"),
    /** Activities that run now. */
    ACTIVITIES_IN_WORK("flowcut_activities_in_work"),
    /** The longest time for which one of them has shown no progress. */
    SILENCE("flowcut_silence_seconds"),
    /** Bytes of artifacts that steps read and wrote. */
    ARTIFACT_BYTES("flowcut_artifact_bytes_total"),
    /** Artifacts that steps read and wrote. */
    ARTIFACTS("flowcut_artifacts_total"),
    /** Objects of S3 that were needed; result is hit where scratch had them, or miss. */
    CACHE("flowcut_cache_total"),
    /** Bytes that left scratch to make room. */
    CACHE_EVICTED("flowcut_cache_evicted_bytes_total"),
    /** Bytes that came from S3 and went there. */
    S3_BYTES("flowcut_s3_bytes_total"),
    /** Calls to S3 that were repeated. */
    S3_RETRIES("flowcut_s3_retries_total"),
    /** Objects whose content did not match their SHA-256. */
    CORRUPTED("flowcut_corrupted_objects_total"),
    /** Memory of the process; kind is resident, heap, or native (what the native libraries hold). */
    MEMORY("flowcut_memory_bytes"),
    /** Bounds of memory; kind is heap or machine. */
    MEMORY_LIMIT("flowcut_memory_limit_bytes"),
    /** Bytes that are free on a disk of the worker. */
    DISK_FREE("flowcut_disk_free_bytes"),
    /** 1 while /readyz says ready. */
    READY("flowcut_ready"),
    /** 1 from the failure of a device until the worker exits. */
    DEVICE_FAILED("flowcut_device_failed"),
    /** Memory of a GPU; kind is used or total. */
    GPU_MEMORY("flowcut_gpu_memory_bytes"),
    /** Share of the last second that the GPU worked. */
    GPU_UTILISATION("flowcut_gpu_utilisation_ratio");

    /** The name where Prometheus reads it; a summary's ends in _count, _sum or _max in addition. */
    final String exposedName;

    /** The name that the meter registry turns into the exposed one. */
    final String meterName;

    Metric(String exposedName) {
        this.exposedName = exposedName;
        meterName = exposedName.replace("_total", "").replace("activity_seconds", "activity");
    }

    /** Shows a value that is read when somebody asks; the labels are names and values in turn. */
    void gauge(MeterRegistry registry, Supplier<Number> reading, String... labels) {
        Gauge.builder(meterName, reading).tags(labels).register(registry);
    }
}
