package io.flowcut.worker.config;

import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.config.Settings.Setting;

/** How much one worker process does at a time, and how it stops. */
@Section("worker")
public record WorkerConfig(
        @Setting(
                value =
                        "activities that a worker runs at the same time for each task queue; 0 = one per CPU core, but beyond 6 only one per 128 MiB of the Java heap",
                min = 0,
                max = 256)
        int slots,

        @Setting(
                value = "seconds that a stopping worker waits for running activities to finish their chunks",
                min = 0,
                max = 3600)
        int gracePeriod,

        @Setting(
                value = "memory in MiB for the frames being processed; a larger frame is processed"
                        + " alone; 0 = two fifths of the Java heap",
                min = 0,
                max = 1 << 20)
        int memory,

        @Setting("Worker Deployment that the worker belongs to, for rolling upgrades; empty = no versioning")
        String deployment,

        @Setting("build id of the worker in its deployment; empty = version and commit of the program")
        String buildId) {
    public static final WorkerConfig DEFAULT = new WorkerConfig(0, 30, 0, "", "");

    /** A pod without a limit on CPU sees all cores of its node, and has no memory for as many videos. */
    private static final long HEAP_PER_SLOT = 128L << 20;

    /** What a job offers at its default parallelism. */
    private static final int SLOTS_IN_ANY_HEAP = 6;

    /** The number of slots with 0 resolved on this machine. */
    public int effectiveSlots() {
        Runtime machine = Runtime.getRuntime();
        long inHeap = Math.max(SLOTS_IN_ANY_HEAP, machine.maxMemory() / HEAP_PER_SLOT);
        return slots > 0 ? slots : (int) Math.min(machine.availableProcessors(), inHeap);
    }

    /** The memory for frames in bytes, with 0 resolved for this process. */
    public long memoryBytes() {
        return memory > 0
                ? (long) memory << 20
                : Math.max(1 << 20, Runtime.getRuntime().maxMemory() / 5 * 2);
    }
}
