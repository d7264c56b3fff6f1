package io.flowcut.worker.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flowcut.activities.testing.TinyModels;
import io.flowcut.worker.endtoend.Outputs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The program on machines whose CUDA libraries are stubs that show one GPU. Its engines are those for the CPU. */
@Tag("slow")
class StubGpuTest {
    private static final String RUNTIME = """
            int cudaGetDeviceCount(int *count) { *count = 1; return STATUS; }
            int cudaRuntimeGetVersion(int *version) { *version = 12080; return 0; }
            int cudaDeviceGetAttribute(int *value, int attribute, int device) { *value = 8; return 0; }
            const char *cudaGetErrorString(int status) { return "stub"; }
            """;
    private static final String DRIVER = "int cuInit(unsigned flags) { return STATUS; }";
    private static final int INSUFFICIENT_DRIVER = 35;
    private static final int NO_DEVICE = 100;

    @TempDir
    Path folder;

    private final Map<String, String> environment = new HashMap<>();

    private record Run(int exitCode, String out, List<String> err) {}

    @BeforeEach
    void needsACompilerAndNoRealGpu() {
        assumeTrue(
                System.getProperty("os.name").equals("Linux") && Files.isExecutable(Path.of("/usr/bin/cc")),
                "needs cc");
        assumeFalse(Files.exists(Path.of("/dev/nvidiactl")), "a real GPU would answer as well");
        environment.put("LD_LIBRARY_PATH", folder.resolve("lib").toString());
    }

    private void stub(String library, String source, int status) throws Exception {
        Path file = folder.resolve(library);
        Files.createDirectories(file.getParent());
        Path code = Files.writeString(folder.resolve("stub.c"), source);
        Process compiler = new ProcessBuilder(
                        "/usr/bin/cc", "-shared", "-fPIC", "-DSTATUS=" + status, "-o", file.toString(), code.toString())
                .start();
        assertThat(compiler.waitFor()).isZero();
    }

    private Run run(List<String> arguments) throws Exception {
        try (ProgramProcess process = ProgramProcess.start(folder, "run", environment, arguments)) {
            return new Run(
                    process.waitFor(120), process.out(), process.err().lines().toList());
        }
    }

    private Run label(String device) throws Exception {
        Path frames = Outputs.clip(folder.resolve("clip"), 3);
        return run(List.of(
                "label",
                frames.toString(),
                "-q",
                "--out",
                folder.resolve("out").toString(),
                "--set",
                "models.device=" + device));
    }

    @Test
    void autoLabelsOnTheCpuAndSaysOnceWhatToInstall() throws Exception {
        stub("lib/libcudart.so.12", RUNTIME, 0);
        Run run = label("auto");
        assertThat(run.exitCode()).isZero();
        assertThat(run.err())
                .singleElement()
                .asString()
                .contains("using the CPU although there is a GPU", "ONNX Runtime", "-Pcuda");
    }

    @Test
    void aModelIsAddedAlthoughPyTorchHasNoCuda() throws Exception {
        stub("lib/libcudart.so", RUNTIME, 0);
        Path model = TinyModels.create(folder.resolve("exported")).folder("vit");
        Run run = run(List.of("models", "add", model.toString(), "--set", "models.cache=" + folder.resolve("cache")));
        assertThat(run.exitCode()).as(run.toString()).isZero();
        assertThat(run.err())
                .singleElement()
                .asString()
                .contains("PyTorch has no working CUDA support", "PYTORCH_LIBRARY_PATH");
    }

    @Test
    void gpuFailsBeforeAnyWork() throws Exception {
        stub("lib/libcudart.so.12", RUNTIME, 0);
        Run run = label("gpu");
        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err())
                .singleElement()
                .asString()
                .startsWith("flowcut: models.device: gpu is not available: ")
                .contains("-Pcuda", "PYTORCH_LIBRARY_PATH");
        assertThat(folder.resolve("out/masks")).doesNotExist();
    }

    @Test
    void theRuntimeThatPipInstallsIsFoundBesideItsPyTorch() throws Exception {
        stub("site-packages/nvidia/cuda_runtime/lib/libcudart.so.12", RUNTIME, 0);
        environment.put(
                "PYTORCH_LIBRARY_PATH",
                Files.createDirectories(folder.resolve("site-packages/torch/lib"))
                        .toString());
        assertThat(run(List.of("doctor")).out())
                .containsPattern("GPUs +gpu:0 alone")
                .containsPattern("OnnxRuntime .* runs on cpu although there is a GPU");
    }

    @Test
    void aDriverWithoutAWorkingRuntimeIsExplained() throws Exception {
        stub("lib/libcuda.so.1", DRIVER, 0);
        assertThat(run(List.of("doctor")).out()).contains("not usable: the CUDA runtime libcudart is not found");
        stub("lib/libcudart.so.12", RUNTIME, INSUFFICIENT_DRIVER);
        assertThat(run(List.of("doctor")).out())
                .contains("not usable: the CUDA runtime does not work with this NVIDIA driver");
    }

    @Test
    void librariesWithoutAGpuAreNoCauseForAWarningAndARunLeavesNoLibrariesBehind() throws Exception {
        stub("lib/libcuda.so.1", DRIVER, NO_DEVICE);
        stub("lib/libcudart.so.12", RUNTIME, NO_DEVICE);
        Path temporary = Files.createDirectory(folder.resolve("tmp"));
        environment.put("JAVA_TOOL_OPTIONS", "-Djava.io.tmpdir=" + temporary);
        Run run = label("auto");
        assertThat(run.exitCode()).isZero();
        assertThat(run.err()).singleElement().asString().startsWith("Picked up JAVA_TOOL_OPTIONS");
        assertThat(temporary).isDirectoryNotContaining("regex:.*/(onnxruntime|ort-model)[^/]*");
    }
}
