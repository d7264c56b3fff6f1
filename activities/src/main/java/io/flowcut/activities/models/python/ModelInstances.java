package io.flowcut.activities.models.python;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.management.OperatingSystemMXBean;
import io.flowcut.activities.base.step.StepStoppedException;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The copies of one model in Python. With a small model, one process spends more time in Python than the GPU does computing. So further processes are
 * started while batches wait, as far as the cores and both memories allow. Thread-safe.
 */
final class ModelInstances implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ModelInstances.class);

    /** The processes take turns on the GPU, so more than these only wait for it. */
    private static final int MOST = 3;

    /** A process needs one core itself, and the others decode its frames. */
    private static final int CORES_EACH = 4;

    /** What CUDA takes on the GPU for each process, beside the memory that PyTorch counts. */
    private static final long CUDA_CONTEXT = 1L << 30;

    /** One batch is computed, and one is sent ahead. Any further one waits. */
    private static final int BATCHES_IN_WORK = 2;

    /** @param memory in bytes; the limit of the container, if there is one */
    record Machine(int cores, long memory) {
        static final Machine CURRENT = new Machine(
                Runtime.getRuntime().availableProcessors(),
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize());
    }

    private final Supplier<ModelInstance> create;
    private final Machine machine;
    private final ModelInstance first;

    /** Those that take batches, with the number that each has. */
    private final Map<ModelInstance, Integer> batches = new LinkedHashMap<>();

    private final List<ModelInstance> created = new ArrayList<>();
    private boolean mayGrow = true;
    private boolean growing;
    private long lastAnswer;

    /** For how long batches have waited since the last process was added, in nanoseconds. */
    private long waited;

    ModelInstances(Supplier<ModelInstance> create, Machine machine) {
        this.create = create;
        this.machine = machine;
        first = create.get();
        created.add(first);
        batches.put(first, 0);
    }

    ModelInstance first() {
        return first;
    }

    /**
     * Asks the process that has the fewest batches.
     *
     * @param sample an image on which a further process is tried
     */
    JsonNode run(RgbImage sample, Function<ModelInstance, JsonNode> question) {
        ModelInstance instance = take();
        try {
            JsonNode answer = question.apply(instance);
            growIfWorthIt(answer.path("memory"), sample);
            return answer;
        } catch (FlowCutException e) {
            if (e.type() == ErrorType.OUT_OF_MEMORY || e.type() == ErrorType.MODEL_CRASHED) {
                stopGrowing();
                keepOne();
            }
            throw e;
        } finally {
            giveBack(instance);
        }
    }

    private synchronized ModelInstance take() {
        ModelInstance instance = Collections.min(batches.entrySet(), Map.Entry.comparingByValue())
                .getKey();
        if (batches.merge(instance, 1, Integer::sum) == BATCHES_IN_WORK + 1) {
            lastAnswer = System.nanoTime();
        }
        return instance;
    }

    private synchronized void giveBack(ModelInstance instance) {
        batches.computeIfPresent(instance, (_, count) -> count - 1);
    }

    /** A process is added once batches have waited for as long as it takes to load, so a short job never pays for one. */
    private synchronized void growIfWorthIt(JsonNode memory, RgbImage image) {
        long now = System.nanoTime();
        if (!growing && Collections.min(batches.values()) > BATCHES_IN_WORK) {
            waited += now - lastAnswer;
        }
        lastAnswer = now;
        if (mayGrow && !growing && waited > first.loading().toNanos() && hasRoom(memory)) {
            growing = true;
            waited = 0;
            ModelInstance further = create.get();
            created.add(further);
            // The caller's array is used again when this call returns.
            RgbImage copy =
                    new RgbImage(image.width(), image.height(), image.pixels().clone());
            Thread.ofPlatform().name("python loading").daemon().start(() -> add(further, copy));
        }
    }

    /** The processes get at most a third of the host's memory, and a new one leaves as much of the GPU's free as it takes. */
    private boolean hasRoom(JsonNode memory) {
        int count = batches.size() + 1;
        return memory.isObject()
                && count <= Math.min(MOST, machine.cores() / CORES_EACH)
                && count * memory.path("host").asLong() <= machine.memory() / 3
                && 2 * (memory.path("gpu").asLong() + CUDA_CONTEXT)
                        <= memory.path("freeOnGpu").asLong();
    }

    private void add(ModelInstance further, RgbImage image) {
        try {
            further.run(List.of(image), "in a further process");
            if (admit(further)) {
                return;
            }
        } catch (FlowCutException | StepStoppedException e) {
            log.info("the model gets no further process: {}", e.getMessage());
            stopGrowing();
        }
        further.close();
    }

    /** False if {@link #keepOne} was called while it loaded. */
    private synchronized boolean admit(ModelInstance further) {
        if (growing) {
            batches.put(further, 0);
            growing = false;
            return true;
        }
        return false;
    }

    private synchronized void stopGrowing() {
        mayGrow = false;
    }

    /** Ends all processes but the first, after their present batches. */
    void keepOne() {
        List<ModelInstance> others;
        synchronized (this) {
            growing = false;
            batches.keySet().retainAll(List.of(first));
            others = List.copyOf(created.subList(1, created.size()));
        }
        others.forEach(instance -> instance.whileUnloaded(() -> instance));
    }

    @Override
    public void close() {
        List<ModelInstance> all;
        synchronized (this) {
            mayGrow = false;
            all = List.copyOf(created);
        }
        all.forEach(ModelInstance::close);
    }
}
