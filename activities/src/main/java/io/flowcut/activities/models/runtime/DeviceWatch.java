package io.flowcut.activities.models.runtime;

import ai.djl.engine.EngineException;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.commons.lang3.exception.ExceptionUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows whether a device has failed for good. After a sticky CUDA error, every further call in the process fails, and a call that hangs cannot be
 * interrupted. Only a new process fixes either, so there is one watch for the process. Thread-safe.
 */
public final class DeviceWatch {
    public static final DeviceWatch PROCESS = new DeviceWatch();

    private static final Logger log = LoggerFactory.getLogger(DeviceWatch.class);

    /** By engine and device. */
    private final Map<String, Placement> used = new ConcurrentHashMap<>();

    private final Set<Call> running = ConcurrentHashMap.newKeySet();
    private final AtomicReference<@Nullable String> failure = new AtomicReference<>();

    private volatile boolean hangs;

    /** Its seconds are counted, since a clock would also count the time in which the process was suspended. */
    private record Call(String what, Thread thread, AtomicInteger seconds) {}

    private DeviceWatch() {
        var _ = Executors.newSingleThreadScheduledExecutor(new ThreadFactoryBuilder()
                        .setNameFormat("device watch")
                        .setDaemon(true)
                        .build())
                .scheduleWithFixedDelay(this::countSecond, 1, 1, TimeUnit.SECONDS);
    }

    /** How long a call may take. Its step goes to another worker after as long a silence. */
    private static int patienceSeconds() {
        return (int) TimeUnit.MINUTES.toSeconds(10);
    }

    /** Why this process can no longer compute; empty while it can. */
    public Optional<String> failure() {
        return Optional.ofNullable(failure.get());
    }

    /** Whether the device has failed by a call that does not return. */
    public boolean hangs() {
        return hangs;
    }

    /** Notes that the process computes there from now on. */
    public void uses(Placement placement) {
        used.putIfAbsent(placement.engineName() + " " + placement.device(), placement);
    }

    /** Runs a call to an engine. The device has failed if it does not return. */
    public <T> T during(String what, Supplier<T> work) {
        Call call = new Call(what, Thread.currentThread(), new AtomicInteger());
        running.add(call);
        try {
            return work.get();
        } finally {
            running.remove(call);
        }
    }

    private void countSecond() {
        for (Call call : running) {
            // A thread inside an engine is runnable to Java. One that waits for its data is not, and the device is not
            // to blame for that.
            if (call.thread().getState() == Thread.State.RUNNABLE
                    && call.seconds().incrementAndGet() > patienceSeconds()) {
                hangs = true;
                fail(call.what() + " has not returned for " + patienceSeconds() + " s");
            }
        }
    }

    /** Tests the devices again if an engine has caused a step's failure. Its words alone do not tell whether the error will pass. */
    public void testAfter(Throwable thrown) {
        boolean ofEngine =
                ExceptionUtils.indexOfType(thrown, EngineException.class) >= 0 || EngineFailures.isOfDevice(thrown);
        if (ofEngine && failure().isEmpty()) {
            used.values()
                    .forEach(placement ->
                            during("a test kernel", () -> test(placement)).ifPresent(this::fail));
        }
    }

    private static Optional<String> test(Placement placement) {
        try {
            TestKernel.run(placement.engines(), placement.engineName(), placement.device());
        } catch (FlowCutException e) {
            if (e.type() == ErrorType.DEVICE) {
                return Optional.of(String.valueOf(e.getMessage()));
            }
            // A full GPU or a full disk may pass.
            log.warn("the device cannot be tested now: {}", e.getMessage());
        }
        return Optional.empty();
    }

    private void fail(String why) {
        String message = "the device has failed: " + why;
        if (failure.compareAndSet(null, message)) {
            log.error("{}; this process takes no more work", message);
        }
    }
}
