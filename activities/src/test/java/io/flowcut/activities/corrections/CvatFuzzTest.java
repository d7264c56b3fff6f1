package io.flowcut.activities.corrections;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.objects.Polygons;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import net.jqwik.api.lifecycle.AfterProperty;
import net.jqwik.api.lifecycle.BeforeProperty;

/** Files from CVAT that are damaged, and tasks that are cut into jobs anywhere. */
class CvatFuzzTest {
    private static final List<String> PIECES = List.of(
            "", "0", "-1", "1e400", "NaN", "99999999999", "\"", "<", ">", "</track>", "<task>", "&x;", "\n", ";");
    private static final Track TRACK = new Track(
            1,
            1,
            IntStream.range(0, 12)
                    .filter(frame -> frame != 5)
                    .mapToObj(frame -> new TrackMask(
                            frame,
                            Polygons.rasterize(List.of(new double[] {frame, 4, frame + 30, 4, frame + 9, 30}), 64, 48),
                            1))
                    .toList());
    private static final VideoTracks VIDEO = new VideoTracks("clip", 12, 64, 48, List.of(TRACK));

    private Path file;

    @BeforeProperty
    void makeFile() throws IOException {
        file = Files.createTempFile("fuzz", ".xml");
    }

    @AfterProperty
    void removeFile() throws IOException {
        Files.delete(file);
    }

    private CvatImport.Result compare(CvatImport read) {
        CvatHistory none = new CvatHistory(DiskFiles.FAST, Location.of(Path.of(file + "-output")), "video");
        return read.compare(read.tasks().get(0), VIDEO, Corrections.NONE, none, true);
    }

    @Property(tries = 500, seed = "15")
    void damagedFilesAreReadOrRefusedInOneLine(
            @ForAll @IntRange(max = 1700) int at,
            @ForAll @IntRange(max = 12) int length,
            @ForAll @IntRange(max = 13) int piece)
            throws IOException {
        String good = Files.readString(new CvatXml()
                .task("task", 1, "clip", "clip.mp4", 12, 0, 1)
                .raw(
                        "label=\"a\"",
                        CvatXml.shape("mask", 3, "rle=\"1, 5\" left=\"1\" top=\"2\" width=\"3\" height=\"2\""))
                .raw("label=\"a\"", CvatXml.shape("ellipse", 3, "cx=\"9\" cy=\"9\" rx=\"3\" ry=\"2\" rotation=\"2\""))
                .track(TRACK, frame -> frame < 4)
                .write(file, false));
        int from = Math.min(at, good.length());
        String spoilt =
                good.substring(0, from) + PIECES.get(piece) + good.substring(Math.min(from + length, good.length()));
        Files.writeString(file, spoilt);
        try {
            compare(new CvatImport(file).with(CvatImport.Option.CLASSES, true));
        } catch (FlowCutException e) {
            assertThat(e.type()).isEqualTo(ErrorType.BAD_INPUT);
            assertThat(e.getMessage()).contains("fuzz").hasSizeLessThan(1000);
            assertThat(e.getMessage().strip().lines().count()).isLessThan(3);
        }
    }

    @Property(tries = 200, seed = "16")
    void whereverCvatCutsATrackNothingWasChanged(
            @ForAll @Size(min = 1, max = 4) List<@IntRange(min = 1, max = 6) Integer> jobs,
            @ForAll @IntRange(max = 3) int overlap)
            throws IOException {
        CvatXml xml = new CvatXml().task("task", 1, "clip", "clip.mp4", 12, 0, 1);
        int begin = 0;
        for (int i = 0; i < jobs.size() && begin < 12; i++) {
            int from = begin;
            int to = i == jobs.size() - 1 ? 12 : begin + jobs.get(i);
            xml.track(TRACK, frame -> frame >= from && frame < to + overlap);
            begin = to;
        }
        assertThat(compare(new CvatImport(xml.write(file, false))).corrections())
                .isEmpty();
    }
}
