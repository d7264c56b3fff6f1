package io.flowcut.worker.service;

import io.flowcut.worker.observability.AroundActivities;
import io.temporal.activity.ActivityExecutionContext;
import io.temporal.common.interceptors.ActivityInboundCallsInterceptor.ActivityOutput;
import io.temporal.failure.ApplicationFailure;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Notices that an activity has met a full disk. The failure itself stays one that is retried, because another host may have room; what
 * this process does about it is up to the listener.
 */
final class FullDisk extends AroundActivities {
    /** Our own words, and those of the operating system where a library passes them on. */
    private static final Pattern FULL = Pattern.compile("(?i)no space left|disk quota exceeded");

    private final Consumer<String> listener;

    /** @param listener is told the message, on the activity's thread */
    FullDisk(Consumer<String> listener) {
        this.listener = listener;
    }

    @Override
    protected ActivityOutput around(
            ActivityExecutionContext context, Object[] arguments, Supplier<ActivityOutput> activity) {
        try {
            return activity.get();
        } catch (ApplicationFailure e) {
            String message = String.valueOf(e.getOriginalMessage());
            if (!e.isNonRetryable() && FULL.matcher(message).find()) {
                listener.accept(message);
            }
            throw e;
        }
    }
}
