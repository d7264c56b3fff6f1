package io.flowcut.activities.video.input;

import static io.flowcut.activities.video.VideoFileTest.badInput;
import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.video.VideoSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A list never labels more than its rows name. In the lists below, ~ ends a line and ^ is a tab. */
class ListTimesTest {
    @TempDir
    Path root;

    private final InputResolver resolver =
            new InputResolver(new LocalStorage(new MemoryStore()), FootageConfig.DEFAULT);

    @BeforeEach
    void makeFoldersOfFrames() throws IOException {
        Files.createDirectory(root.resolve("walk"));
        Files.createDirectory(root.resolve("run"));
    }

    private List<VideoSource> resolve(String ending, String lines) {
        try {
            Path list = Files.writeString(
                    root.resolve("clips." + ending), lines.replace('~', '\n').replace('^', '\t'));
            return resolver.resolve(List.of(list.toString()), new KnownVideos(), soFar -> {});
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String range(VideoSource video) {
        return video.settings().start() + "-" + video.settings().end();
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            csv   => path,start,stop~a.mp4,1,2~a.mp4,4,5                             => 1-2 4-5
            csv   => label,path,time_start,time_end~walk,a.mp4,1,2                   => 1-2
            tsv   => File^Begin Time (s)^End Time (s)~a.mp4^1.5^2                    => 1.5-2
            csv   => path,start_ms,end_ms~a.mp4,1500,2000.0                          => 1.5-2
            csv   => path,frame_start,frame_end~a.mp4,25.0,50                        => 25f-50f
            csv   => path,start,duration~a.mp4,1:00.1,0.2~b.mp4,3,                   => 1:00.1-60.3 3-
            csv   => path,start_frame,length_frames~a.mp4,25,10                      => 25f-35f
            csv   => path,start,end,duration,event_start~a.mp4,1,2,600,1.5           => 1-2
            csv   => path,start,end,duration~a.mp4,5,-1,600~b.mp4,5,-1.0,            => 5- 5-
            csv   => path,end~a.mp4,5                                                => -5
            csv   => path,start,end~a.mp4,1,2~b.mp4,NaN,NaN~c.mp4,3,4                => 1-2 - 3-4
            csv   => path;start;end~a.mp4;1,036;2,000                                => 1.036-2.000
            tsv   => path^start^end~a.mp4^1,036^2,036~a.mp4^0,040^0,520              => 1.036-2.036 0.040-0.520
            csv   => path,start,end~a.mp4,00:00:01;05,00:00:02;00                    => 00:00:01;05-00:00:02;00
            csv   => File,Start Frame,Start Timecode,Start Time (seconds),End Frame,End Time (seconds),Length (frames)~a.mp4,26,00:00:01.000,1.000,50,2.000,25 => 1.000-2.000
            csv   => path,start_time,start_frame,end_frame~a.mp4,2024-05-01 10:00,25,50 => 25f-50f
            txt   => path start end~a.mp4  1 2~# a comment~"b c.mp4" 4 5             => 1-2 4-5
            txt   => video,start~a.mp4,5                                             => 5-
            jsonl => {"video_id": "a", "uri": "a.mp4", "begin": 1, "stop": 2}        => 1-2
            jsonl => {"path": "walk", "start": 1, "frames": ["1.jpg", "2.jpg"]}      => 1-
            """)
    void aClipHasTheTimesOfItsRow(String ending, String lines, String ranges) {
        assertThat(resolve(ending, lines)).map(ListTimesTest::range).containsExactly(ranges.split(" "));
        assertThat(resolver.unused().faulty()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            csv   => path,from,to~a.mp4,1,2                                    => row 2: "1" under "from"
            csv   => path,In,Out~a.mp4,0:01,0:02                               => under "In"
            csv   => path,t0,t1~a.mp4,1,2                                      => under "t0"
            csv   => path,onset,offset~a.mp4,1,2                               => under "onset"
            csv   => path,offset,duration~a.mp4,1,2                            => under "offset"
            csv   => path,clip_start_us,clip_end_us~a.mp4,1000000,2000000      => under "clip_start_us"
            csv   => path,start_relative,end_relative~a.mp4,1,2                => under "start_relative"
            csv   => path,s,e~a.mp4,1.5,2.5                                    => under "s"
            csv   => path,first_frame,last_frame~a.mp4,1,2                     => under "first_frame"
            csv   => path,start,to~a.mp4,1,2                                   => under "to"
            csv   => path,start_frame,num_frames~a.mp4,1,2                     => under "num_frames"
            csv   => path,start_frame,frames~a.mp4,1,2                         => under "frames"
            csv   => path,start_frame,duration~a.mp4,25,2                      => give an end instead
            csv   => path,timestamp~a.mp4,12.5                                 => under "timestamp"
            csv   => path,range~a.mp4,1-2                                      => under "range"
            csv   => path,Zeit~a.mp4,0:01 - 0:02                               => under "Zeit"
            csv   => path,alku,loppu~a.mp4,0:01,0:02                           => under "alku"
            csv   => Tiedosto;alku;loppu~a.mp4;1;2~a.mp4;4;5                   => under "alku"
            csv   => a.mp4,1,2                                                 => row 1: "1", which has no heading
            tsv   => 1.5^2.5^a.mp4                                             => "1.5", which has no heading
            txt   => a.mp4 00:00:01 00:00:02                                   => line 1: "00:00:01", which has no heading
            txt   => a.mp4 1 2 walk                                            => "1", which has no heading
            txt   => a.mp4 1 - 2                                               => "1", which has no heading
            txt   => a.mp4 1-2                                                 => "1-2", which has no heading
            txt   => a.mp4 start=1 end=2                                       => "1", which has no heading
            txt   => walk 1 20~walk 40 50                                      => "1", which has no heading
            txt   => path from~a.mp4 5                                         => under "from"
            jsonl => {"path": "a.mp4", "segment": [1, 2]}                      => under "segment"
            jsonl => {"path": "a.mp4", "events": [{"start": 1, "end": 2}]}     => under "events"
            jsonl => {"video_id": "a", "uri": "a.mp4", "clip": {"start": 1}}   => under "clipstart"
            csv   => path,start,end~a.mp4,1,5,2,5                              => "2", which has no heading
            csv   => path,start,end~a.mp4,,5                                   => row 2: it has an end, but its start is empty
            jsonl => {"path": "a.mp4", "start": NaN, "end": 5}                 => its start is empty
            jsonl => {"path": "a.mp4", "start": null, "end": 5}                => its start is empty
            csv   => path,start,end~a.mp4,-1,-1                                => -1 is not allowed
            csv   => path,start,end~a.mp4,"1,036","1,040"                      => 1,036 is not allowed
            csv   => path;start_frame;end_frame~a.mp4;1.000;2.000              => "1.000" under "start_frame"
            csv   => path;start_ms;end_ms~a.mp4;1.500;2.500                    => "1.500" under "start_ms"
            """)
    void timesThatCannotBePlacedAreRefusedByTheirHeadingOrRow(String ending, String lines, String cause) {
        badInput(() -> resolve(ending, lines), "clips." + ending, cause);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            csv   => path,duration,frames,width,height~a.mp4,12.5,300,720,1280~b.mp4,0:13,325,720,1280
            csv   => path,date,time,utc_offset,start_lat,end_lat~a.mp4,2024-05-01,10:00:05,2,48.1,48.2~b.mp4,2024-05-02,11:00:00,2,48.2,48.3
            csv   => path,timestamp,gender,weekend,from~a.mp4,1714557600,1,0,camera 3~b.mp4,2024-05-01 10:00,2,1,camera 4
            csv   => ,path,label~0,a.mp4,3~1,b.mp4,7
            csv   => 0,a.mp4,3~1,b.mp4,7
            csv   => Datei;Breite;Höhe~a.mp4;720;1280~b.mp4;720;1280
            csv   => path,start,end~a.mp4,,~b.mp4,NaN,NaN
            txt   => a.mp4 3~b.mp4 7
            txt   => walk 120 3~run 150 399
            jsonl => {"path": "a.mp4", "bbox": [1, 2, 3, 4], "size": [720, 1280]}~{"path": "b.mp4", "duration": 3}
            """)
    void cellsThatDescribeAWholeVideoAreNoTimesOfAClip(String ending, String lines) {
        assertThat(resolve(ending, lines)).map(ListTimesTest::range).containsExactly("-", "-");
        assertThat(resolver.unused().faulty()).isEmpty();
    }

    @Test
    void aRowWithoutTimesAmongTheClipsOfARecordingIsSkipped() {
        List<VideoSource> videos = resolve("csv", "path,start,end~a.mp4,NaN,NaN~b.mp4,,~a.mp4,1,2");

        assertThat(videos).map(video -> video.videoId() + " " + range(video)).containsExactly("b -", "a 1-2");
        assertThat(resolver.unused().faulty())
                .singleElement()
                .satisfies(row ->
                        assertThat(row.choice().orElseThrow().fault()).contains("row 2: its start and end are empty"));
    }

    @Test
    void clipsAreNamedAfterTheirTimecodes() {
        assertThat(resolve("csv", "path,start,end~a.mp4,00:00:01:05,00:00:01:20~a.mp4,00:00:04:00,"))
                .map(VideoSource::videoId)
                .containsExactly("a_00.00.01.05-00.00.01.20", "a_00.00.04.00-end");
    }
}
