package io.flowcut.activities.segment.sam;

import static io.flowcut.activities.segment.sam.Rectangles.rectangle;
import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.models.sam2.Prompt;
import io.flowcut.activities.models.sam2.Proposal;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.shots.FrameTokens;
import io.flowcut.activities.track.VideoMotion;
import io.flowcut.workflows.video.FrameRange;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** With a network that knows the true objects, and no optical flow. */
class ShotMasksTest {
    private static final int SIDE = Rectangles.SIDE;
    private static final int FRAMES = 25;
    private static final Rle NOTHING = rectangle(0, 0, 0, 0);
    private static final Rle LEFT = rectangle(10, 30, 40, 70);
    private static final Rle RIGHT = rectangle(40, 30, 65, 70);

    private final Set<Integer> looked = new ConcurrentSkipListSet<>();
    private final Map<Integer, FrameTokens> objectness = new TreeMap<>();

    @BeforeAll
    static void loadLibraries() {
        NativeLibraries.load();
    }

    private record Knowing(List<IntFunction<Rle>> objects, Set<Integer> looked) implements Segmenter {
        @Override
        public int logits() {
            return SIDE;
        }

        /** The object under the first point; for a box, all objects that reach into it. */
        @Override
        public List<Proposal> propose(Crop crop, Prompt prompt) {
            float[] at = prompt.points();
            int last = at.length - 2;
            Rle asked = prompt.labels().length == 1
                    ? rectangle((int) at[0] / 4, (int) at[1] / 4, (int) at[0] / 4 + 1, (int) at[1] / 4 + 1)
                    : rectangle(
                            (int) at[last - 2] / 4, (int) at[last - 1] / 4, (int) at[last] / 4, (int) at[last + 1] / 4);
            return objects.stream()
                    .map(object -> in(crop, object))
                    .filter(mask -> mask.iou(asked) > (prompt.labels().length == 1 ? 0 : 0.2))
                    .reduce(Rle::or)
                    .map(mask -> Rectangles.proposal(mask, 0.9f))
                    .stream()
                    .toList();
        }

        @Override
        public List<Proposal> follow(List<FollowQuery> queries) {
            return queries.stream()
                    .map(query -> follow(query.crop(), query.seed()))
                    .toList();
        }

        private Proposal follow(Crop crop, SamMask seed) {
            looked.add(crop.frame());
            IntFunction<Rle> meant = Collections.max(
                    objects,
                    Comparator.comparingDouble(
                            object -> object.apply(seed.frame()).iou(seed.mask())));
            return Rectangles.proposal(in(crop, meant), 0.9f);
        }

        private static Rle in(Crop crop, IntFunction<Rle> object) {
            return Rle.encode(object.apply(crop.frame()).decode().cut(crop.box()))
                    .resized(SIDE, SIDE);
        }
    }

    private List<RefinedTrack> refine(
            List<IntFunction<Rle>> objects, List<IntFunction<Rle>> found, boolean identified) {
        List<Track> tracks = IntStream.range(0, found.size())
                .mapToObj(i -> new Track(
                        i + 1,
                        0.8,
                        IntStream.range(0, FRAMES)
                                .mapToObj(t -> new TrackMask(t, found.get(i).apply(t), 0.8))
                                .filter(mask -> mask.mask().area() > 0)
                                .toList()))
                .toList();
        Shot shot = new Shot(
                new ShotTracks(new FrameRange(0, FRAMES), tracks, identified),
                new FrameSize(SIDE, SIDE),
                Collections.nCopies(FRAMES, new VideoMotion(null).next()),
                objectness);
        return new ShotMasks(shot, new Knowing(objects, looked)).process();
    }

    private List<List<FrameObject>> outline(List<IntFunction<Rle>> objects, List<IntFunction<Rle>> found) {
        return byFrame(refine(objects, found, false));
    }

    private static List<List<FrameObject>> byFrame(List<RefinedTrack> tracks) {
        return IntStream.range(0, FRAMES)
                .mapToObj(t -> tracks.stream()
                        .flatMap(one -> TrackMask.at(one.track().masks(), t).stream())
                        .map(mask -> new FrameObject(mask.mask(), mask.score()))
                        .toList())
                .toList();
    }

    private static void allShow(List<List<FrameObject>> frames, Rle... masks) {
        assertThat(frames)
                .hasSize(FRAMES)
                .allSatisfy(
                        frame -> assertThat(frame).extracting(FrameObject::mask).containsExactlyInAnyOrder(masks));
    }

