package io.flowcut.activities.track;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.step.FakeProgress;
import io.flowcut.activities.base.step.StepRecords;
import io.flowcut.activities.base.storage.FileArtifactStore;
import io.flowcut.activities.base.storage.JsonLines;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.flow.CoarseFlow;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.FrameObjectsCodec;
import io.flowcut.activities.objects.Identity;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoActivities.MatchingResult;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VideoMatchingTest {
    private static final int STEP = 9;

    @TempDir
    Path folder;

    private FileArtifactStore store;

    @BeforeEach
    void openStore() {
        store = new FileArtifactStore(folder);
    }

    @Test
    void followsAnObjectOverChunks() {
        List<Chunk> chunks = List.of(chunk(0, 4, 12), chunk(4, 8, 12), chunk(8, 9, 12));
        FakeProgress progress = new FakeProgress(1);
        MatchingResult result = match(chunks, 9, 0, progress);
        assertThat(progress.reported).startsWith(1, 2, 3, 4, 5, 6, 7, 8, 9);
        assertThat(result.maskCount()).isEqualTo(9);
        assertThat(result.trackCount()).isEqualTo(1);
        assertThat(result.stats().computed()).isEqualTo(9);
        assertThat(tracks(result).get(0).masks())
                .hasSize(9)
                .allSatisfy(mask -> assertThat(mask.mask()).isEqualTo(Scene.box(STEP * mask.frame(), 20)));
        assertThat(JsonLines.read(store, result.segments(), Segment.class))
                .hasSize(8)
                .hasSize(result.segmentCount())
                .noneMatch(segment -> segment.objects().isEmpty());
        assertThat(new String(store.read(result.chunks()), StandardCharsets.UTF_8))
                .contains(store.find(chunks.get(2).masks().hex()).orElseThrow().sha256());
    }

    @Test
    void partsOfOneMaskThatStayFarApartAreTwoTracks() {
        Chunk plain = chunk(0, 6, 6);
        StepKey masks = records("both", plain.frames(), t -> {
            FrameObject both = new FrameObject(Scene.box(STEP * t, 2).or(Scene.box(STEP * t, 60)), 0.9);
            return new FrameObjectsCodec()
                    .encode(new FrameObjects(
                            t, Scene.WIDTH, Scene.HEIGHT, List.of(both.with(new Identity(0, 1, false), null, null))));
        });
        assertThat(tracks(match(List.of(new Chunk(plain.frames(), plain.flow(), masks)), 6, 0, new FakeProgress(1))))
                .map(track -> track.masks().stream()
                        .map(mask -> mask.mask().box().top())
                        .toList())
                .containsExactlyInAnyOrder(List.of(2, 2, 2, 2, 2, 2), List.of(60, 60, 60, 60, 60, 60));
    }

    private List<Track> tracks(MatchingResult result) {
        return JsonLines.read(store, result.tracks(), Track.class);
    }

    @Test
    void reusesWhatWasFoundForTheSameMasksAndRules() {
        List<Chunk> chunks = List.of(chunk(0, 5, 5));
        MatchingResult first = match(chunks, 5, 0, new FakeProgress(1));
        MatchingResult again = match(chunks, 5, 0, new FakeProgress(1));
        assertThat(again.tracks()).isEqualTo(first.tracks());
        assertThat(again.segments()).isEqualTo(first.segments());
        assertThat(again.segmentCount()).isEqualTo(first.segmentCount());
        assertThat(again.stats().reused()).isEqualTo(5);
        assertThat(again.stats().computed()).isZero();
        MatchingResult stricter = match(chunks, 5, 0.5, new FakeProgress(1));
        assertThat(stricter.stats().computed()).isEqualTo(5);
        assertThat(stricter.maskCount()).isEqualTo(5);
    }

    @Test
    void labelsAVideoOfOneFrameWithoutFlow() {
        MatchingResult result = match(List.of(chunk(0, 1, 1)), 1, 0, new FakeProgress(1));
        assertThat(result.trackCount()).isEqualTo(2);
        assertThat(result.segmentCount()).isZero();
    }

    @Test
    void readsEveryTrackBackAndRefusesWhatIsNone() {
        Track first = new Track(1, 0.5, List.of(new TrackMask(0, Scene.box(1, 1), 0.5)));
        Track second = new Track(
                2, 0.25, List.of(new TrackMask(1, Scene.box(2, 1), 0.5), new TrackMask(4, Scene.box(3, 1), 0)));
        for (List<Track> list : List.of(List.<Track>of(), List.of(first), List.of(first, second))) {
            assertThat(JsonLines.read(store, JsonLines.store(store, list), Track.class))
                    .isEqualTo(list);
        }
        for (String wrong : List.of("3", "{}", "{\"id\":1}", "{\"id\":1")) {
            ArtifactRef ref = store.put("application/json", wrong.getBytes(StandardCharsets.UTF_8));
            assertThatThrownBy(() -> JsonLines.read(store, ref, Track.class)).isInstanceOf(FlowCutException.class);
        }
    }

    @Test
    void saysThatTheMasksOfAChunkAreGone() {
        List<Chunk> chunks = List.of(chunk(0, 5, 9), chunk(5, 9, 9));
        store.remove(chunks.get(1).masks().hex());
        assertThatThrownBy(() -> match(chunks, 9, 0, new FakeProgress(1)))
                .isInstanceOfSatisfying(
                        FlowCutException.class, lost -> assertThat(lost.type()).isEqualTo(ErrorType.LOST_ARTIFACT));
    }

    private record Chunk(FrameRange frames, StepKey flow, StepKey masks) {}

    /** A box that moves, and speckles of a low score that nothing matches. */
    private Chunk chunk(int first, int end, int frames) {
        FrameRange range = new FrameRange(first, end);
        FrameObjectsCodec codec = new FrameObjectsCodec();
        StepKey masks = records(
                "masks",
                range,
                t -> codec.encode(new FrameObjects(
                        t,
                        Scene.WIDTH,
                        Scene.HEIGHT,
                        List.of(
                                new FrameObject(Scene.box(t % 4 * 30, t % 3 * 20, 3, 3), 0.2),
                                new FrameObject(Scene.box(STEP * t, 20), 0.9)))));
        StepKey flow = records(
                "flow",
                range,
                t -> CoarseFlow.encode(new FlowPair(
                        t == frames - 1 ? Optional.empty() : Optional.of(Scene.motion(STEP, 0)),
                        t == 0 ? Optional.empty() : Optional.of(Scene.motion(-STEP, 0)))));
        return new Chunk(range, flow, masks);
    }

    private StepKey records(String step, FrameRange range, IntFunction<byte[]> record) {
        StepKey key = StepKey.of(step, 1).frames(range);
        List<byte[]> records =
                IntStream.range(range.first(), range.end()).mapToObj(record).toList();
        store.write(key.hex(), out -> out.write(StepRecords.file(records)));
        return key;
    }

    private MatchingResult match(List<Chunk> chunks, int frames, double minMask, FakeProgress progress) {
        ArtifactRef index = store.put("application/json", new byte[0]);
        VideoInfo video = new VideoInfo(
                new VideoSource("clip", "file:/clip", Optional.empty()),
                "0".repeat(64),
                frames,
                Scene.WIDTH,
                Scene.HEIGHT,
                index,
                List.of());
        MatchingConfig config = new MatchingConfig(4, 0.3, 40, 2, minMask, 0);
        VideoMatching.Sources sources = new VideoMatching.Sources(
                chunks.stream()
                        .map(chunk -> new VideoMatching.Chunk(chunk.frames(), chunk.flow()))
                        .toList(),
                chunks.stream()
                        .map(chunk -> new VideoMatching.Chunk(chunk.frames(), chunk.masks()))
                        .toList(),
                chunks.stream().map(Chunk::masks).toList());
        return new VideoMatching(store)
                .process(
                        video,
                        sources,
                        List.of(0),
                        config,
                        TrackingRules.EVERY_FRAME.joiningParts().withScorePower(2),
                        progress);
    }
}
