package io.flowcut.activities.models.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ai.djl.Device;
import ai.djl.engine.EngineException;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DevicesTest {
    /** On a machine with so many GPUs, which the named engines can use. */
    private static Devices devices(String setting, int gpus, String... able) {
        return new Devices(
                "models.device",
                setting,
                () -> new Cuda(gpus, Optional.empty()),
                engine -> List.of(able).contains(engine) ? Optional.empty() : Optional.of(engine + " has no CUDA"));
    }

    @ParameterizedTest
    @CsvSource({
        "auto, 0, cpu",
        "auto, 2, gpu:0",
        "cpu, 0, cpu",
        "cpu, 2, cpu",
        "gpu, 1, gpu:0",
        "gpu:0, 1, gpu:0",
        "gpu:1, 2, gpu:1"
    })
    void findsTheDevice(String setting, int gpus, String expected) {
        ComputeDevice device = devices(setting, gpus, Engines.PYTORCH).of(Engines.PYTORCH);
        assertThat(device).hasToString(expected);
        assertThat(device.djl()).isEqualTo(Device.fromName(expected.replace("gpu:", "gpu")));
    }

    @Test
    void autoGivesTheGpuOnlyToAnEngineThatCanUseIt() {
        Devices devices = devices("auto", 1, Engines.PYTORCH);
        assertThat(devices.of(Engines.PYTORCH)).hasToString("gpu:0");
        assertThat(devices.of(Engines.ONNX_RUNTIME)).hasToString("cpu");
    }

    @Test
    void gpuNeverFallsBackForAnEngineThatCannotUseIt() {
        Devices devices = devices("gpu", 1, Engines.PYTORCH);
        assertThatThrownBy(() -> devices.of(Engines.ONNX_RUNTIME))
                .hasMessage("models.device: gpu is not available: OnnxRuntime has no CUDA");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "gpu | 0 | models.device: gpu is not available: this machine shows no CUDA device; allowed here: auto, cpu",
                "gpu:1 | 1 | models.device: gpu:1 is not available: this machine shows gpu:0 alone; allowed here: auto, cpu",
                "gpu:4 | 4 | models.device: gpu:4 is not available: this machine shows gpu:0 to gpu:3; allowed here: auto, cpu",
                "gpu | 1 | models.device: gpu is not available: OnnxRuntime has no CUDA. PyTorch has no CUDA",
                "tpu | 1 | models.device: tpu is not allowed; allowed: auto, cpu, gpu or gpu:N"
            })
    void refusesAtOnceWhatNoEngineCanUse(String setting, int gpus, String message) {
        assertThatThrownBy(() -> devices(setting, gpus))
                .isInstanceOf(FlowCutException.class)
                .hasMessage(message)
                .extracting(thrown -> ((FlowCutException) thrown).type())
                .isEqualTo(ErrorType.CONFIG);
    }

    @Test
    void anEngineWhoseKernelFailsCannotUseTheGpuUnlessThatIsOnlyFull() {
        Function<String, Optional<String>> obstacle = words -> Engines.kernelObstacle(
                Engines.PYTORCH,
                EngineFailures.ofRunning("PyTorch on gpu:0", "a test kernel", new EngineException(words)));

        assertThat(obstacle.apply("CUDA error: no kernel image is available for execution on the device"))
                .get()
                .asString()
                .contains("V100", "cu126");
        assertThat(obstacle.apply("cuDNN error: CUDNN_STATUS_NOT_INITIALIZED"))
                .get()
                .asString()
                .contains("gpu:0", "CUDNN_STATUS_NOT_INITIALIZED");
        assertThat(obstacle.apply("CUDA out of memory")).isEmpty();
    }

    @Test
    void theCpuIsTakenWithoutLookingForAGpu() {
        Supplier<Cuda> unasked = () -> {
            throw new AssertionError("asked");
        };
        assertThat(new Devices("models.device", "cpu", unasked, engine -> Optional.empty()).of(Engines.PYTORCH))
                .isEqualTo(ComputeDevice.CPU);
    }

    @Test
    void aDeviceFileWithoutItsDriverNamesTheFolderOfGke(@TempDir Path dev) throws IOException {
        Files.createFile(dev.resolve("nvidiactl"));
        assertThat(Cuda.hasDeviceFile(dev)).isFalse();
        Files.createFile(dev.resolve("nvidia3"));
        assertThat(Cuda.hasDeviceFile(dev)).isTrue();

        assertThat(Cuda.obstacle("libcuda-absent.so.1", true).orElseThrow())
                .contains("LD_LIBRARY_PATH", "/usr/local/nvidia/lib64");
        assertThat(Cuda.obstacle("libcuda-absent.so.1", false)).isEmpty();
    }

    @Test
    void aGpuThatFailsItsKernelIsBrokenAndOneThatLacksALibraryIsNot() {
        Function<String, Devices> broken = setting -> new Devices(
                "models.device",
                setting,
                () -> new Cuda(1, Optional.empty()),
                engine -> Optional.of("CUDA error: uncorrectable ECC error encountered"));

        assertThat(broken.apply("auto").fault()).get().asString().contains("ECC");
        assertThat(broken.apply("cpu").fault()).isEmpty();
        assertThat(devices("auto", 1).fault()).isEmpty();
    }
}
