package io.flowcut.activities.label;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.AnyFiles;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.JsonLines;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.formats.benchmark.DatasetFinder;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackClass;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.packed.PackedFolder;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.dataset.DatasetActivities.OutcomesRequest;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.VideoSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PackedLayoutWriterTest {
    private static final int SIDE = 200;
    private static final PackedLayoutWriter.Sizes SMALL = new PackedLayoutWriter.Sizes(2, 1000, 4);

    @TempDir
    Path out;

    private final MemoryStore store = new MemoryStore();

    /** Its masks are noise, of about 20 KB each. */
    private static Track track(int id, int frames) {
        Random random = new Random(id);
        List<TrackMask> masks = new ArrayList<>();
        for (int frame = 0; frame < frames; frame++) {
            BinaryMask mask = BinaryMask.empty(SIDE, SIDE);
            for (int i = 0; i < SIDE * SIDE; i++) {
                mask.pixels()[i] = (byte) random.nextInt(2);
            }
            masks.add(new TrackMask(frame, Rle.encode(mask), 0.5));
        }
        return new Track(id, 0.5, masks, new TrackClass("cell", 0.7), id - 1);
    }

    private VideoResult video(String id, int frames, Track... tracks) {
        ArtifactRef none = JsonLines.store(store, List.of());
        VideoInfo info = new VideoInfo(
                new VideoSource(id, "file:/" + id, Optional.empty()),
                Sha256.of(id),
                frames,
                SIDE,
                SIDE,
                none,
                List.of());
        return new VideoResult(
                info,
                none,
                JsonLines.store(store, List.of(tracks)),
                none,
                0,
                tracks.length,
                0,
                List.of(),
                List.of(0),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    private void write(PackedLayoutWriter.Sizes sizes, StepProgress progress, VideoResult... videos)
            throws IOException {
        ArtifactRef outcomes = new Outcomes(store).append(new OutcomesRequest(Optional.empty(), List.of()));
        CheckedTracks checked = new CheckedTracks(DiskFiles.FAST, out.toString(), store, outcomes);
        new PackedLayoutWriter(
                        store, video -> new ComputedList<>(video.frames(), i -> "img " + i), checked, sizes, progress)
                .write(
                        new LabelHeader("test", "flowcut", null, List.of("dust", "cell")),
                        List.of(videos),
                        OutputFolder.of(out),
                        EarlierBatches.of(PackedFolder.of(out), Optional.empty())
                                .and(PackedFolder.of(out).parts()),
                        new DatasetTotals());
    }

    private List<LabelledTrack> read(int video) {
        LabelledDataset dataset = DatasetFinder.open(out);
        return dataset.tracks(dataset.videos().get(video));
    }

    private static LabelledTrack asRead(Track track) {
        return new LabelledTrack(track.id(), 2, track.score(), false, track.masks(), track.parent());
    }

    @Test
    void tracksAreReadBackAcrossPartsAndVideosWithoutMasks() throws IOException {
        write(
                SMALL,
                done -> {},
                video("a", 2),
                video("b", 1),
                video("c", 5, track(1, 5), track(2, 3)),
                video("d", 2, track(1, 2)),
                video("e", 1));

        assertThat(read(0)).isEmpty();
        assertThat(read(2)).containsExactly(asRead(track(1, 5)), asRead(track(2, 3)));
        assertThat(read(3)).containsExactly(asRead(track(1, 2)));
        assertThat(read(4)).isEmpty();
        LabelledDataset dataset = DatasetFinder.open(out);
        assertThat(dataset.frameNames(dataset.videos().get(3))).containsExactly("d/img 0.jpg", "d/img 1.jpg");
    }

    @Test
    @Tag("slow")
    void aPartOfSeveralRowGroupsIsReadFromS3() throws Exception {
        Track track = track(1, 330);
        try (S3Server server = new S3Server(out);
                AnyFiles files = new AnyFiles(server.options("", out))) {
            out = server.file("out");
            write(PackedLayoutWriter.Sizes.STANDARD, done -> {}, video("a", 330, track));

            LabelledDataset dataset =
                    DatasetFinder.openOutput(files, Location.of("s3://" + S3Server.BUCKET + "/out"), out);
            assertThat(dataset.tracks(dataset.videos().get(0))).containsExactly(asRead(track));
        }
    }

    @Test
    void anotherAttemptReadsNoFinishedBatchAndWritesNoFinishedPart() throws IOException {
        VideoResult[] videos = {video("a", 2, track(1, 2)), video("b", 1), video("c", 5, track(1, 5), track(2, 5))};
        StepProgress stopsInTheSecondBatch = done -> {
            if (PackedFolder.of(out).parts().stream().anyMatch(path -> path.contains("/00001-"))) {
                throw new CancellationException();
            }
        };
        assertThatThrownBy(() -> write(SMALL, stopsInTheSecondBatch, videos)).isInstanceOf(CancellationException.class);
        assertThat(out.resolve("packed.json")).doesNotExist();
        List<FileSystem.Entry> finished = new ArrayList<>();
        DiskFiles.FAST.walk(Location.of(out), finished::add);
        store.drop(videos[0].tracks());

        write(SMALL, done -> {}, videos);

        assertThat(finished)
                .hasSize(4)
                .allSatisfy(
                        part -> assertThat(DiskFiles.FAST.stat(part.location())).contains(part));
        assertThat(read(0)).containsExactly(asRead(track(1, 2)));
        assertThat(read(2)).containsExactly(asRead(track(1, 5)), asRead(track(2, 5)));
    }

    @Test
    void aPartThatIsDamagedCutOrMissingIsNamedInOneLine() throws IOException {
        write(SMALL, done -> {}, video("a", 2, track(1, 2)));
        Path part = out.resolve(PackedFolder.of(out).manifest().parts().get(0).path());
        byte[] flipped = Files.readAllBytes(part);
        flipped[flipped.length / 2] ^= 1;

        for (byte[] content : List.of(flipped, Arrays.copyOf(flipped, 100), new byte[0])) {
            Files.write(part, content);
            assertThatThrownBy(() -> read(0))
                    .hasMessageStartingWith(part + ": damaged; label again")
                    .hasMessageNotContaining("\n");
        }
        Files.delete(part);
        assertThatThrownBy(() -> read(0)).hasMessage(part + ": missing; label again");
    }

    @ParameterizedTest
    @CsvSource({
        "t.:1, t\":2, has the format 2",
        "masks.parquet/, ../, is no part",
        "ks.:2, ks\":3, differ in the rows",
        "cell, cat, other videos or classes",
        ".+, null, an object was expected",
        ".+, {}, cannot be read"
    })
    void aManifestThatWasChangedIsRefusedWithTheCause(String pattern, String replacement, String cause)
            throws IOException {
        write(SMALL, done -> {}, video("a", 2, track(1, 2)));
        Path manifest = out.resolve("packed.json");
        Files.writeString(manifest, Files.readString(manifest).replaceFirst(pattern, replacement));

        assertThatThrownBy(() -> read(0))
                .isInstanceOf(FlowCutException.class)
                .hasMessageStartingWith(manifest + ": ")
                .hasMessageContaining(cause);
    }
}
