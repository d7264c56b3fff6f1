package io.flowcut.activities.segment.sam;

import io.flowcut.activities.base.step.Daemons;
import io.flowcut.activities.base.step.Failures;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** Does two independent things at once, so that SAM has a second question while the answer to the first is worked on. */
final class Concurrently {
    private static final Executor OWN_THREAD =
            work -> Daemons.named("sam-beside").newThread(work).start();

    private Concurrently() {}

    /** What a function makes of each item, in their order. Returns when both threads have ended, also where one fails: they use what the caller closes next. */
    static <T, R> List<R> map(List<T> items, Function<T, R> function) {
        if (items.size() <= 1) {
            return items.stream().map(function).toList();
        }
        Map<Integer, R> results = new ConcurrentSkipListMap<>();
        AtomicInteger next = new AtomicInteger();
        Runnable work = () -> {
            for (int i = next.getAndIncrement(); i < items.size(); i = next.getAndIncrement()) {
                results.put(i, function.apply(items.get(i)));
            }
        };
        CompletableFuture<Void> beside = CompletableFuture.runAsync(work, OWN_THREAD);
        try {
            work.run();
        } finally {
            // Its failure is thrown below, unless this thread has its own.
            beside.exceptionally(failure -> null).join();
        }
        try {
            beside.join();
        } catch (CompletionException e) {
            throw Failures.causeOf(e);
        }
        return List.copyOf(results.values());
    }
}
