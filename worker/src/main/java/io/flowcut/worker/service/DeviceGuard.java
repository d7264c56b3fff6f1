package io.flowcut.worker.service;

import com.google.common.base.Suppliers;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.flowcut.activities.base.step.ActivityBoundary;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.models.runtime.DeviceWatch;
import io.flowcut.worker.observability.AroundActivities;
import io.temporal.activity.ActivityExecutionContext;
import io.temporal.activity.ActivityInfo;
import io.temporal.common.interceptors.ActivityInboundCallsInterceptor.ActivityOutput;
import io.temporal.failure.ApplicationFailure;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Gives the steps of a process whose device has failed to other workers, as if it had been preempted, unless a step breaks one device after another. */
final class DeviceGuard extends AroundActivities {
    /** The owner of the workers stops them within this time. A step that was handed back sooner might come here again, through a poll that is still open. */
    private static final Duration POLLS_END = Duration.ofSeconds(2);

    private final Predicate<String> ours;
    private final Runnable takeNoMoreWork;

    /** By their task tokens. */
    private final Map<ByteString, RunningStep> running = new ConcurrentHashMap<>();

    private volatile @Nullable BrokenDevices broken;

    /**
     * @param failedFirst whether it failed while the device was still thought sound
     * @param blamed counts the device against it, once
     */
    private record RunningStep(AtomicBoolean failedFirst, Supplier<ApplicationFailure> blamed) {}

    /** @param ours whether a task queue is FlowCut's, and not an application's own */
    DeviceGuard(Predicate<String> ours, Runnable takeNoMoreWork) {
        this.ours = ours;
        this.takeNoMoreWork = takeNoMoreWork;
    }

    /** To be called before the first step. */
    void countIn(ArtifactStore store) {
        broken = new BrokenDevices(store);
    }

    @Override
    protected ActivityOutput around(
            ActivityExecutionContext context, Object[] arguments, Supplier<ActivityOutput> activity) {
        if (!ours.test(context.getInfo().getActivityTaskQueue())) {
            return activity.get();
        }
        ActivityInfo info = context.getInfo();
        handBackIfFailed(info);
        DeviceWatch device = DeviceWatch.PROCESS;
        RunningStep step = new RunningStep(
                new AtomicBoolean(),
                Suppliers.memoize(() -> Objects.requireNonNull(broken)
                        .blame(info, arguments, device.hangs(), device.failure().orElseThrow())));
        running.put(token(info), step);
        try {
            return activity.get();
        } catch (ApplicationFailure e) {
            step.failedFirst().set(device.failure().isEmpty());
            device.testAfter(e);
            handBackIfFailed(info);
            throw e;
        } finally {
            running.remove(token(info));
        }
    }

    /** The failure by which this worker gives a step up. Which step has made a device hang is not known, so that counts against all that run. */
    ApplicationFailure giveUp(ActivityInfo info) {
        DeviceWatch device = DeviceWatch.PROCESS;
        RunningStep step = running.get(token(info));
        return step != null
                        && device.failure().isPresent()
                        && (step.failedFirst().get() || device.hangs())
                ? step.blamed().get()
                : ActivityBoundary.workerStopping();
    }

    private static ByteString token(ActivityInfo info) {
        return ByteString.copyFrom(info.getTaskToken());
    }

    private void handBackIfFailed(ActivityInfo info) {
        if (DeviceWatch.PROCESS.failure().isPresent()) {
            takeNoMoreWork.run();
            ApplicationFailure failure = giveUp(info);
            Uninterruptibles.sleepUninterruptibly(POLLS_END);
            throw failure;
        }
    }
}
