package io.flowcut.activities.video.input;

import static io.flowcut.activities.video.VideoFileTest.badInput;
import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.TextFile;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.video.VideoSource;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Lists of videos, and their settings, as spreadsheets save them. */
class VideoTableTest {
    @TempDir
    Path root;

    @BeforeEach
    void makeVideos() throws IOException {
        Files.createDirectories(root.resolve("videos/frames of b"));
        Files.createFile(root.resolve("videos/ä.mp4"));
    }

    private List<VideoSource> resolve(String name, String text, Charset charset) throws IOException {
        Path list = Files.writeString(root.resolve(name), text, charset);
        return new InputResolver(new LocalStorage(new MemoryStore()), FootageConfig.DEFAULT)
                .resolve(List.of(list.toString()), new KnownVideos(), soFar -> {});
    }

    private List<VideoSource> resolve(String text) throws IOException {
        return resolve("list.csv", text, StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            list.csv => videos/ä.mp4~videos/frames of b
            list.csv => videos~"videos/ä.mp4"~~"videos/frames of b"~
            list.csv => Nr;Datei;Notiz~1;videos\\ä.mp4;a, b~2;videos\\frames of b;"two~lines"~;;
            list.CSV => sep=;~Videos;~File Path;camera~ videos/ä.mp4 ;7~videos/frames of b;8~;15
            list.csv => ,video,path~0,first,videos/ä.mp4~1,second,videos/frames of b
            list.tsv => 1^videos/ä.mp4^north~2^videos/frames of b^
            list.txt => videos/ä.mp4 0~videos/frames of b 120 3
            list.csv => videos/ä.mp4 a dog runs~videos/frames of b 3
            list.txt => path,label~videos/ä.mp4,x~videos/frames of b,y
            list.txt => videos/ä.mp4~a note~../out.mp4~"videos/frames of b"
            list.csv => url,video,local~https://example.org/1.mp4,1.mp4,videos/ä.mp4~https://example.org/2.mp4,2.mp4,videos/frames of b
            list.csv => path,title,fps~videos/ä.mp4,"a 5 inch~b.mp4,x,fast~videos/frames of b,"a, b"
            list.jsonl => {"file_name": "videos/ä.mp4"}~{"file_na~{"video": {"path": "videos/frames of b"}}
            list.txt => path^note~videos/ä.mp4^x~videos/frames of b^y
            list.txt => "videos\\ä.mp4"~"videos\\frames of b"
            list.txt => .\\videos\\ä.mp4~videos\\frames of b
            """)
    void theColumnOfVideosIsFoundInAnyDialect(String name, String lines) throws IOException {
        String text = lines.replace('^', '\t').replace("~", "\r\n");
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
            assertThat(resolve(name, "\ufeff" + text, charset))
                    .map(video -> Location.of(video.uri()).in(Location.of(root)))
                    .containsExactly("videos/ä.mp4", "videos/frames of b");
        }
    }

    @Test
    void columnsGiveIdsAndSettingsAndEmptyCellsLeaveThoseOfTheRun() throws IOException {
        List<VideoSource> videos = resolve("list.csv", """
                Video ID;File;Start;End frame;FPS;Region;cropBars
                early;videos/ä.mp4;1,5;90;29,97;0,0.5,1,0.5;FALSE
                ;videos/frames of b;;;;;
                """, Charset.forName("windows-1252"));

        assertThat(videos).map(VideoSource::videoId).containsExactly("early", "frames_of_b");
        assertThat(videos)
                .map(VideoSource::settings)
                .containsExactly(
                        new FootageConfig(
                                "1.5", "90f", 29.97, "0%,50%,100%,50%", "", false, true, true, true, true, 0, 0, false),
                        FootageConfig.DEFAULT);
    }

    @Test
    void idsOfOtherProgramsAreMadeSafeAndUniqueAndARepeatedRowCountsOnce() throws IOException {
        assertThat(resolve("video_id,path,text\n-Zy4,a.mp4\n../b c,b.mp4\nx,c.mp4,one\nx,c.mp4,two\nx,d.mp4\n"))
                .map(VideoSource::videoId)
                .containsExactly("Zy4", "b_c", "x", "x-2");
    }

    @Test
    void aTextListMayBeInTheCharsetOfWindows() throws IOException {
        assertThat(resolve("list.txt", "videos\\ä.mp4\r\n", TextFile.WESTERN))
                .map(video -> Location.of(video.uri()).name())
                .containsExactly("ä.mp4");
    }

    @Test
    void twoRangesOfOneFileAreTwoVideos() throws IOException {
        List<VideoSource> videos = resolve("path,start,end\nvideos/ä.mp4,0,1\nvideos/ä.mp4,1,2\n");

        assertThat(videos)
                .map(video -> video.videoId() + " " + video.settings().start())
                .containsExactly("a_0-1 0", "a_1-2 1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            0,0.5,1,1;       0%,50%,100%,100%
            0.0,0.0,1.0,1.0; 0%,0%,100%,100%
            0,0.125,50%,1;   0%,12.5%,50%,100%
            0.5,0.5,20,20;   0.5,0.5,20,20
            0,0,1,1;         0,0,1,1
            """)
    void fractionsOfTheFrameBecomePercentAndPixelsStay(String written, String meant) throws IOException {
        VideoSource video = resolve("path;ignore;fps\nvideos/ä.mp4;" + written + ";30000/1001")
                .get(0);

        assertThat(video.settings().ignore()).isEqualTo(meant);
        assertThat(video.settings().fps()).isEqualTo(30000.0 / 1001);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            name,size~a,1                      => no column names videos
            path~                              => has no lines with videos
            path;fps~~a.mp4;1,500              => row 3: footage.fps is not a number
            path;fps~a.mp4;30/0                => row 2: footage.fps: Infinity is not allowed
            path;region~a.mp4;0,0.5,640,0.5    => percent beside pixels
            path~../a.mp4                      => leads out of the manifest's folder
            """)
    void whatIsWrongIsNamedWithItsRow(String lines, String cause) {
        badInput(() -> resolve(lines.replace('~', '\n')), "list.csv", cause);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            path,preview~gone/a.mp4,videos/ä.mp4 => gone/a.mp4
            video,preview~gone/a.mp4,videos/ä.mp4 => gone/a.mp4
            gone/a.mp4,videos/ä.mp4 => gone/a.mp4
            folder,filename~videos,ä.mp4~videos,b.mp4 => videos/ä.mp4~videos/b.mp4
            path,filename~videos,ä.mp4 => videos/ä.mp4
            folder,filename~gone,a.mp4 => gone/a.mp4
            videos/ä.mp4~videos/frames of b 2 => videos/ä.mp4
            `# a comment~#1,videos/ä.mp4` => videos/ä.mp4
            """)
    void aRowGivesTheFileThatItNamesAndNoOther(String lines, String paths) throws IOException {
        assertThat(resolve(lines.replace('~', '\n')))
                .map(video -> Location.of(video.uri()).in(Location.of(root)))
                .containsExactly(paths.split("~"));
    }
}
