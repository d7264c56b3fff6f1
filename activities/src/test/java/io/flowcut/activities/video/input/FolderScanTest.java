package io.flowcut.activities.video.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OwnOutputs;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.activities.video.TestVideo;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.video.VideoSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a folder holds is told by content; what this program wrote into it is no input. */
class FolderScanTest {
    @TempDir
    Path folder;

    @Test
    void videosAreFoundByTheirContent() throws Exception {
        TestVideo.h264("mpegts", 96, 64).write(folder.resolve("00001.MTS"), 3);
        TestVideo.h264("mp4", 96, 64).write(folder.resolve("clip.mp4"), 3);
        TestVideo.gif(96, 64).write(folder.resolve("clip.gif"), 3);
        TestVideo.h264("h264", 96, 64).write(folder.resolve("no ending"), 3);
        Files.writeString(folder.resolve("notes.txt"), "no video");
        assertThat(ids())
                .hasSize(4)
                .doesNotHaveDuplicates()
                .satisfies(ids -> assertThat(List.of(ids.get(1), ids.get(3))).containsExactly("00001", "no_ending"));
    }

    @Test
    void aCameraSmallCopiesAreNoVideosOfTheirOwn() throws Exception {
        Path video = TestVideo.h264("mp4", 96, 64).write(folder.resolve("GX010001.MP4"), 3);
        Files.copy(video, folder.resolve("GL010001.LRV"));
        Files.move(
                TestImages.write(TestImages.moving(96, 64, 0, 1, 1), folder.resolve("t.jpg")),
                folder.resolve("GX010001.THM"));
        assertThat(ids()).containsExactly("GX010001");
    }

    @Test
    void imagesOfUnusualKindsAreFramesWhereNothingElseIs() throws Exception {
        frame("bmp/0.bmp");
        frame("bmp/1.bmp");
        frame("bmp/masks/0.png");
        frame("both/0.jpg");
        frame("both/0.bmp");
        frame("poster/poster.bmp");
        TestVideo.h264("mp4", 96, 64).write(folder.resolve("poster/film.mp4"), 3);
        assertThat(ids()).containsExactly("both", "film", "bmp");
    }

    @Test
    void outputsOfRunsInAnInputFolderAreNoInputs() throws Exception {
        TestVideo.h264("mp4", 96, 64).write(folder.resolve("clip.mp4"), 3);
        frame("any name/labels.png");
        frame("any name/masks/clip/00000.png");
        Files.writeString(folder.resolve("any name/run.json"), "{}");
        frame("labels.png");
        frame("masks/clip/00000.png");
        Files.createDirectories(folder.resolve(".flowcut"));
        assertThat(ids()).containsExactly("clip");
    }

    @Test
    void exportsInAnInputFolderAreNoInputs() throws Exception {
        Path clip = TestVideo.h264("mp4", 96, 64).write(folder.resolve("clip.mp4"), 3);
        Files.copy(clip, folder.resolve("labelled.mp4"));
        frame("x/0.png");
        frame("davis/clip/00000.png");
        frame("yolo/images/train/clip_0.png");
        OwnOutputs.exported(DiskFiles.FAST, Location.of(folder), List.of("labelled.mp4", "davis/clip/00000.png"));
        OwnOutputs.exported(DiskFiles.FAST, Location.of(folder.resolve("yolo")), List.of("images/train/clip_0.png"));
        assertThat(ids()).containsExactly("clip", "x");
    }

    @Test
    void listsTablesAndManyFoldersAreSearchedTogether() throws Exception {
        for (int number = 0; number < 40; number++) {
            frame("in/day/" + number + "/0.png");
        }
        frame("in/bmp/0.bmp");
        frame("in/poster.bmp");
        TestVideo.h264("mpegts", 96, 64).write(folder.resolve("in/00001.MTS"), 3);
        TestVideo.h264("mp4", 96, 64).write(folder.resolve("in/clip.mp4"), 3);
        Files.writeString(folder.resolve("list.jsonl"), """
        {"video_id": "a", "uri": "in/day/0", "frames": ["0.png"]}

        {"video_id": "b", "uri": "in/clip.mp4", "footage": {"start": "1", "region": "0,0,50,50"}}
        """);
        Files.writeString(folder.resolve("table.csv"), "video_id,uri\nc,in/day/1\nd,in/day/2\n");
        List<String> inputs = Stream.of("list.jsonl", "table.csv", "in")
                .map(name -> folder.resolve(name).toString())
                .toList();
        Storage storage = new LocalStorage(new MemoryStore());

        assertThat(new InputResolver(storage, FootageConfig.DEFAULT).resolve(inputs, new KnownVideos(), done -> {}))
                .hasSize(47);
    }

    @Test
    void aJobOfMoreVideosThanFitIntoTheHeapIsRefusedBeforeTheRestIsRead() throws IOException {
        CountLimit limit = new CountLimit(1000);
        InputResolver resolver = new InputResolver(new LocalStorage(new MemoryStore()), FootageConfig.DEFAULT, limit);
        Function<Path, List<VideoSource>> search =
                input -> resolver.resolve(List.of(input.toString()), new KnownVideos(), done -> {});
        Path clips = Files.createDirectory(folder.resolve("clips"));
        Files.createFile(clips.resolve("a.mp4"));
        Files.createFile(clips.resolve("b.mp4"));
        assertThat(search.apply(clips)).hasSize(2);

        Files.createFile(clips.resolve("c.mp4"));
        Path list = Files.writeString(folder.resolve("list.txt"), "a.mp4\nb.mp4\nc.mp4\n{malformed\n");

        for (Path input : List.of(clips, list)) {
            assertThatThrownBy(() -> search.apply(input))
                    .hasMessageStartingWith(input + ": too many videos for one job: 2 fit");
        }
    }

    @Test
    void manyFramesOfAnUnusualKindAreIdentifiedInTheirOrder() throws IOException {
        for (int number = 0; number < 40; number++) {
            frame(number + ".bmp");
        }
        Storage storage = new LocalStorage(new MemoryStore());
        Location place = Location.of(folder);

        List<String> frames = FolderListing.of(storage.files(), place).frames(storage.files(), place, done -> {});

        assertThat(frames).hasSize(40).startsWith("0.bmp").endsWith("39.bmp");
    }

    private Path frame(String name) throws IOException {
        return TestImages.write(TestImages.moving(96, 64, 0, 1, 1), folder.resolve(name));
    }

    private List<String> ids() {
        return new InputResolver(new LocalStorage(new MemoryStore()), FootageConfig.DEFAULT)
                .resolve(List.of(folder.toString()), new KnownVideos(), soFar -> {}).stream()
                        .map(VideoSource::videoId)
                        .toList();
    }
}
