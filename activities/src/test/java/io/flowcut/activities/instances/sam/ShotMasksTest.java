package io.flowcut.activities.instances.sam;

import static io.flowcut.activities.instances.sam.MaskPromptsTest.rectangle;
import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.flow.DisFlow;
import io.flowcut.activities.mask.FrameMask;
import io.flowcut.activities.mask.Identity;
import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.matching.Track;
import io.flowcut.activities.matching.TrackMask;
import io.flowcut.activities.natives.NativeLibraries;
import io.flowcut.activities.video.RgbImage;
import io.flowcut.workflows.config.FlowConfig;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** With a network that knows the true objects, and black pictures, in which the flow sees nothing move. */
class ShotMasksTest {
    private static final int SIDE = MaskPrompts.SIDE;
    private static final int FRAMES = 25;
    private static final Rle NOTHING = rectangle(0, 0, 0, 0);
    private static final Rle LEFT = rectangle(10, 30, 40, 70);
    private static final Rle RIGHT = rectangle(40, 30, 65, 70);

    private final Set<Integer> looked = new TreeSet<>();

    @BeforeAll
    static void loadLibraries() {
        NativeLibraries.load();
    }

    private record Knowing(List<IntFunction<Rle>> objects, Set<Integer> looked) implements Segmenter {
        private Optional<IntFunction<Rle>> meant(int frame, Rle mask) {
            return objects.stream()
                    .filter(object -> object.apply(frame).iou(mask) > 0)
                    .max(Comparator.comparingDouble(
                            object -> object.apply(frame).iou(mask)));
        }

        @Override
        public Optional<SamMask> ask(Crop crop, Rle mask) {
            return meant(crop.frame(), mask)
                    .map(object -> MaskPromptsTest.drawn(crop.frame(), object.apply(crop.frame())));
        }

        @Override
        public SamMask follow(Crop crop, SamMask seed, List<SamMask> recent) {
            looked.add(crop.frame());
            return MaskPromptsTest.drawn(
                    crop.frame(), meant(seed.frame(), seed.mask()).orElseThrow().apply(crop.frame()));
        }
    }

    private List<List<FrameMask>> outline(List<IntFunction<Rle>> objects, List<IntFunction<Rle>> found) {
        List<Track> tracks = found.stream()
                .map(track -> new Track(
                        1,
                        0.8,
                        IntStream.range(0, FRAMES)
                                .mapToObj(t -> new TrackMask(t, track.apply(t), 0.8))
                                .filter(mask -> mask.mask().area() > 0)
                                .toList()))
                .toList();
        List<List<FrameMask>> masks = IntStream.range(0, FRAMES)
                .mapToObj(t -> found.stream()
                        .map(track -> new FrameMask(track.apply(t), 0.8))
                        .filter(mask -> mask.mask().area() > 0)
                        .toList())
                .toList();
        Shot shot = new Shot(
                0, Collections.nCopies(FRAMES, new RgbImage(SIDE, SIDE, new byte[3 * SIDE * SIDE])), masks, tracks);
        try (DisFlow flow = new DisFlow(FlowConfig.DEFAULT)) {
            return new ShotMasks(shot, new Knowing(objects, looked), flow).process();
        }
    }

    private static void allShow(List<List<FrameMask>> frames, Rle... masks) {
        assertThat(frames)
                .hasSize(FRAMES)
                .allSatisfy(
                        frame -> assertThat(frame).extracting(FrameMask::mask).containsExactly(masks));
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
        List<List<FrameMask>> frames = outline(List.of(t -> LEFT, t -> RIGHT), List.of(t -> rectangle(10, 30, 65, 70)));
        allShow(frames, LEFT, RIGHT);
        assertThat(frames.get(7))
                .extracting(FrameMask::identity)
                .containsExactly(new Identity(0, 0, true), new Identity(0, 1, true));
    }

    @Test
    void whatATrackShowsInMostOfTheShotRanksFirst() {
        List<FrameMask> first = outline(List.of(t -> LEFT, t -> RIGHT), List.of(t -> t < 6 ? LEFT : RIGHT))
                .get(0);
        assertThat(first).extracting(FrameMask::mask).containsExactly(RIGHT, LEFT);
        assertThat(first.get(0).score()).isGreaterThan(first.get(1).score());
    }

    @Test
    void theFrameInWhichAnObjectIsGoneIsFound() {
        IntFunction<Rle> leaving = t -> t < 15 ? LEFT : NOTHING;
        List<List<FrameMask>> frames = outline(List.of(leaving), List.of(leaving));
        assertThat(frames.subList(0, 15)).allMatch(masks -> masks.size() == 1);
        assertThat(frames.subList(15, FRAMES)).allMatch(List::isEmpty);
    }

    @Test
    void aTrackThatTheNetworkMakesNothingOfStays() {
        allShow(outline(List.of(t -> LEFT), List.of(t -> LEFT, t -> RIGHT)), LEFT, RIGHT);
    }
}
