package io.flowcut.activities.track;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.flow.CameraMotion;
import io.flowcut.activities.flow.CoarseFlow;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.objects.Embedding;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.config.MatchingConfig;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class KeyFrameTrackingTest {
    private static final TrackingRules DETECTOR = TrackingRules.KEY_FRAMES;
    private static final TrackingRules MODEL = TrackingRules.PROPAGATED.keepingDetections(0.5);
    private static final Embedding RED = Embedding.of(new float[] {1, 0.3f});
    private static final Embedding BLUE = Embedding.of(new float[] {0.3f, 1});
    private static final int STRIDE = 4;

    private static FrameObject person(Rle mask, double score, Embedding embedding) {
        return new FrameObject(mask, score).with(null, "person", embedding);
    }

    private static List<Track> track(int frames, double flow, IntFunction<List<FrameObject>> detections) {
        return track(DETECTOR, frames, flow, detections);
    }

    private static List<Track> track(
            TrackingRules rules, int frames, double flow, IntFunction<List<FrameObject>> detections) {
        CoarseFlow.Motion motion = new CoarseFlow.Motion(Scene.moving(flow, 0), CameraMotion.Homography.IDENTITY);
        KeyFrameTracking tracking =
                new KeyFrameTracking(MatchingConfig.DEFAULT, rules, ObjectCount.UNKNOWN, MaskSpill.temporary());
        for (int t = 0; t < frames; t++) {
            tracking.add(
                    t % STRIDE == 0
                            ? Optional.of(new FrameObjects(t, Scene.WIDTH, Scene.HEIGHT, detections.apply(t)))
                            : Optional.empty(),
                    motion);
        }
        return tracking.finish(() -> motion);
    }

    private static void assertFollows(Track track, IntFunction<Rle> truth) {
        assertThat(track.masks())
                .allSatisfy(mask ->
                        assertThat(mask.mask()).as("frame %d", mask.frame()).isEqualTo(truth.apply(mask.frame())));
    }

    @Test
    void anObjectHasItsMaskInTheFramesBetweenAndAfterKeyFrames() {
        IntFunction<Rle> truth = t -> Scene.box(5 * t, 20, 10, 30);

        List<Track> tracks = track(19, 5, t -> List.of(person(truth.apply(t), 0.7, RED)));

        assertThat(tracks).singleElement().satisfies(track -> {
            assertThat(track.masks()).hasSize(19);
            assertThat(track.className()).isEqualTo("person");
            assertFollows(track, truth);
        });
    }

    @Test
    void anObjectThatIsSmallerThanACellOfTheFlowIsTracked() {
        List<Track> tracks = track(17, 0, t -> List.of(person(Scene.box(50, 40, 1, 1), 0.7, RED)));

        assertThat(tracks)
                .singleElement()
                .satisfies(track -> assertThat(track.masks()).hasSize(17));
    }

    @Test
    void tinyObjectsThatTheFlowDoesNotSeeMayMoveByTheirOwnLengthBetweenKeyFrames() {
        IntFunction<Rle> right = t -> Scene.box(20 + t / 2, 20, 2, 2);
        IntFunction<Rle> left = t -> Scene.box(30 - t / 2, 26, 2, 2);

        List<Track> tracks =
                track(25, 0, t -> List.of(person(right.apply(t), 0.55, RED), person(left.apply(t), 0.5, RED)));

        assertThat(tracks)
                .hasSize(2)
                .allSatisfy(track -> assertThat(track.masks()).hasSize(25));
        assertThat(tracks.get(0).masks().get(22).mask()).isEqualTo(right.apply(22));
        assertThat(tracks.get(1).masks().get(22).mask()).isEqualTo(left.apply(22));
    }

    @Test
    void twoObjectsThatCrossKeepTheirIdentitiesAndShareNoPixel() {
        IntFunction<Rle> right = t -> Scene.box(20 + t, 20, 14, 30);
        IntFunction<Rle> left = t -> Scene.box(60 - t, 22, 14, 30);

        List<Track> tracks = track(
                41,
                0,
                t -> t == 20
                        ? List.of(person(right.apply(t), 0.8, RED))
                        : List.of(
                                person(right.apply(t), 0.8, RED),
                                person(left.apply(t).without(right.apply(t)), 0.6, BLUE)));

        assertThat(tracks).hasSize(2);
        for (int t : new int[] {0, 40}) {
            List<Rle> masks = new MasksByFrame<>(tracks, Track::masks)
                    .at(t).stream().map(seen -> seen.mask().mask()).toList();
            assertThat(masks).containsExactly(right.apply(t), left.apply(t));
        }
        for (TrackMask one : tracks.get(0).masks()) {
            assertThat(tracks.get(1).masks())
                    .noneMatch(other -> other.frame() == one.frame() && Rle.intersection(one.mask(), other.mask()) > 0);
        }
    }

    @Test
    void weakDetectionsContinueATrackInBothDirectionsButMakeNoneAlone() {
        List<Track> tracks = track(
                25,
                0,
                t -> List.of(
                        person(Scene.box(10, 20), t >= 8 && t <= 16 ? 0.7 : 0.4, RED),
                        person(Scene.box(80, 20), 0.45, BLUE)));

        assertThat(tracks).singleElement().satisfies(track -> {
            assertThat(track.masks()).hasSize(25);
            assertFollows(track, t -> Scene.box(10, 20));
        });
    }

    @Test
    void aMissedDetectionIsFilledInAndALongOcclusionIsNot() {
        IntFunction<Rle> truth = t -> Scene.box(t, 20);

        List<Track> tracks = track(
                97, 1, t -> t == 12 || (t > 24 && t < 76) ? List.of() : List.of(person(truth.apply(t), 0.7, RED)));

        assertThat(tracks).singleElement().satisfies(track -> {
            assertThat(track.masks())
                    .extracting(TrackMask::frame)
                    .contains(11, 12, 13, 76, 96)
                    .doesNotContain(30, 50, 70);
            assertFollows(track, truth);
        });
    }

    @Test
    void tiledInferenceFillsALongerGapThanADetector() {
        IntFunction<List<FrameObject>> lost =
                t -> t > 24 && t < 48 ? List.of() : List.of(person(Scene.box(t, 20), 0.7, RED));

        assertThat(track(TrackingRules.SMALL_OBJECTS, 73, 1, lost))
                .singleElement()
                .satisfies(track -> assertThat(track.masks()).hasSize(73))
                .satisfies(track -> assertFollows(track, t -> Scene.box(t, 20)));
        assertThat(track(73, 1, lost).get(0).masks())
                .extracting(TrackMask::frame)
                .doesNotContain(36);
    }

    @Test
    void aSmallMaskThatLosesItsLegsForOneKeyFrameIsStretchedBackAndALargeOneStays() {
        IntFunction<List<FrameObject>> found = t -> List.of(
                person(Scene.box(10 + t, 10, 4, t == 12 ? 12 : 16), 0.8, RED),
                person(Scene.box(60 + t, 30, 12, t == 12 ? 30 : 40), 0.7, BLUE));

        List<Track> tracks = track(TrackingRules.SMALL_OBJECTS, 25, 1, found);

        assertThat(tracks)
                .extracting(track -> track.masks().get(12).mask())
                .containsExactlyInAnyOrder(Scene.box(22, 10, 4, 14), Scene.box(72, 30, 12, 30));
    }

    @Test
    void aSecondDetectionOfAnObjectIsLeftOutAndAnotherClassInsideItIsInFront() {
        Rle bag = Scene.box(14, 24, 5, 5);

        List<Track> tracks = track(
                17,
                0,
                t -> List.of(
                        person(Scene.box(10, 20), 0.8, RED),
                        person(Scene.box(10, 20, 20, 9), 0.7, RED),
                        new FrameObject(bag, 0.6).with(null, "bag", BLUE)));

        assertThat(tracks).extracting(Track::className).containsExactly("person", "bag");
        assertFollows(tracks.get(0), t -> Scene.box(10, 20).without(bag));
        assertFollows(tracks.get(1), t -> bag);
    }

    @Test
    @Tag("slow")
    void identitiesHoldThroughAShotThatIsLongerThanAWindow() {
        int frames = STRIDE * 1500 + 1;

        List<Track> tracks = track(frames, 0, t -> List.of(person(Scene.box(10, 20, 4, 4), 0.7, RED)));

        assertThat(tracks)
                .singleElement()
                .satisfies(track -> assertThat(track.masks()).hasSize(frames));
    }

    @Test
    void aShotWithoutAKeyFrameHasNoTracks() {
        CoarseFlow.Motion motion = Scene.withCamera(FlowPair.NONE);
        KeyFrameTracking tracking =
                new KeyFrameTracking(MatchingConfig.DEFAULT, DETECTOR, ObjectCount.UNKNOWN, MaskSpill.temporary());
        tracking.add(Optional.empty(), motion);
        tracking.add(Optional.empty(), motion);

        assertThat(tracking.finish(() -> motion)).isEmpty();
    }

    @Test
    void aSmallObjectThatTheCameraFollowsIsTrackedThoughTheFlowShowsItsBackground() {
        List<Track> tracks = track(
                TrackingRules.SMALL_OBJECTS, 25, 5, t -> List.of(person(Scene.box(30 + t / 4, 20, 6, 6), 0.7, RED)));

        assertThat(tracks).hasSize(1);
        assertThat(tracks.get(0).masks()).hasSize(25);
        assertThat(tracks.get(0).masks())
                .allMatch(mask -> mask.mask().iou(Scene.box(30 + mask.frame() / 4, 20, 6, 6)) > 0.5);
    }

    @Test
    void whereAModelSeesEveryFrameAnObjectInFlickeringLightKeepsOneTrack() {
        Embedding lit = Embedding.of(new float[] {0.6f, 1});
        // Masks that differ so much are not linked from frame to frame.
        IntFunction<List<FrameObject>> found = t -> List.of(
                t / STRIDE % 2 == 0
                        ? person(Scene.box(20, 20, 20, 20), 0.9, RED)
                        : person(Scene.box(28, 28, 20, 20), 0.9, lit));

        assertThat(track(DETECTOR, 97, 0, found)).hasSize(2);
        assertThat(track(MODEL, 97, 0, found)).hasSize(1);
    }

    @Test
    void neighboursThatLookAlikeStayTwoTracksWhereAModelSeesEveryFrame() {
        FrameObject first = person(Scene.box(20, 20, 10, 30), 0.9, RED);
        FrameObject second = person(Scene.box(30, 20, 10, 30), 0.9, RED);

        assertThat(track(MODEL, 97, 0, t -> t < 40 ? List.of(first) : List.of(first, second)))
                .hasSize(2);
    }
}
