package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.formats.benchmark.DatasetFinder;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.testing.FileTree;
import io.flowcut.activities.video.arena.ArenaFile;
import io.flowcut.worker.endtoend.CameraClips;
import io.flowcut.worker.endtoend.Outputs;
import io.flowcut.worker.service.FaultyMount;
import io.flowcut.worker.service.ProgramProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An output that grows from day to day, while its videos expire. */
@Tag("slow")
class CollectionTest extends CommandTest {
    private Path clip(String name, int start) throws Exception {
        return CameraClips.write(folder.resolve(name + ".mp4"), start, CameraClips.FRAMES);
    }

    private int label(String input, String... options) {
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
        List<String> command = Lists.newArrayList(
                "label", path(input), "--out", path("out"), "--set", "storage.scratch=" + path("scratch"));
        command.addAll(List.of(options));
        return run(command.toArray(String[]::new));
    }

    private void labelled(String input, String... options) {
        assertThat(label(input, options)).as("%s%s", out, err).isZero();
    }

    private List<String> ids() throws IOException {
        return json("out/run.json").get("videos").findValuesAsText("videoId");
    }

    private List<String> warnings() throws IOException {
        return Streams.stream(json("out/run.json").get("warnings"))
                .map(JsonNode::asText)
                .toList();
    }

    /** The files that hold masks, each with its inode and its time of change. */
    private Set<FileSystem.Entry> maskFiles() {
        Set<FileSystem.Entry> files = new HashSet<>();
        for (String name : List.of("masks", "masks.parquet", "segments.parquet")) {
            DiskFiles.FAST.walk(Location.of(folder.resolve("out/" + name)), files::add);
        }
        return files;
    }

    /** The tracks of a video as a reader gets them, with the names of their classes. */
    private List<Object> tracks(String id) {
        LabelledDataset dataset = DatasetFinder.open(folder.resolve("out"));
        LabelledVideo video = dataset.videos().stream()
                .filter(one -> one.name().equals(id))
                .findFirst()
                .orElseThrow();
        List<Object> tracks = new ArrayList<>(
                List.of(dataset.checked(video), dataset.frameNames(video).toString()));
        for (LabelledTrack track : dataset.tracks(video)) {
            tracks.add(List.of(
                    track.id(),
                    track.category(),
                    dataset.categoryNames().get(track.category()),
                    List.copyOf(track.masks())));
        }
        return tracks;
    }

    /** All that the files in a folder of the output hold. */
    private String textOf(String name) throws IOException {
        StringBuilder text = new StringBuilder();
        for (Path file : FileTree.files(folder.resolve("out").resolve(name))) {
            text.append(Files.readString(file, StandardCharsets.ISO_8859_1));
        }
        return text.toString();
    }

    private void drawACar(String id) throws IOException {
        Files.writeString(folder.resolve("task.xml"), """
            <annotations><meta><task><name>%s</name><size>50</size><labels><label><name>car</name></label></labels></task></meta>
            <track label="car"><box frame="0" xtl="1" ytl="1" xbr="9" ybr="9"/></track></annotations>""".formatted(id));
        succeed("import", path("task.xml"), "--into", path("out"), "--video", id, "--classes");
    }

