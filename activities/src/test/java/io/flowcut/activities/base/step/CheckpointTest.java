package io.flowcut.activities.base.step;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.esotericsoftware.kryo.KryoException;
import io.flowcut.activities.base.storage.FileArtifactStore;
import io.flowcut.activities.base.storage.JsonLines;
import io.flowcut.activities.base.storage.SpilledJsonLines;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointTest {
    private final MemoryStore store = new MemoryStore();

    private <T> Function<StepProgress, T> step(Function<Checkpoint, T> work) {
        return progress -> Checkpoint.run(store, "step", true, progress, work);
    }

    @Test
    void nestedLoopsRunEachIterationOnceHoweverOftenTheyAreStoppedAndLeaveNothingBehind() {
        List<String> ran = new ArrayList<>();

        List<List<String>> table = Preemptions.survive(
                1,
                step(checkpoint -> checkpoint.loop("rows", List.of("a", "b"), ArrayList::new, (rows, row) -> {
                    checkpoint.once(() -> ran.add(row));
                    rows.add(checkpoint.loop("cells", 2, ArrayList::new, (cells, column) -> {
                        ran.add(row + column);
                        cells.add(row + column);
                    }));
                })));

        assertThat(table).containsExactly(List.of("a0", "a1"), List.of("b0", "b1"));
        assertThat(ran).containsExactly("a", "a0", "a1", "b", "b0", "b1");
        assertThat(store.size()).isZero();
    }

    @Test
    void linesOfSeveralBlocksAreTheSameBytesWhereverTheirWriterWasReplaced() {
        List<String> texts = IntStream.range(0, 20)
                .mapToObj(i -> new Random(i).ints(15_000).boxed().toList().toString())
                .toList();
        Function<StepProgress, ArtifactRef> write = step(checkpoint -> checkpoint
                .loop("lines", texts, () -> new SpilledJsonLines(checkpoint.spill()), SpilledJsonLines::write)
                .commit(store));

        ArtifactRef resumed = Preemptions.survive(3, write);

        assertThat(resumed).isEqualTo(write.apply(done -> {}));
        assertThat(JsonLines.read(store, resumed, String.class)).isEqualTo(texts);
        assertThat(store.size()).isOne();
    }

    @Test
    void aStepBeginsAgainWhenAPieceOfItsCheckpointIsLost(@TempDir Path folder) throws Exception {
        FileArtifactStore disk = new FileArtifactStore(folder);
        Function<StepProgress, byte[]> step = progress -> Checkpoint.run(disk, "step", true, progress, checkpoint -> {
            List<Long> offsets = checkpoint.loop(
                    "records",
                    2,
                    ArrayList::new,
                    (all, i) -> all.add(checkpoint.spill().append(new byte[50_000])));
            return checkpoint.spill().read(offsets.get(0));
        });
        assertThatThrownBy(() -> step.apply(Preemptions.drainedAfter(1, 1))).isInstanceOf(StepStoppedException.class);
        try (Stream<Path> files = Files.walk(folder)) {
            Files.delete(files.filter(file -> file.toFile().length() > 50_000)
                    .findFirst()
                    .orElseThrow());
        }

        assertThatThrownBy(() -> step.apply(done -> {}))
                .isInstanceOfSatisfying(
                        FlowCutException.class, lost -> assertThat(lost.type()).isEqualTo(ErrorType.LOST_ARTIFACT));
        assertThat(step.apply(done -> {})).hasSize(50_000);
    }

    @Test
    void aShortStepAsksTheStoreForNothing() {
        String result = Checkpoint.run(store, "step", false, done -> {}, checkpoint -> checkpoint.once(() -> "done"));

        assertThat(result).isEqualTo("done");
        assertThat(store.reads()).isZero();
    }

    @Test
    void aStateThatNamesAForeignClassIsNotRead() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new StateCodec().write(new ArrayList<>(List.of(new StringBuilder("text"))), bytes);

        assertThatThrownBy(() -> new StateCodec().read(bytes.toByteArray(), ArrayList.class))
                .isInstanceOf(KryoException.class)
                .hasMessageContaining("may not hold a java.lang.StringBuilder");
    }

    @Test
    void workOnAUsersFolderIsNotContinuedByTheFirstAttemptOfALaterRun() {
        BiFunction<List<String>, StepProgress, List<String>> list = (names, progress) -> Checkpoint.withinTask(
                store, "listing", progress, checkpoint -> checkpoint.loop("names", names, ArrayList::new, List::add));
        assertThatThrownBy(() -> list.apply(List.of("old", "other"), Preemptions.drainedAfter(1, 1)))
                .isInstanceOf(StepStoppedException.class);

        assertThat(list.apply(List.of("new", "other"), new FakeProgress(1))).containsExactly("new", "other");
        assertThat(store.reads()).isZero();
    }

    @Test
    void finishedWorkOfATaskIsNotRepeatedWhenTheWorkAfterItIsStopped() {
        List<String> ran = new ArrayList<>();
        BiFunction<String, StepProgress, List<Integer>> pass = (name, progress) -> Checkpoint.onceInTask(
                store,
                name,
                progress,
                checkpoint -> checkpoint.loop("items", 2, ArrayList::new, (all, i) -> {
                    ran.add(name + i);
                    all.add(i);
                }));

        List<List<Integer>> both =
                Preemptions.survive(1, progress -> List.of(pass.apply("a", progress), pass.apply("b", progress)));

        assertThat(both).containsExactly(List.of(0, 1), List.of(0, 1));
        assertThat(ran).containsExactly("a0", "a1", "b0", "b1");
    }

    @Test
    void shortWorkOfAFirstAttemptStoresNothing() {
        String result = Checkpoint.onceInTask(store, "short", new FakeProgress(1), any -> "done");

        assertThat(result).isEqualTo("done");
        assertThat(store.size()).isZero();
    }
}
