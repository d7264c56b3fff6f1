package io.flowcut.worker.service;

import io.flowcut.workflows.TaskQueues;
import io.temporal.activity.ActivityExecutionContext;
import io.temporal.client.ActivityWorkerShutdownException;
import io.temporal.common.interceptors.ActivityExecutionContextBase;
import io.temporal.common.interceptors.ActivityInboundCallsInterceptor;
import io.temporal.common.interceptors.ActivityInboundCallsInterceptorBase;
import io.temporal.common.interceptors.WorkerInterceptorBase;

/**
 * Tells a training at once that its worker stops, so that it stores its checkpoint while chunks are being finished. The SDK would tell it only when
 * the whole factory shuts down, which has to wait for these chunks.
 */
final class TrainingNotice extends WorkerInterceptorBase {
    private volatile boolean given;

    void give() {
        given = true;
    }

    @Override
    public ActivityInboundCallsInterceptor interceptActivity(ActivityInboundCallsInterceptor next) {
        return new ActivityInboundCallsInterceptorBase(next) {
            @Override
            public void init(ActivityExecutionContext context) {
                boolean trains = context.getInfo().getActivityTaskQueue().equals(TaskQueues.TRAINING);
                super.init(trains ? new Notified(context) : context);
            }
        };
    }

    private final class Notified extends ActivityExecutionContextBase {
        Notified(ActivityExecutionContext next) {
            super(next);
        }

        @Override
        public <V> void heartbeat(V details) {
            super.heartbeat(details);
            if (given) {
                throw new ActivityWorkerShutdownException(getInfo());
            }
        }
    }
}
