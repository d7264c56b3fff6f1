package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ImportCommandTest extends CommandTest {
    private static final Pattern TRACK = Pattern.compile("<track .*?</track>", Pattern.DOTALL);
    private static final String VIDEO = "seed5-00001";

    /** A box that a person drew from frame 1 on, gone in frame 3; CVAT drew frame 2. */
    private static final String DRAWN = """
            <track id="7" label="car" source="manual">
              <box frame="1" keyframe="1" outside="0" occluded="0" xtl="10.00" ytl="8.00" xbr="30.00" ybr="18.00"/>
              <box frame="2" keyframe="0" outside="0" occluded="0" xtl="10.00" ytl="8.00" xbr="30.00" ybr="18.00"/>
              <box frame="3" keyframe="1" outside="1" occluded="0" xtl="10.00" ytl="8.00" xbr="30.00" ybr="18.00"/>
            </track>
            """;

    /** Two videos with two objects each. */
    private void generate() {
        String[] command = {
            "generate", "--clips", "2", "--seed", "5", "--frames", "6", "--objects", "2", "--size", "96x64", "--out"
        };
        assertThat(run(Stream.concat(Stream.of(command), Stream.of(path("labels")))
                        .toArray(String[]::new)))
                .as(err.toString())
                .isZero();
    }

    private void export(String labels, String to, String... more) {
        String[] command = {"export", path(labels), "--format", "cvat", "--video", VIDEO, "--out", path(to)};
        assertThat(run(Stream.concat(Stream.of(command), Stream.of(more)).toArray(String[]::new)))
                .as(err.toString())
                .isZero();
    }

    private int importInto(String labels, String file, String... more) {
        String[] command = {"import", path(file), "--into", path(labels)};
        return run(Stream.concat(Stream.of(command), Stream.of(more)).toArray(String[]::new));
    }

    /** Writes an edited copy of an export, as plain XML. */
    private void edit(String from, String to, UnaryOperator<String> change) throws IOException {
        try (var zip = FileSystems.newFileSystem(folder.resolve(from))) {
            Files.writeString(folder.resolve(to), change.apply(Files.readString(zip.getPath("annotations.xml"))));
        }
    }

    /** CVAT counts tracks again; the first is moved in frame 2, the second deleted, and one drawn. */
    private static String corrected(String xml) {
        List<String> tracks =
                TRACK.matcher(xml).results().map(found -> found.group()).toList();
        String moved = Pattern.compile("(frame=\"2\"[^>]*points=\")([^\"]+)")
                .matcher(tracks.get(0))
                .replaceAll(shape -> shape.group(1) + shape.group(2).replaceAll("(?<=;|^)(\\d+)\\.", "1$1."));
        return xml.replace(tracks.get(0), moved.replace("track id=\"0\"", "track id=\"3\""))
                .replace(tracks.get(1), DRAWN);
    }

    private Map<String, byte[]> files() throws IOException {
        Map<String, byte[]> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(folder.resolve("labels"))) {
            for (Path file : all.filter(Files::isRegularFile)
                    .filter(path -> !path.toString().contains(".flowcut"))
                    .toList()) {
                files.put(file.toString(), Files.readAllBytes(file));
            }
        }
        return files;
    }

    /** The tracks of the second video. */
    private Map<Integer, JsonNode> tracks(String labels) throws IOException {
        JsonNode file = new ObjectMapper()
                .readTree(folder.resolve(labels).resolve("annotations.json").toFile());
        long video = 0;
        for (JsonNode one : file.get("videos")) {
            video = one.get("file_names").get(0).asText().startsWith(VIDEO)
                    ? one.get("id").asLong()
                    : video;
        }
        Map<Integer, JsonNode> tracks = new TreeMap<>();
        for (JsonNode track : file.get("annotations")) {
            if (track.get("video_id").asLong() == video) {
                tracks.put(track.get("track_id").asInt(), track);
            }
        }
        return tracks;
    }

    @Test
    void whatComesBackAsItWentOutChangesNothing() throws IOException {
        generate();
        Map<String, byte[]> before = files();
        for (String every : new String[] {"1", "4"}) {
            export("labels", "same.zip", "--every", every);
            assertThat(importInto("labels", "same.zip")).as(err.toString()).isZero();
            assertThat(out.toString()).endsWith(VIDEO + ": nothing was changed\n");
        }
        assertThat(files()).containsExactlyEntriesOf(before);
    }

    @Test
    void correctedTracksAreTakenAndWhatNobodyTouchedStaysExact() throws IOException {
        generate();
        Map<Integer, JsonNode> before = tracks("labels");
        export("labels", "tracks.zip");
        edit("tracks.zip", "corrected.xml", ImportCommandTest::corrected);
        assertThat(importInto("labels", "corrected.xml", "--classes"))
                .as(err.toString())
                .isZero();
        assertThat(out.toString()).contains(VIDEO + ": 1 tracks corrected, 1 added, 1 deleted");
        Map<Integer, JsonNode> after = tracks("labels");
        assertThat(after.keySet()).containsExactly(1, 3);
        JsonNode moved = after.get(1);
        assertThat(moved.get("checked").asBoolean()).isTrue();
        for (int frame = 0; frame < 6; frame++) {
            boolean same = moved.get("segmentations")
                    .get(frame)
                    .equals(before.get(1).get("segmentations").get(frame));
            assertThat(same).as("frame %d", frame).isEqualTo(frame != 2);
        }
        assertThat(after.get(3).get("areas").toString()).isEqualTo("[null,200,200,null,null,null]");
        assertThat(Files.readString(folder.resolve("labels/annotations.json"))).contains("\"name\":\"car\"");
        assertThat(Files.readString(folder.resolve("labels/report.html"))).contains("\"checked\":\"car\"");
        // Again, and with classes: it is as it was left.
        export("labels", "again.zip", "--classes");
        Map<String, byte[]> left = files();
        assertThat(importInto("labels", "again.zip", "--classes")).isZero();
        assertThat(files()).containsExactlyEntriesOf(left);
        assertThat(run("dataset", "assemble", path("labels"), "--out", path("set")))
                .as(err.toString())
                .isZero();
    }

    @Test
    void aFileIsMergedAgainstItsOwnExportAlsoInAMovedOutput() throws IOException {
        generate();
        export("labels", "first.zip");
        edit("first.zip", "drawn.xml", xml -> xml.replace("</annotations>", DRAWN + "</annotations>"));
        assertThat(importInto("labels", "drawn.xml", "--classes"))
                .as(err.toString())
                .isZero();
        export("labels", "second.zip");
        Files.move(folder.resolve("labels"), folder.resolve("moved"));
        // Both files have the same tracks, but only the second one has deleted the car.
        edit("second.zip", "deleted.xml", xml -> xml.replaceAll("(?s)<track [^>]*\"car\".*?</track>", ""));

        assertThat(importInto("moved", "first.zip")).as(err.toString()).isZero();
        assertThat(tracks("moved").keySet()).containsExactly(1, 2, 3);
        assertThat(importInto("moved", "deleted.xml")).as(err.toString()).isZero();
        assertThat(tracks("moved").keySet()).containsExactly(1, 2);
    }

    /** A project of both videos and of one that was never labelled, then one job of it, which has no name. */
    @Test
    void eachTaskOfAProjectGoesToItsOwnVideo() throws IOException {
        generate();
        String other = "seed5-00000";
        export("labels", "second.zip");
        assertThat(run("export", path("labels"), "--format", "cvat", "--video", other, "--out", path("first.zip")))
                .isZero();
        List<String> tasks = new ArrayList<>();
        List<String> tracks = new ArrayList<>();
        for (String file : List.of("first.zip", "second.zip")) {
            edit(file, "task.xml", UnaryOperator.identity());
            String xml = Files.readString(folder.resolve("task.xml"));
            int id = tasks.size() + 1;
            tasks.add(xml.replaceAll("(?s).*<task>(.*)</task>.*", "<task><id>" + id + "</id>$1</task>"));
            TRACK.matcher(xml)
                    .results()
                    .forEach(track -> tracks.add(track.group().replace("<track", "<track task_id=\"" + id + "\"")));
        }
        String drawn = DRAWN.replace("<track", "<track task_id=\"%d\"");
        Files.writeString(
                folder.resolve("project.xml"),
                "<annotations><meta><project><name>both</name><tasks>" + String.join("", tasks)
                        + "<task><id>3</id><name>third</name><size>6</size></task></tasks></project></meta>"
                        + String.join("", tracks) + drawn.formatted(2) + drawn.formatted(3) + "</annotations>");
        assertThat(importInto("labels", "project.xml")).as(err.toString()).isZero();
        assertThat(out.toString())
                .contains(other + ": nothing was changed")
                .contains(VIDEO + ": 0 tracks corrected, 1 added, 0 deleted");
        assertThat(err.toString()).contains("the task \"third\" is left out");
        assertThat(tracks("labels").keySet()).containsExactly(1, 2, 3);

        edit(
                "second.zip",
                "job.xml",
                xml -> xml.replaceAll("<(/?)task>", "<$1job>").replaceAll("<name>seed.*?</name>", ""));
        assertThat(importInto("labels", "job.xml")).as(err.toString()).isZero();
        assertThat(out.toString()).endsWith(VIDEO + ": nothing was changed\n");
        assertThat(tracks("labels").keySet()).containsExactly(1, 2, 3);
        edit(
                "second.zip",
                "nameless.xml",
                xml -> TRACK.matcher(xml.replaceAll("<name>seed.*?</name>", "")).replaceAll(""));
        assertThat(importInto("labels", "nameless.xml")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("specify the video with --video: " + other + ", " + VIDEO);
    }

    @Test
    void whatDoesNotBelongToTheLabelsIsRefusedInOneLineAndChangesNothing() throws IOException {
        generate();
        export("labels", "tracks.zip");
        Map<String, byte[]> before = files();
        Map<UnaryOperator<String>, String> broken = Map.of(
                xml -> xml.replace("frame=\"5\"", "frame=\"6\""), "has a shape in frame 6, but " + VIDEO + " has 6",
                xml -> xml.replace("<size>6<", "<size>7<"), "has 7 frames, but " + VIDEO + " has 6",
                xml -> xml.replaceFirst("points=\"[^;]+;[^;]+;", "points=\"1,x;"), "\"x\" is not a coordinate",
                xml -> xml.replaceFirst("points=\"[^\"]+", "points=\"1,2;3,4"), "a polygon needs three points",
                xml -> xml.replaceAll("points=\"", "points=\"1.00,1.00;"), "has none of the polygons",
                xml -> xml.substring(0, 900), "not XML that CVAT writes",
                xml -> "<html></html>", "no tracks; export the task from CVAT");
        List<String> lines = new ArrayList<>();
        for (Map.Entry<UnaryOperator<String>, String> one : broken.entrySet()) {
            edit("tracks.zip", "broken.xml", one.getKey());
            err.getBuffer().setLength(0);
            assertThat(importInto("labels", "broken.xml")).as(one.getValue()).isEqualTo(ExitCode.FAILED);
            assertThat(err.toString().strip())
                    .hasLineCount(1)
                    .contains("broken.xml")
                    .contains(one.getValue());
            lines.add(err.toString());
        }
        assertThat(lines).hasSize(7);
        assertThat(importInto("nothing", "tracks.zip")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("expected the output folder of flowcut label");
        assertThat(files()).containsExactlyEntriesOf(before);
    }

    private String label(String to, String... more) throws IOException {
        String[] command = {
            "label",
            path("clip/frames"),
            "--out",
            path(to),
            "--name",
            "clip",
            "--set",
            "matching.minTrackScore=0.5",
            "--set",
        };
        List<String> all = new ArrayList<>(List.of(command));
        all.add("storage.uri=" + path("store"));
        all.addAll(List.of(more));
        assertThat(run(all.toArray(String[]::new))).as(err.toString()).isZero();
        return Files.readString(folder.resolve(to).resolve("annotations.json"));
    }

    /** Another setting finds other masks of the same object. */
    @Test
    @Tag("slow")
    void labellingAgainKeepsWhatPeopleCheckedAndWhatTheyDeletedStaysAway() throws IOException {
        String[] clip = {
            "generate", "--clips", "1", "--seed", "4", "--frames", "8", "--objects", "2", "--size", "192x128", "--out"
        };
        assertThat(run(Stream.concat(Stream.of(clip), Stream.of(path("clip"))).toArray(String[]::new)))
                .isZero();
        String found = label("found");
        assertThat(run("export", path("found"), "--format", "cvat", "--out", path("found.zip")))
                .isZero();
        edit(
                "found.zip",
                "drawn.xml",
                xml -> TRACK.matcher(xml).replaceAll("").replace("</annotations>", DRAWN + "</annotations>"));
        assertThat(importInto("found", "drawn.xml", "--set", "storage.uri=" + path("store")))
                .as(err.toString())
                .isZero();
        String corrected = Files.readString(folder.resolve("found/annotations.json"));
        assertThat(corrected).contains("\"checked\":true").containsOnlyOnce("\"track_id\"");
        assertThat(label("found")).isEqualTo(corrected);
        assertThat(label("fresh", "--set", "crf.iterations=2"))
                .isNotEqualTo(found)
                .contains("\"track_id\"");
        assertThat(label("found", "--set", "crf.iterations=2")).isEqualTo(corrected);
    }
}
