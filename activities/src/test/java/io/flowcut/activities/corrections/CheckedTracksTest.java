package io.flowcut.activities.corrections;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.step.Checkpoint;
import io.flowcut.activities.base.step.FakeProgress;
import io.flowcut.activities.base.step.Preemptions;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileArtifactStore;
import io.flowcut.activities.base.storage.JsonLines;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.dataset.DatasetActivities.OutcomesRequest;
import io.flowcut.workflows.dataset.VideoOutcome;
import io.flowcut.workflows.video.Doubt;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.VideoSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CheckedTracksTest {
    @Test
    void aFileWithoutADigestIsKeptButNotApplied(@TempDir Path folder) throws IOException {
        Path out = folder.resolve("labels");
        Files.writeString(
                Files.createDirectories(out.resolve("checked")).resolve("cam.json"),
                "{\"video\": {\"uri\": \"cam.mp4\"}, \"tracks\": [], \"removed\": [], \"left\": []}");
        ArtifactStore store = new FileArtifactStore(folder.resolve("store"));
        ArtifactRef none = new Outcomes(store).append(new OutcomesRequest(Optional.empty(), List.of()));

        CheckedTracks checked = new CheckedTracks(DiskFiles.FAST, out.toUri().toString(), store, none);

        assertThat(checked.unapplied())
                .singleElement()
                .asString()
                .startsWith("checked/cam.json: the corrections are kept but not applied");
    }

    private static Track track(int id, int left, int first, int end, double score) {
        Rle mask = Rle.full(6, 6).placed(left, 2, 40, 10);
        return new Track(
                id,
                score,
                IntStream.range(first, end)
                        .mapToObj(frame -> new TrackMask(frame, mask, score))
                        .toList());
    }

    /** Two long videos. In each, a person has marked the start of one track, drawn over a part of the second, and deleted the third. */
    private static ArtifactRef corrected(Path out, ArtifactStore store, String category) {
        int frames = Checkpoint.WORTHWHILE;
        List<Track> found = List.of(track(1, 0, 0, 60, 0.5), track(2, 10, 0, 60, 0.5), track(3, 30, 0, 40, 0.5));
        Corrections corrections = new Corrections(
                List.of(
                        new Corrections.CheckedTrack(track(7, 0, 0, 3, 1), category, Map.of(), "other labels"),
                        new Corrections.CheckedTrack(track(8, 15, 5, 8, 1), "dog", Map.of(6, 1))),
                List.of(found.get(2).masks()),
                Set.of());
        ArtifactRef index = StoredJson.write(
                store,
                new VideoIndex.File(
                        0, 0, 1, 10, LongStream.range(0, frames).toArray(), new int[] {0}, true, null, false, 0, null));
        List<VideoOutcome> outcomes = new ArrayList<>();
        for (String id : List.of("a", "b")) {
            VideoInfo info = new VideoInfo(
                            new VideoSource(id, "file:/" + id, Optional.empty()),
                            id.repeat(64),
                            frames,
                            40,
                            10,
                            index,
                            List.of())
                    .withDoubts(
                            List.of(new Doubt("other", List.of(new FrameRange(0, frames)), 0.9, "message", "advice")));
            VideoResult video = new VideoResult(
                    info,
                    index,
                    JsonLines.store(store, found),
                    index,
                    160,
                    3,
                    0,
                    List.of(),
                    List.of(0),
                    Optional.empty());
            outcomes.add(new VideoOutcome(outcomes.size(), Optional.of(video), Optional.empty()));
            new CorrectionFile(CorrectionFile.Video.of(info), corrections)
                    .write(DiskFiles.FAST, Location.of(out.resolve("checked/" + id + ".json")));
        }
        return new Outcomes(store).append(new OutcomesRequest(Optional.empty(), outcomes));
    }

    private record Applied(
            ArtifactRef outcomes, List<String> classes, List<Integer> checkedOfFirst, List<String> unapplied) {}

    private static Applied apply(Path out, ArtifactStore store, ArtifactRef found, StepProgress progress) {
        CheckedTracks checked = new CheckedTracks(DiskFiles.FAST, out.toString(), store, found, progress);
        ArtifactRef outcomes = checked.applyToAll(MatchingConfig.DEFAULT);
        VideoInfo first = new Outcomes(store).byId(outcomes).get("a").info();
        return new Applied(outcomes, checked.classes(), checked.checkedTracks(first), checked.unapplied());
    }

    @ParameterizedTest
    @ValueSource(strings = {"corrections read", "tracks", "checked", "videos updated"})
    void correctionsAreAppliedAlikeWhereverTheirWorkerIsReplaced(String work, @TempDir Path out) {
        ArtifactStore store = new MemoryStore();
        ArtifactRef found = corrected(out, store, "cat");

        Applied resumed = Preemptions.surviveEach(work, progress -> apply(out, store, found, progress));

        assertThat(resumed).isEqualTo(apply(out, store, found, done -> {}));
        assertThat(resumed.classes()).contains("cat", "dog");
        assertThat(resumed.checkedOfFirst()).hasSize(2);
        assertThat(new Outcomes(store).byId(resumed.outcomes()).get("b").maskCount())
                .isEqualTo(60 + 60 + 3);
    }

    @Test
    void aCorrectionThatComesBetweenTwoAttemptsIsApplied(@TempDir Path out) {
        ArtifactStore store = new MemoryStore();
        ArtifactRef found = corrected(out, store, "cat");
        Applied before = Preemptions.survive(400, progress -> apply(out, store, found, progress));
        corrected(out, store, "tiger");

        Applied after = apply(out, store, found, new FakeProgress(9));

        assertThat(after).isEqualTo(apply(out, store, found, done -> {}));
        assertThat(after.outcomes()).isNotEqualTo(before.outcomes());
    }
}