    @ParameterizedTest
    @ValueSource(strings = {"files", "packed"})
    void expiredVideosKeepTheirLabelsAndTheirFilesAreNotWrittenAgain(String layout) throws Exception {
        clip("day1/a", 0);
        Path expired = clip("day1/cam", 1);
        labelled("day1", "--layout", layout, "--set", "matching.maxGap=2");
        Files.delete(expired);
        drawACar("cam");
        List<Object> corrected = tracks("cam");
        Set<FileSystem.Entry> before = maskFiles();
        JsonNode first = json("out/run.json");

        clip("day2/cam", 2);
        succeed("gc", path("out"), "--older-than", "0");
        labelled("day2", "--append");

        assertThat(out.toString()).contains("added 1 video, replaced 0 and kept 2");
        assertThat(textOf(OutputNames.TRACKING)).contains("addedVideos", "It added 1 video, replaced 0 and kept 2.");
        assertThat(ids()).containsExactly("a", "cam", "day2_cam");
        assertThat(tracks("cam")).isEqualTo(corrected);
        assertThat(maskFiles()).containsAll(before).hasSizeGreaterThan(before.size());
        assertThat(warnings()).noneMatch(warning -> warning.contains("not applied"));
        JsonNode second = json("out/run.json");
        assertThat(second.at("/videos/1/segments")).isEqualTo(first.at("/videos/1/segments"));
        assertThat(second.at("/videos/1/origin/startedAt")).isEqualTo(first.get("startedAt"));
        assertThat(second.at("/videos/1/origin/settings").toString()).isEqualTo("{\"matching.maxGap\":2}");
        assertThat(second.at("/videos/2/origin/settings")).isEmpty();
        assertThat(folder.resolve("out/report.html")).content().contains("are shown in grey: cam");

        succeed("export", path("out"), "--format", "yolo", "--out", path("yolo"));
        assertThat(err.toString()).contains("leaves out the videos that are gone or have changed: cam");
        succeed("export", path("out"), "--format", "table", "--out", path("table.csv"));
        assertThat(folder.resolve("table-tracks.csv")).content().contains("\ncam,");

        succeed("remove", "a", "--from", path("out"));
        assertThat(ids()).containsExactly("cam", "day2_cam");
        assertThat(tracks("cam")).isEqualTo(corrected);
        assertThat(folder.resolve("out/masks/a")).doesNotExist();
        succeed("gc", path("out"), "--older-than", "0");
        assertThat(textOf(OutputNames.ARTIFACTS)).contains("day1/cam.mp4").doesNotContain("day1/a.mp4");
    }

    @ParameterizedTest
    @ValueSource(strings = {"files", "packed"})
    void videosKeepTheirLabelsWhenBothTheirFilesAndTheStoreAreGone(String layout) throws Exception {
        Path expired = clip("day1/a", 0);
        clip("day1/b", 1);
        labelled("day1", "--layout", layout, "--start", "5f", "--ignore", "0,56,8,8");
        drawACar("b");
        List<Object> before = List.of(tracks("a"), tracks("b"));
        JsonNode first = json("out/run.json");
        Files.delete(expired);
        DiskFiles.FAST.deleteAll(Location.of(folder.resolve("out/.flowcut/artifacts")));

        clip("day2/c", 2);
        labelled("day2", "--append");

        assertThat(List.of(tracks("a"), tracks("b"))).isEqualTo(before);
        assertThat(warnings()).anyMatch(warning -> warning.contains("lacked the results of 2 earlier videos"));
        for (String field : List.of("0/segments", "0/ignored", "0/footage", "1/masks", "1/segments")) {
            assertThat(json("out/run.json").at("/videos/" + field)).as(field).isEqualTo(first.at("/videos/" + field));
        }
        assertThat(folder.resolve("out/report.html")).content().contains("are shown in grey: a\"");
        drawACar("a");
        succeed("export", path("out"), "--format", "table", "--out", path("table.csv"));
        assertThat(err.toString()).doesNotContain("the frames have no timestamps");
    }

    @Test
    void aVideoThatIsGivenAgainIsReplacedOnlyIfItsSettingsHaveChanged() throws Exception {
        Path touched = clip("videos/a", 0);
        clip("videos/b", 1);
        labelled("videos");
        Set<FileSystem.Entry> before = maskFiles();

        assertThat(label("videos", "--append", "--set", "storage.uri=" + path("other")))
                .isNotZero();
        assertThat(err.toString()).contains("are in another store; set it to " + path("out/.flowcut/artifacts"));
        labelled("videos", "--append");
        assertThat(out.toString()).contains("added 0 videos, replaced 0 and kept 2");
        Files.move(touched, Files.createDirectory(folder.resolve("moved")).resolve("a.mp4"));
        labelled("moved", "--append");
        assertThat(out.toString()).contains("added 0 videos, replaced 0 and kept 2");
        assertThat(json("out/run.json").at("/videos/0/uri").asText()).endsWith("moved/a.mp4");
        assertThat(maskFiles()).isEqualTo(before);

        clip("videos/b", 2);
        labelled("videos", "--append");
        assertThat(out.toString()).contains("added 1 video, replaced 0 and kept 2");
        labelled("moved", "--append", "--replace", "--end", "40f");
        assertThat(out.toString()).contains("added 0 videos, replaced 1 and kept 2");
        assertThat(ids()).containsExactly("a", "b", "b-2");
        assertThat(folder.resolve("out/masks/a").toFile().list()).hasSize(40);
    }

