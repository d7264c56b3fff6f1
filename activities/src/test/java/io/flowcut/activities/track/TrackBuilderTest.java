package io.flowcut.activities.track;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.objects.ColourHistogram;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.Identity;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.video.FrameRange;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TrackBuilderTest {
    private static final TrackingRules IN_PARTS = TrackingRules.EVERY_FRAME.joiningParts();

    private static List<Track> track(int frames, IntFunction<FrameObjects> masks, IntFunction<FlowPair> flow) {
        return track(MatchingConfig.DEFAULT, frames, masks, flow);
    }

    private static List<Track> track(
            MatchingConfig config, int frames, IntFunction<FrameObjects> masks, IntFunction<FlowPair> flow) {
        TrackBuilder builder = new TrackBuilder(config, IN_PARTS, MaskSpill.temporary());
        for (int t = 0; t < frames; t++) {
            builder.add(masks.apply(t), Scene.withCamera(flow.apply(t)));
        }
        return builder.finish();
    }

    private static FlowPair still(int frame) {
        return Scene.moving(0, 0);
    }

    @Test
    void givesTwoObjectsThatPassEachOtherOneIdentityEach() {
        // In opposite directions, 6 pixels a frame; the order of the masks says nothing.
        List<Track> tracks = track(
                15,
                t -> {
                    Rle right = Scene.box(6 + 6 * t, 10);
                    Rle left = Scene.box(94 - 6 * t, 40);
                    return t % 2 == 0 ? Scene.frame(t, right, left) : Scene.frame(t, left, right);
                },
                t -> opposed());
        assertThat(tracks).hasSize(2);
        assertThat(tracks).extracting(Track::id).containsExactly(1, 2);
        assertThat(tracks).allSatisfy(track -> assertThat(track.masks()).hasSize(15));
        assertThat(tracks.get(0).masks())
                .allSatisfy(mask -> assertThat(mask.mask().iou(Scene.box(6 + 6 * mask.frame(), 10)))
                        .isGreaterThan(0.9));
        assertThat(tracks.get(0).score()).isCloseTo(0.8, within(1e-12));
    }

    @Test
    void goesOnAfterFramesInWhichTheObjectWasNotFound() {
        List<Track> tracks = track(
                9,
                t -> t >= 3 && t <= 5 ? Scene.frame(t) : Scene.frame(t, Scene.box(10 * t, 20)),
                t -> Scene.moving(10, 0));
        assertThat(tracks).hasSize(1);
        assertThat(tracks.get(0).masks()).extracting(TrackMask::frame).containsExactly(0, 1, 2, 6, 7, 8);
        assertThat(tracks.get(0).masks()).allSatisfy(mask -> {
            assertThat(mask.mask().iou(Scene.box(10 * mask.frame(), 20))).isGreaterThan(0.9);
            assertThat(mask.score()).isEqualTo(0.8);
        });
        assertThat(tracks.get(0).score()).isCloseTo(0.8, within(1e-12));
    }

    @Test
    void findsAnObjectAgainAfterALongerOcclusion() {
        // The object goes on while it is hidden: on its own, or because the camera moves.
        for (double camera : new double[] {0, 4}) {
            List<Track> tracks = track(
                    26,
                    t -> t >= 8 && t < 18 ? Scene.frame(t) : Scene.frame(t, Scene.box(4 * t, 20)),
                    t -> Scene.moving(camera, 0));
            assertThat(tracks).singleElement().satisfies(track -> {
                assertThat(track.masks()).extracting(TrackMask::frame).contains(0, 7, 18, 25);
                assertThat(track.score()).isBetween(camera == 0 ? 0.6 : 0.75, 0.78);
            });
        }
    }

    @Test
    void doesNotTakeAnotherColourOrAnotherPlaceForTheHiddenObject() {
        IntFunction<ColourHistogram> colour = t -> t < 8 ? Scene.RED : Scene.BLUE;
        assertThat(track(
                        26,
                        t -> t >= 8 && t < 18 ? Scene.frame(t) : Scene.frame(t, colour.apply(t), Scene.box(40, 20)),
                        TrackBuilderTest::still))
                .hasSize(2);
        assertThat(track(
                        26,
                        t -> t >= 8 && t < 18 ? Scene.frame(t) : Scene.frame(t, Scene.box(t < 8 ? 0 : 95, 20)),
                        TrackBuilderTest::still))
                .hasSize(2);
        assertThat(track(
                        26,
                        t -> t >= 8 && t < 18 ? Scene.frame(t) : Scene.frame(t, Scene.box(t < 8 ? 40 : 42, 20)),
                        TrackBuilderTest::still))
                .hasSize(1);
    }

    @Test
    void doesNotLookBackBeyondTheGap() {
        MatchingConfig config = new MatchingConfig(4, 0.5, 10, 3, 0, 0);
        for (int gap = 10; gap <= 11; gap++) {
            int start = 7 + gap;
            List<Track> tracks = track(
                    config,
                    start + 8,
                    t -> t >= 8 && t < start ? Scene.frame(t) : Scene.frame(t, Scene.box(40, 20)),
                    TrackBuilderTest::still);
            assertThat(tracks).hasSize(gap == 10 ? 1 : 2);
        }
    }

    @Test
    void twoObjectsThatAreOneMaskForAWhileStayTwo() {
        // Apart for 8 frames, then 2 frames as one mask, then apart again.
        IntFunction<FrameObjects> masks = t -> t == 8 || t == 9
                ? Scene.frame(t, Scene.box(30, 20, 40, 16))
                : Scene.frame(t, Scene.box(30, 20), Scene.box(50, 20));
        List<Track> tracks = track(18, masks, TrackBuilderTest::still);
        assertThat(tracks).hasSize(2);
        for (Track track : tracks) {
            TrackMask first = track.masks().get(0);
            assertThat(track.masks().stream().filter(mask -> mask.frame() < 8 || mask.frame() > 9))
                    .hasSize(16)
                    .allSatisfy(mask -> assertThat(mask.mask()).isEqualTo(first.mask()));
        }
    }

    @Test
    void partsThatSoonAreOneMaskAreOneObject() {
        IntFunction<FrameObjects> masks = t -> t < 3
                ? Scene.frame(t, Scene.box(30, 20), Scene.box(50, 20))
                : Scene.frame(t, Scene.box(30, 20, 40, 16));
        List<Track> tracks = track(14, masks, TrackBuilderTest::still);
        assertThat(tracks)
                .singleElement()
                .satisfies(track -> assertThat(track.masks().get(0).mask().iou(Scene.box(30, 20, 40, 16)))
                        .isGreaterThan(0.95));
    }

    @Test
    void instancesOfATrainedModelAreNotJoinedAsParts() {
        TrackBuilder builder =
                new TrackBuilder(MatchingConfig.DEFAULT, TrackingRules.EVERY_FRAME, MaskSpill.temporary());
        for (int t = 0; t < 14; t++) {
            builder.add(
                    t < 3
                            ? Scene.frame(t, Scene.box(30, 20), Scene.box(50, 20))
                            : Scene.frame(t, Scene.box(30, 20, 40, 16)),
                    Scene.withCamera(still(t)));
        }
        assertThat(builder.finish()).hasSize(2);
    }

    @Test
    void twoObjectsThatAreToldApartInAllFramesStayTwoAlthoughOneGrowsAsTheOtherShrinks() {
        IntFunction<FrameObjects> masks = t -> {
            int growing = 12 + t / 4;
            int shrinking = 18 - t / 4;
            return Scene.frame(
                    t,
                    Scene.box(64 - growing / 2, 35 - growing / 2, growing, growing),
                    Scene.box(36 - shrinking / 2, 35 - shrinking / 2, shrinking, shrinking));
        };
        assertThat(track(24, masks, t -> Scene.moving(0, 0))).hasSize(2);
    }

    @Test
    void twoObjectsThatGoAroundEachOtherStayTwoAlthoughOneGrowsAsTheOtherShrinks() {
        IntFunction<FrameObjects> masks = t -> {
            int dx = (int) Math.round(14 * Math.cos(t * Math.PI / 24));
            int dy = (int) Math.round(14 * Math.sin(t * Math.PI / 24));
            int growing = 12 + t / 4;
            int shrinking = 18 - t / 4;
            return Scene.frame(
                    t,
                    Scene.box(50 + dx - growing / 2, 35 + dy - growing / 2, growing, growing),
                    Scene.box(50 - dx - shrinking / 2, 35 - dy - shrinking / 2, shrinking, shrinking));
        };
        assertThat(track(24, masks, t -> Scene.moving(0, 0))).hasSize(2);
    }

    @Test
    void keepsOneIdentityForWhatPassesBehindAPost() {
        // 40 pixels long and 3 a frame fast; the post covers the columns from 55 to 64.
        IntFunction<FrameObjects> masks = t -> {
            int left = 5 + 3 * t;
            int right = left + 40;
            Rle before = Scene.box(left, 30, Math.max(0, Math.min(right, 55) - left), 16);
            Rle after = Scene.box(Math.max(left, 65), 30, Math.max(0, right - Math.max(left, 65)), 16);
            return Scene.frame(t, before, after);
        };
        assertThat(track(25, masks, t -> Scene.moving(3, 0))).singleElement().satisfies(track -> {
            assertThat(track.masks()).hasSize(25);
            assertThat(track.masks().get(12).mask().area()).isEqualTo(30 * 16);
        });
    }

    @Test
    void keepsOneIdentityForWhatIsLeftAtOneSideOfAnotherOneWhenItAppearsAtTheOtherSide() {
        // 20 pixels wide; it goes behind something from frame 10 on. Until frame 17, 4 pixels are left where it was.
        IntFunction<FrameObjects> masks = t -> {
            Rle before = Scene.box(30, 20, t < 10 ? 20 : 4, 16);
            int seen = Math.min(20, 4 + 2 * Math.max(0, t - 14));
            Rle after = Scene.box(60, 20, seen, 16);
            return t < 12 ? Scene.frame(t, before) : t < 18 ? Scene.frame(t, before, after) : Scene.frame(t, after);
        };
        assertThat(track(36, masks, TrackBuilderTest::still))
                .singleElement()
                .satisfies(track -> assertThat(track.masks()).hasSize(36));
    }

    @Test
    void dropsWhatIsSeenTooShortlyOrScoresTooLow() {
        IntFunction<FrameObjects> twice = t -> t < 2 ? Scene.frame(t, Scene.box(0, 0)) : Scene.frame(t);
        assertThat(track(10, twice, TrackBuilderTest::still)).isEmpty();
        // In a video of four frames two are enough.
        assertThat(track(4, twice, TrackBuilderTest::still)).hasSize(1);
        IntFunction<FrameObjects> always = t -> Scene.frame(t, Scene.box(0, 0));
        assertThat(track(new MatchingConfig(4, 0.5, 40, 3, 0, 0.81), 5, always, TrackBuilderTest::still))
                .isEmpty();
        assertThat(track(new MatchingConfig(4, 0.5, 40, 3, 0, 0.79), 5, always, TrackBuilderTest::still))
                .hasSize(1);
    }

    @Test
    void takesVideosOfOneFrameAndEmptyFrames() {
        assertThat(track(1, t -> Scene.frame(t, Scene.box(3, 3), Scene.box(3, 3, 0, 0)), t -> FlowPair.NONE))
                .singleElement()
                .satisfies(track -> assertThat(track.masks())
                        .singleElement()
                        .satisfies(mask -> assertThat(mask.mask()).isEqualTo(Scene.box(3, 3))));
        assertThat(track(6, Scene::frame, TrackBuilderTest::still)).isEmpty();
        assertThat(new TrackBuilder(MatchingConfig.DEFAULT, IN_PARTS, MaskSpill.temporary()).finish())
                .isEmpty();
    }

    @Test
    void refusesAHoleInTheVideoAndFlowOfAnotherSize() {
        TrackBuilder builder = new TrackBuilder(MatchingConfig.DEFAULT, IN_PARTS, MaskSpill.temporary());
        FrameObjects second = Scene.frame(1);
        assertThatThrownBy(() -> builder.add(second, Scene.withCamera(FlowPair.NONE)))
                .isInstanceOf(IllegalArgumentException.class);
        builder.add(Scene.frame(0, Scene.box(30, 20)), Scene.withCamera(Scene.moving(0, 0)));
        FlowPair other = new FlowPair(Optional.empty(), Optional.of(new FlowField(2, 2, new float[8])));
        assertThatThrownBy(() -> builder.add(second, Scene.withCamera(other)))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void anObjectKeepsItsIdentityAcrossOcclusionsWhileEarlierFramesSettle() {
        // It is away for ten frames of every 97, so that gaps lie at every distance from the frames at which masks
        // settle.
        IntPredicate seen = t -> t % 97 < 87;
        Rle box = Scene.box(50, 30);
        List<Track> tracks = withoutFlow(4000, t -> seen.test(t) ? Scene.frame(t, box) : Scene.frame(t));

        assertThat(tracks).hasSize(1);
        assertThat(tracks.get(0).masks())
                .extracting(TrackMask::frame)
                .isEqualTo(IntStream.range(0, 4000).filter(seen).boxed().toList());
        // Each return is a frame without stability.
        double count = tracks.get(0).masks().size();
        assertThat(tracks.get(0).score()).isCloseTo(0.8 * Math.sqrt((count - 41) / count), within(1e-9));
    }

    @Test
    void objectsThatComeAndGoInALongShotAreOneTrackEach() {
        Rle box = Scene.box(50, 30);
        List<Track> tracks = withoutFlow(3000, t -> t % 100 < 30 ? Scene.frame(t, box) : Scene.frame(t));

        assertThat(tracks)
                .extracting(Track::id)
                .isEqualTo(IntStream.rangeClosed(1, 30).boxed().toList());
        assertThat(tracks)
                .extracting(Track::span)
                .containsExactlyInAnyOrderElementsOf(IntStream.range(0, 30)
                        .mapToObj(i -> new FrameRange(100 * i, 100 * i + 30))
                        .toList());
    }

    private static List<Track> withoutFlow(int frames, IntFunction<FrameObjects> masks) {
        return track(frames, masks, t -> FlowPair.NONE);
    }

    /** The upper half moves right, the lower half left. */
    private static FlowPair opposed() {
        FlowField on = Scene.motion(6, 0);
        FlowField back = Scene.motion(-6, 0);
        for (int i = on.vectors().length / 2; i < on.vectors().length; i++) {
            on.vectors()[i] = -on.vectors()[i];
            back.vectors()[i] = -back.vectors()[i];
        }
        // The border between the two lies at row 34 of the frame.
        int row = 2 * on.width();
        for (int y = 17; y < 20; y++) {
            for (int x = 0; x < row; x += 2) {
                on.vectors()[y * row + x] = -3;
                back.vectors()[y * row + x] = 3;
            }
        }
        return new FlowPair(Optional.of(on), Optional.of(back));
    }

    private static FrameObject known(int x, int since, int number) {
        return new FrameObject(Scene.box(x, 20), 0.8).with(new Identity(since, number, true), null, null);
    }

    @Test
    void givenIdentitiesOverruleTheFlowAndContinueInTheNextWindow() {
        // The objects change places in frame 3; from frame 6 on they have other numbers.
        List<Track> tracks = track(
                9,
                t -> new FrameObjects(
                        t,
                        Scene.frame(t).width(),
                        Scene.frame(t).height(),
                        t < 6
                                ? List.of(known(t < 3 ? 10 : 70, 0, 0), known(t < 3 ? 70 : 10, 0, 1))
                                : List.of(known(10, 6, 0), known(70, 6, 1))),
                TrackBuilderTest::still);
        assertThat(tracks).hasSize(2);
        assertThat(tracks.get(0).masks())
                .hasSize(9)
                .allSatisfy(mask -> assertThat(mask.mask()).isEqualTo(Scene.box(mask.frame() < 3 ? 10 : 70, 20)));
    }

    @Test
    void aSteadyTrackScoresAboveOneThatJumpsAboutHoweverLongTheShotIs() {
        IntFunction<FrameObjects> steady = t -> t < 12 ? Scene.frame(t, Scene.box(30, 20)) : Scene.frame(t);
        IntFunction<FrameObjects> jumping = t -> Scene.frame(t, Scene.box(30 + 8 * (t % 2), 20));
        double score = track(12, steady, TrackBuilderTest::still).get(0).score();
        assertThat(track(300, steady, TrackBuilderTest::still).get(0).score()).isEqualTo(score);
        assertThat(track(12, jumping, TrackBuilderTest::still).get(0).score()).isLessThan(0.75 * score);
    }

    @Test
    void followsWhatIsTooFastForTheFlow() {
        assertThat(track(8, t -> Scene.frame(t, Scene.box(14 * t, 20)), TrackBuilderTest::still))
                .singleElement()
                .satisfies(track -> assertThat(track.masks()).hasSize(8));
    }
}
