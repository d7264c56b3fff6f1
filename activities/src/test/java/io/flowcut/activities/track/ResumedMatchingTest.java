package io.flowcut.activities.track;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.step.Preemptions;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.step.StepRecords;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.flow.CoarseFlow;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.objects.Embedding;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.FrameObjectsCodec;
import io.flowcut.activities.objects.Identity;
import io.flowcut.activities.objects.KeyFrameCodec;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoActivities.MatchingResult;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("slow")
class ResumedMatchingTest {
    /** The tracker settles once in the second shot. */
    private static final int FRAMES = 1800;

    private static final List<Integer> SHOTS = List.of(0, 150);
    private static final int CHUNK = 100;

    static List<TrackingRules> rules() {
        return List.of(
                TrackingRules.EVERY_FRAME.joiningParts(),
                TrackingRules.KEY_FRAMES,
                TrackingRules.PROMPTS,
                TrackingRules.BLOBS,
                TrackingRules.INDIVIDUALS.counting(2));
    }

    @ParameterizedTest
    @MethodSource("rules")
    void workersThatEachMatchAFewFramesGiveTheSameBytesAsOne(TrackingRules rules) {
        assertResumes(store -> matching(store, rules));
    }

    @ParameterizedTest
    @MethodSource("rules")
    void eachPassOverTheFinishedTracksGoesOnWithTheNextTrack(TrackingRules rules) {
        MatchingResult undisturbed = matching(new MemoryStore(), rules).apply(done -> {});

        MatchingResult resumed = Preemptions.surviveEach("tracks", matching(new MemoryStore(), rules));

        assertThat(resumed.with(undisturbed.stats())).isEqualTo(undisturbed);
    }

    @Test
    void theCombinationOfTwoProposersResumesToo() {
        assertResumes(store -> {
            List<MatchingResult> parts = List.of(
                    matching(store, TrackingRules.INDIVIDUALS).apply(done -> {}),
                    matching(store, TrackingRules.BLOBS).apply(done -> {}));
            VideoMatching.Combination check = (proposed, spill, checkpoint) ->
                    new CrossCheck(proposed.get(0), spill, checkpoint).process(proposed.get(1));
            return progress -> new VideoMatching(store)
                    .combine(video(store), parts, SHOTS, MatchingConfig.DEFAULT, "both", check, progress);
        });
    }

    private static void assertResumes(Function<MemoryStore, Function<StepProgress, MatchingResult>> step) {
        MemoryStore calm = new MemoryStore();
        MemoryStore preempted = new MemoryStore();

        MatchingResult undisturbed = step.apply(calm).apply(done -> {});
        MatchingResult resumed = Preemptions.survive(217, step.apply(preempted));

        assertThat(undisturbed.maskCount()).isGreaterThan(FRAMES);
        assertThat(resumed.with(undisturbed.stats())).isEqualTo(undisturbed);
        assertThat(preempted.size()).as("objects in the store").isEqualTo(calm.size());
    }

    /** Two objects pass each other again and again, and the second one is hidden at times. */
    private static FrameObjects frame(int t, TrackingRules rules) {
        int left = Math.abs(t % 180 - 90);
        Rle front = Scene.box(left, 20, 14, 14);
        List<FrameObject> objects = new ArrayList<>();
        objects.add(new FrameObject(front, 0.9, Scene.RED)
                .with(rules.prompts() ? Identity.given(7) : null, "cat", Embedding.of(new float[] {1, 0.2f})));
        if (t % 400 < 370) {
            objects.add(new FrameObject(Scene.box(90 - left, 27, 14, 16).without(front), 0.8, Scene.BLUE)
                    .with(null, null, Embedding.of(new float[] {0.2f, 1})));
        }
        return new FrameObjects(t, Scene.WIDTH, Scene.HEIGHT, objects);
    }

    private static Function<StepProgress, MatchingResult> matching(MemoryStore store, TrackingRules rules) {
        List<VideoMatching.Chunk> masks = chunks(
                store,
                rules.toString(),
                t -> rules.keyFrames()
                        ? new KeyFrameCodec()
                                .encode(Optional.of(frame(t, rules)).filter(any -> rules.individuals() || t % 2 == 0))
                        : new FrameObjectsCodec().encode(frame(t, rules)));
        // Only forward, so that the flow back depends on the frame before a checkpoint.
        List<byte[]> fields = IntStream.range(-1, 2)
                .mapToObj(dx -> CoarseFlow.encode(new FlowPair(Optional.of(Scene.motion(dx, 0)), Optional.empty())))
                .toList();
        List<VideoMatching.Chunk> flow =
                rules.individuals() || rules.prompts() ? List.of() : chunks(store, "flow", t -> fields.get(t % 3));
        VideoMatching.Sources sources = new VideoMatching.Sources(
                flow, masks, masks.stream().map(VideoMatching.Chunk::key).toList());
        return progress ->
                new VideoMatching(store).process(video(store), sources, SHOTS, MatchingConfig.DEFAULT, rules, progress);
    }

    private static List<VideoMatching.Chunk> chunks(MemoryStore store, String step, IntFunction<byte[]> record) {
        List<VideoMatching.Chunk> chunks = new ArrayList<>();
        for (int first = 0; first < FRAMES; first += CHUNK) {
            FrameRange range = new FrameRange(first, first + CHUNK);
            StepKey key = StepKey.of(step, 1).frames(range);
            List<byte[]> records =
                    IntStream.range(first, range.end()).mapToObj(record).toList();
            store.write(key.hex(), out -> out.write(StepRecords.file(records)));
            chunks.add(new VideoMatching.Chunk(range, key));
        }
        return chunks;
    }

    private static VideoInfo video(MemoryStore store) {
        ArtifactRef index = StoredJson.write(
                store,
                new VideoIndex.File(
                        0, 0, 1, 25, LongStream.range(0, FRAMES).toArray(), new int[] {0}, true, null, false, 0, null));
        return new VideoInfo(
                new VideoSource("clip", "file:/clip", Optional.empty()),
                "0".repeat(64),
                FRAMES,
                Scene.WIDTH,
                Scene.HEIGHT,
                index,
                List.of());
    }
}
