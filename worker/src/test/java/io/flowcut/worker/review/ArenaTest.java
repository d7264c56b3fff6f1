package io.flowcut.worker.review;

import static io.flowcut.worker.review.Reviewed.json;
import static io.flowcut.worker.review.Reviewed.succeed;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.TextFile;
import io.flowcut.activities.objects.Rle;
import io.flowcut.worker.endtoend.Outputs;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An arena on its way from the review's server to the file, to the tables and to a labelling. */
@Tag("slow")
class ArenaTest {
    private static final String UPPER = "0,0,128,48";

    @TempDir
    Path folder;

    /** Writes two clips with a box in each half of the frame. */
    static Path writeClips(Path videos) throws IOException {
        for (String name : List.of("a", "b")) {
            for (int frame = 0; frame < TwoBoxes.FRAMES; frame++) {
                BufferedImage image = new BufferedImage(TwoBoxes.WIDTH, TwoBoxes.HEIGHT, BufferedImage.TYPE_INT_RGB);
                TwoBoxes.paint(
                        image, Rle.full(TwoBoxes.WIDTH, TwoBoxes.HEIGHT), name.equals("a") ? 0xa0a0a0 : 0x909090);
                TwoBoxes.paint(image, TwoBoxes.box(6 + 9 * frame, 18, 12, 12), 0);
                TwoBoxes.paint(image, TwoBoxes.box(110 - 9 * frame, 66, 12, 12), 0);
                TwoBoxes.write(image, videos.resolve("%s/%05d.png".formatted(name, frame)));
            }
        }
        return videos;
    }

    private static HttpResponse<String> draw(Reviewed review, String video, boolean own, Map<String, Object> arena)
            throws Exception {
        String revision =
                json(review.get("api/arena?video=" + video)).get("revision").asText();
        return review.post("arena", Map.of("video", video, "revision", revision, "own", own, "arena", arena));
    }

    /** The arena as the page sends it, with every key. */
    private static Map<String, Object> arena(String scale, Map<String, String> zones, Map<String, String> regions) {
        return Map.of(
                "size",
                "128x96",
                "scale",
                scale,
                "frameRate",
                "50",
                "zones",
                zones,
                "lines",
                Map.of(),
                "regions",
                regions);
    }

    private static List<String> column(Path table, String name) throws IOException {
        List<TextFile.Row> rows = TextFile.rows(table.toString(), Files.readString(table));
        int column = rows.get(0).cells().indexOf(name);
        return rows.stream().skip(1).map(row -> row.cells().get(column)).toList();
    }

    private Path tracks(Path out, String... options) {
        Path tables = folder.resolve("tables");
        succeed(Stream.concat(
                        Stream.of("export", out.toString(), "--format=table", "--out=" + tables), Stream.of(options))
                .toArray(String[]::new));
        return tables.resolve("tracks.csv");
    }

    @Test
    void whatIsDrawnReachesTheTablesAndALabellingAndFollowsARenamedVideo() throws Exception {
        Path videos = writeClips(folder.resolve("videos"));
        Path out = folder.resolve("out");
        succeed("label", videos.toString(), "--out=" + out, "--count=2");
        try (Reviewed review = new Reviewed(out.toString())) {
            json(draw(review, "a", false, arena("10cm=0,0,60,80", Map.of("upper", UPPER), Map.of("top", UPPER))));
            json(draw(review, "b", true, arena("", Map.of("lower", "0,48,128,48"), Map.of("dish", "64,136,88"))));
            review.edit(new Edit.Name("fly"), "a", 1);
            assertThat(review.get("api/table?table=TRACKS").body())
                    .contains("fly")
                    .isEqualTo(Files.readString(tracks(out)));
            assertThat(review.get("api/table?table=POSITIONS").body())
                    .isEqualTo(Files.readString(folder.resolve("tables/positions.csv")));
        }
        Path tracks = folder.resolve("tables/tracks.csv");
        assertThat(column(tracks, "unit")).containsExactly("cm", "cm", "px", "px");
        assertThat(Double.parseDouble(column(tracks, "displacement").get(0))).isBetween(9.7, 10.1);
        assertThat(column(tracks, "time_in_upper")).containsExactlyInAnyOrder("0.24", "0.0", "", "");
        assertThat(column(tracks, "region_name")).containsExactlyInAnyOrder("top", "", "dish", "");
        assertThat(column(tracks(out, "--zone=UPPER=0,0,128,96"), "time_in_UPPER"))
                .containsOnly("0.24");

        Files.move(videos.resolve("b"), videos.resolve("renamed"));
        Path arena = out.resolve("arena.yaml");
        Path inRegions = folder.resolve("in-regions");
        succeed("label", videos.toString(), "--out=" + inRegions, "--count=1", "--arena=" + arena);
        assertThat(inRegions.resolve("arena.yaml")).hasSameBinaryContentAs(arena);
        assertThat(column(tracks(inRegions, "--replace"), "video")).containsExactly("a", "renamed");
        assertThat(column(tracks, "region_name")).containsExactly("top", "dish");

        String drawn = Files.readString(arena);
        Path other = Files.writeString(folder.resolve("other.yaml"), "all: {scale: 1mm}");
        assertThat(succeed("label", videos.toString(), "--out=" + out, "--count=2", "--arena=" + other)
                        .out())
                .contains("and is kept");
        assertThat(arena).hasContent(drawn);
    }

