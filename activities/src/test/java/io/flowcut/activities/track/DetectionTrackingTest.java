package io.flowcut.activities.track;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.assertj.core.api.Assertions.within;

import io.flowcut.activities.flow.CameraMotion;
import io.flowcut.activities.flow.CoarseFlow;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.objects.Embedding;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.video.DetectionCounts;
import io.flowcut.workflows.video.FrameRange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.IntToDoubleFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DetectionTrackingTest {
    private static final Rle PERSON = Scene.box(20, 10, 20, 50);
    private static final Rle HELMET = Scene.box(20, 10, 20, 10);

    private final DetectionTally tally = new DetectionTally();
    private TrackingRules rules = TrackingRules.ofDetector(true, 0.5);
    private MatchingConfig config = MatchingConfig.DEFAULT;
    private IntToDoubleFunction seconds = frame -> frame / 25.0;
    private int stride = 1;

    private static FrameObject found(String name, Rle mask, double confidence) {
        return new FrameObject(mask, confidence).with(null, name, Embedding.of(new float[] {1, 0.3f}));
    }

    private List<Track> track(int frames, IntFunction<List<FrameObject>> detections) {
        CoarseFlow.Motion still = new CoarseFlow.Motion(FlowPair.NONE, CameraMotion.Homography.IDENTITY);
        KeyFrameTracking tracking =
                new KeyFrameTracking(config, rules, ObjectCount.UNKNOWN, MaskSpill.temporary(), seconds, tally);
        for (int t = 0; t < frames; t++) {
            FrameObjects frame = new FrameObjects(t, Scene.WIDTH, Scene.HEIGHT, detections.apply(t));
            tracking.add(t % stride == 0 ? Optional.of(frame) : Optional.empty(), still);
        }
        return tracking.finish(() -> still);
    }

    private static List<Integer> filled(Track track) {
        return track.masks().stream()
                .filter(TrackMask::filled)
                .map(TrackMask::frame)
                .toList();
    }

    @Test
    void aPartAndItsWholeKeepTheirMasksAndConfidences() {
        List<Track> tracks =
                track(5, t -> List.of(found("person", PERSON, 0.95), found("helmet", HELMET, 0.6 + t / 100.0)));

        assertThat(tracks).extracting(Track::className).containsExactly("person", "helmet");
        assertThat(tracks.get(0).score()).isCloseTo(0.95, within(1e-9));
        assertThat(tracks.get(0).masks()).extracting(TrackMask::mask).hasSize(5).containsOnly(PERSON);
        assertThat(tracks.get(1).masks().get(3)).isEqualTo(new TrackMask(3, HELMET, 0.6 + 3 / 100.0));
    }

    @Test
    void betweenKeyFramesTheMasksAreMarkedAndStillOverlap() {
        rules = TrackingRules.ofDetector(false, 0.5);
        stride = 4;

        List<Track> tracks = track(5, t -> List.of(found("person", PERSON, 0.95), found("helmet", HELMET, 0.6)));

        assertThat(tracks.get(0).masks()).extracting(TrackMask::mask).hasSize(5).containsOnly(PERSON);
        assertThat(filled(tracks.get(0))).containsExactly(1, 2, 3);
    }

    @Test
    void masksOfOneClassAreMadeDisjointOnlyWhereSamHasMadeThem() {
        Rle neighbour = Scene.box(35, 10, 20, 40);
        IntFunction<List<FrameObject>> pair =
                t -> List.of(found("person", PERSON, 0.9), found("person", neighbour, 0.8));
        assertThat(track(3, pair).get(0).masks().get(1).mask()).isEqualTo(PERSON);

        rules = TrackingRules.ofDetector(false, 0.5);
        assertThat(track(3, pair).get(0).masks().get(1).mask()).isEqualTo(PERSON.without(neighbour));
    }

    @Test
    void anObjectThatCoversMostOfAnotherIsNoDuplicateButASecondClassOfTheSameMaskIs() {
        Rle pizza = Scene.box(21, 13, 18, 44);

        List<Track> tracks = track(
                4, t -> List.of(found("plate", PERSON, 0.93), found("pizza", pizza, 0.91), found("tray", PERSON, 0.7)));

        assertThat(tracks).extracting(Track::className).containsExactly("plate", "pizza");
        assertThat(tally.duplicates).isEqualTo(4);
    }

    @Test
    void aGroupGivesWayToItsMembersButAnObjectNotToItsWeakHalves() {
        Rle left = Scene.box(10, 10, 10, 10);
        Rle right = Scene.box(40, 10, 10, 10);
        List<Track> sheep = track(
                4,
                t -> List.of(
                        found("sheep", left.or(right), 0.82), found("sheep", left, 0.76), found("sheep", right, 0.75)));
        assertThat(sheep).extracting(one -> one.masks().get(0).mask()).containsExactly(left, right);
        assertThat(tally.groups).isEqualTo(4);

        Rle upper = Scene.box(20, 10, 20, 25);
        List<Track> person = track(
                4,
                t -> List.of(
                        found("person", PERSON, 0.95),
                        found("person", upper, 0.45),
                        found("person", PERSON.without(upper), 0.45)));
        assertThat(person).extracting(one -> one.masks().get(0).mask()).containsExactly(PERSON);
    }

    @Test
    void aLastingChangeOfTheClassBeginsATrackAndAFlickerIsOverruled() {
        List<Track> tracks =
                track(76, t -> List.of(found(t >= 45 || t == 10 || t == 11 ? "bare" : "helmet", PERSON, 0.95)));

        assertThat(tracks)
                .extracting(Track::className, Track::span)
                .containsExactlyInAnyOrder(
                        tuple("helmet", new FrameRange(0, 45)), tuple("bare", new FrameRange(45, 76)));
        assertThat(tally.reclassified).isEqualTo(2);
    }

    @Test
    void aSingleDetectionIsDroppedOnlyWhereCloseFramesContradictIt() {
        IntFunction<List<FrameObject>> once = t -> t == 3 ? List.of(found("car", PERSON, 0.9)) : List.of();
        assertThat(track(7, once)).isEmpty();
        assertThat(tally.contradicted).isOne();

        seconds = frame -> frame;
        assertThat(track(7, once)).hasSize(1);
    }

    @Test
    void anObjectThatIsTooFastToBeLinkedKeepsAllItsMasks() {
        List<Track> tracks = track(
                6,
                t -> t == 0 || t == 5
                        ? List.of()
                        : List.of(found("ball", Scene.box(20 * t, 5 + 60 * (t % 2), 4, 4), 0.9)));

        assertThat(tracks.stream().flatMap(one -> one.masks().stream()).filter(mask -> !mask.filled()))
                .hasSize(4);
    }

    @Test
    void aLowThresholdKeepsItsDetectionsUnlessTheUserAsksForBetterTracks() {
        rules = TrackingRules.ofDetector(true, 0.2);
        IntFunction<List<FrameObject>> weak =
                t -> List.of(found("pallet", PERSON, 0.25), found("crate", Scene.box(70, 10, 9, 9), 0.15));
        assertThat(track(2, weak)).extracting(Track::className).containsExactly("pallet");

        config = Settings.with(config, Map.of("minTrackScore", 0.4));
        assertThat(track(2, weak)).isEmpty();
    }

    @Test
    void theIndividualsOfATrainedModelFollowTheSameRules() {
        rules = TrackingRules.INDIVIDUALS.dividing().keepingDetections(0.5);
        Rle far = Scene.box(90, 10, 8, 8);
        IntFunction<List<FrameObject>> others = t -> switch (t) {
            case 3 -> List.of(found("mouse", far, 0.9));
            case 10, 11 -> List.of(found("fly", Scene.box(70, 50, 4, 4), 0.55));
            case 15, 16, 17 -> List.of(found("mouse", far, 0.4));
            default -> List.of();
        };

        List<Track> tracks = track(20, t -> {
            FrameObject steady = found(t == 8 ? "rat" : "mouse", PERSON, t == 0 ? 0.6 : 0.4 + t / 50.0);
            return Stream.concat(t == 5 ? Stream.empty() : Stream.of(steady), others.apply(t).stream())
                    .toList();
        });

        assertThat(tracks).extracting(Track::className).containsExactly("mouse", "fly");
        assertThat(tracks.get(0).masks()).hasSize(20).contains(new TrackMask(10, PERSON, 0.4 + 10 / 50.0));
        assertThat(filled(tracks.get(0))).containsExactly(5);
        assertThat(tracks.get(1).masks()).extracting(TrackMask::score).containsExactly(0.55, 0.55);
        assertThat(tally.counts()).isEqualTo(new DetectionCounts(0, 0, 1, 1));
    }

    @Test
    void theDefaultModelKeepsABriefResultAndCountsTheFramesInWhichAnObjectHasTwoMasks() {
        rules = TrackingRules.PROPAGATED.keepingDetections(0.5);
        FrameObject before = found("person", Scene.box(20, 10, 10, 50), 0.9);
        FrameObject after = found("person", Scene.box(30, 10, 10, 50), 0.9);
        FrameObject brief = found("bird", Scene.box(100, 10, 4, 4), 0.51);

        List<Track> tracks =
                track(20, t -> t < 9 ? List.of(before) : t > 10 ? List.of(after) : List.of(before, after, brief));

        assertThat(tracks).extracting(track -> track.masks().size()).containsExactly(20, 2);
        assertThat(tracks.get(1).masks()).contains(new TrackMask(9, brief.mask(), 0.51));
        assertThat(tally.counts()).isEqualTo(new DetectionCounts(2, 0, 0, 0));
    }

    @Test
    void aMissedFrameIsFilledInUnlessItStandsForAPause() {
        IntFunction<List<FrameObject>> missed = t -> t == 3 ? List.of() : List.of(found("car", PERSON, 0.9));
        assertThat(track(7, missed)).flatMap(DetectionTrackingTest::filled).containsExactly(3);

        seconds = frame -> frame / 25.0 + (frame > 3 ? 6 : 0);
        assertThat(track(7, missed)).flatMap(Track::masks).hasSize(6).noneMatch(TrackMask::filled);
    }

    @Test
    void anOcclusionOfSecondsIsBridgedAtAnyFrameRate() {
        List<Track> tracks = track(120, t -> t < 20 || t >= 100 ? List.of(found("person", PERSON, 0.9)) : List.of());

        assertThat(tracks)
                .singleElement()
                .satisfies(one -> assertThat(one.masks()).hasSize(40));
    }

    @Test
    void classesAndIdentitiesHoldInAShotWhoseBeginningHasLeftTheMemory() {
        List<Track> tracks = track(4000, t -> List.of(found(t < 500 ? "closed" : "open", HELMET, 0.9)));

        assertThat(tracks)
                .extracting(Track::className, Track::span)
                .containsExactlyInAnyOrder(
                        tuple("closed", new FrameRange(0, 500)), tuple("open", new FrameRange(500, 4000)));
    }
}
