package io.flowcut.activities.base.step;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.workflows.video.StepStats;
import io.temporal.activity.ActivityExecutionContext;
import io.temporal.activity.ActivityInfo;
import io.temporal.api.common.v1.Payloads;
import io.temporal.client.ActivityCanceledException;
import io.temporal.client.ActivityNotExistsException;
import io.temporal.client.ActivityWorkerShutdownException;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowClientOptions;
import io.temporal.common.converter.DataConverter;
import io.temporal.common.converter.DefaultDataConverter;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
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

        List<Object> details = new CopyOnWriteArrayList<>();
        try (ActivityHeartbeat heartbeat = new ActivityHeartbeat(attempt(1, Optional.empty(), details))) {
            heartbeat.stored();
            heartbeat.done(stats, work);
        }
        Optional<Payloads> sent = converter.toPayloads(details.getLast());

        assertThat(converter.fromPayloads(0, sent, Map.class, Map.class).get("stored"))
                .isEqualTo(true);

        assertThat(converter.fromPayloads(0, sent, StepStats.class, StepStats.class))
                .isEqualTo(stats);
        assertThat(converter.fromPayloads(0, sent, Work.class, Work.class)).isEqualTo(work);
    }

    /** @param earlier the last heartbeat of the attempts before */
    private static ActivityExecutionContext attempt(int number, Optional<Object> earlier, List<Object> sent) {
        ClassLoader loader = ActivityHeartbeatTest.class.getClassLoader();
        Object info =
                Proxy.newProxyInstance(loader, new Class<?>[] {ActivityInfo.class}, (proxy, method, none) -> number);
        Object client = Proxy.newProxyInstance(
                loader,
                new Class<?>[] {WorkflowClient.class},
                (proxy, method, none) -> WorkflowClientOptions.newBuilder().validateAndBuildWithDefaults());
        return (ActivityExecutionContext) Proxy.newProxyInstance(
                loader,
                new Class<?>[] {ActivityExecutionContext.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "getInfo" -> info;
                    case "getWorkflowClient" -> client;
                    case "getHeartbeatDetails" -> earlier;
                    default -> sent.add(arguments[0]);
                });
    }

    @Test
    void onlyTheAttemptsSinceTheLastStoredPartCount() {
        DataConverter converter = DefaultDataConverter.STANDARD_INSTANCE;
        Optional<Object> last = Optional.empty();
        List<Integer> counted = new ArrayList<>();
        for (int number = 1; number <= 6; number++) {
            List<Object> sent = new CopyOnWriteArrayList<>();
            try (ActivityHeartbeat heartbeat = new ActivityHeartbeat(attempt(number, last, sent))) {
                counted.add(heartbeat.attemptSinceProgress());
                if (number == 3) {
                    heartbeat.stored();
                }
                heartbeat.finished(7);
            }
            Optional<Payloads> heard = converter.toPayloads(sent.getLast());
            last = Optional.of(converter.fromPayloads(0, heard, Object.class, Object.class));
        }

        assertThat(counted).containsExactly(1, 2, 3, 1, 2, 3);
        assertThat(last).contains(Map.of("frames", 7, "stored", false, "storedIn", 3));
    }

    @Test
    void refusalsCostNoAttemptAndKeepTheCursor() {
        DataConverter converter = DefaultDataConverter.STANDARD_INSTANCE;
        Optional<Object> last = Optional.empty();
        List<String> seen = new ArrayList<>();
        for (int number = 1; number <= 90; number++) {
            List<Object> sent = new CopyOnWriteArrayList<>();
            if (number % 30 != 0) {
                ActivityHeartbeat.countRefusal(attempt(number, last, sent));
            } else {
                try (ActivityHeartbeat heartbeat = new ActivityHeartbeat(attempt(number, last, sent))) {
                    seen.add(heartbeat.attempt() + " " + heartbeat.attemptSinceProgress() + " "
                            + heartbeat.cursor().orElse("none"));
                    if (number == 60) {
                        heartbeat.storedUpTo("page 7");
                    }
                    heartbeat.finished(7);
                }
            }
            Optional<Payloads> heard = converter.toPayloads(sent.getLast());
            last = Optional.of(converter.fromPayloads(0, heard, Object.class, Object.class));
        }

        assertThat(seen).containsExactly("1 1 none", "2 2 none", "3 1 page 7");
    }

    @Test
    void aCursorReachesLaterAttemptsAlsoThroughOneThatStoresNothing() {
        DataConverter converter = DefaultDataConverter.STANDARD_INSTANCE;
        Optional<Object> last = Optional.empty();
        List<String> found = new ArrayList<>();
        for (int number = 1; number <= 3; number++) {
            List<Object> sent = new CopyOnWriteArrayList<>();
            try (ActivityHeartbeat heartbeat = new ActivityHeartbeat(attempt(number, last, sent))) {
                found.add(heartbeat.cursor().orElse("none"));
                if (number == 1) {
                    heartbeat.storedUpTo("page 7");
                }
                heartbeat.counting("files moved", 9).finished(3);
            }
            Optional<Payloads> heard = converter.toPayloads(sent.getLast());
            assertThat(converter.fromPayloads(0, heard, Work.class, Work.class))
                    .isEqualTo(new Work("files moved", 3, 9));
            last = Optional.of(converter.fromPayloads(0, heard, Object.class, Object.class));
        }

        assertThat(found).containsExactly("none", "page 7", "page 7");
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
