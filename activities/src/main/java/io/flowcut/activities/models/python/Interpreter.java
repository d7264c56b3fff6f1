package io.flowcut.activities.models.python;

import io.flowcut.activities.models.runtime.Cuda;
import java.time.Duration;

/**
 * How this process runs models in Python.
 *
 * @param executable a path, or a name on the PATH
 * @param device the setting {@code models.device}
 * @param threads threads that a model may use; 0 leaves that to its libraries
 * @param timeout how long loading or one batch may take
 */
public record Interpreter(String executable, String device, int threads, Duration timeout) {
    public static final Interpreter DEFAULT = new Interpreter("python3", "auto", 0, Duration.ofMinutes(5));

    /** The device as PyTorch names it. Python brings its own CUDA libraries, so it does not matter whether FlowCut's engines have theirs. */
    String torchDevice() {
        if (device.startsWith("gpu")) {
            return device.equals("gpu") ? "cuda:0" : device.replace("gpu", "cuda");
        }
        return device.equals("auto") && Cuda.driverShowsGpu() ? "cuda:0" : "cpu";
    }
}
