package io.flowcut.activities.models.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.models.layers.OnnxSignature;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.testing.Runtimes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/** Graphs as a GPU would get them, for tests that run them on the CPU. */
public final class CudaGraphs {
    private CudaGraphs() {}

    /** The rewritten graph, beside the file. CUDA must have a kernel for each of its nodes. */
    public static Path rewritten(Path file) throws IOException {
        assertThat(CudaKernels.leftOnCpu(file)).isEmpty();
        return Files.write(
                file.resolveSibling("cuda-" + file.getFileName()),
                CudaGraph.of(OnnxSignature.model(file).orElseThrow()).toByteArray());
    }

    public static List<Tensor> run(Path file, Function<Graph, List<Tensor>> work) {
        try (Network<Graph> network = Runtimes.CPU.network("test", file)) {
            return network.run("a test", work);
        }
    }
}
