package io.flowcut.activities.models.runtime;

import ai.djl.Device;
import ai.djl.util.cuda.CudaUtils;
import java.lang.management.MemoryUsage;

/**
 * Where networks run. {@link Devices} chooses it.
 *
 * @param gpu index of the CUDA device; -1 for the CPU
 */
public record ComputeDevice(int gpu) {
    public static final ComputeDevice CPU = new ComputeDevice(-1);

    public boolean isGpu() {
        return gpu >= 0;
    }

    /** Memory of this GPU that any process holds, in bytes. */
    public long usedMemory() {
        return CudaUtils.getGpuMemory(djl()).getCommitted();
    }

    /** Memory of this GPU that nothing needs, in bytes. */
    public long freeMemory() {
        Engines.releaseGpuCache();
        MemoryUsage usage = CudaUtils.getGpuMemory(djl());
        return usage.getMax() - usage.getCommitted();
    }

    public Device djl() {
        return isGpu() ? Device.gpu(gpu) : Device.cpu();
    }

    @Override
    public String toString() {
        return isGpu() ? "gpu:" + gpu : "cpu";
    }
}
