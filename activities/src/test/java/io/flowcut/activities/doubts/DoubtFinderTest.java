package io.flowcut.activities.doubts;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileArtifactStore;
import io.flowcut.activities.base.storage.JsonLines;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.method.ProposerTraits;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.DetectorConfig;
import io.flowcut.workflows.config.FixedConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.PromptsConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.Doubt;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DoubtFinderTest {
    private static final int WIDTH = 192;
    private static final int HEIGHT = 128;
    private static final int FRAMES = 60;
    private static final Track WALKER = track(0, FRAMES, DoubtFinderTest::walker);
    private static final Track STONE = track(0, FRAMES, frame -> square(30, 80, 16));

    private ArtifactStore store;
    private VideoInfo video;
    private List<String> advice = List.of();
    private PipelineConfig config = PipelineConfig.DEFAULT;
    private FrameSource images = frame -> image(walker(0), 1, 0);

    @BeforeEach
    void probe(@TempDir Path folder) {
        store = new FileArtifactStore(folder);
        ArtifactRef index = StoredJson.write(store, withKeyFrames(0));
        video = new VideoInfo(
                new VideoSource("clip", "/clip.mp4", Optional.empty()),
                "0".repeat(64),
                FRAMES,
                WIDTH,
                HEIGHT,
                index,
                List.of());
    }

    private static VideoIndex withKeyFrames(int... keyFrames) {
        return new VideoIndex.File(
                0, 0, 1, 25, LongStream.range(0, FRAMES).toArray(), keyFrames, true, null, false, 0, null, new int[0]);
    }

    private static Rle square(int left, int top, int side) {
        return Rle.ofBox(new Box(left, top, side, side), WIDTH, HEIGHT);
    }

    private static Rle walker(int frame) {
        return square(30 + 2 * frame, 40, 16);
    }

    private static Track track(int first, int end, IntFunction<Rle> mask) {
        return new Track(
                1,
                0.8,
                IntStream.range(first, end)
                        .mapToObj(frame -> new TrackMask(frame, mask.apply(frame), 0.8))
                        .toList());
    }

    /** A dark object and a bright patch on grey ground. */
    private static RgbImage image(Rle object, double light, double noise) {
        int[] levels = new int[WIDTH * HEIGHT];
        Arrays.fill(levels, 150);
        square(150, 90, 12).forEachPixel(pixel -> levels[pixel] = 220);
        object.forEachPixel(pixel -> levels[pixel] = 30);
        Random random = new Random(object.box().left());
        byte[] pixels = new byte[3 * levels.length];
        for (int i = 0; i < levels.length; i++) {
            Arrays.fill(pixels, 3 * i, 3 * i + 3, (byte) (light * levels[i] + noise * (2 * random.nextDouble() - 1)));
        }
        return new RgbImage(WIDTH, HEIGHT, pixels);
    }

    private List<Doubt> doubts(Track... tracks) {
        return described(tracks).doubts();
    }

    private VideoInfo described(Track... tracks) {
        Host host = new Host(store, null, null, view -> images);
        List<ProposerTraits> proposers = ProposerTraits.ALL.stream()
                .filter(one -> one.isRequested(config)
                        || (one.name().equals("fixed") && !video.fixedCamera().isEmpty()))
                .toList();
        return new DoubtFinder(host, video, config, proposers, advice, frames -> {})
                .describe(JsonLines.store(store, List.of(tracks)), tracks.length);
    }

    private PipelineConfig withDetector() {
        return Settings.with(config, Map.of("detector", new DetectorConfig("detr", 0, 5, 1, false)));
    }

    private List<String> causes(Track... tracks) {
        return doubts(tracks).stream().map(Doubt::cause).toList();
    }

    @Test
    void changeThatNoTrackExplainsIsDoubtedWhereItHappens() {
        images = frame -> image(walker(frame), 1, 0);
        video = video.withFixedCamera(List.of(new FrameRange(0, FRAMES)));
        assertThat(doubts(WALKER)).isEmpty();
        assertThat(doubts(track(0, 30, DoubtFinderTest::walker)))
                .extracting(Doubt::warning)
                .containsExactly("the masks cover only 0% of what changes in the image. If objects are missing, try"
                        + " --set fixed.camera=never, --region around them, or --prompts. Frames: 30-59");
    }

    @Test
    void aVideoWithoutTracksOrChangeSaysThatNothingMovesAndIsNotDoubted() {
        assertThat(described().doubts()).isEmpty();
        assertThat(described().warnings()).singleElement().asString().contains("nothing moves", "--detector");
    }

    @Test
    void aThresholdThatMayHaveDroppedTheObjectsLeavesTheDoubt() {
        config = Settings.with(
                config, Map.of("matching", Settings.with(config.matching(), Map.of("minTrackScore", 0.9))));
        assertThat(causes()).containsExactly("noTracks");
        assertThat(described().warnings()).isEmpty();
    }

    @Test
    void flickerAndNoiseAreNoChangeAndHideNone() {
        images = frame -> image(walker(frame), frame % 2 == 0 ? 1 : 0.7, 12);
        assertThat(causes(WALKER)).isEmpty();
        assertThat(causes()).containsExactly("noTracks", "unexplainedChange");
    }

    @Test
    void whatAMovingCameraChangesNeedsNoTrack() {
        images = frame -> TestImages.moving(WIDTH, HEIGHT, frame, 3, 1);
        assertThat(causes(WALKER)).isEmpty();
    }

    @Test
    void aStoneIsDoubtedButNotAnAnimalThatStirs() {
        assertThat(causes(WALKER, STONE)).containsExactly("motionlessTracks");
        assertThat(causes(track(0, FRAMES, frame -> square(30 + frame / 20, 80, 16))))
                .isEmpty();
    }

    @Test
    void aDetectorMayFindParkedCarsAndIgnoreWhatMoves() {
        config = withDetector();
        images = frame -> image(walker(frame), 1, 0);
        assertThat(causes(track(0, 35, frame -> square(30, 80, 16)))).isEmpty();
        assertThat(doubts().get(0).advice()).contains("detector.minScore");
    }

    @Test
    void whatAPersonHasPromptedIsNotDoubted() {
        config = Settings.with(
                config,
                Map.of(
                        "prompts",
                        new PromptsConfig("gt.txt", "auto", "", false, Optional.empty(), "", 0, /* learn= */ false)));
        assertThat(causes(track(20, 25, DoubtFinderTest::walker))).isEmpty();
    }

    private static Track[] fragments(IntFunction<Rle> mask) {
        return IntStream.range(0, 6)
                .mapToObj(i -> track(10 * i, 10 * i + 10, mask))
                .toArray(Track[]::new);
    }

    @Test
    void fragmentsAreDoubtedButNotObjectsThatCrossTheImageQuickly() {
        assertThat(causes(fragments(DoubtFinderTest::walker))).containsExactly("shortTracks");
        assertThat(causes(fragments(frame -> square(20 * (frame % 10), 40, 12))))
                .isEmpty();
    }

    @Test
    void cellsThatDivideAreNoFragments() {
        video = video.withFixedCamera(List.of(new FrameRange(0, FRAMES)));
        Track[] generations = fragments(DoubtFinderTest::walker);
        Arrays.setAll(generations, i -> generations[i].numbered(i + 1).childOf(i));
        assertThat(causes(generations)).isEmpty();
    }

    @Test
    void lowScoresAndMasksThatJumpAreDoubted() {
        assertThat(causes(WALKER.scored(0.3))).containsExactly("lowScores");
        assertThat(causes(track(0, FRAMES, frame -> square(30 + frame, 40, 16 + 8 * (frame % 2)))))
                .containsExactly("unsteadyMasks");
    }

    @Test
    void aSmallObjectIsDoubtedOnlyAtALowerScore() {
        Track small = track(0, FRAMES, frame -> square(30 + frame, 40, 6));

        assertThat(causes(WALKER.scored(0.55))).contains("lowScores");
        assertThat(causes(small.scored(0.55))).doesNotContain("lowScores");
        assertThat(causes(small.scored(0.4))).contains("lowScores");
    }

    @Test
    void aWeakTrackBesideASureOneIsTolerated() {
        assertThat(causes(WALKER.scored(0.9), WALKER.scored(0.6))).isEmpty();
    }

    @Test
    void framesWithFewerIndividualsThanTheCountAreNamedInAFewRanges() {
        config = config.with(new FixedConfig("always", 2));
        List<TrackMask> withGaps = WALKER.masks().stream()
                .filter(mask -> mask.frame() < 20 || mask.frame() % 2 == 0)
                .toList();
        Doubt doubt = doubts(WALKER, new Track(2, 0.8, withGaps)).get(0);
        assertThat(doubt.message())
                .isEqualTo("33% of the frames have fewer individuals than the 2 that --count asks for");
        assertThat(doubt.frames()).hasSize(5).startsWith(new FrameRange(21, 22)).endsWith(new FrameRange(29, 60));
    }

    @Test
    void aPartOfAVideoIsJudgedAloneAndKeepsTheFrameNumbersOfTheWhole() {
        LabelledFrames labelled = new LabelledFrames(20, 60, 2);
        int[] places = labelled.frames().toArray();
        Box region = new Box(32, 24, 160, 104);
        View.Layout layout = new View.Layout(places, labelled, WIDTH, HEIGHT, region, null, List.of());
        ArtifactRef index =
                StoredJson.write(store, new VideoIndex.Distinct(video.digest(), video.index(), FRAMES, places, layout));
        video = Settings.with(
                video, Map.of("distinct", Optional.of(new VideoInfo.Distinct("1".repeat(64), places.length, index))));
        images = frame -> image(walker(places[frame]), 1, 0).cut(region);

        assertThat(doubts(track(20, 60, DoubtFinderTest::walker))).isEmpty();
        assertThat(doubts(track(20, 44, DoubtFinderTest::walker)))
                .filteredOn(doubt -> doubt.cause().equals("noTracks"))
                .flatExtracting(Doubt::frames)
                .containsExactly(new FrameRange(44, 59));
    }

    @Test
    void aCountedIndividualIsMissedInIdleFramesToo() {
        config = config.with(new FixedConfig("always", 1));
        int[] places = IntStream.rangeClosed(0, 30).toArray();
        ArtifactRef index =
                StoredJson.write(store, new VideoIndex.Distinct(video.digest(), video.index(), FRAMES, places, null));
        video = Settings.with(
                video, Map.of("distinct", Optional.of(new VideoInfo.Distinct("1".repeat(64), places.length, index))));
        Doubt doubt = doubts(track(0, 30, DoubtFinderTest::walker)).get(0);
        assertThat(doubt.frames()).containsExactly(new FrameRange(30, 60));
        assertThat(doubt.severity()).isEqualTo(0.5);
    }

    @Test
    void onlyKeyFramesAndTheirNeighboursAreDecodedAndOnlyOnce() {
        video = Settings.with(video, Map.of("index", StoredJson.write(store, withKeyFrames(0, 12, 24, 36, 48, 59))));
        List<Integer> decoded = new ArrayList<>();
        images = frame -> {
            decoded.add(frame);
            return image(walker(frame), 1, 0);
        };
        assertThat(doubts(STONE)).isNotEmpty().isEqualTo(doubts(STONE));
        assertThat(decoded).containsExactly(0, 1, 12, 13, 24, 25, 36, 37, 48, 49);
    }

    @Test
    void deletingOrAcceptingTheDoubtfulTrackSettlesTheDoubt() {
        VideoInfo doubted = video.withDoubts(doubts(WALKER, STONE));
        List<Track> found = List.of(WALKER, STONE);
        assertThat(Doubts.afterChange(doubted, found, List.of(WALKER), store)).isEmpty();
        assertThat(Doubts.afterChange(doubted, found, List.of(WALKER, STONE.scored(1)), store))
                .isEmpty();
        assertThat(Doubts.afterChange(doubted, found, List.of(WALKER.scored(1), STONE), store))
                .isEqualTo(doubted.doubts());
    }

    @Test
    void addingTheMissingObjectSettlesTheDoubtButOneMaskDoesNot() {
        config = withDetector();
        VideoInfo doubted = video.withDoubts(doubts());
        assertThat(Doubts.afterChange(doubted, List.of(), List.of(WALKER), store))
                .isEmpty();
        assertThat(Doubts.afterChange(doubted, List.of(), List.of(track(0, 1, DoubtFinderTest::walker)), store))
                .hasSize(1);
    }

    @Test
    void completeFramesAreNotDoubted() {
        config = withDetector();
        VideoInfo doubted = video.withDoubts(doubts());
        Doubt rest = Doubts.outside(doubted, List.of(new FrameRange(0, 45))).get(0);
        assertThat(rest.frames()).containsExactly(new FrameRange(45, 60));
        assertThat(rest.severity()).isEqualTo(0.25);
        assertThat(Doubts.outside(doubted, List.of(new FrameRange(0, FRAMES)))).isEmpty();
    }

    @Test
    void theAdviceKnowsOfSmallObjectsAndOfWhatAProposerSuggests() {
        assertThat(doubts(track(0, 30, DoubtFinderTest::walker)).get(0).advice())
                .doesNotContain("small");
        advice = List.of("Try a tripod");
        assertThat(doubts(track(0, 30, frame -> square(30 + 2 * frame, 40, 8)))
                        .get(0)
                        .advice())
                .contains(". Try a tripod. The objects are small");
    }

    @Test
    void theMasksOfAMirroredViewExplainItsChange() {
        int[] places = IntStream.range(0, FRAMES).toArray();
        View.Layout layout = new View.Layout(
                places, LabelledFrames.all(FRAMES), WIDTH, HEIGHT, new Box(0, 0, WIDTH, HEIGHT), null, List.of());
        ArtifactRef index = StoredJson.write(
                store, new VideoIndex.Distinct(video.digest(), video.index(), FRAMES, places, layout.inMirror()));
        video = Settings.with(
                video, Map.of("distinct", Optional.of(new VideoInfo.Distinct("1".repeat(64), FRAMES, index))));
        images = frame -> image(walker(frame), 1, 0).mirrored();

        assertThat(doubts(WALKER)).isEmpty();
    }
}
