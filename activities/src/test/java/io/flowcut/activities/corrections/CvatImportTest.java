package io.flowcut.activities.corrections;

import static io.flowcut.activities.corrections.CvatXml.shape;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.collect.Maps;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.corrections.Corrections.CheckedTrack;
import io.flowcut.activities.corrections.TrackEdits.Finder;
import io.flowcut.activities.formats.export.CvatExport;
import io.flowcut.activities.formats.labels.CvatTask;
import io.flowcut.activities.objects.Outline;
import io.flowcut.activities.objects.Polygons;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackClass;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CvatImportTest {
    private static final int FRAMES = 16;
    private static final IntPredicate ALL = frame -> true;

    /** Two objects that move to the right, one above the other. */
    private static final Track UPPER = moving(1, 4);

    private static final Track LOWER = moving(2, 28);
    private static final VideoTracks VIDEO = new VideoTracks("clip", FRAMES, 64, 48, List.of(UPPER, LOWER));

    @TempDir
    private Path folder;

    private static Track moving(int id, int top) {
        return new Track(
                id,
                0.7,
                IntStream.range(0, FRAMES)
                        .mapToObj(frame -> new TrackMask(frame, box(frame, top, frame + 20, top + 12), 0.7))
                        .toList());
    }

    private static Rle box(double left, double top, double right, double bottom) {
        return Polygons.rasterize(List.of(new double[] {left, top, right, top, right, bottom, left, bottom}), 64, 48);
    }

    private static CvatXml task() {
        return new CvatXml().task("task", 1, "clip", "clip.mp4", FRAMES, 0, 1);
    }

    private CvatHistory history() {
        return new CvatHistory(DiskFiles.FAST, Location.of(folder), "video");
    }

    private CvatImport read(CvatXml xml) throws IOException {
        return new CvatImport(xml.write(folder.resolve("corrected.xml"), false));
    }

    private CvatImport.Result compare(CvatXml xml) throws IOException {
        CvatImport file = read(xml);
        return file.compare(file.tasks().get(0), VIDEO, Corrections.NONE, history(), false);
    }

    /** The masks of a track after the import, by frame. */
    private static Map<Integer, Rle> masks(CvatImport.Result result, int id) {
        return result.corrections().orElseThrow().apply(VIDEO.tracks()).stream()
                .filter(track -> track.id() == id)
                .flatMap(track -> track.masks().stream())
                .collect(Collectors.toMap(TrackMask::frame, TrackMask::mask));
    }

    @Test
    void everyKindOfShapeThatCoversAnAreaBecomesAMask() throws IOException {
        CvatXml xml = task().track(UPPER, ALL)
                .track(LOWER, ALL)
                .raw("label=\"a\"", shape("mask", 3, "rle=\"1, 2, 3\" left=\"10\" top=\"20\" width=\"3\" height=\"2\""))
                .raw("label=\"b\"", shape("box", 3, "xtl=\"10\" ytl=\"20\" xbr=\"40\" ybr=\"26\" rotation=\"90.00\""))
                .raw("label=\"c\"", shape("ellipse", 3, "cx=\"30\" cy=\"20\" rx=\"20\" ry=\"10\" rotation=\"90\""))
                .raw("label=\"d\"", shape("polygon", 3, "points=\"10.00,20.00;14.00,20.00;14.00,22.00;10.00,22.00\""));
        CvatImport.Result result = compare(xml);
        assertThat(result.added()).isEqualTo(4);
        assertThat(result.corrected() + result.deleted()).isZero();
        // The shapes overlap, and are stored whole.
        List<Rle> stored = result.corrections().orElseThrow().tracks().stream()
                .map(one -> one.track().masks().get(0).mask())
                .toList();
        assertThat(stored.get(0).boundingBox()).containsExactly(11, 20, 2, 1);
        assertThat(stored.get(0).area()).isEqualTo(2);
        assertThat(stored.get(1).boundingBox()).containsExactly(22, 8, 6, 30);
        assertThat(stored.get(2).boundingBox()).containsExactly(20, 0, 20, 40);
        assertThat((double) stored.get(2).area()).isCloseTo(Math.PI * 20 * 10, within(10.0));
        assertThat(stored.get(3).area()).isEqualTo(8);
    }

    @Test
    void whatCoversNoAreaIsNamedAndTheRestIsImported() throws IOException {
        String points = shape("points", 0, "points=\"1.00,2.00\"");
        CvatXml xml = task().track(UPPER, ALL)
                .raw("label=\"object\" group_id=\"2\"", shape("cuboid", 0, "xtl1=\"1\"") + shape("cuboid", 1, ""))
                .raw("label=\"nose\"", shape("skeleton", 0, "").replace("</skeleton>", points + "</skeleton>"))
                .raw("label=\"d\"", shape("box", 3, "xtl=\"10\" ytl=\"20\" xbr=\"40\" ybr=\"26\""));
        CvatImport.Result result = compare(xml);
        assertThat(List.of(result.corrected(), result.added(), result.deleted()))
                .containsExactly(0, 1, 0);
        assertThat(masks(result, 2)).hasSize(FRAMES);
        assertThat(read(xml).unread())
                .hasSize(2)
                .allMatch(line -> line.contains("corrected.xml: line ") && line.endsWith("is left out"))
                .anyMatch(line -> line.contains("a cuboid with the label \"object\""))
                .anyMatch(line -> line.contains("a skeleton with the label \"nose\""));
    }

    @Test
    void framesThatTheTaskStepsOverKeepTheirLabels() throws IOException {
        IntPredicate third = frame -> frame >= 1 && frame % 3 == 1;
        CvatXml whole = new CvatXml().task("task", 1, "clip", "", 5, 1, 3);
        assertThat(compare(whole.track(UPPER, third).track(LOWER, third)).corrections())
                .isEmpty();
        // The upper one is moved in frame 4 and gone from frame 10 on; the lower one is deleted.
        Track moved = new Track(
                1,
                1,
                List.of(
                        UPPER.masks().get(1),
                        new TrackMask(4, box(0, 0, 9, 9), 1),
                        UPPER.masks().get(7)));
        CvatImport.Result result = compare(new CvatXml()
                .task("task", 1, "clip", "", 5, 1, 3)
                .track(moved, ALL)
                .outside(10));
        assertThat(List.of(result.corrected(), result.added(), result.deleted()))
                .containsExactly(2, 0, 0);
        Map<Integer, Rle> masks = masks(result, 1);
        assertThat(masks.keySet()).containsExactlyInAnyOrder(0, 1, 2, 3, 4, 5, 6, 7, 8, 9);
        assertThat(masks.get(4).boundingBox()).containsExactly(0, 0, 9, 9);
        for (int frame : new int[] {0, 1, 2, 3, 5, 6, 7, 8, 9}) {
            assertThat(masks.get(frame)).isEqualTo(UPPER.masks().get(frame).mask());
        }
        // The task begins with frame 1.
        assertThat(masks(result, 2).keySet()).containsExactly(0);
        CvatXml even = new CvatXml().task("task", 1, "clip", "", 8, 0, 2).track(UPPER, frame -> frame % 2 == 0);
        assertThat(compare(even).deleted()).isEqualTo(1);
    }

    @Test
    void whatOneJobDeletesStaysInTheFramesOfTheOthers() throws IOException {
        CvatXml job = new CvatXml().task("job", 7, "", "", 8, 8, 1).track(LOWER, frame -> frame >= 8);
        CvatImport.Result result = compare(job);
        assertThat(List.of(result.corrected(), result.added(), result.deleted()))
                .containsExactly(1, 0, 0);
        assertThat(masks(result, 1).keySet()).containsExactlyInAnyOrder(0, 1, 2, 3, 4, 5, 6, 7);
        assertThat(masks(result, 2)).hasSize(FRAMES);
    }

    @Test
    void aTrackThatWasCutAtTheBorderOfTwoJobsIsOneTrackAgain() throws IOException {
        for (int overlap : new int[] {0, 3}) {
            CvatXml cut = task().track(UPPER, frame -> frame < 8 + overlap)
                    .track(LOWER, frame -> frame < 8 + overlap)
                    .track(UPPER, frame -> frame >= 8)
                    .track(LOWER, frame -> frame >= 8);
            assertThat(compare(cut).corrections()).as("overlap %d", overlap).isEmpty();
        }
        String moved = shape("box", 9, "xtl=\"9\" ytl=\"4\" xbr=\"31\" ybr=\"17\"");
        CvatXml corrected = task().track(UPPER, frame -> frame < 11)
                .track(LOWER, ALL)
                .raw("label=\"object\" group_id=\"1\"", moved)
                .track(UPPER, frame -> frame > 9);
        CvatImport.Result result = compare(corrected);
        assertThat(List.of(result.corrected(), result.added(), result.deleted()))
                .containsExactly(1, 0, 0);
        assertThat(masks(result, 1)).hasSize(FRAMES).containsEntry(9, box(9, 4, 31, 17));
    }

    /** The numbers of tracks are others after the video was labelled again. */
    @Test
    void correctionsOfEarlierLabelsReplaceWhatIsInTheirPlace() throws IOException {
        List<TrackMask> masks = LOWER.masks().stream()
                .map(mask -> new TrackMask(mask.frame(), box(mask.frame(), 27, mask.frame() + 21, 40), 1))
                .toList();
        CvatImport.Result result = compare(task().track(new Track(1, 1, masks), ALL));
        assertThat(List.of(result.corrected(), result.added(), result.deleted()))
                .containsExactly(1, 0, 0);
        assertThat(masks(result, 1)).hasSize(FRAMES).containsEntry(0, box(0, 4, 20, 16));
        assertThat(masks(result, 2).get(0).iou(masks.get(0).mask())).isBetween(0.9, 1.0);
    }

    /** The name is right, but the camera gave it to the video of another day too. */
    @Test
    void aTaskWhoseTracksAreNotThoseOfTheVideoIsRefusedUnlessTheUserNamesTheVideo() throws IOException {
        CvatXml xml = task().track(moving(1, 16), ALL);
        assertThatThrownBy(() -> compare(xml)).hasMessageContaining("has none of the polygons");
        CvatImport file = read(xml);
        assertThat(file.compare(file.tasks().get(0), VIDEO, Corrections.NONE, history(), true)
                        .added())
                .isEqualTo(1);
    }

    @Test
    void untouchedTracksOfEarlierLabelsAreNotTakenForCorrections() throws IOException {
        // One frame of the first track happens to be as it is today.
        List<TrackMask> earlier = new ArrayList<>(moving(1, 5).masks());
        earlier.set(3, UPPER.masks().get(3));
        CvatImport.Result result = compare(task().track(new Track(1, 1, earlier), ALL)
                .uploaded()
                .track(moving(2, 29), ALL)
                .uploaded()
                .raw("label=\"object\"", drawn(3, 50, 0, 60, 10, 0)));
        assertThat(List.of(result.corrected(), result.added(), result.deleted(), result.outdated()))
                .containsExactly(0, 1, 0, 2);
        assertThat(masks(result, 1)).isEqualTo(Pieces.byFrame(UPPER.masks()));
    }

    private static String drawn(int frame, int left, int top, int right, int bottom, int layer) {
        return shape("box", frame, "xtl=\"%d\" ytl=\"%d\" xbr=\"%d\" ybr=\"%d\"".formatted(left, top, right, bottom))
                .replace("z_order=\"0\"", "z_order=\"" + layer + "\"");
    }

    private static List<Integer> counts(CvatImport.Result result) {
        return List.of(result.corrected(), result.added(), result.deleted());
    }

    /** Imports a task into the labels that an earlier import left. */
    private CvatImport.Result again(CvatXml xml, CvatImport.Result earlier) throws IOException {
        Corrections corrections = earlier.corrections().orElseThrow();
        CvatImport file = read(xml);
        return file.compare(file.tasks().get(0), VIDEO, corrections, history(), false);
    }

    @Test
    void partsThatAPersonGroupedAreOneObject() throws IOException {
        CvatXml drawn = task().track(UPPER, ALL)
                .track(LOWER, ALL)
                .raw("label=\"object\" group_id=\"3\"", drawn(5, 40, 0, 50, 10, 0) + drawn(6, 40, 0, 50, 10, 0))
                .raw("label=\"object\" group_id=\"3\"", drawn(5, 52, 0, 62, 10, 0))
                .raw("label=\"object\" group_id=\"3\"", drawn(6, 41, 0, 51, 10, 0));
        CvatImport.Result result = compare(drawn);
        assertThat(counts(result)).containsExactly(0, 1, 0);
        assertThat(masks(result, 3).get(5).area()).isEqualTo(200);
        assertThat(masks(result, 3).get(6).area()).isEqualTo(110);

        // CVAT gives those that are grouped a number of its own.
        CvatXml both = task().track(new Track(9, 1, UPPER.masks()), ALL).track(new Track(9, 1, LOWER.masks()), ALL);
        result = compare(both);
        assertThat(counts(result)).containsExactly(1, 0, 1);
        assertThat(masks(result, 1).values()).hasSize(FRAMES).allMatch(mask -> mask.area() == 2 * 240);
        assertThat(again(both, result).corrections()).isEmpty();
    }

    @Test
    void aGroupThatWasDrawnInAnEmptyTaskIsNotTakenForAnotherVideo() throws IOException {
        String left = shape("polygon", 5, "points=\"40.12,0.00;50.12,0.00;50.12,10.00;40.12,10.00\"");
        String right = shape("polygon", 5, "points=\"52.00,0.00;62.00,0.00;62.00,10.00;52.00,10.00\"");
        String group = "label=\"object\" group_id=\"1\"";
        CvatImport.Result result =
                compare(task().raw(group, left).outside(6).raw(group, right).outside(6));
        assertThat(result.corrections().orElseThrow().apply(VIDEO.tracks()))
                .singleElement()
                .satisfies(track -> assertThat(track.masks())
                        .singleElement()
                        .satisfies(mask -> assertThat(mask.mask().area()).isEqualTo(200)));
    }

    @Test
    void groupedObjectsOfDifferentClassesStayApart() throws IOException {
        CvatXml grouped = task().raw("label=\"hat\" group_id=\"1\"", drawn(5, 40, 20, 50, 30, 0))
                .track(UPPER, ALL)
                .track(LOWER, ALL);
        assertThat(counts(compare(grouped))).containsExactly(0, 1, 0);
    }

    @Test
    void aHigherLayerHidesALowerOneAndWhatItHidesDoesNotCountAsChecked() throws IOException {
        CvatXml xml = task().track(UPPER, ALL)
                .track(LOWER, ALL)
                .raw("label=\"object\"", drawn(0, 10, 0, 64, 20, 2) + drawn(1, 0, 0, 64, 20, 2))
                .raw("label=\"object\"", drawn(0, 50, 10, 60, 30, 1))
                .raw("label=\"object\"", drawn(0, 10, 30, 30, 40, -1));
        CvatImport.Result result = compare(xml);
        assertThat(counts(result)).containsExactly(0, 3, 0);
        assertThat(masks(result, 1))
                .containsEntry(0, box(0, 4, 10, 16))
                .doesNotContainKey(1)
                .hasSize(FRAMES - 1);
        assertThat(masks(result, 2)).isEqualTo(Pieces.byFrame(LOWER.masks()));
        assertThat(masks(result, 3).get(0)).isEqualTo(box(10, 0, 64, 20));
        assertThat(masks(result, 4).get(0)).isEqualTo(box(50, 20, 60, 30));
        assertThat(masks(result, 5).get(0)).isEqualTo(box(20, 30, 30, 40));

        assertThat(again(xml, result).corrections()).isEmpty();
        // An export has what is visible, all on layer 0.
        CvatXml exported = task();
        for (Track track : result.corrections().orElseThrow().apply(VIDEO.tracks())) {
            exported.track(track, ALL);
            if (track.id() == 1) {
                exported.outside(1);
            }
        }
        assertThat(again(exported, result).corrections()).isEmpty();
    }

    @Test
    void aTrackThatIsHiddenInAllItsFramesIsNotDeletedByAnExportThatLacksIt() throws IOException {
        Track cover = new Track(
                3,
                1,
                UPPER.masks().stream()
                        .map(mask -> new TrackMask(mask.frame(), box(0, 0, 64, 20), 1))
                        .toList());
        Corrections drawn = edited(edits -> edits.add(Pieces.byFrame(cover.masks())));
        Map<Integer, Integer> above = Maps.transformValues(Pieces.byFrame(cover.masks()), mask -> 1);
        Corrections covered = new Corrections(
                List.of(new Corrections.CheckedTrack(cover, Corrections.OBJECT, above)), List.of(), drawn.left());
        assertThat(covered.apply(VIDEO.tracks())).extracting(Track::id).containsExactly(2, 3);

        assertThat(after(covered, read(task().track(LOWER, ALL).track(cover, ALL)))
                        .corrections())
                .isEmpty();
    }

    private static Corrections edited(Consumer<TrackEdits> edit) {
        TrackEdits edits = new TrackEdits(VIDEO.tracks(), Corrections.NONE, List.of(), Finder.OTHER);
        edit.accept(edits);
        return edits.corrections();
    }

    private CvatImport.Result after(Corrections earlier, CvatImport file) {
        return file.compare(file.tasks().get(0), VIDEO, earlier, history(), false);
    }

    @Test
    void aFileFromBeforeSomeEditsTakesNoneOfThemBackUnlessItIsToOverwrite() throws IOException {
        CvatImport untouched = read(task().track(UPPER, ALL).track(LOWER, ALL));
        for (Consumer<TrackEdits> edit : List.<Consumer<TrackEdits>>of(
                edits -> edits.delete(1),
                edits -> edits.cut(1, 4, 8),
                edits -> edits.split(1, 8),
                edits -> edits.join(List.of(1, 2)),
                edits -> edits.fixMasks(1, Map.of(3, box(40, 0, 50, 10))),
                edits -> {
                    edits.delete(2);
                    edits.add(Map.of(0, box(50, 40, 60, 46)));
                })) {
            Corrections later = edited(edit);

            CvatImport.Result result = after(later, untouched);

            assertThat(result.corrections()).isEmpty();
            assertThat(result.kept()).isPositive();
            assertThat(after(later, untouched.with(CvatImport.Option.OVERWRITE, true))
                            .corrections()
                            .orElseThrow()
                            .apply(VIDEO.tracks()))
                    .extracting(track -> Pieces.byFrame(track.masks()))
                    .containsExactlyInAnyOrder(Pieces.byFrame(UPPER.masks()), Pieces.byFrame(LOWER.masks()));
        }
    }

    @Test
    void twoPeopleWhoCorrectOtherFramesOfOneExportBothKeepTheirWork() throws IOException {
        Corrections first = edited(edits -> edits.fixMasks(1, Map.of(3, box(40, 0, 50, 10))));
        List<TrackMask> second = new ArrayList<>(UPPER.masks());
        second.set(9, new TrackMask(9, box(30, 0, 40, 10), 1));

        CvatImport.Result result =
                after(first, read(task().track(new Track(1, 1, second), ALL).track(LOWER, ALL)));

        assertThat(counts(result)).containsExactly(1, 0, 0);
        assertThat(masks(result, 1)).hasSize(FRAMES).containsEntry(3, box(40, 0, 50, 10));
        assertThat(masks(result, 1).get(9).boundingBox()).containsExactly(30, 0, 10, 10);
    }

    private static final Consumer<TrackEdits> DRAW = edits -> edits.add(Map.of(0, box(50, 40, 60, 46)));

    /** Records an export of the corrected tracks, and returns these. */
    private List<Track> export(Corrections corrections) {
        List<Track> tracks = corrections.apply(VIDEO.tracks());
        history().recordExport(Sha256.of(json(tracks)), tracks);
        return tracks;
    }

    /** A task with some tracks and their classes, as CVAT returns it: without the fingerprint of the export. */
    private CvatImport fromCvat(List<Track> tracks) throws IOException {
        CvatXml xml = task();
        tracks.forEach(track -> xml.track(track, ALL)
                .edit(text -> text.replace("label=\"object\"", "label=\"" + track.className() + "\"")));
        return read(xml).with(CvatImport.Option.NAMED_TRACKS, true);
    }

    private static Track moved(Track track, int frame) {
        List<TrackMask> masks = new ArrayList<>(track.masks());
        masks.set(frame, new TrackMask(frame, box(30, 0, 40, 10), 1));
        return track.with(masks);
    }

    private static Track named(Track track, String name) {
        return new Track(track.id(), 1, track.masks(), new TrackClass(name, null));
    }

    /** The id, the class and the number of masks of each track after an import. */
    private static List<String> described(CvatImport.Result result) {
        return result.corrections().orElseThrow().apply(VIDEO.tracks()).stream()
                .map(track -> track.id() + " " + track.className() + " "
                        + track.masks().size())
                .toList();
    }

    @Test
    void whatPeopleDrewAndRenamedAfterTheExportStays() throws IOException {
        List<Track> exported = export(edited(edits -> edits.name(1, "rat")));
        Corrections later = edited(DRAW.andThen(edits -> edits.name(1, "mouse")));
        export(later);

        CvatImport.Result unchanged = after(later, fromCvat(exported));
        CvatImport.Result edited = after(later, fromCvat(List.of(moved(exported.get(0), 9))));

        assertThat(unchanged.corrections()).isEmpty();
        assertThat(unchanged.kept()).isEqualTo(2);
        assertThat(described(edited)).containsExactly("1 mouse 16", "3 object 1");
        assertThat(masks(edited, 1).get(9).boundingBox()).containsExactly(30, 0, 10, 10);
    }

    @Test
    void aDrawnTrackIsDeletedOnlyByAFileWhoseExportHadIt() throws IOException {
        Corrections drawn = edited(DRAW);
        CvatImport file = fromCvat(VIDEO.tracks());
        assertThat(after(drawn, file).corrections()).isEmpty();

        export(drawn);

        assertThat(after(drawn, file).deletedChecked()).containsExactly(3);
    }

    @Test
    void anEditAndANameReachThePiecesOfATrackThatWasSplitSince() throws IOException {
        Corrections split = edited(edits -> edits.split(1, 6));

        CvatImport.Result result = after(split, fromCvat(List.of(named(moved(UPPER, 9), "rat"), LOWER)));

        assertThat(described(result)).containsExactly("1 rat 6", "2 object 16", "3 rat 10");
        assertThat(masks(result, 3).get(9).boundingBox()).containsExactly(30, 0, 10, 10);
    }

    @Test
    void aPieceThatTheFileSplitsOffHasTheNameThatItsTrackGotSince() throws IOException {
        Track head = UPPER.with(UPPER.masks().subList(0, 6));
        Track tail = UPPER.with(UPPER.masks().subList(6, FRAMES)).numbered(7);
        CvatImport file =
                read(task().track(head, ALL).outside(6).track(tail, ALL).track(LOWER, ALL));

        CvatImport.Result result =
                after(edited(edits -> edits.name(1, "rat")), file.with(CvatImport.Option.NAMED_TRACKS, true));

        assertThat(described(result)).containsExactly("1 rat 6", "2 object 16", "3 rat 10");
    }

    @Test
    void aConflictIsRefusedWithItsTrackUnlessTheFileIsToOverwrite() throws IOException {
        record Conflict(Consumer<TrackEdits> here, List<Track> inFile) {}
        for (Conflict conflict : List.of(
                new Conflict(edits -> edits.name(1, "mouse"), List.of(named(UPPER, "rat"), LOWER)),
                new Conflict(edits -> edits.name(1, "mouse"), List.of(LOWER)),
                new Conflict(edits -> edits.delete(1), List.of(moved(UPPER, 9), LOWER)),
                new Conflict(edits -> edits.delete(1), List.of(named(UPPER, "rat"), LOWER)),
                new Conflict(edits -> edits.cut(1, 8, 12), List.of(moved(UPPER, 9), LOWER)),
                new Conflict(edits -> edits.fixMasks(1, Map.of(9, box(40, 0, 50, 10))), List.of(LOWER)),
                new Conflict(
                        edits -> edits.fixMasks(1, Map.of(9, box(40, 0, 50, 10))), List.of(moved(UPPER, 9), LOWER)))) {
            Corrections later = edited(conflict.here());
            CvatImport file = fromCvat(conflict.inFile());

            assertThatThrownBy(() -> after(later, file)).hasMessageContainingAll("in track 1;", "--overwrite");
            assertThat(described(after(later, file.with(CvatImport.Option.OVERWRITE, true))))
                    .hasSameSizeAs(conflict.inFile());
        }
    }

    @Test
    void aTaskThatIsCorrectedFurtherAfterItsImportDoesNotConflictWithItself() throws IOException {
        String first = drawn(3, 50, 0, 60, 10, 0);
        CvatImport.Result earlier = compare(
                task().track(UPPER, ALL).track(LOWER, ALL).raw("label=\"object\"", first + drawn(4, 50, 0, 60, 10, 0)));
        history().recordImport(earlier.state());

        CvatImport.Result result = again(
                task().track(UPPER, ALL).track(LOWER, ALL).raw("label=\"object\"", first + drawn(4, 52, 0, 62, 10, 0)),
                earlier);

        assertThat(counts(result)).containsExactly(1, 0, 0);
        assertThat(masks(result, 3)).containsEntry(4, box(52, 0, 62, 10));
    }

    @Test
    void afterLabellingWithOtherClassesOnlyWhatTheFileChangedIsTaken() throws IOException {
        List<Track> exported = List.of(named(UPPER, "cat"), named(LOWER, "cat"));
        history().recordExport("earlier", exported);
        Track third = new Track(3, 0.7, List.of(new TrackMask(0, box(50, 40, 60, 46), 0.7)));
        List<Track> found = List.of(named(moving(1, 29), "dog"), named(moving(2, 5), "dog"), named(third, "ball"));
        CvatImport file = fromCvat(List.of(exported.get(0), named(LOWER, "fox")));

        CvatImport.Result result = file.compare(
                file.tasks().get(0),
                new VideoTracks("clip", FRAMES, 64, 48, found),
                Corrections.NONE,
                history(),
                false);

        assertThat(result.corrections().orElseThrow().apply(found))
                .extracting(Track::className)
                .containsExactly("fox", "dog", "ball");
        assertThat(result.outdated()).isEqualTo(1);
    }

    @Test
    void aFileWithoutNamesTakesNoNameBack() throws IOException {
        Corrections named = edited(edits -> edits.name(1, "pilot"));
        Path file = task().track(UPPER, ALL).track(LOWER, ALL).write(folder.resolve("corrected.xml"), false);

        assertThat(after(named, new CvatImport(file).with(CvatImport.Option.CLASSES, true))
                        .corrections())
                .isEmpty();
        assertThat(after(named, new CvatImport(file).with(CvatImport.Option.NAMED_TRACKS, true))
                        .corrections())
                .isEmpty();
    }

    @Test
    void aTrackOfFlowCutThatIsBroughtToTheFrontHidesWhatIsDrawnBehindIt() throws IOException {
        CvatImport.Result result = compare(task().track(UPPER, ALL)
                .edit(track -> track.replace("z_order=\"0\"", "z_order=\"1\""))
                .track(LOWER, ALL)
                .raw("label=\"object\"", drawn(0, 15, 4, 25, 16, 0)));
        assertThat(counts(result)).containsExactly(1, 1, 0);
        assertThat(masks(result, 1)).isEqualTo(Pieces.byFrame(UPPER.masks()));
        assertThat(masks(result, 3).get(0)).isEqualTo(box(20, 4, 25, 16));
    }

    @Test
    void framesThatWereDeletedInCvatKeepTheirMasksWhereverTheyLie() throws IOException {
        for (Set<Integer> deleted : List.of(Set.of(15), Set.of(0, 1), Set.of(5, 6, 7, 14, 15), Set.of(0, 8, 15))) {
            IntPredicate shown = frame -> !deleted.contains(frame);
            assertThat(compare(task().track(UPPER, shown).track(LOWER, shown)).corrections())
                    .as("%s", deleted)
                    .isEmpty();
            CvatImport.Result result = compare(task().track(UPPER, shown).uploaded());
            assertThat(counts(result)).as("%s", deleted).containsExactly(0, 0, 1);
        }
    }

    /** CVAT drops the keyframe with its frame, and repeats the one before up to the end of the task. */
    @Test
    void aTrackWhoseLastKeyframeWasOnADeletedFrameIsAsItWas() throws IOException {
        String last =
                "points=\"" + CvatExport.points(Outline.of(UPPER.masks().get(12).mask())) + "\"";
        String repeated =
                (shape("polygon", 13, last) + shape("polygon", 14, last)).replace("keyframe=\"1\"", "keyframe=\"0\"");
        CvatXml xml = task().track(UPPER, frame -> frame % 4 == 0)
                .edit(track -> track.replace("</track>", repeated + "</track>"))
                .track(LOWER, frame -> frame < 15);
        assertThat(compare(xml).corrections()).isEmpty();
    }

    @Test
    void aPersonEndsATrackByAnOutsideShapeAndMakesItBeginLaterByRemovingKeyframes() throws IOException {
        CvatImport.Result result =
                compare(task().track(UPPER, frame -> frame < 15).outside(15).track(LOWER, frame -> frame > 1));
        assertThat(counts(result)).containsExactly(2, 0, 0);
        assertThat(masks(result, 1)).hasSize(15).doesNotContainKey(15);
        assertThat(masks(result, 2)).hasSize(14).doesNotContainKeys(0, 1);
        assertThat(masks(compare(task().track(LOWER, frame -> frame > 1)), 2)).hasSize(14);
    }

    @Test
    void correctionsOnASmallerCopyAreScaledAndUntouchedTracksStayExact() throws IOException {
        UnaryOperator<String> smaller = track -> Pattern.compile("\\d+\\.\\d\\d")
                .matcher(track)
                .replaceAll(number -> String.format(Locale.ROOT, "%.2f", Double.parseDouble(number.group()) * 3 / 8));
        CvatXml xml = task().size(24, 18)
                .track(UPPER, ALL)
                .edit(smaller)
                .track(LOWER, ALL)
                .edit(smaller)
                .raw("label=\"object\"", drawn(3, 15, 3, 21, 9, 0))
                .raw(
                        "label=\"object\"",
                        shape("mask", 3, "rle=\"0, 9\" left=\"18\" top=\"12\" width=\"3\" height=\"3\""));
        CvatImport.Result result = compare(xml);
        assertThat(counts(result)).containsExactly(0, 2, 0);
        assertThat(masks(result, 3).get(3)).isEqualTo(box(40, 8, 56, 24));
        assertThat(masks(result, 4).get(3)).isEqualTo(box(48, 32, 56, 40));
        assertThatThrownBy(() -> compare(task().size(48, 64).track(UPPER, ALL)))
                .hasMessageContaining("has 48x64 pixels, but clip has 64x48");
    }

    @Test
    void classesAreNumberedByTheLabelListAndKeepTheirNumbers() {
        ClassList first = ClassList.NONE.following(List.of("zebra", "unused", "ant"));
        assertThat(first.classes()).containsExactly("zebra", "unused", "ant", "object");
        assertThat(first.following(List.of("object", "ant")).classes()).isEqualTo(first.classes());
        assertThat(first.following(List.of("bee", "ant")).classes())
                .containsExactly("zebra", "unused", "ant", "object", "bee");
        // The project got a further label: a batch that begins with this list has the same numbers.
        List<String> longer = List.of("zebra", "unused", "ant", "bee");
        assertThat(first.following(longer)).isEqualTo(ClassList.NONE.following(longer));
    }

    @Test
    void aProjectHasATaskForEachVideoWhoseFramesAreCountedOn() throws IOException {
        for (int offset : new int[] {FRAMES, 0}) {
            CvatXml xml = new CvatXml()
                    .task("task", 4, "first", "a.mp4", FRAMES, 0, 1)
                    .task("task", 5, "second", "b.mp4", FRAMES, 0, 1)
                    .track(UPPER, ALL, " task_id=\"4\"", 0)
                    .track(LOWER, ALL, " task_id=\"5\"", offset);
            Path file = xml.write(folder.resolve("project.xml"), true);
            List<CvatTask> tasks = new CvatImport(file).tasks();
            assertThat(tasks)
                    .extracting(CvatTask::names)
                    .containsExactly(List.of("a.mp4", "first"), List.of("b.mp4", "second"));
            assertThat(tasks).allSatisfy(task -> {
                assertThat(task.tracks()).hasSize(1);
                assertThat(task.tracks().get(0).shapes().firstKey()).isZero();
            });
            assertThat(tasks.get(1).tracks().get(0).group()).isEqualTo(2);
        }
    }

    @Test
    void aVideoIsKnownByItsIdAndByTheNameOfItsFile() {
        VideoNames names = new VideoNames(Map.of(
                "my_clip_1", "my clip 1.mp4",
                "Cafe", "Cafe\u0301.mov",
                "a", "same.mp4",
                "a-2", "same.mp4"));
        assertThat(names.find(List.of("my clip 1.mp4", "Review"))).containsExactly("my_clip_1");
        assertThat(names.find(List.of("Review", "my clip 1"))).containsExactly("my_clip_1");
        assertThat(names.find(List.of("Caf\u00e9"))).containsExactly("Cafe");
        assertThat(names.find(List.of("same.mp4", "a-2"))).containsExactly("a-2");
        assertThat(names.find(List.of("same.mp4", "Review"))).containsExactly("a", "a-2");
        assertThat(names.find(List.of("a.mp4"))).containsExactly("a");
        assertThat(new VideoNames(Map.of("cam", "cam.mp4", "cam-2", "cam.mp4")).find(List.of("cam.mp4", "day3")))
                .containsExactly("cam", "cam-2");
    }

    @Test
    void whatIsNotForVideoIsRefusedByItsName() throws IOException {
        Path images = Files.writeString(
                folder.resolve("images.xml"),
                "<annotations><meta><task><name>clip</name><size>1</size></task></meta>\n"
                        + "<image id=\"0\" name=\"frame_000000\" width=\"64\" height=\"48\"></image></annotations>");
        assertThatThrownBy(() -> new CvatImport(images))
                .isInstanceOf(FlowCutException.class)
                .hasMessageContaining("images.xml:2: \"CVAT for images\"")
                .hasMessageContaining("CVAT for video 1.1");
        CvatXml broken = task().raw(
                        "label=\"a\"", shape("mask", 3, "rle=\"1, 2\" left=\"1\" top=\"2\" width=\"3\" height=\"2\""));
        assertThatThrownBy(() -> read(broken)).hasMessageContaining("rle: 3 pixels, but the mask is 3x2");
    }

    /** Version 0.1.0 stored each piece of a cut track by itself. */
    @Test
    void storedPiecesOfACutTrackAreOneTrack() throws IOException {
        List<TrackMask> masks = UPPER.masks().stream()
                .map(mask -> new TrackMask(mask.frame(), mask.mask(), 1))
                .toList();
        String tracks = List.of(masks.subList(0, 11), masks.subList(8, FRAMES)).stream()
                .map(piece -> new CheckedTrack(new Track(1, 1, piece), "car", Map.of()))
                .map(CvatImportTest::json)
                .collect(Collectors.joining(","));
        Corrections stored = new JsonMapper()
                .readValue("{\"tracks\":[" + tracks + "],\"removed\":[],\"left\":[]}", Corrections.class);
        assertThat(stored.tracks()).containsExactly(new CheckedTrack(new Track(1, 1, masks), "car", Map.of()));
        VideoTracks present = new VideoTracks("clip", FRAMES, 64, 48, List.of(LOWER));
        CvatImport file = read(task().track(UPPER, ALL).track(LOWER, ALL));
        assertThat(file.compare(file.tasks().get(0), present, stored, history(), false)
                        .corrections())
                .isEmpty();
        assertThat(new Corrections(
                                List.of(
                                        new CheckedTrack(UPPER, "car", Map.of()),
                                        new CheckedTrack(new Track(1, 1, LOWER.masks()), "car", Map.of())),
                                List.of(),
                                Set.of())
                        .tracks())
                .extracting(checked -> checked.track().id())
                .containsExactly(1, 2);
    }

    private static String json(Object value) {
        try {
            return new JsonMapper().writeValueAsString(value);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
