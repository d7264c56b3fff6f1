package io.flowcut.workflows.error;

import io.temporal.common.RetryOptions;
import io.temporal.common.converter.DataConverterException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** How often activities are tried again. */
public final class RetryPolicy {
    /**
     * Attempts in a row that may end with an error and without progress: ten span two and a half minutes of waiting, so that a store may be away for a
     * minute or two. What an activity throws in a later attempt is final.
     */
    public static final int ATTEMPTS_WITH_ERRORS = 10;

    /** Attempts in a row that store nothing. It bounds how often a step that kills its process is tried. */
    public static final int ATTEMPTS_WITHOUT_PROGRESS = 50;

    /** Attempts in all. Temporal does not know of progress, so the activities keep to the two limits above themselves. */
    private static final int ATTEMPTS = 1000;

    /** Faults of the program itself, which the next attempt repeats. Temporal compares exact class names. */
    private static final List<Class<? extends RuntimeException>> PROGRAM_FAULTS = List.of(
            NullPointerException.class,
            IllegalArgumentException.class,
            ClassCastException.class,
            ArithmeticException.class,
            IndexOutOfBoundsException.class,
            ArrayIndexOutOfBoundsException.class,
            UnsupportedOperationException.class);

    /** Retries with growing pauses of all that {@link ErrorType} calls retryable. */
    public static final RetryOptions STANDARD = RetryOptions.newBuilder()
            .setInitialInterval(Duration.ofSeconds(1))
            .setBackoffCoefficient(2)
            .setMaximumInterval(Duration.ofSeconds(30))
            .setMaximumAttempts(ATTEMPTS)
            .setDoNotRetry(doNotRetry())
            .build();

    /** Type of the failure of a step that ends because its worker does. */
    public static final String WORKER_STOPPING = "WorkerStopping";

    /** What Temporal's server calls the failure of a step whose worker gives no sign of life. */
    private static final String HEARTBEAT_TIMEOUT = "TemporalTimeout:Heartbeat";

    /**
     * The retries of steps that are done on one host. When it is lost, the workflow begins the chunk on another one: no attempt
     * is used up.
     */
    public static final RetryOptions ON_HOST = STANDARD.toBuilder()
            .setDoNotRetry(doNotRetry(WORKER_STOPPING, HEARTBEAT_TIMEOUT))
            .build();

    private RetryPolicy() {}

    private static String[] doNotRetry(String... further) {
        List<String> types = new ArrayList<>(List.of(further));
        types.addAll(ErrorType.nonRetryableTypeNames());
        PROGRAM_FAULTS.forEach(fault -> types.add(fault.getName()));
        // The workflow itself offers a step again that a worker cannot read, so that this costs no attempt.
        types.add(DataConverterException.class.getName());
        return types.toArray(String[]::new);
    }
}
