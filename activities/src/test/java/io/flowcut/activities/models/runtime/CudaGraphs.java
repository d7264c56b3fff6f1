package io.flowcut.activities.models.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import ai.onnx.proto.OnnxMl.ModelProto;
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

    /** A graph on the CPU; the caller closes it. */
    public static Network<Graph> load(ModelProto model) {
        return Runtimes.CPU.network(
                "test", Engines.ONNX_RUNTIME, placement -> Graph.load(model.toByteArray(), placement));
    }

    public static List<Tensor> run(ModelProto model, Function<Graph, List<Tensor>> work) {
        try (Network<Graph> network = load(model)) {
            return network.run("a test", work);
        }
    }

    public static List<Tensor> run(Path file, Function<Graph, List<Tensor>> work) {
        try (Network<Graph> network = Runtimes.CPU.network("test", file)) {
            return network.run("a test", work);
        }
    }
}
