package io.flowcut.activities.models.runtime;

import ai.djl.engine.Engine;
import ai.djl.ndarray.NDManager;

/**
 * Where a network is to be loaded: what {@link ModelRuntime} tells a loader.
 *
 * @param engineName {@link Engines#PYTORCH} or {@link Engines#ONNX_RUNTIME}
 * @param threads threads that one call may use on the CPU
 */
public record Placement(Engines engines, String engineName, ComputeDevice device, int threads) {
    /** The engine, which this loads when it is the first to ask. */
    public Engine engine() {
        return engines.load(engineName);
    }

    /** A manager for arrays on the device; the caller closes it. */
    public NDManager newManager() {
        return engine().newBaseManager(device.djl());
    }
}
