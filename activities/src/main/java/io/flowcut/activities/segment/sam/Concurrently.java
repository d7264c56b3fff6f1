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
import java.util.function.Supplier;

/** Does two independent things at once, so that SAM has a second question while the answer to the first is worked on. */
final class Concurrently {
    private static final Executor OWN_THREAD =
            work -> Daemons.named("sam-beside").newThread(work).start();

    private Concurrently() {}

    /** Returns when both have ended, also where one fails: they use what the caller closes next. */
    static void run(Runnable one, Runnable other) {
        await(one, CompletableFuture.runAsync(other, OWN_THREAD));
    }

    /** The same, with the result of the second. */
    static <T> T beside(Runnable one, Supplier<T> other) {
        return await(one, CompletableFuture.supplyAsync(other, OWN_THREAD));
    }

    private static <T> T await(Runnable one, CompletableFuture<T> beside) {
        try {
            one.run();
        } finally {
            // Its failure is thrown below, unless the first one has its own.
            beside.exceptionally(failure -> null).join();
        }
        try {
            return beside.join();
        } catch (CompletionException e) {
            throw Failures.causeOf(e);
        }
    }

    /** What a function makes of each item, in their order. */
    static <T, R> List<R> map(List<T> items, Function<T, R> function) {
        Map<Integer, R> results = new ConcurrentSkipListMap<>();
        AtomicInteger next = new AtomicInteger();
        Runnable work = () -> {
            for (int i = next.getAndIncrement(); i < items.size(); i = next.getAndIncrement()) {
                results.put(i, function.apply(items.get(i)));
            }
        };
        run(work, work);
        return List.copyOf(results.values());
    }
}
