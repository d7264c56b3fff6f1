package io.flowcut.worker.service;

import io.temporal.api.history.v1.HistoryEvent;
import io.temporal.testserver.TestServer;
import java.time.Instant;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Lock;
import org.apache.commons.lang3.reflect.FieldUtils;

/**
 * Lets Temporal's in-process server forget. It keeps every event of every workflow, which for a day of video is gigabytes. A real service
 * has a retention period; this one has no call to delete anything, so its fields are reached by reflection. A test fails when another
 * version of it has other fields.
 */
final class HistoryRetention {
    private final Object store;

    /** @throws IllegalStateException when the server is of a version that this does not know */
    HistoryRetention(TestServer.InProcessTestServer server) {
        Object service = field(field(server, "testServicesStarter"), "workflowService");
        store = field(service, "store");
        Object timer = field(service, "selfAdvancingTimer");
        Lock lock = field(timer, "lock");
        lock.lock();
        try {
            FieldUtils.writeDeclaredField(timer, "lockEvents", new DiscardingLog(), /* forceAccess= */ true);
        } catch (IllegalAccessException | IllegalArgumentException e) {
            throw new IllegalStateException(
                    "this version of Temporal's in-process server has another log of its clock", e);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Stands in for the server's log of who stopped its clock, which grows with every task. It must not be emptied instead: a caller that does not find
     * its entry again throws while it holds the lock of a workflow, and the job hangs.
     */
    @SuppressWarnings("JdkObsolete") // The type of the field.
    private static final class DiscardingLog extends LinkedList<Object> {
        @Override
        public boolean add(Object event) {
            return true;
        }

        @Override
        public boolean remove(Object event) {
            return true;
        }
    }

    /**
     * Drops the events of the runs of child workflows that have continued as new, but for the first and the last. Nobody reads these again:
     * parents are told the result, and queries go to the latest run.
     *
     * @param before runs that ended later stay, for a query may still be at work in them
     * @return the number of events that were dropped
     */
    int trim(Instant before) {
        Lock lock = field(store, "lock");
        lock.lock();
        try {
            Map<?, ?> histories = field(store, "histories");
            return histories.values().stream()
                    .mapToInt(run -> trim(field(run, "history"), before))
                    .sum();
        } finally {
            lock.unlock();
        }
    }

    private static int trim(List<HistoryEvent> events, Instant before) {
        int between = events.size() - 2;
        if (between <= 0) {
            return 0;
        }
        HistoryEvent last = events.getLast();
        if (!events.get(0).getWorkflowExecutionStartedEventAttributes().hasParentWorkflowExecution()
                || !last.hasWorkflowExecutionContinuedAsNewEventAttributes()
                || last.getEventTime().getSeconds() >= before.getEpochSecond()) {
            return 0;
        }
        events.subList(1, 1 + between).clear();
        return between;
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // reflection has no types
    private static <T> T field(Object owner, String name) {
        try {
            return (T) FieldUtils.readDeclaredField(owner, name, /* forceAccess= */ true);
        } catch (IllegalAccessException | IllegalArgumentException e) {
            throw new IllegalStateException("this version of Temporal's in-process server has no field " + name, e);
        }
    }
}
