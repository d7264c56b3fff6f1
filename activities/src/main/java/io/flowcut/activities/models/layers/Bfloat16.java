package io.flowcut.activities.models.layers;

import ai.djl.ndarray.NDArray;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Matrix products in bfloat16, which DJL's PyTorch engine lacks. They take half of the time on CPUs that have instructions for them. */
final class Bfloat16 {
    private static final Logger log = LoggerFactory.getLogger(Bfloat16.class);
    private static final TorchFunction LINEAR = new TorchFunction("bfloat16");
    private static final TorchFunction ATTENTION = new TorchFunction("bfloat16-attention");
    private static final boolean FAST = cpuHasIt();

    private Bfloat16() {}

    /** Other CPUs emulate it, which is slower than FLOAT32. */
    static boolean isFast() {
        return FAST;
    }

    /** A linear layer, with arguments and result in FLOAT32. */
    static NDArray linear(NDArray input, NDArray weight, NDArray bias) {
        return LINEAR.apply(input, weight, bias);
    }

    /** Attention that holds all comparisons, with arguments and result in FLOAT32. */
    static NDArray attention(NDArray queries, NDArray keys, NDArray values) {
        return ATTENTION.apply(queries, keys, values);
    }

    private static boolean cpuHasIt() {
        try (Stream<String> lines = Files.lines(Path.of("/proc/cpuinfo"))) {
            return lines.anyMatch(line -> line.startsWith("flags") && line.contains("avx512_bf16"));
        } catch (IOException e) {
            log.debug("the CPU's features are unknown, so networks compute in fp32: {}", e.toString());
            return false;
        }
    }
}