    @Test
    void aCorrectedArenaFileReplacesItsCopyInTheOutputUntilAPersonEditsTheCopy() throws Exception {
        Path videos = writeClips(folder.resolve("videos"));
        Path out = folder.resolve("out");
        Path given = folder.resolve("given.yaml");
        String[] label = {"label", videos.toString(), "--out=" + out, "--count=2", "--arena=" + given};
        Files.writeString(given, "all: {scale: 1cm}");
        succeed(label);
        Files.writeString(given, "all: {scale: 1mm}");
        succeed(label);
        assertThat(column(tracks(out), "unit")).containsOnly("mm");

        Path edited = Files.writeString(out.resolve("arena.yaml"), "all: {scale: 2mm}");
        assertThat(succeed(label).out()).contains("and is kept");
        assertThat(edited).hasContent("all: {scale: 2mm}");
    }

    @Test
    void aFileThatWasChangedOrDamagedIsNotWrittenOverAndItsFaultIsNamed() throws Exception {
        Path out = Reviewed.generate(folder.resolve("labels"), "128x96");
        Path file = out.resolve("arena.yaml");
        Map<String, Object> upper = arena("", Map.of("upper", UPPER), Map.of());
        try (Reviewed review = new Reviewed(out.toString())) {
            assertThat(draw(review, Reviewed.FIRST, false, arena("", Map.of("far", "500,500,9"), Map.of()))
                            .body())
                    .contains("meets none of its 128x96 pixels");
            assertThat(file).doesNotExist();

            JsonNode seen = json(review.get("api/arena?video=" + Reviewed.FIRST));
            Files.writeString(file, "all: {size: 640x480, zones: {nest: '1,2,3'}}");
            Map<String, Object> late =
                    Map.of("video", Reviewed.FIRST, "revision", seen.get("revision"), "own", false, "arena", upper);
            assertThat(review.post("arena", late).body()).contains("was changed in another tab or by hand");
            assertThat(draw(review, Reviewed.FIRST, false, upper).body()).contains("frames of another size");
            assertThat(json(review.get("api/measurements?video=" + Reviewed.FIRST))
                            .get("notes")
                            .toString())
                    .contains("drawn on frames of 640x480 pixels");

            Files.writeString(file, "videos: [{name: another}]");
            assertThat(review.get("api/measurements?video=" + Reviewed.FIRST).body())
                    .contains("notes")
                    .doesNotContain("another");
        }
        Map<String, String> faults = Map.of(
                "all: {zone: {}}", "unknown key zone; known there: frameRate, lines, regions, scale, size, zones",
                "all: {lines: {gate: '1,2,3'}}", "lines: gate=1,2,3 is not allowed",
                "all: {regions: {well: '1,2,3'}}", "regions need the size of the frames",
                "all: {scale: '4cm=1,1,1,1'}", "scale: 4cm=1,1,1,1 is not allowed",
                "videos: [{arena: {}}]", "an entry of videos has no name",
                "all: [", "line 1 is not as in an arena.yaml");
        for (Map.Entry<String, String> fault : faults.entrySet()) {
            Files.writeString(file, fault.getKey());
            Outputs.Run run = Outputs.run(
                    List.of("export", out.toString(), "--format=table", "--out=" + folder.resolve("tables")));
            assertThat(run.err()).contains(file + ": " + fault.getValue()).hasLineCount(1);
        }
        assertThat(folder.resolve("tables")).doesNotExist();
    }
}
