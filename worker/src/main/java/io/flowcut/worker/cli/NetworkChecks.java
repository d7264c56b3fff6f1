package io.flowcut.worker.cli;

import io.flowcut.activities.models.Benchmark;
import io.flowcut.activities.models.Benchmark.Result;
import io.flowcut.activities.models.runtime.CudaKernels;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/** What {@code doctor} says of the networks of a machine. */
record NetworkChecks(FlowCutConfig config, ModelCache cache) {
    /** With floats in place of its 8-bit products, as on a GPU, the objectness network has an agreement of 0.92. */
    private static final double LEAST_AGREEMENT = 0.8;

    /** Tests hold the graphs that FlowCut ships and builds against the same table. */
    String operators() {
        List<String> found = new ArrayList<>();
        try {
            for (String name : cache.names()) {
                Path graph = cache.locate(name).resolve("model.onnx");
                Map<String, Integer> nodes = Files.exists(graph) ? CudaKernels.leftOnCpu(graph) : Map.of();
                if (!nodes.isEmpty()) {
                    List<String> counts = new ArrayList<>();
                    nodes.forEach((operator, count) -> counts.add(count + " " + operator));
                    found.add(name + ": " + String.join(", ", counts));
                }
            }
        } catch (FlowCutException e) {
            // A machine is healthy without the models of its cache.
            return "not checked: " + e.getMessage();
        }
        return found.isEmpty()
                ? "CUDA has a kernel for every node of the ONNX models"
                : "with a GPU, these nodes stay on the CPU: " + String.join("; ", found);
    }

    /** By the name of each network, what measures it and says the result in a line. */
    Map<String, Supplier<String>> benchmarks() {
        Benchmark benchmark =
                new Benchmark(config.pipeline().flow(), config.pipeline().features());
        Map<String, Supplier<String>> all = new LinkedHashMap<>();
        for (ShippedModel model : List.of(ShippedModel.OBJECTNESS, ShippedModel.FUSION, ShippedModel.INSTANCES)) {
            all.put(model.card().name(), () -> compare(runtime -> benchmark.run(model, runtime)));
        }
        cache.names()
                .forEach(name -> all.put(name, () -> compare(runtime -> benchmark.run(cache.find(name), runtime))));
        String trained = config.pipeline().prediction().model();
        if (!trained.isEmpty()) {
            Path graph =
                    (trained.contains("/") ? Path.of(trained) : cache.locate(trained)).resolve(ModelDescription.GRAPH);
            all.put(
                    trained,
                    () -> Files.exists(graph)
                            ? compare(runtime -> benchmark.run(graph, runtime))
                            : "not measured: there is no " + graph);
        }
        return all;
    }

    private String compare(Function<ModelRuntime, Result> network) {
        Result chosen = on(config.models().device(), network);
        return chosen.device().isGpu()
                ? compare(chosen, on("cpu", network))
                : describe(chosen) + "; no GPU to compare with";
    }

    /** @throws FlowCutException when they do not agree */
    static String compare(Result gpu, Result cpu) {
        double agreement = gpu.agreement(cpu);
        String line =
                String.format(Locale.ROOT, "agreement %.2f%%; %s; %s", 100 * agreement, describe(gpu), describe(cpu));
        if (agreement < LEAST_AGREEMENT) {
            throw new FlowCutException(ErrorType.DEVICE, "the outputs differ: " + line);
        }
        return line;
    }

    private Result on(String device, Function<ModelRuntime, Result> network) {
        try (ModelRuntime runtime =
                new ModelRuntime(cache, device, config.models().threads())) {
            return network.apply(runtime);
        }
    }

    private static String describe(Result result) {
        long mebibytes = result.bytes() >> 20;
        return String.format(
                Locale.ROOT, "%s: %.2f frames/s, %d MiB", result.device(), result.framesPerSecond(), mebibytes);
    }
}
