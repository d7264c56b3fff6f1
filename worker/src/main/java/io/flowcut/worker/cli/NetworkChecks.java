package io.flowcut.worker.cli;

import ai.djl.engine.EngineException;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.models.Benchmark;
import io.flowcut.activities.models.Benchmark.Result;
import io.flowcut.activities.models.InstanceMasks;
import io.flowcut.activities.models.runtime.CudaKernels;
import io.flowcut.activities.models.runtime.EngineFailures;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.activities.training.session.TrainingSession;
import io.flowcut.activities.training.session.TrainingTrial;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.Preset;
import io.flowcut.worker.observability.GpuMetrics;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** What {@code doctor} says of the networks of a machine. */
record NetworkChecks(FlowCutConfig config, ModelCache cache) {
    /** With floats in place of its 8-bit products, as on a GPU, the objectness network has an agreement of 0.92. */
    private static final double LEAST_AGREEMENT = 0.8;

    /** Where its products are rounded to TF32, the masks of the instance network have an IoU of about 0.8, and otherwise above 0.99. */
    private static final double LEAST_IOU = 0.95;

    /**
     * Tests hold the graphs that FlowCut ships and builds against the same table.
     *
     * @param required whether a node that stays on the CPU fails the check
     */
    String operators(boolean required) {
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
        if (found.isEmpty()) {
            return "CUDA has a kernel for every node of the ONNX models";
        }
        String line = "with a GPU, these nodes stay on the CPU: " + String.join("; ", found);
        if (required) {
            throw new FlowCutException(ErrorType.BAD_MODEL, line);
        }
        return line;
    }

    /** By the name of each network, what measures it and says the result in a line. They are to be run in this order. */
    Map<String, Supplier<String>> benchmarks() {
        Benchmark benchmark =
                new Benchmark(config.pipeline().flow(), config.pipeline().features(), GpuMetrics::utilisation);
        Map<String, Supplier<String>> all = new LinkedHashMap<>();
        for (ShippedModel model : ShippedModel.ALL) {
            all.put(model.card().name(), () -> compare(runtime -> benchmark.run(model, runtime)));
        }
        Set<ModelCard.Kind> untested = EnumSet.of(
                ModelCard.Kind.FLOW,
                ModelCard.Kind.FEATURES,
                ModelCard.Kind.OUTLINE,
                ModelCard.Kind.DETECTOR,
                ModelCard.Kind.CLASSES);
        for (String name : cache.names()) {
            all.put(name, () -> {
                ModelFolder model = cache.find(name);
                if (model.card().kind() == ModelCard.Kind.TRAINING) {
                    return "not measured: these are initial weights for training";
                }
                if (model.engine() == ModelFolder.Engine.PYTHON) {
                    return "not measured: it "
                            + ModelsCommand.trial(config).measure(model).text();
                }
                untested.remove(model.card().kind());
                String line = compare(runtime -> benchmark.run(model, runtime));
                return model.card().kind() == ModelCard.Kind.OUTLINE
                        ? line + ". Tracking: " + compare(runtime -> benchmark.track(model, runtime))
                        : line;
            });
        }
        for (Preset.Training preset : List.of(Preset.Training.DINOV2, Preset.Training.SCENE, Preset.Training.R50)) {
            all.put("train " + preset.name().toLowerCase(Locale.ROOT), () -> train(preset, benchmark));
        }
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
        all.put(
                "model cache",
                () -> untested.isEmpty()
                        ? "has a model of every kind"
                        : "has no model of these kinds, so they were not tested: "
                                + untested.stream().map(ModelCard.Kind::word).collect(Collectors.joining(", ")));
        return all;
    }

    /** The CPU has to take the step that is compared too, so its images are small. A GPU then takes the real batch, which shows whether that fits. */
    private String train(Preset.Training preset, Benchmark benchmark) {
        List<String> small = List.of("network.height=96", "network.width=128", "training.batch=1");
        Function<ModelRuntime, Result> trial = runtime -> train(preset, small, benchmark, runtime);
        Result chosen = on(config.models().device(), trial);
        String line = compareWithCpu(chosen, trial) + " (one clip of 128x96)";
        return chosen.device().isGpu()
                ? line + ". With "
                        + (changedSizes().isEmpty() ? "the preset's size and batch" : String.join(", ", changedSizes()))
                        + ": "
                        + describe(on(
                                config.models().device(), runtime -> train(preset, changedSizes(), benchmark, runtime)))
                : line;
    }

    /** A GPU that is too small for a preset is tested with the size and the batch that its user has chosen. */
    private List<String> changedSizes() {
        List<String> usual = sizes(new ConfigLoader(Map.of())
                .load(Map.of(), Optional.empty(), List.of())
                .training());
        return sizes(config.training()).stream()
                .filter(size -> !usual.contains(size))
                .toList();
    }

    private static List<String> sizes(TrainingConfig training) {
        return List.of(
                "network.height=" + training.network().height(),
                "network.width=" + training.network().width(),
                "training.batch=" + training.loop().batch());
    }

    private Result train(Preset.Training preset, List<String> changed, Benchmark benchmark, ModelRuntime runtime) {
        List<String> settings = new ArrayList<>(changed);
        settings.add("training.accumulation=1");
        settings.add("training.device="
                + (runtime.device(Engines.PYTORCH).isGpu() ? config.models().device() : "cpu"));
        TrainingConfig training = new ConfigLoader(Map.of())
                .load(preset.settings(), Optional.empty(), settings)
                .training();
        try (WorkFolder work = new WorkFolder();
                Storage storage = new Storage(Settings.with(
                                config.storage(),
                                Map.of(
                                        "uri",
                                        "",
                                        "scratch",
                                        work.path().resolve("scratch").toString()))
                        .options(work.path().resolve("store").toString()));
                TrainingTrial trial = new TrainingTrial(training, runtime, storage)) {
            return benchmark.run(trial.frames(), trial::step, runtime);
        } catch (EngineException | TrainingSession.NonFiniteLossException e) {
            throw new FlowCutException(ErrorType.DEVICE, EngineFailures.reason(e), e);
        }
    }

    private String compare(Function<ModelRuntime, Result> network) {
        return compareWithCpu(on(config.models().device(), network), network);
    }

    private String compareWithCpu(Result chosen, Function<ModelRuntime, Result> network) {
        return chosen.device().isGpu()
                ? compare(chosen, on("cpu", network))
                : describe(chosen) + "; no GPU to compare with";
    }

    /** @throws FlowCutException when they do not agree */
    static String compare(Result gpu, Result cpu) {
        double agreement = gpu.agreement(cpu);
        double iou = gpu.masks().iou(cpu.masks());
        String masks = cpu.masks().equals(InstanceMasks.NONE) ? "" : String.format(Locale.ROOT, "; mask IoU %.3f", iou);
        String line = String.format(
                Locale.ROOT, "agreement %.2f%%; %s; %s%s", 100 * agreement, describe(gpu), describe(cpu), masks);
        if (agreement < LEAST_AGREEMENT) {
            throw new FlowCutException(ErrorType.DEVICE, "the outputs differ: " + line);
        }
        if (iou < LEAST_IOU) {
            throw new FlowCutException(ErrorType.DEVICE, "the masks differ: " + line);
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
        String busy = Double.isNaN(result.busy()) ? "" : ", " + Math.round(100 * result.busy()) + "% busy";
        return String.format(
                Locale.ROOT, "%s: %.2f frames/s, %d MiB%s", result.device(), result.framesPerSecond(), mebibytes, busy);
    }
}
