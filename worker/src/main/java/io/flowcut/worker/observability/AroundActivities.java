package io.flowcut.worker.observability;

import io.temporal.activity.ActivityExecutionContext;
import io.temporal.common.interceptors.ActivityInboundCallsInterceptor;
import io.temporal.common.interceptors.ActivityInboundCallsInterceptor.ActivityOutput;
import io.temporal.common.interceptors.ActivityInboundCallsInterceptorBase;
import io.temporal.common.interceptors.WorkerInterceptorBase;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An interceptor that does something before and after each activity of a worker. */
public abstract class AroundActivities extends WorkerInterceptorBase {
    /** Called on the thread of an activity, which it has to run. */
    protected abstract ActivityOutput around(
            ActivityExecutionContext context, Object[] arguments, Supplier<ActivityOutput> activity);

    @Override
    public final ActivityInboundCallsInterceptor interceptActivity(ActivityInboundCallsInterceptor next) {
        return new ActivityInboundCallsInterceptorBase(next) {
            private @Nullable ActivityExecutionContext context;

            @Override
            public void init(ActivityExecutionContext given) {
                context = given;
                super.init(given);
            }

            @Override
            public ActivityOutput execute(ActivityInput input) {
                return around(Objects.requireNonNull(context), input.getArguments(), () -> next.execute(input));
            }
        };
    }
}
