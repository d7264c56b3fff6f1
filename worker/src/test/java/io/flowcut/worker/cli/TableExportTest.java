package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.csv.CsvMapper;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.formats.export.YouTubeVisWriter;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackClass;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.activities.video.TestVideo;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.FrameRange;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class TableExportTest extends CommandTest {
    private static final int WIDTH = 200;
    private static final int HEIGHT = 100;
    private static final int GAP = -1;

    /** A box of 20 by 10 pixels whose centre has these x and y in turn, a pair for each frame. */
    private static Track track(int id, int... centres) {
        return new Track(
                id,
                0.75,
                IntStream.range(0, centres.length / 2)
                        .filter(t -> centres[2 * t] != GAP)
                        .mapToObj(t -> new TrackMask(
                                t,
                                Rle.ofBox(new Box(centres[2 * t] - 10, centres[2 * t + 1] - 5, 20, 10), WIDTH, HEIGHT),
                                1))
                        .toList());
    }

    /** A box whose centre has these x in turn, on the row 50. */
    private static Track along(int id, int... xs) {
        return track(id, IntStream.of(xs).flatMap(x -> IntStream.of(x, 50)).toArray());
    }

    /** A person checked the track 2. */
    private void labels(String video, Track... tracks) throws IOException {
        List<String> classes =
                Stream.of(tracks).map(Track::className).distinct().toList();
        int frames = Stream.of(tracks).mapToInt(track -> track.span().end()).reduce(20, Math::max);
        Files.createDirectories(folder.resolve("labels"));
        try (YouTubeVisWriter writer = new YouTubeVisWriter(
                Files.newOutputStream(folder.resolve("labels/annotations.json")), "", "", null, classes)) {
            writer.video(WIDTH, HEIGHT, Collections.nCopies(frames, video + "/0.jpg"));
            for (Track track : tracks) {
                writer.annotation(1, new FrameRange(0, frames), track, track.id() == 2);
            }
        }
    }

    private int export(String... options) {
        return run(Stream.concat(
                        Stream.of("export", path("labels"), "--format", "table", "--out", path("tables")),
                        Stream.of(options))
                .toArray(String[]::new));
    }

    private List<String> column(String table, String name) throws IOException {
        return new CsvMapper()
                        .readerForMapOf(String.class)
                        .with(CsvSchema.emptySchema().withHeader())
                        .<Map<String, String>>readValues(
                                folder.resolve("tables/" + table + ".csv").toFile())
                        .readAll()
                        .stream()
                        .map(row -> row.get(name))
                        .toList();
    }

    private double[] numbers(String table, String name) throws IOException {
        return column(table, name).stream()
                .mapToDouble(cell -> cell.isEmpty() ? Double.NaN : Double.parseDouble(cell))
                .toArray();
    }

    @Test
    void rowsAndSumsHaveRealUnitsAndAGapHasNoSpeed() throws IOException {
        labels(
                "cage",
                track(1, 20, 50, 26, 58, GAP, GAP, 150, 50, 150, 54),
                along(2, GAP, 40).childOf(1));

        assertThat(export("--scale", "10cm/20", "--frame-rate", "10"))
                .as(err.toString())
                .isZero();

        assertThat(folder.resolve("tables/positions.csv")).hasContent("""
                video,frame,time,track,class,score,checked,x,y,left,top,width,height,area,major_axis,minor_axis,orientation,speed,unit,time_source,scale_source
                cage,0,0.0,1,object,0.75,false,10.0,25.0,5.0,22.5,10.0,5.0,50.0,11.547,5.7735,0.0,,cm,option,option
                cage,1,0.1,1,object,0.75,false,13.0,29.0,8.0,26.5,10.0,5.0,50.0,11.547,5.7735,0.0,50.0,cm,option,option
                cage,3,0.3,1,object,0.75,false,75.0,25.0,70.0,22.5,10.0,5.0,50.0,11.547,5.7735,0.0,,cm,option,option
                cage,4,0.4,1,object,0.75,false,75.0,27.0,70.0,24.5,10.0,5.0,50.0,11.547,5.7735,0.0,20.0,cm,option,option
                cage,1,0.1,2,object,1.0,true,20.0,25.0,15.0,22.5,10.0,5.0,50.0,11.547,5.7735,0.0,,cm,option,option
                """);
        assertThat(folder.resolve("tables/tracks.csv")).hasContent("""
                video,track,class,score,checked,parent,first_frame,last_frame,start_time,end_time,frames,gaps,duration,\
                distance,displacement,mean_speed,max_speed,mean_area,unit,time_source,scale_source,checked_frames
                cage,1,object,0.75,false,,0,4,0.0,0.4,4,1,0.4,7.0,65.0308,35.0,50.0,50.0,cm,option,option,0
                cage,2,object,1.0,true,1,1,1,0.1,0.1,1,0,0.1,0.0,0.0,,,50.0,cm,option,option,1
                """);
        assertThat(folder.resolve("tables/positions.parquet")).isNotEmptyFile();
        assertThat(err.toString()).isEmpty();
    }

    @Test
    void aStackBringsItsUnitsAndACutHasNoSpeed() throws IOException {
        labels("well", along(1, 20, 80, 180));
        Files.writeString(folder.resolve("labels/run.json"), """
                {"labelledBy": "flowcut", "digests": {"segments": "", "dataset": ""}, "config": {"matching": {"maxGap": 1, "minIou": 0}},
                 "videos": [{"videoId": "well", "uri": "gone.tif", "digest": "", "frames": 20, "width": 200, "height": 100, "shots": [0, 2],
                   "footage": {"labelled": {"first": 0, "end": 20, "step": 1}, "region": %s, "overlays": [], "hdr": "none",
                     "frameInterval": 300, "pixelSize": 0.5}}]}
                """.formatted(Json.text(new Box(0, 0, WIDTH, HEIGHT))));

        assertThat(export()).as(err.toString()).isZero();

        assertThat(column("positions", "time")).containsExactly("0.0", "300.0", "600.0");
        assertThat(column("positions", "speed")).containsExactly("", "0.1", "");
        assertThat(column("tracks", "unit")).containsExactly("um");
        assertThat(column("tracks", "time_source")).containsExactly("file");
        assertThat(column("tracks", "scale_source")).containsExactly("file");
        assertThat(err.toString()).contains("well: its timestamps and scale come from an earlier release");
        assertThat(export("--scale", "1px")).isZero();
        assertThat(numbers("positions", "x")).containsExactly(20, 80, 180);
    }

    @Test
    void orientationIsClockwiseFromTheHorizontal() throws IOException {
        Rle diagonal = Rle.union(IntStream.range(0, 30)
                .mapToObj(i -> Rle.ofBox(new Box(i, i, 4, 4), WIDTH, HEIGHT))
                .toList());
        Rle upright = Rle.ofBox(new Box(5, 5, 4, 30), WIDTH, HEIGHT);
        labels("cage", new Track(1, 1, List.of(new TrackMask(0, diagonal, 1), new TrackMask(1, upright, 1))));
        assertThat(export()).isZero();
        assertThat(numbers("positions", "orientation")).containsExactly(45, 90);
        assertThat(column("tracks", "scale_source")).containsExactly("pixels");
    }

    @Test
    void framesWithoutTimestampsHaveNoTimesOrSpeedsUntilARateIsGiven() throws IOException {
        labels("cage", along(1, 20, 120), along(2, 20));

        assertThat(export("--zone=east=50%,0,50%,100%")).isZero();

        for (String name : List.of("time", "speed")) {
            assertThat(column("positions", name)).as(name).containsExactly("", "", "");
        }
        for (String name : List.of(
                "start_time", "end_time", "duration", "mean_speed", "max_speed", "time_in_east", "first_in_east")) {
            assertThat(column("tracks", name)).as(name).containsExactly("", "");
        }
        assertThat(numbers("tracks", "distance")).containsExactly(100, 0);
        assertThat(numbers("tracks", "entries_east")).containsExactly(1, 0);
        assertThat(column("tracks", "time_source")).containsOnly("assumed");
        assertThat(err.toString()).contains("cage: the frames have no timestamps", "--frame-rate");
    }

    @Test
    void aNameWithSemicolonsStaysOneCellAndHoldsNoFormula() throws IOException {
        labels("cage", new Track(1, 1, along(1, 20).masks(), new TrackClass("car;=2+2;", null)));

        assertThat(export()).isZero();

        assertThat(folder.resolve("tables/tracks.csv")).content().contains("\ncage,1,\"car;'=2+2;\",");
    }

    @Test
    void numbersMayHaveADecimalCommaUnlessItMaySeparateThousands() throws IOException {
        labels("cage", along(1, 20, 120));
        for (String scale : List.of("0,65um", "0,650 µm", "6,5um/10", "0,325um/0,5px")) {
            assertThat(export("--scale", scale, "--frame-rate", "1/2,5"))
                    .as(scale)
                    .isZero();
            assertThat(numbers("tracks", "mean_speed")).as(scale).containsExactly(26);
        }
        assertThat(export("--scale", "1,625um")).isEqualTo(ExitCode.USAGE);
        assertThat(export("--frame-rate", "0,125")).isZero();
        assertThat(numbers("tracks", "end_time")).containsExactly(8);
        assertThat(export("--frame-rate", "1,000")).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void onlyTheMasksThatAPersonGaveAreCheckedAndHaveTheScoreOne() throws IOException {
        List<TrackMask> masks = along(2, 20, 30, 40, 50).masks().stream()
                .map(mask -> new TrackMask(mask.frame(), mask.mask(), mask.frame() % 2 == 0 ? 1 : 0.8))
                .toList();
        labels("cage", new Track(2, 1, masks));

        assertThat(export()).isZero();

        assertThat(column("positions", "checked")).containsExactly("true", "false", "true", "false");
        assertThat(numbers("positions", "score")).containsExactly(1, 0.8, 1, 0.8);
        assertThat(column("tracks", "checked")).containsExactly("false");
        assertThat(numbers("tracks", "checked_frames")).containsExactly(2);
        assertThat(numbers("tracks", "score")).containsExactly(0.9);
        succeed("export", path("labels"), "--format", "coco", "--out", path("coco.json"));
        assertThat(json("coco.json").findValuesAsText("score")).containsExactly("1.0", "0.8", "1.0", "0.8");
        succeed("export", path("labels"), "--format", "mot", "--out", path("mot.txt"));
        assertThat(folder.resolve("mot.txt")).content().contains("1.0000", "0.8000");
        succeed("export", path("labels"), "--format", "rle", "--out", path("masks.jsonl"));
        assertThat(folder.resolve("masks.jsonl")).content().contains("\"score\":1.0", "\"score\":0.8");
    }

    @Test
    void aReleasedOutputKeepsItsColumnsAndItsCorrectionsTellWhichRowsAreChecked() throws IOException {
        unpackRelease("efefd03e");
        List<String> released = Files.readAllLines(folder.resolve("tables/positions.csv"));

        assertThat(export("--zone", "left=0,0,50%,100%", "--replace"))
                .as(err.toString())
                .isZero();

        assertThat(Files.readAllLines(folder.resolve("tables/positions.csv")))
                .zipSatisfy(released, (row, before) -> assertThat(row).startsWith(before + ","));

        // As if the first mask of a track were a model's.
        JsonNode corrections = json("labels/checked/cells.json");
        ((ObjectNode) corrections.at("/tracks/0/track/masks/0")).put("score", 0.7);
        Files.writeString(folder.resolve("labels/checked/cells.json"), corrections.toString());
        assertThat(export()).as(err.toString()).isZero();
        assertThat(column("positions", "checked")).startsWith("false", "true").containsOnlyOnce("false");
        assertThat(numbers("positions", "score")).startsWith(0.7, 1);
    }

    /** The distance of a disc of 14 pixels with a ragged edge, which is at x and y in each of 300 frames. */
    private double distance(IntToDoubleFunction x, IntToDoubleFunction y) throws IOException {
        Random random = new Random(1);
        List<TrackMask> masks = new ArrayList<>();
        for (int t = 0; t < 300; t++) {
            BinaryMask disc = BinaryMask.empty(WIDTH, HEIGHT);
            double centreX = x.applyAsDouble(t);
            double centreY = y.applyAsDouble(t);
            for (int row = (int) centreY - 9; row < centreY + 9; row++) {
                for (int column = (int) centreX - 9; column < centreX + 9; column++) {
                    boolean inside = Math.hypot(column - centreX, row - centreY) < 7 + 0.2 * random.nextGaussian();
                    disc.pixels()[row * WIDTH + column] = (byte) (inside ? 1 : 0);
                }
            }
            masks.add(new TrackMask(t, Rle.encode(disc), 1));
        }
        labels("cage", new Track(1, 1, masks));
        assertThat(export()).as(err.toString()).isZero();
        return numbers("tracks", "distance")[0];
    }

    @Test
    void jitterAtRestAddsNoDistanceWhileSlowAndWindingWalksKeepTheirs() throws IOException {
        assertThat(distance(t -> 20 + 2 * Math.min(t, 30) + 0.4 * Math.sin(t), t -> 50))
                .isCloseTo(60, withinPercentage(5));
        assertThat(distance(t -> 20 + 0.05 * t, t -> 50)).isCloseTo(15, withinPercentage(10));
        assertThat(distance(t -> 50 + 6 * Math.cos(t / 10.0), t -> 50 + 6 * Math.sin(t / 10.0)))
                .isCloseTo(179, withinPercentage(5));
    }

    @Test
    void aLineCountsWhatPassesBetweenItsEndsOnceHoweverItJitters() throws IOException {
        labels(
                "road",
                along(1, 80, 99, 102, 98, 103, 97, 101, 120),
                along(2, 80, 101, 99, 102, 80),
                along(3, 120, GAP, GAP, 80, 120, 80),
                track(4, 80, 50, 80, 90, 120, 90, 120, 50),
                along(5, 99, 101, 120));

        assertThat(export("--line", "gate=50%,70,50%,20", "--line", "kerb=0,0.7,1,0.7"))
                .isZero();

        assertThat(numbers("tracks", "crossings_gate_right")).containsExactly(1, 0, 1, 0, 0);
        assertThat(numbers("tracks", "crossings_gate_left")).containsExactly(0, 0, 2, 0, 0);
        assertThat(column("positions", "crossing"))
                .filteredOn(cell -> !cell.isEmpty())
                .containsExactly("gate_right", "gate_left", "gate_right", "gate_left", "kerb_down", "kerb_up");
    }

    @Test
    void zonesHaveTheirTimeAndOneEntryForEachVisit() throws IOException {
        labels("cage", along(1, 80, 101, 99, 101, 150, GAP, 150, 60, 110));

        assertThat(export(
                        "--frame-rate",
                        "2",
                        "--zone",
                        "food=150,50,8",
                        "--zone",
                        "east=50%,0,50%,100%",
                        "--zone",
                        "corner=0,0,90,0,0,90"))
                .isZero();

        assertThat(column("positions", "zone")).containsExactly("", "east", "", "east", "food", "food", "", "east");
        assertThat(numbers("tracks", "time_in_east")).containsExactly(2.5);
        assertThat(numbers("tracks", "entries_east")).containsExactly(2);
        assertThat(numbers("tracks", "first_in_food")).containsExactly(2);
        assertThat(column("tracks", "first_in_corner")).containsExactly("");
    }

    @Test
    void namesThatASpreadsheetWouldChangeGetAnApostrophe() throws IOException {
        List<String> changed = List.of(
                "=1+1", "@sum", "-x", "007", "1-2", "1e5", "2024-05-01T10:00", "SEPT2", "3-Mar", "TRUE", "NA", "'a");
        List<String> kept = List.of("mouse", "marmot", "2024_05", "3rd", "e1", "a, \"b\"", "Mäuse");
        List<Track> tracks = new ArrayList<>();
        for (String name : Stream.concat(changed.stream(), kept.stream()).toList()) {
            tracks.add(new Track(tracks.size() + 1, 1, along(1, 20).masks(), new TrackClass(name, null)));
        }
        labels("0815", tracks.toArray(Track[]::new));

        assertThat(export()).as(err.toString()).isZero();

        assertThat(column("tracks", "class"))
                .isEqualTo(Stream.concat(changed.stream().map(name -> "'" + name), kept.stream())
                        .toList());
        assertThat(folder.resolve("tables/tracks.csv"))
                .content(StandardCharsets.UTF_8)
                .startsWith("\uFEFFvideo,")
                .contains("\n'0815,1,");
    }

    @Test
    void theNameOfAVideoAloneDecidesOnTheByteOrderMark() throws IOException {
        for (String video : List.of("Zurich", "Zürich")) {
            labels(video, along(1, 20));

            assertThat(export()).as(err.toString()).isZero();

            assertThat(folder.resolve("tables/positions.csv"))
                    .content(StandardCharsets.UTF_8)
                    .startsWith(video.equals("Zurich") ? "video," : "\uFEFFvideo,");
        }
    }

    @Test
    void aWrongOptionIsRefusedAndLeavesEarlierTables() throws IOException {
        labels("cage", along(1, 20, 30));
        succeed("export", path("labels"), "--format", "table", "--out", path("tables/cage.csv"));
        assertThat(folder.resolve("tables").toFile().list())
                .containsExactlyInAnyOrder("cage.csv", "cage-tracks.csv", ".flowcut");

        for (String wrong : List.of(
                "--scale=0.5",
                "--scale=3cm/0",
                "--frame-rate=0",
                "--zone=1,2,3,4",
                "--zone=a=1,2,3,4,5",
                "--line=a=1,2,3,x")) {
            assertThat(export(wrong)).isEqualTo(ExitCode.USAGE);
            assertThat(err.toString()).contains(wrong.replaceFirst("=", ": ") + " is not allowed");
        }
        assertThat(export("--zone=a=1,2,3", "--zone=A=1,2,3")).isEqualTo(ExitCode.USAGE);
        assertThat(export("--zone=far=300,0,10,10")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("cage: far=300,0,10,10 meets none of its 200x100 pixels");
        assertThat(run("export", path("labels"), "--format", "rle", "--out", path("a"), "--scale=1cm"))
                .isEqualTo(ExitCode.USAGE);
        assertThat(folder.resolve("tables").toFile().list()).hasSize(3);
    }

    /** A dark box of 16 by 10 pixels, whose centre is at x and on the row 55. */
    private static RgbImage arena(int x) {
        byte[] pixels = new byte[3 * WIDTH * HEIGHT];
        Arrays.fill(pixels, (byte) 200);
        for (int y = 50; y < 60; y++) {
            Arrays.fill(pixels, 3 * (y * WIDTH + x - 8), 3 * (y * WIDTH + x + 8), (byte) 30);
        }
        return new RgbImage(WIDTH, HEIGHT, pixels);
    }

    private void label(Path video, String... options) {
        succeed(Stream.concat(
                        Stream.of("label", video.toString(), "--out", path("labels"), "--count", "1"),
                        Stream.of(options))
                .toArray(String[]::new));
    }

    @Test
    void timesAndPlacesAreThoseOfTheWholeVideoWhereverItsLabelsLie() throws Exception {
        // 50 pixels a second, filmed at 25 and then at 5 frames a second.
        long[] times = IntStream.range(0, 34)
                .mapToLong(t -> t < 25 ? 40_000L * t : 200_000L * (t - 20))
                .toArray();
        Path video = TestVideo.motionJpeg("matroska", WIDTH, HEIGHT)
                .showing(t -> arena(40 + (int) (times[t] / 20_000)))
                .at(times)
                .write(folder.resolve("clip.mkv"), times.length);
        label(video, "--start", "0.2", "--fps", "12.5", "--region", "30,20,170,70");
        Files.move(video, folder.resolve("away"));

        assertThat(export()).as(err.toString()).isZero();

        double[] seconds = numbers("positions", "time");
        assertThat(seconds).startsWith(0.2, 0.28).endsWith(2.4, 2.6);
        assertThat(numbers("positions", "x"))
                .containsExactly(Arrays.stream(seconds).map(t -> 40 + 50 * t).toArray(), within(0.3));
        assertThat(numbers("positions", "y")).containsOnly(new double[] {55}, within(0.3));
        assertThat(numbers("tracks", "max_speed")).containsExactly(new double[] {50}, within(3.0));
        assertThat(numbers("tracks", "gaps")).containsExactly(0);
        byte[] expected = Files.readAllBytes(folder.resolve("tables/positions.parquet"));

        WorkFolder.remove(folder.resolve("labels/.flowcut/artifacts"));
        assertThat(export()).as(err.toString()).isZero();
        assertThat(folder.resolve("tables/positions.parquet")).hasBinaryContent(expected);
        Files.delete(folder.resolve("labels/.flowcut/frames.jsonl"));
        assertThat(export()).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("clip.mkv: no such file or folder; its times need the video");
        Files.move(folder.resolve("away"), video);
        try (S3Server s3 = new S3Server(folder.resolve("s3"))) {
            Files.createDirectories(s3.file("out"));
            for (String name : List.of("annotations.json", "run.json")) {
                Files.copy(folder.resolve("labels/" + name), s3.file("out/" + name));
            }
            environment = Map.of("FLOWCUT_STORAGE_ENDPOINT", s3.endpoint(), "FLOWCUT_STORAGE_PATH_STYLE", "true");
            String bucket = "s3://" + S3Server.BUCKET;
            succeed("export", bucket + "/out", "--format", "table", "--out", bucket + "/tables");
            assertThat(s3.file("tables/positions.parquet")).hasBinaryContent(expected);
            succeed("export", bucket + "/out", "--format", "mot", "--out", bucket + "/mot");
            assertThat(s3.file("mot/clip.txt")).isNotEmptyFile();
        }
    }

    @Test
    void tracksNameTheirRegionAndAScaleHoldsInTheDirectionThatItWasMeasuredIn() throws Exception {
        Path video = TestVideo.mpeg4("mov", WIDTH, HEIGHT)
                .pixelAspect(1.25)
                .showing(t -> arena(20 + 4 * t))
                .write(folder.resolve("clip.mov"), 36);
        label(video, "--region", "0,0,200,30", "--region", "0,30,200,70", "--start", "0,04");

        assertThat(export("--scale", "40cm/200")).as(err.toString()).isZero();

        assertThat(column("positions", "region")).hasSize(35).containsOnly("2");
        assertThat(column("tracks", "region")).containsExactly("2");
        assertThat(numbers("tracks", "distance")).containsExactly(new double[] {27.2}, within(0.3));
        assertThat(err.toString()).contains("1.250 times as wide as high, and --scale counts as measured across");
        for (String scale : List.of("20cm/100:down", "0.2cm")) {
            assertThat(export("--scale", scale)).isZero();
            assertThat(numbers("tracks", "distance")).containsExactly(new double[] {34}, within(0.3));
        }
    }

    @Test
    void repeatedFramesMakeNoLeapsInSpeed() throws Exception {
        label(TestVideo.motionJpeg("mov", WIDTH, HEIGHT)
                .showing(t -> arena(20 + t / 2 * 8))
                .write(folder.resolve("clip.mov"), 39));

        assertThat(export()).as(err.toString()).isZero();

        assertThat(Arrays.copyOfRange(numbers("positions", "speed"), 1, 39))
                .containsOnly(new double[] {100}, within(5.0));
    }
}
