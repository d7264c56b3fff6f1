package io.flowcut.activities.assembly;

import static io.flowcut.activities.assembly.LabelOutput.digest;
import static io.flowcut.activities.assembly.LabelOutput.square;
import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.FileArtifactStore;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.LabelFiles;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.training.input.AssembledDataset;
import io.flowcut.workflows.assembly.AssemblyActivities.SegmentSelection;
import io.flowcut.workflows.assembly.AssemblyActivities.SelectRequest;
import io.flowcut.workflows.assembly.AssemblyActivities.WriteRequest;
import io.flowcut.workflows.assembly.AssemblyResult;
import io.flowcut.workflows.config.AssemblyConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.video.Footage;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.LabelledFrames;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfirmedLabelsTest {

    private static final int FRAMES = 20;
    private static final Rle STONE = square(34, 4);
    private static final AssemblyConfig CONFIG =
            Settings.with(AssemblyConfig.DEFAULT, Map.of("confirm", true, "valShare", 0.0));

    @TempDir
    Path folder;

    private static Track track(int id, double score, int frames, IntFunction<Rle> masks) {
        return new Track(
                id,
                score,
                IntStream.range(0, frames)
                        .mapToObj(t -> new TrackMask(t, masks.apply(t), score))
                        .toList());
    }

    private static Track walker(double score) {
        return track(1, score, FRAMES, LabelOutput::square);
    }

    private static Track stone(double score) {
        return track(2, score, FRAMES, t -> STONE);
    }

    private static SourceVideo video(int frames, FrameRange... complete) {
        return new SourceVideo(
                "v",
                "v",
                digest(1),
                frames,
                LabelOutput.WIDTH,
                LabelOutput.HEIGHT,
                List.of(0),
                Footage.plain(frames, LabelOutput.WIDTH, LabelOutput.HEIGHT),
                null,
                List.of(complete));
    }

    private static LabelSorter.Copy copy(Track... tracks) {
        return new LabelSorter.Copy(List.of(tracks), LabelledFrames.all(FRAMES));
    }

    private static LabelSorter sorter(LabelSorter.Copy copy, Track... tracks) {
        return new LabelSorter(video(FRAMES), List.of(tracks), copy, List.of(), CONFIG);
    }

    @Test
    void aGoodTrackIsConfirmedExceptWhereItsAreaJumpsOrTheCopyDisagrees() {
        Track jumping = track(1, 0.9, FRAMES, t -> square(t, t == 5 ? 12 : 8));
        Track other = track(1, 0.9, FRAMES, t -> square(t, t == 5 ? 12 : t == 9 ? 4 : 8));
        LabelSorter sorter = sorter(copy(other), jumping);

        assertThat(IntStream.range(0, FRAMES)
                        .filter(t -> sorter.at(t).confirmed().isEmpty()))
                .containsExactly(5, 9);
        assertThat(sorter.at(9).doubtful()).containsExactly(square(9));
    }

    @Test
    void aRaggedMaskIsDoubtfulUnlessItsObjectAlwaysLooksSo() {
        Rle pieces = square(2, 6).or(square(20, 5));

        assertThat(sorter(LabelSorter.Copy.NONE, track(1, 0.9, FRAMES, t -> t == 4 ? pieces : square(t)))
                        .at(4)
                        .confirmed())
                .isEmpty();
        assertThat(sorter(LabelSorter.Copy.NONE, walker(0.9), stone(0.9), track(3, 0.9, FRAMES, t -> pieces))
                        .at(4)
                        .confirmed())
                .hasSize(3);
    }

    @Test
    void aWeakTrackIsRefutedIfTheCopyLacksItAndDoubtfulOtherwise() {
        assertThat(sorter(copy(walker(0.9)), walker(0.9), stone(0.33)).at(3).refuted())
                .containsExactly(STONE);
        assertThat(sorter(copy(walker(0.9), stone(0.33)), walker(0.9), stone(0.33))
                        .at(3)
                        .doubtful())
                .containsExactly(STONE);
        assertThat(sorter(LabelSorter.Copy.NONE, walker(0.9), stone(0.33)).at(3).doubtful())
                .containsExactly(STONE);
    }

    @Test
    void whatLiesStillIsANegativeOnlyWhereTheObjectsTravel() {
        Track nucleus = track(1, 0.7, FRAMES, t -> square(t % 2));

        assertThat(sorter(copy(walker(0.9), stone(0.19)), walker(0.9)).at(3).refuted())
                .containsExactly(STONE);
        assertThat(sorter(copy(nucleus, stone(0.19)), nucleus).at(3).suspected())
                .containsExactly(STONE);
    }

    @Test
    void thePlaceOfALostTrackIsNoBackgroundForAMoment() {
        LabelSorter sorter = sorter(LabelSorter.Copy.NONE, track(1, 0.9, 10, LabelOutput::square));

        assertThat(sorter.at(11).suspected()).containsExactly(square(9));
        assertThat(sorter.at(18).suspected()).isEmpty();
    }

    @Test
    void whatAPersonCheckedOrDeletedWinsOverTheCopy() {
        LabelSorter.Sorted sorted = new LabelSorter(
                        video(FRAMES),
                        List.of(walker(1)),
                        copy(stone(0.9)),
                        List.of(stone(0.9).masks()),
                        CONFIG)
                .at(3);
        LabelSorter.Sorted complete = new LabelSorter(
                        video(FRAMES, new FrameRange(3, 4)), List.of(stone(0.31)), copy(walker(0.9)), List.of(), CONFIG)
                .at(3);

        assertThat(LabelSorter.pixels(sorted.given())).containsExactly(square(3));
        assertThat(sorted.refuted()).containsExactly(STONE);
        assertThat(sorted.suspected()).isEmpty();
        assertThat(LabelSorter.pixels(complete.given())).containsExactly(STONE);
        assertThat(complete.suspected()).isEmpty();
    }

    private static VideoEvidence choose(int frames, List<Segment> taught, Track... tracks) {
        LabelSorter sorter = new LabelSorter(video(frames), List.of(tracks), LabelSorter.Copy.NONE, List.of(), CONFIG);
        return new ConfirmedFrames(video(frames), sorter, Collections.nCopies(frames, "v/0.jpg"), CONFIG)
                .process(one -> taught.add(one.segment()), done -> {});
    }

    @Test
    void aBoundedNumberOfFramesCoversALongVideoAndNoneOfThemIsHeldBack() {
        List<Segment> taught = new ArrayList<>();
        VideoEvidence evidence = choose(3000, taught, track(1, 0.9, 3000, t -> square(t % 20)));

        assertThat(taught).hasSize(128);
        assertThat(taught.stream().map(segment -> segment.frames().get(0) / 100).distinct())
                .hasSize(30);
        assertThat(evidence.counts()).isEqualTo(new VideoEvidence.Counts(3000, 0, 0, 4 * 24));
        assertThat(taught).flatExtracting(Segment::frames).noneMatch(evidence::holdsBack);
    }

    @Test
    void aPersonsMasksAreTaughtInEveryFrameEvenInAWindow() {
        List<Segment> taught = new ArrayList<>();
        VideoEvidence evidence = choose(FRAMES, taught, walker(1), stone(0.8));
        int held = evidence.heldBack().get(0).range().first();

        assertThat(taught.stream().flatMap(segment -> segment.frames().stream()).distinct())
                .hasSize(FRAMES);
        assertThat(taught)
                .filteredOn(segment -> segment.frames().contains(held))
                .flatExtracting(Segment::objects)
                .singleElement()
                .matches(Segment.SegmentObject::isTrue);
        assertThat(evidence.at(held).orElseThrow().doubtful()).containsExactly(STONE);
    }

    private String labels(String name, Track... tracks) {
        LabelOutput output = new LabelOutput(folder.resolve(name)).video("v", digest(1));
        for (Track track : tracks) {
            output.track(
                    "v",
                    track.score(),
                    0,
                    track.masks().stream().map(TrackMask::mask).toArray(Rle[]::new));
        }
        return output.write();
    }

    private AssemblyResult assemble(Storage storage, String labels, String copy) {
        AssemblyConfig config = Settings.with(CONFIG, Map.of("copy", copy));
        SegmentSelection selection = new ConfirmedSelector(storage.artifacts(), new LabelFiles(storage.files()))
                .process(new SelectRequest(labels, config), done -> {});
        Path out = folder.resolve("out");
        return new TrainingDataset(storage)
                .write(new WriteRequest("set", List.of(selection), config, out.toString()), done -> {});
    }

    @Test
    void trainingReadsTheKindsThatTheCardCountsAndWithoutAnyConfirmedLabelAllAreTaughtWithAWarning() {
        Storage storage = new LocalStorage(new FileArtifactStore(folder.resolve("store")));
        String labels = labels("labels", walker(0.9), stone(0.33));
        assemble(storage, labels, labels("copy", walker(0.9)));

        assertThat(folder.resolve("out/README.md"))
                .content()
                .contains("| confirmed | 20 |", "| refuted | 20 |", "(pseudo-labels.png)");
        try (AssembledDataset dataset =
                AssembledDataset.open(folder.resolve("out").toString(), storage)) {
            assertThat(dataset.train()).allMatch(example -> example.objects().size() == 1);
            assertThat(dataset.evidence(dataset.videos().get("v")).frames())
                    .hasSize(17)
                    .allMatch(frame -> frame.exhaustive() && frame.refuted().equals(List.of(STONE)));
        }

        AssemblyResult all = assemble(storage, labels, labels("empty"));

        assertThat(all.warnings())
                .anyMatch(warning -> warning.contains("no pseudo-label is confirmed, so all are used for training"));
        assertThat(all.train().segments()).isEqualTo(FRAMES);
        assertThat(folder.resolve("out/evidence.jsonl")).doesNotExist();
    }
}
