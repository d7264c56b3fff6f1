package io.flowcut.workflows.video;

import io.flowcut.workflows.HistoryBudget;
import io.temporal.failure.TemporalFailure;
import io.temporal.workflow.Async;
import io.temporal.workflow.CancellationScope;
import io.temporal.workflow.Promise;
import io.temporal.workflow.Workflow;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Works on the chunks of a video, so many at a time, until all are done or the history of this run of the workflow is full.
 * Every chunk is a coroutine that has one activity in work at most.
 */
final class ChunkWindow {
    private final int chunks;
    private final int parallelism;
    private @Nullable TemporalFailure failure;
    private int inWork;

    /** @param parallelism how many of the chunks may be in work at a time */
    ChunkWindow(int chunks, int parallelism) {
        this.chunks = chunks;
        this.parallelism = parallelism;
    }

    /**
     * Works on chunks; those that were begun are always finished, or cancelled and waited for when one of them fails.
     *
     * @param first the first chunk that may need work
     * @param isMissing whether a chunk needs work; called for one after the other
     * @param work computes a chunk
     * @return the first chunk that was not begun: their number when all are done
     */
    int run(int first, IntPredicate isMissing, IntConsumer work) {
        List<Promise<Void>> coroutines = new ArrayList<>();
        int[] next = {first};
        CancellationScope scope =
                Workflow.newCancellationScope(() -> guard(() -> next[0] = start(first, isMissing, work, coroutines)));
        scope.run();
        if (failure != null) {
            scope.cancel("a step of another chunk failed");
        }
        coroutines.forEach(Promise::get);
        CancellationScope.throwCanceled();
        if (failure != null) {
            throw failure;
        }
        return next[0];
    }

    /** Starts a coroutine for each chunk that needs work, and returns when all are through or one failed. */
    private int start(int first, IntPredicate isMissing, IntConsumer work, List<Promise<Void>> coroutines) {
        int chunk = first;
        while (chunk < chunks && failure == null && (chunk == first || hasRoom())) {
            int next = chunk++;
            if (!isMissing.test(next)) {
                continue;
            }
            inWork++;
            coroutines.add(Async.procedure(() -> guard(() -> {
                work.accept(next);
                inWork--;
            })));
            Workflow.await(() -> failure != null || inWork < parallelism);
        }
        Workflow.await(() -> failure != null || inWork == 0);
        return chunk;
    }

    /** Whether the history has room for one more chunk, one more search for missing ones, and the matching. */
    private boolean hasRoom() {
        return HistoryBudget.allows(HistoryBudget.EVENTS_PER_ACTIVITY * (2 + HostRun.MOST_ACTIVITIES * (inWork + 1)));
    }

    /** The first failure ends the others, which then fail as cancelled. */
    private void guard(Runnable body) {
        try {
            body.run();
        } catch (TemporalFailure e) {
            if (failure == null) {
                failure = e;
            }
        }
    }
}
