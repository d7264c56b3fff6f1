package io.flowcut.activities.models.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.step.StepStoppedException;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.testing.Npy;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.activities.testing.TestData;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NetworkTest {
    private static final double TOLERANCE = 1e-4;

    private final Engines engines = new Engines(0);

    @ParameterizedTest
    @ValueSource(strings = {Engines.PYTORCH, Engines.ONNX_RUNTIME})
    void computesTheKeysOfTheTinyTransformerAtEverySize(String engine) {
        Path folder = TestData.golden("vit");
        try (Network<Graph> network = Runtimes.graph(folder, engine)) {
            for (int i = 0; i < 3; i++) {
                Tensor image = tensor(folder.resolve("case" + i + "_image.npy"));
                assertSame(Runtimes.run(network, List.of(image)), tensor(folder.resolve("case" + i + "_keys.npy")));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {Engines.PYTORCH, Engines.ONNX_RUNTIME})
    void computesTheFlowOfTheTinyNetworkAtEverySize(String engine) {
        Path folder = TestData.golden("raft");
        try (Network<Graph> network = Runtimes.graph(folder, engine)) {
            for (int i = 0; i < 2; i++) {
                Tensor first = tensor(folder.resolve("case" + i + "_image1.npy"));
                Tensor second = tensor(folder.resolve("case" + i + "_image2.npy"));
                assertSame(
                        Runtimes.run(network, List.of(first, second)),
                        tensor(folder.resolve("case" + i + "_flow.npy")));
            }
        }
    }

    @Test
    void namesTheVersionsOfTheNativeLibraries() {
        assertThat(engines.version(Engines.PYTORCH)).isEqualTo("2.7.1");
        assertThat(engines.version(Engines.ONNX_RUNTIME)).isEqualTo("1.26.0");
    }

    @ParameterizedTest
    @ValueSource(strings = {Engines.PYTORCH, Engines.ONNX_RUNTIME})
    void refusesAFileThatIsNoModel(String engine, @TempDir Path folder) throws IOException {
        Files.writeString(folder.resolve(engine.equals(Engines.PYTORCH) ? "model.pt" : "model.onnx"), "no model");
        assertThatThrownBy(() -> Runtimes.graph(folder, engine).run("loading", graph -> graph))
                .isInstanceOf(FlowCutException.class)
                .hasMessageStartingWith(folder + ": no model that " + engine + " can load: ")
                .hasMessageNotContaining("\n")
                .extracting(thrown -> ((FlowCutException) thrown).type())
                .isEqualTo(ErrorType.MISSING_MODEL);
    }

    @ParameterizedTest
    @ValueSource(strings = {Engines.PYTORCH, Engines.ONNX_RUNTIME})
    void aNetworkThatRefusedItsInputGoesOn(String engine) {
        Path folder = TestData.golden("vit");
        try (Network<Graph> network = Runtimes.graph(folder, engine)) {
            Tensor odd = new Tensor(new long[] {1, 2, 8, 8}, new float[128]);
            assertThatThrownBy(() -> Runtimes.run(network, List.of(odd)))
                    .hasMessageStartingWith(folder + ": the network fails on [1, 2, 8, 8]: ")
                    // The engine's own reason, not the place in the graph.
                    .hasMessageMatching(
                            ".*(expected input.* to have 3 channels|invalid dimensions.*Got: 2 Expected: 3).*")
                    .extracting(thrown -> ((FlowCutException) thrown).type())
                    .isEqualTo(ErrorType.BAD_MODEL);
            Tensor image = tensor(folder.resolve("case0_image.npy"));
            assertSame(Runtimes.run(network, List.of(image)), tensor(folder.resolve("case0_keys.npy")));
        }
    }

    @Test
    void aNetworkIsNotUnloadedUnderARunningCallAndRunsNoMoreAfterwards() throws Exception {
        Network<Graph> network = Runtimes.CPU.network(ShippedModel.FUSION);
        Tensor cues = new Tensor(new long[] {1, 16, 8, 8}, new float[1024]);
        Thread closing = new Thread(network::close);
        Tensor output = network.run("cues", graph -> {
            closing.start();
            while (closing.isAlive() && closing.getState() != Thread.State.WAITING) {
                Thread.onSpinWait();
            }
            return graph.run(List.of(cues)).get(0);
        });
        closing.join();
        assertThat(output.shape()).containsExactly(1, 1, 8, 8);
        assertThatThrownBy(() -> Runtimes.run(network, List.of(cues))).isInstanceOf(StepStoppedException.class);
    }

    @Test
    void knowsTheEnginesWordsForNoMemory() {
        assertThat(List.of(
                        "CUDA out of memory. Tried to allocate 2.00 GiB",
                        "[enforce fail at alloc_cpu.cpp:119] err == 0. DefaultCPUAllocator: can't allocate memory: you",
                        "Failed to allocate memory for requested buffer of size 8192",
                        "std::bad_alloc",
                        "CUDA error: CUBLAS_STATUS_ALLOC_FAILED when calling cublasCreate(handle)",
                        "BFCArena::AllocateRawInternal Available memory of 0 is smaller than requested bytes of 4096"))
                .allMatch(message -> EngineFailures.isOutOfMemory(new RuntimeException(new IOException(message))));
    }

    @Test
    void onlyWhatMayPassIsTriedAgain() {
        assertThat(EngineFailures.passing(new RuntimeException("CUDA error: an illegal memory access was encountered")))
                .contains(ErrorType.DEVICE);
        assertThat(EngineFailures.passing(new RuntimeException("CUDNN failure 4: CUDNN_STATUS_EXECUTION_FAILED")))
                .contains(ErrorType.DEVICE);
        assertThat(EngineFailures.passing(new RuntimeException("CUDNN_FE failure 11: CUDNN_BACKEND_API_FAILED")))
                .contains(ErrorType.DEVICE);
        assertThat(EngineFailures.passing(new RuntimeException("shape '[1, 8]' is invalid for input of size 9")))
                .isEmpty();
        assertThat(EngineFailures.passing(
                        new RuntimeException("CUDA error: no kernel image is available for execution on the device")))
                .isEmpty();
    }

    @Test
    void aDeviceThatOthersHaveFilledIsNoFaultOfTheModel() {
        assertThat(EngineFailures.ofLoading("m", "PyTorch", new IOException("CUDA out of memory.")))
                .hasMessage("m: cannot be loaded: CUDA out of memory.")
                .extracting(FlowCutException::type)
                .isEqualTo(ErrorType.OUT_OF_MEMORY);
    }

    private static Tensor tensor(Path file) {
        Npy array = Npy.read(file);
        return new Tensor(Arrays.stream(array.shape()).asLongStream().toArray(), array.floats());
    }

    private static void assertSame(Tensor actual, Tensor expected) {
        assertThat(actual.shape()).containsExactly(expected.shape());
        double largest = 0;
        for (int i = 0; i < expected.values().length; i++) {
            largest = Math.max(largest, Math.abs(actual.values()[i] - expected.values()[i]));
        }
        assertThat(largest).isLessThan(TOLERANCE);
    }
}
