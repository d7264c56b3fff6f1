package io.flowcut.activities.propose.fixed;

import static io.flowcut.activities.propose.fixed.Arena.Animal.dark;
import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.propose.fixed.Arena.Animal;
import io.flowcut.activities.propose.fixed.Arena.Floor;
import io.flowcut.activities.track.ObjectCount;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class FixedPartTest {
    /** The first animals are found, each as one track, and nothing else is. */
    private static void assertFinds(Arena arena, int count, int animals, double iou) {
        var tracks = arena.tracks(Arena.counted(count), false);
        assertThat(tracks.keySet()).hasSize(animals);
        for (int animal = 0; animal < animals; animal++) {
            assertThat(arena.iou(animal, tracks)).as("animal %d", animal).isGreaterThan(iou);
        }
    }

    private static void assertSuitsAndFinds(Arena arena, int animals, double iou) {
        assertThat(arena.verdict().suits()).as("%s", arena.verdict()).isTrue();
        assertFinds(arena, 0, animals, iou);
    }

    @Test
    void lightAndDarkAnimalsOnBeddingGetTheirMasks() {
        assertSuitsAndFinds(
                new Arena(
                        40,
                        Floor.BEDDING,
                        t -> List.of(dark(30 + 4 * t, 40), new Animal(200 - 3 * t, 110, 30, 14, 0.3, 245))),
                2,
                0.9);
    }

    @Test
    void animalsThatCrossKeepTheirIdentities() {
        assertSuitsAndFinds(
                new Arena(
                        40,
                        Floor.PLAIN,
                        t -> List.of(dark(40 + 4 * t, 80), new Animal(120, 20 + 3 * t, 24, 12, Math.PI / 2, 30))),
                2,
                0.88);
    }

    @Test
    void animalsThatTouchFromTheStartAreDividedThereToo() {
        assertSuitsAndFinds(
                new Arena(
                        40,
                        Floor.PLAIN,
                        t -> List.of(dark(30 + 4 * t, 70), dark(30 + 4 * t, 81 + 3 * Math.max(0, t - 20)))),
                2,
                0.9);
    }

    @Test
    void anAnimalThatRestsMostOfTheTimeIsKeptAndLeavesNoGhost() {
        assertSuitsAndFinds(new Arena(40, Floor.BEDDING, t -> List.of(dark(60 + 8 * Math.max(0, t - 30), 80))), 1, 0.9);
    }

    @Test
    void animalsThatOnlyBreatheAreFoundThoughTheyTouch() {
        assertSuitsAndFinds(
                new Arena(
                        40,
                        Floor.BEDDING,
                        t -> List.of(
                                new Animal(100, 80, 40 + 2 * Math.sin(t), 28 + 2 * Math.sin(t), 0, 30),
                                new Animal(100, 106, 36 + 2 * Math.cos(t), 24 + 2 * Math.cos(t), 0, 245))),
                2,
                0.8);
    }

    @Test
    void aMotionlessAnimalIsKnownByItsLikenessAndAStainIsNot() {
        Arena arena = new Arena(
                30, Floor.PLAIN, t -> List.of(dark(30 + 5 * t, 30), dark(60, 110), new Animal(170, 110, 50, 5, 1, 30)));
        assertSuitsAndFinds(arena, 2, 0.9);
        assertThat(arena.tracks(Arena.counted(0), true).keySet()).hasSize(1);
    }

    @Test
    void theShadowOfALightAnimalIsLeftOut() {
        assertSuitsAndFinds(
                new Arena(
                        30,
                        (t, x, y) -> dark(36 + 5 * t, 86).covers(x, y) ? 55 : 90,
                        t -> List.of(new Animal(30 + 5 * t, 80, 24, 12, 0, 240))),
                1,
                0.9);
    }

    @Test
    void flickerAndATremblingCameraMakeNoObjects() {
        Floor shaken = (t, x, y) -> (1 + 0.15 * Math.sin(2.1 * t))
                * (2 * Floor.BEDDING.grey(t, x + 1.5 * Math.sin(1.7 * t), y + Math.cos(2.9 * t)) - 150);
        assertSuitsAndFinds(new Arena(40, shaken, t -> List.of(dark(30 + 4 * t, 80))), 1, 0.9);
    }

    @Test
    void anAntIsFoundAndABlinkingLightIsNot() {
        assertSuitsAndFinds(
                new Arena(
                        30,
                        (t, x, y) -> t % 3 == 0 && Math.hypot(x - 200, y - 100) < 3 ? 30 : 170 + t / 3.0,
                        t -> List.of(new Animal(10 + 3 * t, 20, 5, 4, 0, 30))),
                1,
                0.9);
    }

    @Test
    void aSmallAnimalIsFoundBesideALargeOne() {
        assertFinds(
                new Arena(
                        30,
                        Floor.PLAIN,
                        t -> List.of(
                                new Animal(10 + 3 * t, 20, 5, 4, 0, 30), new Animal(30 + 6 * t, 100, 40, 30, 0, 30))),
                0,
                2,
                0.9);
    }

    @Test
    void appearanceKeepsIdentitiesWhereMotionWouldSwapThem() {
        // They meet head on and turn back, which looks as if they had passed each other.
        assertFinds(
                new Arena(
                        41,
                        Floor.PLAIN,
                        t -> List.of(
                                dark(120 - 4 * Math.abs(t - 20), 80),
                                new Animal(120 + 4 * Math.abs(t - 20), 80, 24, 12, 0, 45))),
                2,
                2,
                0.85);
    }

    @Test
    void aCrossingOfIdenticalObjectsIsMarkedAsDoubtful() {
        Arena arena = new Arena(41, Floor.PLAIN, t -> List.of(dark(40 + 4 * t, 80), dark(200 - 4 * t, 81)));
        assertThat(arena.tracks(Arena.counted(2), false).values())
                .hasSize(2)
                .allSatisfy(track -> assertThat(
                                track.keySet().stream().filter(t -> track.get(t).hasDoubt()))
                        .isNotEmpty()
                        .allMatch(t -> Math.abs(t - 20) <= 3));
    }

    @Test
    void aCountDividesAnimalsThatNeverPart() {
        assertFinds(new Arena(30, Floor.PLAIN, t -> List.of(dark(30 + 5 * t, 80), dark(53 + 5 * t, 80))), 2, 2, 0.85);
    }

    @Test
    void aCountedAnimalThatReturnsElsewhereIsTheSameAndSurplusIsLeftOut() {
        Arena arena = new Arena(
                60,
                Floor.PLAIN,
                t -> t < 25
                        ? List.of(dark(100 - 5 * t, 30))
                        : t < 35
                                ? List.of()
                                : t < 50
                                        ? List.of(dark(400 - 5 * t, 130))
                                        : List.of(dark(400 - 5 * t, 130), dark(3 * t, 60)));
        assertThat(arena.tracks().keySet()).hasSize(3);
        assertThat(arena.tracks(Arena.counted(1), false).values())
                .singleElement()
                .satisfies(track -> {
                    assertThat(track).containsKeys(0, 40, 59);
                    assertThat(track.get(59).mask().iou(dark(105, 130).mask())).isGreaterThan(0.9);
                });
    }

    @Test
    void eachRegionHasItsOwnCount() {
        Rle left = Rle.full(120, 160).placed(0, 0, 240, 160);
        Arena arena = new Arena(30, Floor.PLAIN, t -> List.of(dark(60, 20 + 4 * t), dark(180, 140 - 4 * t)));
        var tracks = arena.tracks(new ObjectCount(1, List.of(left, left.inverted())), false);
        assertThat(tracks.keySet()).containsExactly(1, 2);
        assertThat(List.of(arena.iou(0, tracks), arena.iou(1, tracks))).allMatch(iou -> iou > 0.9);
    }

    @Test
    void anAnimalIsFollowedIntoTheShade() {
        Floor box = (t, x, y) -> x < 120 ? 180 : 50;
        assertSuitsAndFinds(
                new Arena(30, box, t -> List.of(new Animal(30 + 6 * t, 80, 24, 12, 0, t < 14 ? 30 : 10))), 1, 0.85);
    }

    @Test
    void anAnimalStaysWhenTheLightIsDimmed() {
        Floor dimmed = (t, x, y) -> Floor.BEDDING.grey(t, x, y) * (t < 20 ? 1 : 0.3);
        assertSuitsAndFinds(
                new Arena(30, dimmed, t -> List.of(new Animal(30 + 6 * t, 80, 24, 12, 0, t < 20 ? 30 : 9))), 1, 0.9);
    }

    @Test
    void aCameraThatIsKnockedAndTurnedMakesNoObjects() {
        Floor floor = (t, x, y) -> 150 + 60 * Math.sin(x / 9 + Math.sin(y / 23)) * Math.sin(y / 8 + Math.sin(x / 31));
        Floor knocked = (t, x, y) -> t < 20 ? floor.grey(t, x, y) : floor.grey(t, x + 8 + 0.01 * y, y + 4 - 0.01 * x);
        assertSuitsAndFinds(new Arena(30, knocked, t -> List.of(dark(30 + 6 * t, 80))), 1, 0.9);
    }

    @Test
    void dimAndBleachingCellsAreFoundThoughTheyNeverLeaveTheirPlaces() {
        IntFunction<List<Animal>> cells = t -> List.of(
                new Animal(50 + 0.2 * t, 50, 22, 20, 0, 240),
                new Animal(120, 100 + 0.2 * t, 22, 20, 0, 22),
                new Animal(190 - 0.2 * t, 60, 22, 20, 0, 200 - 6 * t));
        assertSuitsAndFinds(new Arena(30, (t, x, y) -> 5 + x / 60, cells), 3, 0.85);
    }

    @Test
    void aBlankFrameDoesNotWipeThePatternFromTheBackground() {
        Floor floor = (t, x, y) -> t == 0 ? 150 : 2 * Floor.BEDDING.grey(t, x, y) - 150;
        assertSuitsAndFinds(new Arena(30, floor, t -> List.of(dark(30 + 6 * t, 80))), 1, 0.85);
    }

    @Test
    void aLargeAnimalKeepsItsOutlineAtHalfTheSize() {
        Arena arena = new Arena(30, Floor.BEDDING, t -> List.of(new Animal(40 + 5 * t, 80, 60, 44, 0, 30)));
        assertThat(Scene.of(arena.shot(), Arena.SIZE, arena::read).size().width())
                .isEqualTo(120);
        assertFinds(arena, 0, 1, 0.95);
    }

    @Test
    void anAnimalThatHidesMostOfTheTimeKeepsItsTrack() {
        Arena arena = new Arena(
                160,
                Floor.PLAIN,
                t -> t < 20 || t >= 140 ? List.of(dark(30 + 4 * Math.min(t, 159 - t), 80)) : List.of());
        assertThat(arena.tracks().values())
                .singleElement()
                .satisfies(track -> assertThat(track).hasSize(40));
    }

    @Test
    void beadsThatDriftTogetherAreNotTakenForAPan() {
        IntFunction<List<Animal>> beads = t -> IntStream.range(0, 24)
                .mapToObj(i -> new Animal(15 + 34 * (i % 6) + t, 20 + 36 * Math.floorDiv(i, 6) + i % 5, 10, 10, 0, 250))
                .toList();
        assertSuitsAndFinds(new Arena(25, (t, x, y) -> 10, beads), 24, 0.85);
    }

    @Test
    void aStoneThatIsPushedIsNoObject() {
        assertSuitsAndFinds(
                new Arena(
                        40,
                        Floor.BEDDING,
                        t -> List.of(dark(30 + 4 * t, 40), new Animal(t < 15 ? 120 : 130, 110, 24, 22, 0, 240))),
                1,
                0.9);
    }

    @Test
    void anAnimalThatBreathesBesideOneThatRunsIsAnObject() {
        assertSuitsAndFinds(
                new Arena(
                        40,
                        Floor.BEDDING,
                        t -> List.of(
                                dark(30 + 4 * t, 40),
                                new Animal(120, 110, 24 + 2 * Math.sin(t), 22 + 2 * Math.sin(t), 0, 240))),
                2,
                0.85);
    }

    @Test
    void aReflectionThatComesAndGoesIsNoObject() {
        Floor wall = (t, x, y) -> t > 10 && t < 30 && dark(30 + 4 * t, 20).covers(x, y) ? 120 : 180;
        assertSuitsAndFinds(new Arena(40, wall, t -> List.of(dark(30 + 4 * t, 40))), 1, 0.9);
    }

    @Test
    void aCableIsNoPartOfTheAnimal() {
        Floor cable = (t, x, y) -> y < 80 && Math.abs(x - 120 - (5 * t - 90) * y / 80) < 1 ? 40 : 180;
        assertFinds(new Arena(30, cable, t -> List.of(dark(30 + 5 * t, 80))), 1, 1, 0.88);
    }

    @Test
    void aCountedAnimalIsNotLeftAtThePatchThatItBares() {
        Floor bared = (t, x, y) -> t >= 20 && new Animal(80, 80, 27, 15, 0, 0).covers(x, y) ? 45 : 180;
        assertFinds(new Arena(65, bared, t -> List.of(dark(20 + 3 * t, 80))), 1, 1, 0.8);
    }

    @Test
    void theHandThatBringsACountedAnimalIsLeftOut() {
        Floor hand = (t, x, y) -> t > 2 && t < 12 && x > 220 - 5 * t && Math.abs(y - 80) < 18 ? 90 : 180;
        Arena arena = new Arena(45, hand, t -> t < 12 ? List.of() : List.of(dark(210 - 4 * t, 80)));
        assertThat(arena.tracks(Arena.counted(1), false).values())
                .singleElement()
                .satisfies(track -> assertThat(track.keySet()).hasSize(33).startsWith(12));
    }

    @Test
    void animalsThatTouchWhereAPartEndsKeepTheirIdentities() {
        IntFunction<List<Animal>> pair = t ->
                List.of(dark(25 + 0.75 * t, 50), dark(25 + 0.75 * t, 61 + 0.7 * Math.max(0, Math.abs(t - 125) - 15)));
        assertFinds(new Arena(250, Floor.PLAIN, pair), 0, 2, 0.9);
    }

    @Test
    void anAnimalThatSleepsThroughWholePartsStaysWhileTheLightChanges() {
        Floor dusk = (t, x, y) -> Floor.BEDDING.grey(t, x, y) * (1 - 0.3 * t / 1200 * x / 240);
        assertSuitsAndFinds(
                new Arena(1200, dusk, t -> {
                    int awake = Math.min(t, 200) + Math.max(0, t - 1000);
                    return List.of(dark(120 + 80 * Math.cos(awake / 20.0), 80 + 50 * Math.sin(awake / 20.0)));
                }),
                1,
                0.9);
    }
}