    @Test
    void piecesWithAGapBetweenThemAreOneWholeObjectForWhichKeyFramesSuffice() {
        allShow(
                outline(
                        List.of(t -> LEFT),
                        List.of(
                                t -> t < 10 ? rectangle(10, 30, 40, 55) : NOTHING,
                                t -> t > 15 ? rectangle(10, 50, 40, 70) : NOTHING)),
                LEFT);
        assertThat(looked).containsExactly(0, 4, 8, 12, 16, 20, 24);
    }

    @Test
    void aTrackThatHoldsTwoObjectsComesApart() {
        List<List<FrameObject>> frames =
                outline(List.of(t -> LEFT, t -> RIGHT), List.of(t -> rectangle(10, 30, 65, 70)));
        allShow(frames, LEFT, RIGHT);
    }

    @Test
    void whatATrackShowsInMostOfTheShotRanksFirst() {
        List<FrameObject> first = outline(List.of(t -> LEFT, t -> RIGHT), List.of(t -> t < 6 ? LEFT : RIGHT))
                .get(0);
        assertThat(first).extracting(FrameObject::mask).containsExactly(RIGHT, LEFT);
        assertThat(first.get(0).score()).isGreaterThan(first.get(1).score());
    }

    @Test
    void theFrameInWhichAnObjectIsGoneIsFound() {
        IntFunction<Rle> leaving = t -> t < 15 ? LEFT : NOTHING;
        List<List<FrameObject>> frames = outline(List.of(leaving), List.of(leaving));
        assertThat(frames.subList(0, 15)).allMatch(masks -> masks.size() == 1);
        assertThat(frames.subList(15, FRAMES)).allMatch(List::isEmpty);
    }

    @Test
    void whatIsLeftOfATrackIsNoObjectWithoutObjectness() {
        float[] values = new float[SIDE * SIDE];
        LEFT.forEachPixel(pixel -> values[pixel] = 1);
        objectness.put(4, new FrameTokens(SIDE, SIDE, new float[0], new float[0], values, new float[0]));
        allShow(outline(List.of(t -> LEFT, t -> RIGHT), List.of(t -> rectangle(10, 30, 65, 70))), LEFT);
    }

    @Test
    void manyObjectsGetTheirMasksFromBoxes() {
        List<IntFunction<Rle>> objects = IntStream.range(0, 12)
                .<IntFunction<Rle>>mapToObj(i -> t -> i == 11 && t < 16
                        ? NOTHING
                        : rectangle(4 + 26 * (i % 4), 4 + 30 * (i / 4), 24 + 26 * (i % 4), 24 + 30 * (i / 4)))
                .toList();
        List<List<FrameObject>> frames = outline(
                objects,
                objects.stream()
                        .<IntFunction<Rle>>map(object -> t -> object.apply(t).without(rectangle(0, 0, SIDE, 8)))
                        .toList());
        assertThat(frames.get(0)).hasSize(11);
        assertThat(frames.get(21))
                .extracting(FrameObject::mask)
                .containsExactlyInAnyOrderElementsOf(
                        objects.stream().map(one -> one.apply(21)).toList());
        assertThat(looked)
                .as("the memory is asked only before the last one enters")
                .containsExactly(12);
    }

    @Test
    void aTrackThatTheNetworkMakesNothingOfStays() {
        allShow(outline(List.of(t -> LEFT), List.of(t -> LEFT, t -> RIGHT)), LEFT, RIGHT);
    }

    @Test
    void aGoodMaskOfAnIndividualStaysPixelForPixelAndAPoorOneIsReplaced() {
        Rle good = rectangle(10, 30, 40, 67);
        List<RefinedTrack> tracks =
                refine(List.of(t -> LEFT, t -> RIGHT), List.of(t -> good, t -> rectangle(42, 48, 65, 70)), true);

        allShow(byFrame(tracks), good, RIGHT);
        assertThat(tracks)
                .noneMatch(RefinedTrack::followed)
                .extracting(one -> one.track().id())
                .containsExactly(1, 2);
    }

    @Test
    void aTrackKeepsTheFramesInWhichSamLosesItsObject() {
        List<RefinedTrack> tracks = refine(List.of(t -> t < 17 ? LEFT : NOTHING), List.of(t -> LEFT), false);

        assertThat(tracks).hasSize(1);
        allShow(byFrame(tracks), LEFT);
    }
}
