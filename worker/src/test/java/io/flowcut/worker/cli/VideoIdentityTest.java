package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Lists;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.formats.benchmark.DatasetFinder;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.training.input.AssembledDataset;
import io.flowcut.activities.training.input.LabelledVideos;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.arena.ArenaFile;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.endtoend.CameraClips;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What makes a video the same one, and what makes it a new one. */
@Tag("slow")
class VideoIdentityTest extends CommandTest {
    private static final int FRAMES = 30;

    private Path clip(String name, int start, int frames) throws Exception {
        return CameraClips.write(folder.resolve("videos/" + name), start, frames);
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

    /** The file name and the number of frames of each video, by its id. */
    private Map<String, String> videos() throws IOException {
        Map<String, String> videos = new TreeMap<>();
        for (JsonNode video : json("out/run.json").get("videos")) {
            String name = Location.of(video.get("uri").asText()).name();
            videos.put(video.get("videoId").asText(), name + " " + video.get("frames"));
        }
        return videos;
    }

    private void drawACar(String id) throws IOException {
        Files.writeString(folder.resolve("task.xml"), """
            <annotations><meta><task><name>%s</name><size>%d</size><labels><label><name>car</name></label></labels></task></meta>
            <track label="car"><box frame="0" xtl="1" ytl="1" xbr="9" ybr="9"/></track></annotations>""".formatted(id, FRAMES));
        succeed("import", path("task.xml"), "--into", path("out"), "--video", id, "--classes");
    }

    private List<String> videosWithACar() {
        LabelledDataset labels = DatasetFinder.open(folder.resolve("out"));
        return labels.videos().stream()
                .filter(video -> labels.tracks(video).stream()
                        .anyMatch(track -> "car".equals(labels.categoryNames().get(track.category()))))
                .map(LabelledDataset.LabelledVideo::name)
                .toList();
    }

    @Test
    void otherFramesUnderAKnownPathAreANewVideoAlsoWhereAListGivesTheId() throws Exception {
        clip("cam.mp4", 0, FRAMES);
        labelled("videos", "--append", "--layout", "packed");
        drawACar("cam");

        clip("cam.mp4", 1, FRAMES + 1);
        assertThat(label("videos", "--layout", "packed")).isNotZero();
        assertThat(err.toString()).contains("would remove the labels of 1 video", "--replace");
        labelled("videos", "--append");
        clip("cam.mp4", 2, FRAMES + 2);
        Files.writeString(folder.resolve("list.csv"), "path,video_id\nvideos/cam.mp4,cam\n");
        labelled("list.csv", "--append");
        labelled("list.csv", "--append");

        assertThat(out.toString()).contains("added 0 videos, replaced 0 and kept 3");
        assertThat(videos()).isEqualTo(Map.of("cam", "cam.mp4 30", "cam-2", "cam.mp4 31", "cam-3", "cam.mp4 32"));
        assertThat(videosWithACar()).containsExactly("cam");
        succeed("dataset", "assemble", path("out"), "--out", path("dataset"));
        assertThat(folder.resolve("dataset/videos.jsonl"))
                .content()
                .contains("cam-3")
                .doesNotContain("cam-2");
    }

    @Test
    void exportsAndDatasetsReadAFileThatHasGrownInAnotherContainerSinceItWasLabelled() throws Exception {
        Path file = clip("pen.mp4", 0, FRAMES);
        labelled("videos");
        succeed("dataset", "assemble", path("out"), "--out", path("earlier"));

        Files.move(clip("pen.mkv", 0, FRAMES + 5), file, StandardCopyOption.REPLACE_EXISTING);

        succeed("export", path("out"), "--format", "yolo", "--out", path("yolo"));
        succeed("dataset", "assemble", path("out"), "--out", path("dataset"));
        drawACar("pen");
        assertThat(out + "" + err).doesNotContain("not the video", "have changed");
        assertThat(folder.resolve("out/report.html")).content().doesNotContain("are shown in grey");
        try (Storage storage = new Storage(FlowCutConfig.DEFAULT.storage().options(path("store")));
                AssembledDataset dataset = AssembledDataset.open(path("earlier"), storage);
                FrameSource frames = new LabelledVideos(storage)
                        .frames(dataset.videos().values().iterator().next())) {
            assertThat(frames.read(FRAMES - 1).width()).isEqualTo(96);
        }
    }

    @Test
    void aRemuxedVideoKeepsItsIdItsLabelsAndItsArena() throws Exception {
        Path original = clip("pen.mp4", 0, FRAMES);
        labelled("videos", "--append");
        drawACar("pen");
        Location arena = Location.of(folder.resolve("out/arena.yaml"));
        String digest = json("out/run.json").at("/videos/0/digest").asText();
        Files.writeString(
                arena.path().orElseThrow(),
                "videos:\n- name: pen\n  sha256: \"" + digest + "\"\n  arena:\n    scale: 40cm/96\n");
        JsonNode tracks = json("out/annotations.json").get("annotations");

        Files.delete(original);
        clip("mice.mkv", 0, FRAMES);
        labelled("videos", "--append");

        assertThat(out.toString()).contains("added 0 videos, replaced 0 and kept 1");
        assertThat(videos()).isEqualTo(Map.of("pen", "mice.mkv 30"));
        assertThat(json("out/annotations.json").get("annotations")).isEqualTo(tracks);
        String remuxed = json("out/run.json").at("/videos/0/digest").asText();
        assertThat(remuxed).isNotEqualTo(digest);
        assertThat(ArenaFile.read(DiskFiles.FAST, arena).videos())
                .map(ArenaFile.OfVideo::sha256)
                .containsExactly(remuxed);
    }

    @Test
    void withoutAppendVideosKeepTheirIdsWhenTheySwapNamesAndOneHasGrown() throws Exception {
        clip("a.mp4", 0, FRAMES);
        clip("b.mp4", 1, FRAMES);
        labelled("videos");
        drawACar("a");

        clip("a.mp4", 1, FRAMES);
        clip("b.mp4", 0, FRAMES + 10);
        labelled("videos");

        assertThat(videos()).isEqualTo(Map.of("a", "b.mp4 40", "b", "a.mp4 30"));
        assertThat(videosWithACar()).containsExactly("a");
        assertThat(json("out/run.json").get("warnings").toString()).doesNotContain("removed", "not applied");
    }
}
