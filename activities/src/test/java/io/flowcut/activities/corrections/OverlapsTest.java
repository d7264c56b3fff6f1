package io.flowcut.activities.corrections;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.corrections.CvatImport.Option;
import io.flowcut.activities.corrections.TrackEdits.Finder;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackClass;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.FrameRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A detector has found a helmet inside a person. FlowCut has filled in the masks of frame 2. */
class OverlapsTest {
    private static final int FRAMES = 6;
    private static final Box BODY = new Box(10, 4, 20, 40);
    private static final Box HEAD = new Box(14, 4, 10, 8);
    private static final Box CHEST = new Box(14, 20, 10, 8);
    private static final Track PERSON = track(1, "person", BODY);
    private static final Track HELMET = track(2, "helmet", HEAD);
    private static final List<Track> FOUND = List.of(PERSON, HELMET);

    @TempDir
    private Path folder;

    private static Rle mask(Box box, int frame) {
        return Rle.ofBox(box.moved(frame, 0), 64, 48);
    }

    private static Track track(int id, String name, Box box) {
        List<TrackMask> masks = IntStream.range(0, FRAMES)
                .mapToObj(frame -> new TrackMask(frame, mask(box, frame), 0.9 - frame / 100.0, frame == 2, false))
                .toList();
        return new Track(id, 0.9, masks, name.isEmpty() ? null : new TrackClass(name, 0.9));
    }

    private static Corrections edit(List<Track> found, Finder finder, Consumer<TrackEdits> edit) {
        TrackEdits edits = new TrackEdits(found, Corrections.NONE, List.of(), finder);
        edit.accept(edits);
        return Json.own(Json.bytes(edits.corrections()), Corrections.class);
    }

    private static List<TrackMask> masks(List<Track> tracks) {
        return tracks.stream().flatMap(track -> track.masks().stream()).toList();
    }

    private static List<Rle> pixels(List<Track> tracks) {
        return masks(tracks).stream().map(TrackMask::mask).toList();
    }

    @Test
    void editsThatDrawNothingKeepEveryMaskWithItsConfidenceAndItsMark() {
        List<Consumer<TrackEdits>> kinds = List.of(
                edits -> edits.name(1, "worker"),
                edits -> edits.name(2, "cap"),
                edits -> edits.split(2, 2),
                edits -> edits.swap(List.of(1, 2), 2),
                edits -> {
                    edits.split(1, 3);
                    edits.join(List.of(1, 3));
                });
        for (Consumer<TrackEdits> kind : kinds) {
            assertThat(masks(edit(FOUND, Finder.DETECTOR, kind).apply(FOUND)))
                    .containsExactlyInAnyOrderElementsOf(masks(FOUND));
        }
    }

    @Test
    void acceptedMasksStayWholeAndMarkedAndHaveTheScoreOne() {
        List<Track> all = edit(FOUND, Finder.DETECTOR, edits -> List.of(1, 2).forEach(edits::accept))
                .apply(FOUND);
        assertThat(pixels(all)).isEqualTo(pixels(FOUND));
        assertThat(masks(all)).allMatch(mask -> mask.score() == 1 && mask.filled() == (mask.frame() == 2));

        List<Track> inOneFrame = edit(FOUND, Finder.DETECTOR, edits -> {
                    edits.accept(1);
                    edits.markComplete(new FrameRange(2, 3));
                })
                .apply(FOUND);
        assertThat(pixels(inOneFrame)).isEqualTo(pixels(FOUND));
        assertThat(inOneFrame.get(1).masks())
                .extracting(TrackMask::score, TrackMask::filled)
                .startsWith(tuple(0.9, false), tuple(0.89, false), tuple(1.0, true));
    }

    @Test
    void aFixedMaskIsAPersonsAndChangesNoOtherMask() {
        Rle larger = mask(HEAD.grown(2, 2), 2);
        List<Track> fixed = edit(FOUND, Finder.DETECTOR, edits -> edits.fixMasks(2, Map.of(2, larger)))
                .apply(FOUND);
        assertThat(fixed.get(0)).isEqualTo(PERSON);
        assertThat(fixed.get(1).masks())
                .filteredOn(mask -> !HELMET.masks().contains(mask))
                .containsExactly(new TrackMask(2, larger, 1));
    }

    @Test
    void anotherLabellingKeepsItsObjectsWholeAndLosesOnlyTheFragmentsOfCheckedOnes() {
        Corrections corrections = edit(FOUND, Finder.DETECTOR, edits -> edits.accept(1));
        Track helmet = track(3, "helmet", HEAD.moved(1, 1));
        Track neighbour = track(4, "person", BODY.moved(15, 0));
        List<Track> again = List.of(track(1, "person", BODY.moved(1, 0)), track(2, "person", CHEST), helmet, neighbour);
        assertThat(pixels(corrections.apply(again))).isEqualTo(pixels(List.of(PERSON, helmet, neighbour)));
        assertThat(pixels(corrections.apply(List.of(track(1, "", CHEST))))).isEqualTo(pixels(List.of(PERSON)));
    }

    private List<Track> imported(CvatXml xml, Option option) throws IOException {
        CvatImport file = new CvatImport(xml.write(folder.resolve("corrected.xml"), false))
                .with(Option.CONFIDENCES, true)
                .with(option, true);
        CvatHistory history = new CvatHistory(DiskFiles.FAST, Location.of(folder), "video");
        return file.compare(
                        file.tasks().get(0),
                        new VideoTracks("clip", FRAMES, 64, 48, FOUND),
                        Corrections.NONE,
                        history,
                        false)
                .corrections()
                .orElseThrow()
                .apply(FOUND);
    }

    @Test
    void anImportKeepsOverlapsConfidencesAndMarks() throws IOException {
        CvatXml xml = new CvatXml()
                .task("task", 1, "clip", "clip.mp4", FRAMES, 0, 1)
                .track(PERSON, frame -> true)
                .track(HELMET, frame -> frame < 4)
                .outside(4)
                .raw("label=\"object\"", CvatXml.shape("box", 5, "xtl=\"19\" ytl=\"20\" xbr=\"29\" ybr=\"28\""));
        assertThat(imported(xml, Option.NAMED_TRACKS))
                .extracting(Track::masks)
                .containsExactly(
                        PERSON.masks(), HELMET.masks().subList(0, 4), List.of(new TrackMask(5, mask(CHEST, 5), 1)));
        assertThat(masks(imported(xml, Option.APPROVE)))
                .hasSize(11)
                .allMatch(mask -> mask.score() == 1 && mask.filled() == (mask.frame() == 2));
    }
}
