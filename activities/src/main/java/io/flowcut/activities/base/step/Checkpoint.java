package io.flowcut.activities.base.step;

import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.SpillFile;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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
    private final Use use;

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

    private enum Use {
        NONE,
        SAVE,
        LOAD_AND_SAVE
    }

    private static final class Call {
        private @Nullable Object value;
        private int iterations;
        private boolean finished;
        private final List<Call> nested = new ArrayList<>();

        /** How many of the nested calls this attempt has reached. */
        private transient int reached;
    }

    private Checkpoint(@Nullable ArtifactStore store, String key, Use use, SpillFile spill, StepProgress progress) {
        this.use = use;
        this.progress = progress;
        this.spill = spill;
        opener = () -> Optional.ofNullable(store)
                .filter(any -> resumes())
                .map(one -> new CheckpointStore(one, key, spill, resources));
    }

    /** Whether a video has enough frames in its view for its steps to resume. */
    public static boolean isWorthwhile(VideoInfo video) {
        return video.view().frames() >= WORTHWHILE;
    }

    /**
     * Runs a step, and deletes its checkpoint when it has succeeded.
     *
     * @param key stands for all that its result depends on
     * @param resumes false for a step that is too short for a checkpoint
     */
    public static <T> T run(
            ArtifactStore store, String key, boolean resumes, StepProgress progress, Function<Checkpoint, T> step) {
        return run(store, key, resumes ? Use.LOAD_AND_SAVE : Use.NONE, store.spills(), progress, step);
    }

    /** The same for a pass that other long ones follow. Where it resumes, its result is stored as JSON, so that a later loss does not repeat it. */
    public static <T> T remembered(
            ArtifactStore store,
            String key,
            boolean resumes,
            Class<T> type,
            StepProgress progress,
            Function<Checkpoint, T> pass) {
        Supplier<T> compute = () -> run(store, key, resumes, progress, pass);
        return resumes ? StoredJson.computeIfAbsent(store, key, type, compute) : compute.get();
    }

    /**
     * The same for work that no key can stand for, since it reads or writes the user's folders. Only attempts of the same activity continue it,
     * so short work costs no request.
     *
     * @param name tells it from other work of that activity
     */
    public static <T> T withinTask(
            ArtifactStore store, String name, StepProgress progress, Function<Checkpoint, T> work) {
        return withinTask(store, name, store.spills(), progress, work);
    }

    /** The same with the spill file in another folder than scratch. */
    public static <T> T withinTask(
            ArtifactStore store, String name, Path spills, StepProgress progress, Function<Checkpoint, T> work) {
        Use use = progress.task().isEmpty() ? Use.NONE : progress.attempt() == 1 ? Use.SAVE : Use.LOAD_AND_SAVE;
        return run(store, progress.task() + " " + name, use, spills, progress, work);
    }

    /**
     * Like {@link #withinTask} for work that other long work of the activity follows. If it took long, or a worker was lost before, its result is
     * stored too, so that a later loss does not repeat it. The result must not refer to the spill file or to a resource.
     */
    @SuppressWarnings("unchecked") // The same call has stored it.
    public static <T> T onceInTask(
            ArtifactStore store, String name, StepProgress progress, Function<Checkpoint, T> work) {
        if (progress.task().isEmpty()) {
            return withinTask(store, name, progress, work);
        }
        try (SpillFile empty = new SpillFile(store.spills())) {
            Supplier<CheckpointStore> results =
                    () -> new CheckpointStore(store, progress.task() + " result of " + name, empty, List.of());
            boolean retried = progress.attempt() > 1;
            Optional<Object> earlier = retried ? results.get().load() : Optional.empty();
            if (earlier.isPresent()) {
                return (T) earlier.get();
            }
            long start = System.nanoTime();
            T result = withinTask(store, name, progress, work);
            if (retried || System.nanoTime() - start >= INTERVAL.toNanos()) {
                results.get().save(result);
                progress.stored();
            }
            return result;
        }
    }

    /** @param resumes false for work that is too short for a checkpoint */
    public static <T> T onceInTask(
            ArtifactStore store, String name, boolean resumes, StepProgress progress, Function<Checkpoint, T> work) {
        return resumes ? onceInTask(store, name, progress, work) : run(store, name, resumes, progress, work);
    }

    private static <T> T run(
            ArtifactStore store,
            String key,
            Use use,
            Path spills,
            StepProgress progress,
            Function<Checkpoint, T> step) {
        try (SpillFile spill = new SpillFile(spills)) {
            Checkpoint checkpoint = new Checkpoint(store, key, use, spill, progress);
            T result = step.apply(checkpoint);
            checkpoint.stored.ifPresent(CheckpointStore::delete);
            return result;
        }
    }

    /** For work that neither resumes nor reports progress. */
    public static Checkpoint none() {
        return none(done -> {});
    }

    /** For work that only reports progress. */
    public static Checkpoint none(StepProgress progress) {
        return new Checkpoint(null, "", Use.NONE, new SpillFile(WorkFolder.parent()), progress);
    }

    /** Whether its values may be stored. */
    public boolean resumes() {
        return use != Use.NONE;
    }

    /** For reports within a long iteration. A stop there loses the work since the last save. */
    public StepProgress progress() {
        return progress;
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
        return iterate(
                done -> shown.finished(first + done),
                start,
                (state, done) -> IntStream.range(first + done, end).boxed(),
                iteration::accept);
    }

    /** The same for each item. A later attempt passes over the finished ones, so they must be cheap to get. */
    public <S, T> S loop(String what, Iterable<T> items, Supplier<S> start, BiConsumer<S, T> iteration) {
        return loopFrom(what, done -> Streams.stream(Iterables.skip(items, done).iterator()), start, iteration);
    }

    /** The same for items that are costly to get. The function opens them after so many, and its stream is closed here. */
    public <S, T> S loopFrom(String what, IntFunction<Stream<T>> items, Supplier<S> start, BiConsumer<S, T> iteration) {
        return iterate(progress.counting(what, 0), start, (state, done) -> items.apply(done), iteration);
    }

    /** The same for a value that knows itself where the work goes on, and when it is finished. */
    public <S> S loopUntil(String what, Predicate<S> finished, Supplier<S> start, Consumer<S> iteration) {
        return iterate(
                progress.counting(what, 0),
                start,
                (state, done) -> Stream.iterate(state, finished.negate(), same -> same),
                (state, same) -> iteration.accept(state));
    }

    /** A loop without a value of its own, which may change those of earlier calls. */
    public <T> void forEach(String what, Iterable<T> items, Consumer<T> iteration) {
        loop(what, items, () -> true, (none, item) -> iteration.accept(item));
    }

    private <S, T> S iterate(
            StepProgress shown,
            Supplier<S> start,
            BiFunction<S, Integer, Stream<T>> remaining,
            BiConsumer<S, T> iteration) {
        Call call = nextCall();
        S state = valueOf(call, start);
        if (!call.finished) {
            try (Stream<T> items = remaining.apply(state, call.iterations)) {
                items.forEachOrdered(item -> {
                    within(call, () -> iteration.accept(state, item));
                    report(shown, ++call.iterations);
                });
            }
            call.finished = true;
        }
        return state;
    }

    private Call nextCall() {
        if (!opened) {
            opened = true;
            stored = opener.get();
            root = stored.filter(any -> use == Use.LOAD_AND_SAVE)
                    .flatMap(CheckpointStore::load)
                    .map(Call.class::cast)
                    .orElse(root);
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
