package io.flowcut.activities.base.step;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.workflows.video.StepStats;
import io.temporal.activity.ActivityExecutionContext;
import io.temporal.api.common.v1.Payloads;
import io.temporal.client.ActivityCanceledException;
import io.temporal.client.ActivityNotExistsException;
import io.temporal.client.ActivityWorkerShutdownException;
import io.temporal.common.converter.DataConverter;
import io.temporal.common.converter.DefaultDataConverter;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ActivityHeartbeatTest {
    /** A context whose heartbeat fails. */
    private static ActivityHeartbeat heartbeat(RuntimeException failure) {
        return new ActivityHeartbeat((ActivityExecutionContext) Proxy.newProxyInstance(
                ActivityHeartbeatTest.class.getClassLoader(),
                new Class<?>[] {ActivityExecutionContext.class},
                (proxy, method, arguments) -> {
                    if (method.getName().equals("getHeartbeatDetails")) {
                        return Optional.of(8);
                    }
                    throw failure;
                }));
    }

    @Test
    void statisticsWithWhatAStepIsDoingReadAsEither() {
        StepStats stats = new StepStats("outline", 3, 0, 1.5);
        Work work = new Work("calls of the network", 7, 0);
        DataConverter converter = DefaultDataConverter.STANDARD_INSTANCE;

        Optional<Payloads> sent = converter.toPayloads(new ActivityHeartbeat.Both(stats, work, true));

        assertThat(converter.fromPayloads(0, sent, Map.class, Map.class).get("stored"))
                .isEqualTo(true);

        assertThat(converter.fromPayloads(0, sent, StepStats.class, StepStats.class))
                .isEqualTo(stats);
        assertThat(converter.fromPayloads(0, sent, Work.class, Work.class)).isEqualTo(work);
    }

    @Test
    void tellsCancellationFromEverythingElseThatEndsAnAttempt() {
        assertStops(new ActivityCanceledException(), StepStoppedException.Reason.CANCELLED);
        assertStops(new ActivityWorkerShutdownException(), StepStoppedException.Reason.DRAINING);
        assertStops(
                new ActivityNotExistsException(new IllegalStateException()), StepStoppedException.Reason.INTERRUPTED);
    }

    @Test
    void aStepThatIgnoresCancellationStillYieldsToAnotherAttempt() {
        try (ActivityHeartbeat cancelled = heartbeat(new ActivityCanceledException());
                ActivityHeartbeat replaced = heartbeat(new ActivityNotExistsException(new IllegalStateException()))) {
            cancelled.ignoreCancellation();
            replaced.ignoreCancellation();
            assertThatCode(() -> cancelled.finished(4)).doesNotThrowAnyException();
            assertThatThrownBy(() -> replaced.finished(4)).isInstanceOf(StepStoppedException.class);
        }
    }

    @Test
    void repeatsTheLastReportWhileTheStepIsBusy() throws InterruptedException {
        BlockingQueue<Object> sent = new LinkedBlockingQueue<>();
        ActivityExecutionContext context = (ActivityExecutionContext) Proxy.newProxyInstance(
                ActivityHeartbeatTest.class.getClassLoader(),
                new Class<?>[] {ActivityExecutionContext.class},
                (proxy, method, arguments) -> {
                    if (method.getName().equals("heartbeat")) {
                        sent.add(arguments[0]);
                        return null;
                    }
                    return Optional.empty();
                });
        try (ActivityHeartbeat heartbeat = new ActivityHeartbeat(context)) {
            heartbeat.finished(12);
            for (int i = 0; i < 3; i++) {
                assertThat(sent.poll(30, TimeUnit.SECONDS)).isEqualTo(12);
            }
        }
    }

    /** The service must not hear of an older report after a newer one, which the next attempt goes on from. */
    @Test
    @Timeout(120)
    void aReportDuringARepetitionComesAfterIt() throws InterruptedException {
        BlockingQueue<Object> sent = new LinkedBlockingQueue<>();
        CountDownLatch repeating = new CountDownLatch(1);
        CountDownLatch go = new CountDownLatch(1);
        ActivityExecutionContext context = (ActivityExecutionContext) Proxy.newProxyInstance(
                ActivityHeartbeatTest.class.getClassLoader(),
                new Class<?>[] {ActivityExecutionContext.class},
                (proxy, method, arguments) -> {
                    if (!method.getName().equals("heartbeat")) {
                        return Optional.of(4);
                    }
                    if (Thread.currentThread().getName().equals("heartbeats")) {
                        repeating.countDown();
                        go.await();
                    }
                    sent.add(arguments[0]);
                    return null;
                });
        try (ActivityHeartbeat heartbeat = new ActivityHeartbeat(context)) {
            repeating.await();
            Thread step = new Thread(() -> heartbeat.finished(8));
            step.start();
            while (step.getState() != Thread.State.BLOCKED && step.getState() != Thread.State.TERMINATED) {
                Thread.onSpinWait();
            }
            go.countDown();
            step.join();
            assertThat(sent.take()).isEqualTo(4);
            assertThat(sent.take()).isEqualTo(8);
        }
    }

    private static void assertStops(RuntimeException failure, StepStoppedException.Reason reason) {
        try (ActivityHeartbeat heartbeat = heartbeat(failure)) {
            assertThatThrownBy(() -> heartbeat.finished(4))
                    .isInstanceOf(StepStoppedException.class)
                    .hasCause(failure)
                    .extracting(e -> ((StepStoppedException) e).reason())
                    .isEqualTo(reason);
        }
    }
}
