package io.flowcut.worker.service;

import com.google.common.util.concurrent.Uninterruptibles;
import io.flowcut.activities.base.step.ActivityBoundary;
import io.flowcut.activities.models.runtime.DeviceWatch;
import io.flowcut.worker.observability.AroundActivities;
import io.temporal.activity.ActivityExecutionContext;
import io.temporal.common.interceptors.ActivityInboundCallsInterceptor.ActivityOutput;
import io.temporal.failure.ApplicationFailure;
import java.time.Duration;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Gives the steps of a process whose device has failed to other workers, as if it had been preempted. */
final class DeviceGuard extends AroundActivities {
    /** The owner of the workers stops them within this time. A step that was handed back sooner might come here again, through a poll that is still open. */
    private static final Duration POLLS_END = Duration.ofSeconds(2);

    private final Predicate<String> ours;
    private final Runnable takeNoMoreWork;

    /** @param ours whether a task queue is FlowCut's, and not an application's own */
    DeviceGuard(Predicate<String> ours, Runnable takeNoMoreWork) {
        this.ours = ours;
        this.takeNoMoreWork = takeNoMoreWork;
    }

    @Override
    protected ActivityOutput around(
            ActivityExecutionContext context, Object[] arguments, Supplier<ActivityOutput> activity) {
        if (!ours.test(context.getInfo().getActivityTaskQueue())) {
            return activity.get();
        }
        handBackIfFailed();
        try {
            return activity.get();
        } catch (ApplicationFailure e) {
            DeviceWatch.PROCESS.testAfter(e);
            handBackIfFailed();
            throw e;
        }
    }

    private void handBackIfFailed() {
        if (DeviceWatch.PROCESS.failure().isPresent()) {
            takeNoMoreWork.run();
            Uninterruptibles.sleepUninterruptibly(POLLS_END);
            throw ActivityBoundary.workerStopping();
        }
    }
}