    @ParameterizedTest
    @ValueSource(strings = {"files", "packed"})
    void withoutAppendASkippedVideoKeepsItsLabelsAndRemovedOnesAreNamed(String layout) throws Exception {
        Path expired = clip("videos/a", 0);
        Path copied = clip("videos/c", 1);
        labelled("videos", "--layout", layout);
        List<Object> tracks = tracks("c");
        Set<FileSystem.Entry> before = maskFiles();
        clip("videos/b", 2);
        labelled("videos", "--layout", layout);
        assertThat(maskFiles()).containsAll(before);

        Files.delete(expired);
        Files.write(copied, Arrays.copyOf(Files.readAllBytes(copied), 900));
        assertThat(label("videos", "--layout", layout, "--replace"))
                .as("%s", err)
                .isEqualTo(3);

        assertThat(ids()).containsExactly("b", "c");
        assertThat(tracks("c")).isEqualTo(tracks);
        assertThat(folder.resolve("out/masks/a")).doesNotExist();
        assertThat(json("out/run.json").at("/failures/0/videoId").asText()).isEqualTo("c");
        assertThat(warnings())
                .contains(
                        "removed the labels of 1 video that the inputs lack, which --append would have kept: a",
                        "kept the earlier labels of 1 skipped video: c");
        assertThat(textOf(OutputNames.TRACKING)).contains("flowcut.warnings", "would have kept: a");
    }

    @Test
    void newTracksAreSortedIntoTheClustersOfTheCollection() throws Exception {
        clip("day1/a", 0);
        clip("day1/b", 3);
        labelled("day1", "--clusters", "2");
        List<Object> before = List.of(tracks("a"), tracks("b"));
        Files.createDirectory(folder.resolve("day2"));
        Files.copy(folder.resolve("day1/b.mp4"), folder.resolve("day2/copy.mp4"));

        assertThat(label("day2", "--append", "--clusters", "3")).isNotZero();
        assertThat(err.toString()).contains("has 2 clusters");
        labelled("day2", "--append", "--clusters", "2");

        assertThat(List.of(tracks("a"), tracks("b"))).isEqualTo(before);
        assertThat(tracks("copy").get(2)).isEqualTo(tracks("b").get(2));
        assertThat(tracks("copy").get(2).toString()).contains("cluster-2");
    }

    @Test
    void appendingIsRefusedWhereNothingTellsWhichVideosTheLabelsAreOf() throws Exception {
        clip("day1/a", 0);
        Files.writeString(Files.createDirectory(folder.resolve("out")).resolve("annotations.json"), "{}");

        assertThat(label("day1", "--append")).isEqualTo(1);

        assertThat(err.toString().strip()).hasLineCount(1).contains("holds labels without a run.json");
        assertThat(folder.resolve("out/annotations.json")).hasContent("{}");
    }

    /** Labels the left and the right half of one file by a list. */
    private void labelHalves() throws Exception {
        clip("videos/cages", 0);
        Files.writeString(
                folder.resolve("list.csv"),
                "path,video_id,region\nvideos/cages.mp4,left,\"0,0,48,64\"\nvideos/cages.mp4,right,\"48,0,48,64\"\n");
        labelled("list.csv", "--append");
    }

    @Test
    void theCorrectionsOfARemovedRegionShowInNoOtherOneAndComeBackWithIt() throws Exception {
        labelHalves();
        drawACar("left");
        List<List<Object>> before = List.of(tracks("left"), tracks("right"));

        succeed("remove", "left", "--from", path("out"));

        assertThat(tracks("right")).isEqualTo(before.get(1));
        assertThat(json("out/run.json").get("warningDetails").findValuesAsText("kind"))
                .contains("removedOnRequest", "unappliedCorrections");
        labelled("list.csv", "--append");
        assertThat(List.of(tracks("left"), tracks("right"))).isEqualTo(before);
    }

