package io.flowcut.activities.output;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.Plane;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.Membership;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SplitTest {
    private final List<String> warnings = new ArrayList<>();

    /** Every frame of the video has an object. */
    private record Reader(
            int frames,
            Optional<FrameSample> sample,
            Optional<VideoEnds> ends,
            Optional<Thumbnails> whole,
            Map<String, FrameRange> classes)
            implements Split.Reader {
        Reader(int frames, Optional<FrameSample> sample, Optional<VideoEnds> ends, Optional<Thumbnails> whole) {
            this(frames, sample, ends, whole, Map.of("object", new FrameRange(0, frames)));
        }

        @Override
        public Map<String, BitSet> framesByClass() {
            return Maps.transformValues(classes, range -> {
                BitSet shown = new BitSet();
                shown.set(range.first(), range.end());
                return shown;
            });
        }

        @Override
        public List<Thumbnails> thumbnails() {
            return whole.stream().toList();
        }

        static Reader unreadable(int frames) {
            return new Reader(frames, Optional.empty(), Optional.empty(), Optional.empty());
        }

        @Override
        public IntStream framesWithObjects() {
            return IntStream.range(0, frames);
        }
    }

    private static Split.Video video(String content, String file, boolean hasObjects) {
        return new Split.Video(
                content,
                "file:///" + file,
                10,
                hasObjects,
                Optional.empty(),
                Membership.DEFAULT,
                Reader.unreadable(10));
    }

    private Map<String, Placement> place(double share, int seed, List<Split.Video> videos) {
        return new Split(share, seed, warnings::add, () -> {}).place(videos);
    }

    private Set<String> validation(double share, int seed, List<Split.Video> videos) {
        return Maps.filterValues(place(share, seed, videos), Placement.VALIDATION::equals)
                .keySet();
    }

    /** A fixed camera, before which a square moves along a row. */
    private static Split.Video filmed(String content, int row, int brighter) {
        FrameSample sample = FrameSample.of(20, frame -> {
            byte[] levels = new byte[64 * 64];
            Arrays.fill(levels, (byte) (100 + brighter));
            Rle.ofBox(new Box(2 * frame, row, 3, 3), 64, 64).paint(levels, (byte) 0);
            return RgbImage.ofGrey(new Plane(64, 64, levels));
        });
        return new Split.Video(
                content,
                "file:///" + content,
                20,
                true,
                Optional.empty(),
                Membership.DEFAULT,
                new Reader(20, Optional.of(sample), Optional.empty(), Optional.empty()));
    }

    /** The sides for validation that many seeds give. */
    private Set<Set<String>> sides(Split.Video... videos) {
        return IntStream.range(0, 30)
                .mapToObj(seed -> validation(0.2, seed, List.of(videos)))
                .collect(Collectors.toSet());
    }

    @Test
    void eachSideHasObjectsOrElseNothingIsKeptForValidation() {
        assertThat(sides(video("a", "a", true), video("b", "b", true), video("c", "c", false)))
                .containsOnly(Set.of("a"), Set.of("b"), Set.of("a", "c"), Set.of("b", "c"));
        assertThat(sides(video("a", "a", true), video("c", "c", false))).containsOnly(Set.of());
    }

    @ParameterizedTest
    @CsvSource({
        "stack.tif,stack.tif",
        "day_part1.mp4,day_part2.mp4",
        "film-Scene-001.mp4,film-Scene-002.mp4",
        "Qx1aB2cD3eF_000010_000020.mp4,Qx1aB2cD3eF_000030_000040.mp4"
    })
    void channelsAndPartsOfARecordingStayTogether(String one, String other) {
        assertThat(sides(video("a", one, true), video("b", other, true), video("c", "night_part1.mp4", true)))
                .containsOnly(Set.of("a", "b"), Set.of("c"));
    }

    @Test
    void aRecodedCopyStaysWithItsOriginalButAnotherClipOfTheCameraDoesNot() {
        assertThat(sides(filmed("a", 8, 0), filmed("b", 8, 2), filmed("c", 40, 0)))
                .containsOnly(Set.of("a", "b"), Set.of("c"));
    }

    @Test
    void videosAreDrawnByTheHashOfSeedAndDigestAsInEveryRelease() {
        List<Split.Video> videos = numbered(400);

        assertThat(validation(0.25, 7, videos))
                .hasSizeBetween(80, 120)
                .containsExactlyInAnyOrderElementsOf(videos.stream()
                        .map(Split.Video::content)
                        .filter(content -> Sha256.of("7 " + content).charAt(0) < '4')
                        .toList());
    }

    private static List<Split.Video> numbered(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> video("v" + i, "v" + i, true))
                .toList();
    }

    @Test
    void aVideoKeepsItsSideWhileOthersArriveAndExpire() {
        List<Split.Video> videos = numbered(300);

        Set<String> all = validation(0.2, 0, videos);
        for (int first = 0; first < 250; first += 10) {
            List<Split.Video> month = videos.subList(first, first + 50);
            assertThat(validation(0.2, 0, month))
                    .containsExactlyInAnyOrderElementsOf(month.stream()
                            .map(Split.Video::content)
                            .filter(all::contains)
                            .toList());
        }
    }

    @Test
    void aSmallCollectionBorrowsAVideoForValidationAndNeverOneThatWasTrainedOn() {
        for (int seed = 0; seed < 20; seed++) {
            Set<String> trained = new HashSet<>();
            // The fourth recording gives validation its second one, which may have been trained on.
            for (int count = 4; count < 30; count++) {
                Set<String> validation = validation(0.1, seed, numbered(count));
                assertThat(validation).hasSizeGreaterThan(1).noneMatch(trained::contains);
                numbered(count).stream()
                        .map(Split.Video::content)
                        .filter(video -> !validation.contains(video))
                        .forEach(trained::add);
            }
        }
    }

    @Test
    void laterPartsAndCopiesMoveNoVideoIntoValidation() {
        List<Split.Video> before = new ArrayList<>(numbered(40));
        before.addAll(List.of(video("z", "day_part2.mp4", true), filmed("y", 8, 0)));
        List<Split.Video> after = new ArrayList<>(before);
        after.addAll(List.of(video("a", "day_part10.mp4", true), filmed("b", 8, 2)));
        for (int seed = 0; seed < 30; seed++) {
            Set<String> earlier = validation(0.3, seed, before);
            Set<String> later = validation(0.3, seed, after);
            assertThat(later.contains("z")).isEqualTo(earlier.contains("z"));
            assertThat(later.contains("y") && !earlier.contains("y")).isFalse();
        }
    }

    /** The frames from {@code first} to before {@code end} of a recording by a fixed camera, before which a square circles until frame 100. */
    private static Split.Video cut(String name, int first, int end) {
        VideoEnds ends = VideoEnds.of(end - first, 10, frame -> {
            int time = first + frame;
            byte[] levels = new byte[64 * 64];
            Arrays.fill(levels, (byte) (100 + first % 2));
            if (time < 100) {
                Rle.ofBox(
                                new Box(
                                        (int) (26 + 24 * Math.sin(time / 17.0)),
                                        (int) (26 + 24 * Math.cos(time / 17.0)),
                                        10,
                                        10),
                                64,
                                64)
                        .paint(levels, (byte) 0);
            }
            return RgbImage.ofGrey(new Plane(64, 64, levels));
        });
        return new Split.Video(
                name,
                "file:///" + name,
                end - first,
                true,
                Optional.empty(),
                Membership.DEFAULT,
                new Reader(end - first, Optional.empty(), Optional.of(ends), Optional.empty()));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 11})
    void filesThatContinueOrOverlapEachOtherStayTogether(int repeated) {
        assertThat(sides(cut("1F", 0, 30), cut("1R", 75, 99), cut("2F", 30 - repeated, 55)))
                .containsOnly(Set.of("1F", "2F"), Set.of("1R"));
        assertThat(warnings).isEmpty();
    }

    @Test
    void clipsThatEndAndBeginWithTheEmptySceneAreNotOneRecording() {
        assertThat(sides(cut("1", 80, 120), cut("2", 110, 150))).containsOnly(Set.of("1"), Set.of("2"));
    }

    @ParameterizedTest
    @CsvSource({
        "GH010042.MP4, GH020042.MP4, GH010043.MP4",
        "GOPR0042.MP4, GP010042.MP4, GOPR0043.MP4",
        "DJI_0042_001.MP4, DJI_0042_002.MP4, DJI_0043_001.MP4"
    })
    void theChaptersOfAnActionCameraStayTogether(String first, String second, String other) {
        assertThat(sides(cut(first, 100, 120), cut(second, 120, 140), cut(other, 140, 160)))
                .containsOnly(Set.of(first, second), Set.of(other));
    }

    @Test
    void aSingleVideoIsSplitByTimeWithAGap() {
        assertThat(place(0.2, 0, List.of(cut("a", 0, 100)))).containsEntry("a", new Placement(70, 80));
        assertThat(warnings).singleElement().asString().contains("only one video", "a gap of 10 frames");
        assertThat(place(0.2, 0, List.of(cut("a", 0, 19)))).containsEntry("a", Placement.TRAINING);
        assertThat(place(0, 0, List.of(cut("a", 0, 100)))).containsEntry("a", Placement.TRAINING);
    }

    @Test
    void theOverlappingFilesOfOneRecordingAreSplitOnOneTimeline() {
        assertThat(place(0.2, 0, List.of(cut("1", 0, 45), cut("2", 35, 85), cut("3", 65, 100))))
                .containsEntry("1", new Placement(70, 80))
                .containsEntry("2", new Placement(70 - 35, 80 - 35))
                .containsEntry("3", new Placement(70 - 65, 80 - 65));
    }

    /** What one fixed camera sees: a square on a path of its own for each seed. It is computed, since real images would make large collections slow. */
    private static RgbImage scene(int seed, double time, SplittableRandom noise) {
        SplittableRandom path = new SplittableRandom(seed);
        double x = 16 + 12 * Math.sin(time / path.nextDouble(6, 14) + path.nextDouble(7));
        double y = 16 + 12 * Math.sin(time / path.nextDouble(6, 14) + path.nextDouble(7));
        byte[] levels = new byte[32 * 32];
        for (int cell = 0; cell < levels.length; cell++) {
            double cover = cover(cell % 32 - x) * cover(Math.floorDiv(cell, 32) - y);
            levels[cell] = (byte) (int) (150 + cell * 7 % 30 - 110 * cover + noise.nextInt(-2, 3));
        }
        return RgbImage.ofGrey(new Plane(32, 32, levels));
    }

    private static double cover(double distance) {
        return Math.clamp(2 - Math.abs(distance), 0, 1);
    }

    private static Split.Video film(
            String name, int frames, double rate, BiFunction<Integer, SplittableRandom, RgbImage> scene) {
        SplittableRandom noise = new SplittableRandom(name.hashCode());
        List<RgbImage> images = IntStream.range(0, frames)
                .mapToObj(frame -> scene.apply(frame, noise))
                .toList();
        Thumbnails thumbnails = Thumbnails.of(
                new FrameRange(0, frames), new Thumbnails.Format(new FrameSize(640, 360), rate), images::get);
        return new Split.Video(
                name,
                "file:///" + name,
                frames,
                true,
                Optional.empty(),
                Membership.DEFAULT,
                new Reader(frames, Optional.empty(), Optional.empty(), Optional.of(thumbnails)));
    }

    /** Every so many frames of a recording at 30 frames a second. */
    private static Split.Video excerpt(String name, int seed, int first, int frames, int step) {
        return film(name, frames, 30.0 / step, (frame, noise) -> scene(seed, first + step * frame, noise));
    }

    @Test
    void excerptsThatArriveLaterJoinTheirRecordingsAndMoveNoOtherClipOfTheCamera() {
        List<Split.Video> videos = new ArrayList<>();
        IntStream.range(0, 40).forEach(seed -> videos.add(excerpt("v" + seed, seed, 0, 60, 1)));
        assertThat(Excerpts.among(videos, () -> {})).isEmpty();
        Map<String, Placement> expected = new HashMap<>(place(0.5, 0, videos));
        for (int seed = 0; seed < 12; seed++) {
            videos.add(excerpt("excerpt" + seed, seed, seed, 12, 1 + seed % 3));
            expected.put("excerpt" + seed, expected.get("v" + seed));
        }

        assertThat(place(0.5, 0, videos)).isEqualTo(expected);
    }

    @Test
    void aRecordingAndItsExcerptsAreSplitAtTheSameMomentAndAnEditedVideoIsLeftOut() {
        Split.Video edited =
                film("edited", 80, 30, (frame, noise) -> scene(1, frame < 40 ? 160 + frame : frame, noise));
        Map<String, Placement> placements =
                place(0.2, 0, List.of(excerpt("whole", 1, 0, 200, 1), excerpt("half", 1, 100, 45, 2), edited));

        assertThat(placements)
                .containsEntry("whole", new Placement(140, 160))
                .containsEntry("half", new Placement(20, 30))
                .containsEntry("edited", Placement.LEFT_OUT);
    }

    @Test
    void aTitleThatVideosShareDoesNotMakeThemOneRecording() {
        List<Split.Video> videos = IntStream.of(1, 2)
                .mapToObj(seed ->
                        film("v" + seed, 250, 30, (frame, noise) -> scene(frame < 50 ? 0 : seed, frame, noise)))
                .toList();

        assertThat(Excerpts.among(videos, () -> {})).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(doubles = {0, 0.5})
    void aTestVideoAndItsExcerptAreInNeitherSplit(double share) {
        Split.Video whole = excerpt("test", 1, 0, 60, 1);
        Split.Video test = new Split.Video(
                "test", whole.uri(), 60, true, Optional.of(Split.TEST), Membership.DEFAULT, whole.reader());

        assertThat(place(share, 0, List.of(test, excerpt("excerpt", 1, 10, 30, 1), video("a", "a", true))))
                .containsEntry("test", Placement.LEFT_OUT)
                .containsEntry("excerpt", Placement.LEFT_OUT)
                .containsEntry("a", Placement.TRAINING);
    }

    @Test
    void dailyFilesAreNoClipsOfOneYouTubeVideo() {
        assertThat(sides(
                        video("a", "camera_gate_240110_120000.mp4", true),
                        video("b", "camera_gate_240111_120000.mp4", true)))
                .containsOnly(Set.of("a"), Set.of("b"));
    }

    private static Split.Video showing(String name, Optional<String> side, Map<String, FrameRange> classes) {
        return new Split.Video(
                name,
                "file:///" + name,
                100,
                true,
                side,
                Membership.DEFAULT,
                new Reader(100, Optional.empty(), Optional.empty(), Optional.empty(), classes));
    }

    private static Split.Video showing(String name, String... classes) {
        return showing(name, Optional.empty(), Maps.toMap(List.of(classes), any -> new FrameRange(0, 100)));
    }

    @Test
    void theOnlyVideoOfAClassIsTrainedOnAndAnotherIsKeptForValidation() {
        assertThat(sides(showing("a", "car"), showing("b", "car", "person"))).containsOnly(Set.of("a"));
        assertThat(sides(showing("a", "car"), showing("b", "car"), showing("c", "person")))
                .containsOnly(Set.of("a"), Set.of("b"));
        assertThat(warnings).isEmpty();
    }

    @Test
    void aRareClassMovesOnlyOneVideoOfALargeCollection() {
        Set<String> byHash = validation(0.2, 0, numbered(100));
        List<String> rare = byHash.stream().sorted().limit(2).toList();
        List<Split.Video> videos = numbered(100).stream()
                .map(video -> showing(video.content(), rare.contains(video.content()) ? "bear" : "deer"))
                .toList();

        Set<String> kept = validation(0.2, 0, videos);

        assertThat(byHash).containsAll(kept);
        assertThat(Sets.difference(byHash, kept)).singleElement().isIn(rare);
    }

    @Test
    void videosThatEachHaveAClassOfTheirOwnAreSplitByTime() {
        assertThat(place(0.2, 0, List.of(showing("a", "car"), showing("b", "person"))))
                .isEqualTo(Map.of("a", new Placement(70, 80), "b", new Placement(70, 80)));
        assertThat(warnings).singleElement().asString().contains("a class that no other has", "a gap of 20 frames");
    }

    @ParameterizedTest
    @CsvSource({"20, 70, 80", "80, 90, 95", "99, 2147483647, 2147483647"})
    void aSplitByTimeLeavesHalfOfALateClassInTraining(int appears, int trainingEnd, int validationStart) {
        Map<String, FrameRange> classes = Map.of("car", new FrameRange(0, 100), "person", new FrameRange(appears, 100));

        assertThat(place(0.2, 0, List.of(showing("a", Optional.empty(), classes))))
                .containsEntry("a", new Placement(trainingEnd, validationStart));
    }

    @Test
    void aGivenSplitIsKeptAndAClassThatItOnlyValidatesIsNamed() {
        FrameRange all = new FrameRange(0, 100);
        List<Split.Video> videos = List.of(
                showing("a", Optional.of(Split.TRAIN), Map.of("car", all)),
                showing("b", Optional.of(Split.VAL), Map.of("car", all, "person", all)));

        assertThat(validation(0.2, 0, videos)).containsExactly("b");
        assertThat(warnings).singleElement().asString().endsWith("cannot learn them: person");
    }

    /** Some frames of a file of 1,000, as a row of a list. */
    private static Split.Video row(String file, int first, int end, String split, String group) {
        Split.Reader frames = new Split.Reader() {
            private final Reader whole = new Reader(
                    1000,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Map.of("car", new FrameRange(first, end)));

            @Override
            public Optional<FrameSample> sample() {
                return Optional.empty();
            }

            @Override
            public Optional<VideoEnds> ends() {
                return Optional.empty();
            }

            @Override
            public List<Thumbnails> thumbnails() {
                return List.of();
            }

            @Override
            public IntStream framesWithObjects() {
                return IntStream.range(first, end);
            }

            @Override
            public Map<String, BitSet> framesByClass() {
                return whole.framesByClass();
            }
        };
        Optional<String> side = Optional.of(split).filter(name -> !name.isEmpty());
        return new Split.Video(file, "file:///" + file, 1000, true, side, new Membership(split, group), frames);
    }

    private List<Placement> placeEach(int seed, List<Split.Video> rows) {
        return new Split(0.1, seed, warnings::add, () -> {}).placeEach(rows);
    }

    @Test
    void aListDividesTheClipsOfOneFileAndAnOverlapGoesToTheLaterPurpose() {
        List<Split.Video> rows = List.of(
                row("cam", 0, 100, "train", ""),
                row("cam", 200, 300, "val", ""),
                row("cam", 400, 500, "test", ""),
                row("cam", 450, 550, "train", ""),
                row("cam", 600, 700, "", ""),
                row("other", 0, 100, "", ""));

        assertThat(placeEach(0, rows))
                .containsExactly(
                        Placement.TRAINING,
                        Placement.VALIDATION,
                        Placement.LEFT_OUT,
                        Placement.LEFT_OUT,
                        Placement.TRAINING,
                        Placement.TRAINING);
        assertThat(warnings).singleElement().asString().endsWith("left out 1 clip with frames of its split test");
    }

    @Test
    void theTrainingVideosOfAListNeverValidateAndItsValidationHoldsWithoutAShare() {
        for (int seed = 0; seed < 20; seed++) {
            assertThat(placeEach(seed, List.of(row("a", 0, 500, "train", ""), row("b", 0, 500, "train", ""))))
                    .containsOnly(Placement.TRAINING);
        }
        assertThat(new Split(0, 0, warnings::add, () -> {})
                        .placeEach(List.of(row("a", 0, 50, "", ""), row("b", 0, 50, "val", ""))))
                .containsExactly(Placement.TRAINING, Placement.VALIDATION);
    }

    @Test
    void twoCamerasBothTrainAndBothValidate() {
        assertThat(placeEach(0, List.of(row("a", 0, 400, "", ""), row("b", 100, 700, "", ""))))
                .allSatisfy(placement -> {
                    assertThat(placement.range(Split.TRAIN, 1000)).isPresent();
                    assertThat(placement.range(Split.VAL, 1000)).isPresent();
                });
        assertThat(warnings).singleElement().asString().startsWith("there are only 2 recordings: the end of each");
    }

    @Test
    void validationHasSeveralRecordingsAndOneOfEachGroup() {
        List<Split.Video> plain = IntStream.range(0, 6)
                .mapToObj(i -> row("v" + i, 0, 500, "", ""))
                .toList();
        List<Split.Video> grouped = IntStream.range(0, 12)
                .mapToObj(i -> row("v" + i, 0, 500, "", "camera" + i % 3))
                .toList();
        for (int seed = 0; seed < 20; seed++) {
            assertThat(placeEach(seed, plain))
                    .filteredOn(Placement.VALIDATION::equals)
                    .hasSizeBetween(2, 5);
            List<Placement> placed = placeEach(seed, grouped);
            assertThat(IntStream.range(0, 12)
                            .filter(i -> placed.get(i).equals(Placement.VALIDATION))
                            .map(i -> i % 3))
                    .contains(0, 1, 2);
        }
    }
}
