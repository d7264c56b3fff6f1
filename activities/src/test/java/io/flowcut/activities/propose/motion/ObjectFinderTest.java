package io.flowcut.activities.propose.motion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.activities.base.step.FakeProgress;
import io.flowcut.activities.base.step.FrameRunner;
import io.flowcut.activities.base.step.FrameWorkers;
import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.base.step.StepRecords;
import io.flowcut.activities.base.storage.FileArtifactStore;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.ProposalCodec;
import io.flowcut.activities.propose.foreground.PannedShot;
import io.flowcut.activities.shots.FrameTokens;
import io.flowcut.activities.shots.Shots;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.InstancesConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ObjectFinderTest {
    @TempDir
    Path folder;

    private FileArtifactStore store;
    private final FakeProgress progress = new FakeProgress(1);

    @AutoClose
    private final FrameWorkers workers = new FrameWorkers(1, Long.MAX_VALUE);

    @BeforeEach
    void openStore() {
        store = new FileArtifactStore(folder);
    }

    /** Stores what is kept of a shot, in chunks of so many frames. */
    private VideoKeys chunks(PannedShot shot, int length) {
        return chunks(shot, shot.tokenRecords(), length);
    }

    private VideoKeys chunks(PannedShot shot, List<byte[]> tokens, int length) {
        ObjectNode settings = Json.COMPACT.valueToTree(PipelineConfig.DEFAULT);
        settings.withObject("/chunk").put("frames", length);
        VideoKeys keys = new VideoKeys(
                shot.info(),
                Json.COMPACT.convertValue(settings, PipelineConfig.class),
                "dis",
                "",
                true,
                /* forwardOnly= */ false);
        List<byte[]> flow = shot.coarseFlow();
        for (FrameRange chunk : keys.chunks()) {
            write(keys.coarseFlow(chunk), chunk, flow);
            write(keys.tokens(chunk), chunk, tokens);
        }
        return keys;
    }

    private void write(StepKey key, FrameRange frames, List<byte[]> records) {
        store.write(key.hex(), out -> out.write(StepRecords.file(records.subList(frames.first(), frames.end()))));
    }

    private static StepKey objects(VideoKeys keys, FrameRange chunk) {
        return StepKey.of("objects", keys.config().chunk().frames()).frames(chunk);
    }

    private StepStats process(PannedShot shot, VideoKeys keys, List<Integer> shots, FakeProgress told) {
        Host host = new Host(store, null, new FrameRunner(workers), video -> shot.source());
        return new ObjectFinder(host, Runtimes.FUSION, InstancesConfig.DEFAULT)
                .process(keys, chunk -> objects(keys, chunk), shots, told);
    }

    private List<List<FrameObject>> find(PannedShot shot, int length) {
        return find(shot, chunks(shot, length));
    }

    private List<List<FrameObject>> find(PannedShot shot, VideoKeys keys) {
        process(shot, keys, List.of(0), progress);
        List<List<FrameObject>> masks = new ArrayList<>();
        for (FrameRange chunk : keys.chunks()) {
            try (Records records = Records.open(store, objects(keys, chunk))) {
                for (int i = 0; i < chunk.size(); i++) {
                    masks.add(ProposalCodec.decode(records.next()));
                }
            }
        }
        return masks;
    }

    /** Whether the middle of a cell lies on the square. */
    private static boolean covers(PannedShot shot, int frame, int cell, int rows, int columns) {
        return shot.covers(frame, (cell % columns + 0.5) / columns, (cell / columns + 0.5) / rows);
    }

    /** Intersection over union of a mask and the square. */
    private static double overlap(PannedShot shot, int frame, FrameObject object) {
        BinaryMask mask = object.mask().decode();
        int both = 0;
        int any = 0;
        for (int i = 0; i < mask.pixels().length; i++) {
            boolean square = covers(shot, frame, i, mask.height(), mask.width());
            both += square && mask.pixels()[i] == 1 ? 1 : 0;
            any += square || mask.pixels()[i] == 1 ? 1 : 0;
        }
        return (double) both / any;
    }

    @Test
    void findsWhatMovesAlsoWhileItStandsStill() {
        PannedShot shot = new PannedShot(2, 80, 83, 86, 89, 89, 89, 89, 89, 89, 92, 95, 98);
        List<List<FrameObject>> masks = find(shot, 5);
        assertThat(masks).hasSize(12);
        for (int frame = 0; frame < masks.size(); frame++) {
            assertThat(masks.get(frame)).as("masks of frame %d", frame).hasSize(1);
            FrameObject mask = masks.get(frame).get(0);
            assertThat(overlap(shot, frame, mask)).as("frame %d", frame).isGreaterThan(0.7);
            assertThat(mask.score()).isBetween(0.3, 1.0);
        }
        assertThat(progress.reported).endsWith(12);
    }

    @Test
    void doesNotTakeAWallForAnObjectThatLooksALittleLikeOne() {
        PannedShot shot = new PannedShot(2, 80, 83, 86, 89, 92, 95);
        List<byte[]> tokens = new ArrayList<>();
        for (byte[] record : shot.tokenRecords()) {
            tokens.add(withWall(shot, tokens.size(), FrameTokens.decode(record)).encode());
        }
        List<List<FrameObject>> masks = find(shot, chunks(shot, tokens, 6));
        for (int frame = 0; frame < masks.size(); frame++) {
            assertThat(masks.get(frame)).as("masks of frame %d", frame).hasSize(1);
            assertThat(overlap(shot, frame, masks.get(frame).get(0))).isGreaterThan(0.7);
        }
    }

    /** Tokens in which the square looks like an object, and all above and below its rows a little. */
    private static FrameTokens withWall(PannedShot shot, int frame, FrameTokens seen) {
        float[] objectness = new float[seen.rows() * seen.columns()];
        for (int i = 0; i < objectness.length; i++) {
            boolean square = covers(shot, frame, i, seen.rows(), seen.columns());
            double down = (i / seen.columns() + 0.5) / seen.rows();
            objectness[i] = square ? 1 : Math.abs(down - 0.5) > 0.2 ? 0.4f : 0;
        }
        return new FrameTokens(
                seen.rows(),
                seen.columns(),
                seen.colours(),
                seen.support(),
                objectness,
                new float[ObjectnessNetwork.EMBEDDING * objectness.length]);
    }

    @Test
    void findsNothingWhereOnlyTheCameraMovesOrNothing() {
        for (int pan : new int[] {3, 0}) {
            List<List<FrameObject>> masks = find(new PannedShot(pan, 80, 80, 80, 80), 4 - pan);
            assertThat(masks).hasSize(4).allSatisfy(frame -> assertThat(frame).isEmpty());
        }
    }

    @Test
    void findsNothingInAVideoOfOneFrame() {
        assertThat(find(new PannedShot(2, 80), 16))
                .singleElement()
                .satisfies(frame -> assertThat(frame).isEmpty());
    }

    @Test
    void findsAgainWhatWasStoredAndReplacesWhatWasLost() {
        PannedShot shot = new PannedShot(2, 80, 83, 86, 89);
        VideoKeys keys = chunks(shot, 2);
        assertThat(process(shot, keys, List.of(0), progress).computed()).isEqualTo(4);
        assertThat(process(shot, keys, List.of(0), progress).reused()).isEqualTo(4);
        String last = objects(keys, keys.chunks().get(1)).hex();
        store.remove(last);
        assertThat(process(shot, keys, List.of(0), progress).computed()).isEqualTo(4);
        assertThat(store.has(last)).isTrue();
    }

    @Test
    void goesOnWithThePartInWhichItWasStopped() {
        PannedShot shot =
                new PannedShot(2, IntStream.range(0, 12).map(t -> 80 + 3 * t).toArray());
        VideoKeys keys = chunks(shot, 4);
        List<Integer> shots = List.of(0, 3, 9);
        process(shot, keys, shots, progress);
        List<ArtifactRef> whole = keys.chunks().stream()
                .map(chunk -> store.find(objects(keys, chunk).hex()).orElseThrow())
                .toList();
        keys.chunks()
                .subList(1, 3)
                .forEach(chunk -> store.remove(objects(keys, chunk).hex()));
        FakeProgress second = new FakeProgress(2);

        StepStats stats = process(shot, keys, shots, second);

        assertThat(stats.reused()).isEqualTo(3);
        assertThat(stats.computed()).isEqualTo(9);
        assertThat(second.reported).isSorted().contains(9, 12);
        assertThat(keys.chunks().stream()
                        .map(chunk -> store.find(objects(keys, chunk).hex()).orElseThrow()))
                .isEqualTo(whole);
    }

    @Test
    void findsShotsAloneForANetworkThatFindsTheObjects() {
        VideoKeys keys = chunks(new PannedShot(2, 80, 83, 86, 89), 2);
        Shots shots = new Shots(store, keys);
        assertThat(shots.find(video -> fail("flow and tokens are enough"), progress)
                        .computed())
                .isEqualTo(4);
        assertThat(shots.find(video -> fail("flow and tokens are enough"), progress)
                        .reused())
                .isEqualTo(4);
        assertThat(shots.cuts()).containsExactly(0);
        assertThat(store.has(objects(keys, keys.chunks().get(0)).hex())).isFalse();
    }
}