    @Test
    void regionsStayRegionsWhenTheirFileIsGivenByItsFolderOrHasMoved() throws Exception {
        labelHalves();
        JsonNode before = json("out/run.json");

        labelled("videos", "--append");
        assertThat(out.toString()).contains("added 0 videos, replaced 0 and kept 2");
        Files.move(
                folder.resolve("videos/cages.mp4"),
                Files.createDirectory(folder.resolve("videos/monday")).resolve("x.mp4"));
        labelled("videos", "--append");
        assertThat(out.toString()).contains("added 0 videos, replaced 0 and kept 2");
        assertThat(json("out/run.json").get("videos").findValuesAsText("uri"))
                .allMatch(uri -> uri.endsWith("monday/x.mp4"));
        labelled("videos", "--append", "--end", "30f");

        assertThat(ids()).containsExactly("left", "right", "x");
        for (String field : List.of("/videos/0/footage", "/videos/1/footage", "/videos/1/ignored")) {
            assertThat(json("out/run.json").at(field)).as(field).isEqualTo(before.at(field));
        }
    }

    @Test
    void eachCameraIsMeasuredByTheArenaOfItsOwnJob() throws Exception {
        clip("first/a", 0);
        clip("second/b", 1);
        Files.writeString(folder.resolve("first.yaml"), "all:\n  scale: 40cm/96\n");
        Files.writeString(folder.resolve("second.yaml"), "all:\n  scale: 80cm/96\n");

        labelled("first", "--append", "--arena", path("first.yaml"));
        labelled("second", "--append", "--arena", path("second.yaml"));

        ArenaFile kept = ArenaFile.read(DiskFiles.FAST, Location.of(path("out/arena.yaml")));
        for (JsonNode video : json("out/run.json").get("videos")) {
            String id = video.get("videoId").asText();
            ArenaFile given =
                    ArenaFile.read(DiskFiles.FAST, Location.of(path(id.equals("a") ? "first.yaml" : "second.yaml")));
            assertThat(kept.of(id, video.get("digest").asText())).isEqualTo(given.all());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"files", "packed"})
    void aNightWithAnEmptyInboxSucceedsAndAnEstimateCountsOnlyWhatAJobHasLabelled(String layout) throws Exception {
        Files.createDirectory(folder.resolve("inbox"));
        labelled("inbox", "--append", "--layout", layout);
        assertThat(ids()).isEmpty();
        for (int night = 0; night < 3; night++) {
            Path file = clip("inbox/v" + night, night);
            labelled("inbox", "--append");
            Files.delete(file);
        }
        succeed("plan", "--measured", path("out"), "--frames", "1000", "--json");
        JsonNode run = json("out/run.json");
        JsonNode steps = run.get("steps");
        double work = run.get("seconds").asDouble()
                - steps.get(steps.size() - 1).get("seconds").asDouble();
        JsonNode plan =
                Json.COMPACT.readTree(Iterables.getLast(out.toString().lines().toList()));
        assertThat(plan.get("secondsPerFrame").asDouble()).isEqualTo(work / CameraClips.FRAMES);
        assertThat(plan.get("videos").asInt()).isEqualTo(1000 / CameraClips.FRAMES);

        labelled("inbox", "--append");

        assertThat(out.toString()).contains("added 0 videos, replaced 0 and kept 3");
        assertThat(label("inbox")).as("without --append").isEqualTo(1);
        assertThat(label("nowhere", "--append")).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"files", "packed"})
    void afterTheStepsOfTheManualNoFileNamesARemovedVideo(String layout) throws Exception {
        clip("videos/a", 0);
        Path secret = clip("videos/confidential", 1);
        labelled("videos", "--layout", layout);
        drawACar("confidential");

        Files.delete(secret);
        Files.delete(folder.resolve("out/checked/confidential.json"));
        succeed("remove", "confidential", "--from", path("out"));
        Path known = folder.resolve("out").resolve(OutputNames.VIDEO_IDS);
        Files.write(
                known,
                Files.readAllLines(known).stream()
                        .filter(line -> !line.contains("confidential"))
                        .toList());
        DiskFiles.FAST.deleteAll(Location.of(folder.resolve("out").resolve(OutputNames.TRACKING)));
        DiskFiles.FAST.deleteAll(Location.of(folder.resolve("out/.flowcut/cvat/confidential")));
        Files.deleteIfExists(folder.resolve("out/.flowcut/log.txt"));
        succeed("gc", path("out"), "--older-than", "0");

        for (Path file : FileTree.files(folder.resolve("out"))) {
            assertThat(file + Files.readString(file, StandardCharsets.ISO_8859_1))
                    .as("%s", file)
                    .doesNotContain("confidential");
        }
    }

    @Test
    void aSecondCommandThatAppendsWaitsForTheFirst() throws Exception {
        clip("day1/cam", 0);
        clip("day2/cam", 1);

        List<CompletableFuture<Outputs.Run>> both = Stream.of("day1", "day2")
                .map(day -> CompletableFuture.supplyAsync(
                        () -> Outputs.run(List.of(
                                "label",
                                path(day),
                                "--out",
                                path("out"),
                                "--append",
                                "--set",
                                "storage.scratch=" + path(day + "-scratch"))),
                        work -> new Thread(work).start()))
                .toList();

        assertThat(both.stream().map(CompletableFuture::join))
                .allSatisfy(run -> assertThat(run.exitCode()).as(run.err()).isZero());
        assertThat(ids()).hasSize(2).contains("cam");
    }

    @ParameterizedTest
    @ValueSource(strings = {"flat", "busy"})
    void labelsArePublishedWhereAFolderCannotBeRenamed(String fault) throws Exception {
        Map<String, String> faulty = FaultyMount.of(fault, folder.resolve("out"), folder);
        clip("videos/a", 0);
        Path gone = clip("videos/b", 1);
        labelled("videos");
        Files.delete(gone);
        List<String> again = List.of(
                "label",
                path("videos"),
                "--out",
                path("out"),
                "--replace",
                "--end",
                "40f",
                "--set",
                "storage.scratch=" + path("scratch"));

        try (ProgramProcess job = ProgramProcess.start(folder, "job", faulty, again)) {
            assertThat(job.waitFor(120)).as(job.err()).isZero();
        }

        assertThat(ids()).containsExactly("a");
        assertThat(folder.resolve("out/masks").toFile().list()).containsExactly("a");
        assertThat(folder.resolve("out/masks/a").toFile().list()).hasSize(40);
    }

    @ParameterizedTest
    @CsvSource({
        "efefd03e, cells.tif, --count=2",
        "a24d72ef, clip.mp4, --layout=files",
        "ae235be9, clip.mp4, --layout=files",
        "594c7f29, tuesday, --set=matching.minTrackFrames=6"
    })
    void anUnchangedVideoOfAReleaseKeepsItsLabels(String release, String input, String option) throws Exception {
        unpackRelease(release);
        Files.move(folder.resolve("labels"), folder.resolve("out"));
        List<String> earlier = ids();
        List<List<Object>> before = earlier.stream().map(this::tracks).toList();

        labelled(input, "--append", option);

        assertThat(out.toString()).contains("added 0 videos, replaced 0");
        assertThat(ids()).isEqualTo(earlier);
        assertThat(earlier.stream().map(this::tracks).toList()).isEqualTo(before);
    }

    /** Its masks are not compared, since that release left the pixels of a checked track in the tracks below it too. */
    @Test
    void anUnchangedVideoOfTheFirstReleaseKeepsItsTracks() throws Exception {
        unpackRelease("d3953f2");
        Files.move(folder.resolve("labels"), folder.resolve("out"));
        List<JsonNode> scores = json("out/annotations.json").findValues("score");

        labelled("clip.mp4", "--append");

        assertThat(out.toString()).contains("added 0 videos, replaced 0");
        assertThat(json("out/annotations.json").findValues("score")).hasSize(4).isEqualTo(scores);
    }

    @Test
    void aWarningNamesAVideoOfAnEarlierReleaseThatOtherSettingsReplace() throws Exception {
        unpackRelease("efefd03e");
        Files.move(folder.resolve("labels"), folder.resolve("out"));

        labelled("cells.tif", "--append");

        JsonNode warning = json("out/run.json").at("/warningDetails/0");
        assertThat(warning.get("kind").asText()).isEqualTo("replaced");
        assertThat(warning.get("videos").toString()).isEqualTo("[\"cells\"]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"31aa8f7f", "feac3180", "a24d72ef", "594c7f29"})
    void theOutputOfAReleaseCanBeAddedTo(String release) throws Exception {
        unpackRelease(release);
        Files.move(folder.resolve("labels"), folder.resolve("out"));
        List<String> earlier = ids();
        List<List<Object>> before = earlier.stream().map(this::tracks).toList();
        clip("day2/new", 0);

        labelled("day2", "--append");

        assertThat(ids()).startsWith(earlier.toArray(String[]::new)).endsWith("new");
        assertThat(earlier.stream().map(this::tracks).toList()).isEqualTo(before);
    }
}
