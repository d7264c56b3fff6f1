package io.flowcut.worker.jobs.status;

import com.google.common.collect.Comparators;
import io.flowcut.worker.jobs.temporal.Executions;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowExecutionDescription;
import java.time.Duration;
import java.util.Optional;

/**
 * Asks a job for its status again and again. Temporal Cloud bills each query, so the pause grows with the queries that the last status took, and with the time for which
 * the job has been followed. A short job thus shows its progress every second, and a long one costs a few thousand actions a day.
 */
public final class StatusPoller {
    /** How long a command finally waits for each query. */
    static final Duration OF_A_COMMAND = Duration.ofSeconds(15);

    private static final Duration SHORTEST = Duration.ofSeconds(1);

    /** After a minute the pause is a second, and after ten minutes it is ten. */
    private static final int GROWTH = 60;

    private final WorkflowClient client;
    private final String id;
    private final double price;
    private final boolean billed;
    private final long begun = System.nanoTime();
    private long next = begun;
    private long nextDescription = begun;

    /** @param billed false for the embedded service, which is asked for everything each second */
    public StatusPoller(WorkflowClient client, String id, double price, boolean billed) {
        this.client = client;
        this.id = id;
        this.price = price;
        this.billed = billed;
    }

    /** A new status when one is due or the job has ended; else empty. It may be called as often as the caller likes. */
    public Optional<JobStatus> poll() {
        if (System.nanoTime() - nextDescription < 0) {
            return Optional.empty();
        }
        nextDescription = System.nanoTime() + SHORTEST.toNanos();
        // This call is not billed.
        WorkflowExecutionDescription run = new Executions(client).describe(id);
        if (run.getCloseTime() == null && System.nanoTime() - next < 0) {
            return Optional.empty();
        }
        StatusReader reader =
                new StatusReader(client, run, price, billed ? StatusReader.Detail.BRIEF : StatusReader.Detail.FULL);
        JobStatus status = reader.status();
        Duration followed = Duration.ofNanos(System.nanoTime() - begun);
        Duration pause = billed ? pause(reader.queries(), reader.isLarge(), followed, OF_A_COMMAND) : SHORTEST;
        next = System.nanoTime() + pause.toNanos();
        nextDescription = System.nanoTime() + SHORTEST.toNanos();
        return Optional.of(status);
    }

    /**
     * The time until a job is asked again.
     *
     * @param large whether it has so many videos in work that it will not end soon
     * @param ofAQuery how long each query is finally waited for
     */
    public static Duration pause(int queries, boolean large, Duration followed, Duration ofAQuery) {
        Duration longest = ofAQuery.multipliedBy(queries);
        return Comparators.max(SHORTEST, large ? longest : Comparators.min(longest, followed.dividedBy(GROWTH)));
    }
}
