package io.flowcut.activities.models.runtime;

import io.flowcut.workflows.error.FlowCutException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the device of each engine, as a setting asks. An engine gets a GPU only if it can use it: {@code auto} otherwise
 * warns once and takes the CPU, and {@code gpu} fails. Thread-safe.
 */
public final class Devices {
    private static final Logger log = LoggerFactory.getLogger(Devices.class);
    /** Of the process, since one command may make several runtimes. */
    private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

    /** Of the process too. An engine that had a GPU once keeps it, so that a later fault does not move its work to the CPU. */
    private static final Map<String, Optional<String>> OBSTACLES = new ConcurrentHashMap<>();

    private final String key;
    private final String setting;
    private final Supplier<Cuda> cuda;
    private final Function<String, Optional<String>> engineObstacles;

    /**
     * @param key key of the setting, for messages
     * @param setting auto, cpu, gpu or gpu:N
     * @throws FlowCutException of type Config when it asks for a GPU that no engine can use
     */
    public Devices(String key, String setting, Engines engines) {
        this(
                key,
                setting,
                Cuda::ofThisMachine,
                name -> OBSTACLES.computeIfAbsent(
                        name + " " + gpu(setting), any -> engines.cudaObstacle(name, gpu(setting))));
    }

    /** @param engineObstacles by the name of an engine, why it cannot use CUDA */
    Devices(String key, String setting, Supplier<Cuda> cuda, Function<String, Optional<String>> engineObstacles) {
        this.key = key;
        this.setting = setting;
        this.cuda = cuda;
        this.engineObstacles = engineObstacles;
        if (!setting.matches("auto|cpu|gpu(:[0-9]{1,2})?")) {
            throw FlowCutException.config(key + ": " + setting + " is not allowed; allowed: auto, cpu, gpu or gpu:N");
        }
        if (setting.startsWith("gpu")) {
            requireGpu();
        }
    }

    private void requireGpu() {
        Cuda found = cuda.get();
        if (found.obstacle().isPresent()) {
            throw unavailable(found.obstacle().get());
        }
        if (gpu(setting).gpu() >= found.gpus()) {
            throw unavailable("this machine shows " + found.describe() + "; allowed here: auto, cpu");
        }
        if (Engines.ALL.stream().map(engineObstacles).allMatch(Optional::isPresent)) {
            Stream<String> obstacles = Engines.ALL.stream().map(engineObstacles).flatMap(Optional::stream);
            throw unavailable(obstacles.collect(Collectors.joining(". ")));
        }
    }

    /** Why an engine cannot use this machine's GPU, and what to install; empty when it can, or when there is none. */
    public Optional<String> obstacle(String engine) {
        Cuda found = cuda.get();
        return found.gpus() == 0 ? found.obstacle() : engineObstacles.apply(engine);
    }

    /** How this machine's GPU fails, if it is broken and does not merely lack a library. Empty where the CPU is asked for. */
    public Optional<String> fault() {
        return setting.equals("cpu")
                ? Optional.empty()
                : Engines.ALL.stream()
                        .map(this::obstacle)
                        .flatMap(Optional::stream)
                        .filter(EngineFailures::isOfDevice)
                        .findFirst();
    }

    /** @throws FlowCutException of type Config when it cannot use the GPU that is asked for */
    public ComputeDevice of(String engine) {
        if (setting.equals("cpu")) {
            return ComputeDevice.CPU;
        }
        Optional<String> obstacle = obstacle(engine);
        if (obstacle.isEmpty()) {
            return cuda.get().gpus() == 0 ? ComputeDevice.CPU : gpu(setting);
        }
        if (!setting.equals("auto")) {
            throw unavailable(obstacle.get());
        }
        if (WARNED.add(obstacle.get())) {
            log.warn("using the CPU although there is a GPU: {} ({}=cpu silences this)", obstacle.get(), key);
        }
        return ComputeDevice.CPU;
    }

    private static ComputeDevice gpu(String setting) {
        return new ComputeDevice(setting.startsWith("gpu:") ? Integer.parseInt(setting.substring("gpu:".length())) : 0);
    }

    private FlowCutException unavailable(String why) {
        return FlowCutException.config(key + ": " + setting + " is not available: " + why);
    }
}
