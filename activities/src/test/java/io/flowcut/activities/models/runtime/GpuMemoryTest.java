package io.flowcut.activities.models.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ai.djl.engine.EngineException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class GpuMemoryTest {
    @Test
    void cachedMemoryIsReleasedBeforeLoadingWhenMemoryRunsOutAndAfterUnloading() {
        List<String> events = new ArrayList<>();
        Network<AutoCloseable> network = new Network<>(
                "test",
                () -> new Placement(new Engines(1), Engines.ONNX_RUNTIME, new ComputeDevice(0), 1),
                placement -> {
                    events.add("load");
                    return () -> events.add("unload");
                },
                device -> Runnable::run,
                () -> events.add("release"));

        network.run("a frame", loaded -> events.add("run"));
        assertThatThrownBy(() -> network.run("a frame", loaded -> {
                    throw new EngineException("Failed to allocate memory for requested buffer");
                }))
                .hasMessageContaining("Failed to allocate");
        network.close();

        assertThat(events).containsExactly("release", "load", "run", "release", "unload", "release");
    }
}
