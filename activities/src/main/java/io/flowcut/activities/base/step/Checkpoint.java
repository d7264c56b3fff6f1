package io.flowcut.activities.base.step;

import com.google.common.collect.Iterables;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.SpillFile;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.workflows.video.FrameRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets another attempt continue a long step that cannot be divided into chunks. The step does its work in {@link #loop} and {@link #once}, which may be
 * nested. Their values are stored from time to time, and when the worker stops. The next attempt runs the same code from the top: a call that has
 * finished returns its value at once, and a loop continues with its next iteration.
 *
 * <p>So the calls must come in the same order in each attempt, and the code before a call, which runs again, must not change the value of an earlier one.
 * Values are written by {@link StateCodec}. What grows with the work belongs in the {@link #spill} file. Not thread-safe.
 */
public final class Checkpoint {
    /** With fewer frames or videos, looking for a checkpoint costs more than it can save. */
    public static final int WORTHWHILE = 1000;

    private static final Duration INTERVAL = Duration.ofSeconds(15);

    /** A step works at least so many times as long as it stores. */
    private static final int WORK_PER_SAVE = 10;

    private final StepProgress progress;
    private final SpillFile spill;
    private final List<Object> resources = new ArrayList<>();
    private final Supplier<Optional<CheckpointStore>> opener;

    private Optional<CheckpointStore> stored = Optional.empty();
    private boolean opened;
    private Call root = new Call();
    private Call current = root;
    private long dueNanos = System.nanoTime() + INTERVAL.toNanos();

    /** A part of a value that another thread works on between two iterations. */
    public interface Concurrent {
        /** Called before it is stored. */
        void awaitBackgroundWork();
    }

    private static final class Call {
        private @Nullable Object value;
        private int iterations;
        private final List<Call> nested = new ArrayList<>();

        /** How many of the nested calls this attempt has reached. */
        private transient int reached;
    }

    private Checkpoint(@Nullable ArtifactStore store, String key, SpillFile spill, StepProgress progress) {
        this.progress = progress;
        this.spill = spill;
        opener = () -> Optional.ofNullable(store).map(one -> new CheckpointStore(one, key, spill, resources));
    }

    /**
     * Runs a step, and deletes its checkpoint when it has succeeded.
     *
     * @param key stands for all that its result depends on
     * @param resumes false for a step that is too short for a checkpoint
     */
    public static <T> T run(
            ArtifactStore store, String key, boolean resumes, StepProgress progress, Function<Checkpoint, T> step) {
        try (SpillFile spill = new SpillFile(store.spills())) {
            Checkpoint checkpoint = new Checkpoint(resumes ? store : null, key, spill, progress);
            T result = step.apply(checkpoint);
            checkpoint.stored.ifPresent(CheckpointStore::delete);
            return result;
        }
    }

    /** For work that neither resumes nor reports progress. */
    public static Checkpoint none() {
        return new Checkpoint(null, "", new SpillFile(WorkFolder.parent()), done -> {});
    }

    /** A file whose records are stored with the values. */
    public SpillFile spill() {
        return spill;
    }

    /** Names an object that values refer to, and of which each attempt has its own. It must be the only one of its class. */
    public <T> T resource(T resource) {
        if (opened) {
            throw new IllegalStateException("resources come before the first value");
        }
        resources.add(resource);
        return resource;
    }

    /** Computes a value, unless an earlier attempt has. */
    public <T> T once(Supplier<T> compute) {
        return valueOf(nextCall(), compute);
    }

    /**
     * Changes a value for each number from 0 to before {@code count}, and returns it.
     *
     * @param what names the finished iterations in the progress, such as "frames filled"
     */
    public <S> S loop(String what, int count, Supplier<S> start, ObjIntConsumer<S> iteration) {
        return loop(progress.counting(what, count), 0, count, start, iteration);
    }

    /** The same for some of so many frames. */
    public <S> S loop(String what, FrameRange frames, int total, Supplier<S> start, ObjIntConsumer<S> iteration) {
        return loop(progress.counting(what, total), frames.first(), frames.end(), start, iteration);
    }

    private <S> S loop(StepProgress shown, int first, int end, Supplier<S> start, ObjIntConsumer<S> iteration) {
        Call call = nextCall();
        S state = valueOf(call, start);
        while (first + call.iterations < end) {
            within(call, () -> iteration.accept(state, first + call.iterations));
            call.iterations++;
            report(shown, first + call.iterations);
        }
        return state;
    }

    /** The same for each item. A later attempt passes over the finished ones, so they must be cheap to get. */
    public <S, T> S loop(String what, Iterable<T> items, Supplier<S> start, BiConsumer<S, T> iteration) {
        StepProgress shown = progress.counting(what, 0);
        Call call = nextCall();
        S state = valueOf(call, start);
        for (T item : Iterables.skip(items, call.iterations)) {
            within(call, () -> iteration.accept(state, item));
            call.iterations++;
            report(shown, call.iterations);
        }
        return state;
    }

    private Call nextCall() {
        if (!opened) {
            opened = true;
            stored = opener.get();
            root = stored.flatMap(CheckpointStore::load).map(Call.class::cast).orElse(root);
            current = root;
        }
        if (current.reached == current.nested.size()) {
            current.nested.add(new Call());
        }
        return current.nested.get(current.reached++);
    }

    @SuppressWarnings("unchecked") // The same call has stored it.
    private <T> T valueOf(Call call, Supplier<T> compute) {
        if (call.value == null) {
            within(call, () -> call.value = compute.get());
        }
        return (T) Objects.requireNonNull(call.value);
    }

    /** The values of the calls that the work makes are needed only until it has finished. */
    private void within(Call call, Runnable work) {
        Call outer = current;
        current = call;
        work.run();
        call.nested.clear();
        call.reached = 0;
        current = outer;
    }

    private void report(StepProgress shown, int done) {
        if (System.nanoTime() - dueNanos >= 0) {
            stored.ifPresent(this::save);
        }
        try {
            shown.finished(done);
        } catch (StepStoppedException e) {
            // After an interruption, another attempt may be further already.
            if (e.reason() != StepStoppedException.Reason.INTERRUPTED) {
                stored.ifPresent(this::save);
            }
            throw e;
        }
    }

    private void save(CheckpointStore store) {
        long start = System.nanoTime();
        store.save(root);
        progress.stored();
        long end = System.nanoTime();
        dueNanos = end + Math.max(INTERVAL.toNanos(), WORK_PER_SAVE * (end - start));
    }
}
