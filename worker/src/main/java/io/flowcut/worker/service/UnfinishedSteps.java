package io.flowcut.worker.service;

import com.google.protobuf.ByteString;
import io.flowcut.activities.base.step.ActivityBoundary;
import io.flowcut.worker.observability.AroundActivities;
import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.temporal.activity.ActivityExecutionContext;
import io.temporal.activity.ActivityInfo;
import io.temporal.api.workflowservice.v1.RespondActivityTaskFailedRequest;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowClientOptions;
import io.temporal.common.interceptors.ActivityInboundCallsInterceptor.ActivityOutput;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands the running steps of a worker that stops back to the service, which would otherwise notice only after their heartbeat
 * timeout. The steps are not asked, because one that is inside a network cannot be interrupted. Thread-safe.
 */
final class UnfinishedSteps extends AroundActivities {
    private static final Duration ANSWER = Duration.ofSeconds(4);
    private static final Logger log = LoggerFactory.getLogger(UnfinishedSteps.class);

    private final WorkflowClient client;
    private final DeviceGuard guard;
    private final Set<ActivityExecutionContext> running = new HashSet<>();
    private boolean leaving;

    UnfinishedSteps(WorkflowClient client, DeviceGuard guard) {
        this.guard = guard;
        this.client = client;
    }

    /**
     * Hands back the steps that run, and refuses those that still arrive.
     *
     * @return whether the service was told of all of them
     */
    boolean handBack() {
        Deadline deadline = Deadline.after(ANSWER.toMillis(), TimeUnit.MILLISECONDS);
        boolean told = true;
        for (ActivityExecutionContext step : leave()) {
            told &= handBack(step.getInfo(), deadline);
        }
        return told;
    }

    private boolean handBack(ActivityInfo step, Deadline deadline) {
        WorkflowClientOptions options = client.getOptions();
        var failed = RespondActivityTaskFailedRequest.newBuilder()
                .setNamespace(options.getNamespace())
                .setIdentity(options.getIdentity())
                .setTaskToken(ByteString.copyFrom(step.getTaskToken()))
                .setFailure(options.getDataConverter().exceptionToFailure(guard.giveUp(step)));
        try {
            var service = client.getWorkflowServiceStubs().blockingStub();
            service.withDeadline(deadline).respondActivityTaskFailed(failed.build());
            log.info("handed back {} of {}", step.getActivityType(), step.getWorkflowId());
            return true;
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() == Status.Code.NOT_FOUND) {
                // The service has given this attempt up already.
                return true;
            }
            log.warn("cannot hand back {} of {}: {}", step.getActivityType(), step.getWorkflowId(), e.getMessage());
            return false;
        }
    }

    private synchronized List<ActivityExecutionContext> leave() {
        leaving = true;
        List<ActivityExecutionContext> steps = List.copyOf(running);
        running.clear();
        return steps;
    }

    private synchronized void begin(ActivityExecutionContext step) {
        if (leaving) {
            throw ActivityBoundary.workerStopping();
        }
        running.add(step);
    }

    /** Whether the step was handed back meanwhile; the SDK then reports nothing of it. */
    private synchronized boolean end(ActivityExecutionContext step) {
        boolean handedBack = !running.remove(step);
        if (handedBack) {
            step.doNotCompleteOnReturn();
        }
        return handedBack;
    }

    @Override
    protected ActivityOutput around(
            ActivityExecutionContext context, Object[] arguments, Supplier<ActivityOutput> activity) {
        begin(context);
        try {
            ActivityOutput output = activity.get();
            end(context);
            return output;
        } catch (RuntimeException | Error e) {
            if (!end(context)) {
                throw e;
            }
            log.debug("{} has ended after it was handed back", context.getInfo().getActivityType());
            return new ActivityOutput(null);
        }
    }
}
