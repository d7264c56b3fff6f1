package io.flowcut.activities.corrections;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.corrections.TrackEdits.Finder;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RestoreTest {
    private static final int FRAMES = 12;

    private List<Track> found = labelling(0);
    private Corrections stored = Corrections.NONE;

    /** Each object has a lane of its own, so the masks of a track show what it was made of. */
    private static Rle mask(int lane, int shift) {
        return Rle.ofBox(new Box(16 * lane + shift, 2, 10, 10), 640, 16);
    }

    private static List<Track> labelling(int shift) {
        return IntStream.range(0, 4)
                .mapToObj(lane -> new Track(
                        lane + 1,
                        0.5,
                        IntStream.range(lane, FRAMES)
                                .mapToObj(frame -> new TrackMask(frame, mask(lane, shift), 0.5))
                                .toList()))
                .toList();
    }

    private static Map<Integer, Rle> drawing(Rle mask, int frames) {
        return IntStream.range(0, frames).boxed().collect(Collectors.toMap(frame -> frame, frame -> mask));
    }

    private TrackEdits open() {
        return new TrackEdits(found, stored, List.of(), Finder.OTHER);
    }

    /** Each edit goes through the file, as in a review. */
    private void edit(Consumer<TrackEdits> edit) {
        TrackEdits edits = open();
        edit.accept(edits);
        stored = Json.own(Json.bytes(new CorrectionFile(null, edits.corrections())), CorrectionFile.class)
                .corrections();
    }

    /** A track without its number, which another may have taken meanwhile. */
    private record Shown(String category, Map<Integer, Rle> masks) {
        Shown(Track track) {
            this(track.className(), Pieces.byFrame(track.masks()));
        }

        Set<Integer> lanes() {
            return IntStream.range(0, 40)
                    .filter(lane -> masks.values().stream().anyMatch(mask -> mask.iou(mask(lane, 0)) > 0))
                    .boxed()
                    .collect(Collectors.toSet());
        }
    }

    private List<Shown> shown() {
        return stored.merge(found).stream().map(Shown::new).toList();
    }

    @Test
    void aRiderAndAHorseThatWereDrawnOverADeletedTrackAreRestoredOneByOne() {
        Map<Integer, Rle> horse = drawing(Rle.ofBox(new Box(0, 6, 10, 6), 640, 16), FRAMES);
        edit(edits -> edits.delete(1));
        edit(edits -> edits.add(drawing(Rle.ofBox(new Box(0, 2, 10, 4), 640, 16), FRAMES)));
        edit(edits -> edits.add(horse));
        assertThat(open().removedOnAGuess(List.of(1))).isEmpty();

        edit(edits -> edits.restore(List.of(1)));

        assertThat(shown()).hasSize(4).contains(new Shown(Corrections.OBJECT, horse));
    }

    @Test
    void theSplitOfAnEarlierReleaseIsRestoredOnAGuessAndItsDeletedTailComesBack() {
        edit(edits -> edits.split(1, 5));
        List<Shown> split = shown();
        edit(edits -> edits.delete(5));
        Corrections released = new Corrections(
                stored.tracks().stream().map(track -> track.from(Set.of())).toList(), stored.removed(), stored.left());

        stored = released;
        edit(TrackEdits::restoreDeleted);
        assertThat(shown()).isEqualTo(split);
        assertThat(open().removedOnAGuess(List.of(1))).map(Track::id).containsExactly(1, 5);

        stored = released;
        edit(edits -> edits.restore(List.of(1)));
        assertThat(stored.apply(labelling(1))).isEqualTo(labelling(1));
    }

    @Test
    void randomEditsAreTakenBackByTheirRecord() {
        for (int seed = 0; seed < 150; seed++) {
            found = labelling(0);
            stored = Corrections.NONE;
            Review review = new Review(seed);
            for (int step = 0; step < 25; step++) {
                review.step(4 + step);
            }
            review.restoreDeletions();
            if (!stored.tracks().isEmpty()) {
                edit(edits -> edits.restore(List.copyOf(Corrections.numbers(stored.tracks()))));
            }
            assertThat(stored.apply(found)).as("seed %d", seed).isEqualTo(found);
            assertThat(stored.apply(labelling(2))).as("seed %d", seed).isEqualTo(labelling(2));
        }
    }

    /** Edits at random, and keeps its own account of what it has mixed and deleted. */
    private final class Review {
        private final String seed;
        private final Random random;
        private final Map<Integer, Set<Integer>> mixed = new HashMap<>();
        private final List<Shown> deletedChecked = new ArrayList<>();
        private int deletedFound;

        Review(int seed) {
            this.seed = "seed " + seed;
            random = new Random(seed);
        }

        private Set<Integer> related(Track... tracks) {
            return Stream.of(tracks)
                    .flatMap(track -> new Shown(track).lanes().stream())
                    .flatMap(lane -> mixed.getOrDefault(lane, Set.of(lane)).stream())
                    .collect(Collectors.toSet());
        }

        private void mix(Track one, Track other, Consumer<TrackEdits> edit) {
            if (one.id() != other.id()) {
                edit(edit);
                Set<Integer> lanes = related(one, other);
                lanes.forEach(lane -> mixed.put(lane, lanes));
            }
        }

        void step(int freeLane) {
            List<Track> tracks = stored.merge(found);
            if (tracks.isEmpty()) {
                restoreDeletions();
                return;
            }
            Track one = tracks.get(random.nextInt(tracks.size()));
            Track other = tracks.get(random.nextInt(tracks.size()));
            int id = one.id();
            int frame = one.masks().get(one.masks().size() / 2).frame();
            boolean checked = Corrections.numbers(stored.tracks()).contains(id);
            switch (random.nextInt(one.masks().size() > 1 ? 11 : 7)) {
                case 0 -> edit(edits -> edits.add(drawing(mask(freeLane, 0), 1 + random.nextInt(4))));
                case 1 -> edit(edits -> edits.name(id, "horse"));
                case 2 -> mix(one, other, edits -> edits.join(List.of(id, other.id())));
                case 3 -> found = labelling(random.nextInt(2));
                case 4 -> restoreDeletions();
                case 5 -> {
                    edit(edits -> edits.delete(id));
                    if (checked) {
                        deletedChecked.add(new Shown(one));
                    } else {
                        deletedFound++;
                    }
                }
                case 6 -> {
                    if (checked) {
                        restore(one);
                    }
                }
                case 7 -> edit(edits -> edits.split(id, frame));
                case 8 -> edit(edits -> edits.cut(id, frame, frame + 1));
                case 9 ->
                    edit(edits -> edits.fixMasks(id, Map.of(frame, mask(Collections.min(new Shown(one).lanes()), 1))));
                default -> mix(one, other, edits -> edits.swap(List.of(id, other.id()), frame));
            }
        }

        private void restore(Track track) {
            Set<Integer> lanes = related(track);
            Predicate<Shown> unrelated = other -> Collections.disjoint(lanes, other.lanes());
            List<Shown> expected = Stream.concat(
                            shown().stream().filter(unrelated),
                            found.stream().map(Shown::new).filter(unrelated.negate()))
                    .toList();
            edit(edits -> edits.restore(List.of(track.id())));
            assertThat(shown()).as(seed).containsExactlyInAnyOrderElementsOf(expected);
            deletedChecked.removeIf(unrelated.negate());
            mixed.keySet().removeAll(lanes);
        }

        void restoreDeletions() {
            if (deletedFound + deletedChecked.size() > 0) {
                List<Shown> expected =
                        Stream.concat(shown().stream(), deletedChecked.stream()).toList();
                edit(TrackEdits::restoreDeleted);
                assertThat(shown()).as(seed).containsAll(expected).hasSize(expected.size() + deletedFound);
                deletedChecked.clear();
                deletedFound = 0;
            }
        }
    }
}
