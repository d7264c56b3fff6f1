package io.flowcut.activities.video;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.testing.TestData;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.activities.video.input.NaturalOrder;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which images of a folder are frames. The patterns of names take a time, a channel and a slice. */
class FolderLayoutsTest {
    @TempDir
    Path folder;

    private final Storage storage = new LocalStorage(new MemoryStore());
    private final VideoProber prober = new VideoProber(storage);

    private List<String> write(String pattern, int channel, int slice) throws IOException {
        List<String> names = IntStream.rangeClosed(9, 11)
                .mapToObj(time -> String.format(
                        Locale.ROOT, pattern, time, channel, slice, channel == 1 ? "DAPI" : "GFP", 2 * time + channel))
                .toList();
        for (String name : names) {
            if (name.toLowerCase(Locale.ROOT).contains(".tif") && Files.notExists(folder.resolve(name))) {
                Files.copy(TestData.golden("tiff/cells/01/t000.tif"), folder.resolve(name));
            } else if (Files.notExists(folder.resolve(name))) {
                TestImages.write(TestImages.moving(24, 20, 0, 1, 1), folder.resolve(name));
            }
        }
        return names;
    }

    private VideoSource source() {
        return new VideoSource("v", Location.of(folder).uri(), Optional.empty());
    }

    private VideoInfo probe(int channel, int slice) {
        return prober.probe(source().with(FootageConfig.DEFAULT.inPlane(channel, slice)));
    }

    private List<String> frames(VideoInfo video) {
        return VideoIndex.fileNames(video, storage.artifacts());
    }

    private List<String> all() {
        return Stream.of(folder.toFile().list()).sorted(new NaturalOrder()).toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "img_channel%2$03d_position000_time%1$09d_z%3$03d.tif",
                "img_%1$09d_%4$s_%3$03d.tif",
                "Series004_t%1$02d_z%3$d_ch%2$02d.tif",
                "Snap-12_s1t%1$02dz%3$dc%2$d_ORG.tif",
                "cellst%1$02dxy1z%3$dc%2$d.tif",
                "s_C%2$03dZ%3$03dT%1$03d.tif",
                "r02c03f01p%3$02d-ch%2$dsk%1$dfk1fl1.tiff",
                "plate_C02_T%1$04dF001L01A%2$02dZ%3$02dC%2$02d.tif",
                "A1--W00001--P00001--Z%3$05d--T%1$05d--%4$s.tif",
                "stack_t%1$03d_z%3$03d_c%2$03d.png"
            })
    void optionsChooseAmongTheChannelsAndSlicesThatNamesGive(String pattern) throws IOException {
        write(pattern, 1, 1);
        write(pattern, 1, 2);
        write(pattern, 2, 2);
        List<String> wanted = write(pattern, 2, 1);
        assertThatThrownBy(() -> probe(0, 0)).hasMessageContainingAll("has 2 channels (", "--channel 1 to 2");
        assertThatThrownBy(() -> probe(1, 0)).hasMessageContainingAll("has 2 slices (", "--slice 1 to 2");
        VideoInfo video = probe(2, 1);
        assertThat(frames(video)).isEqualTo(wanted);
        assertThat(frames(prober.probe(prober.asLabelled(source(), video.digest()))))
                .isEqualTo(wanted);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "run_w%2$d%4$s 488_s3_t%1$d.TIF",
                "TSeries_Cycle00001_Ch%2$d_%1$06d.ome.tif",
                "C%2$d-cells%1$04d.tif",
                "%4$s_%1$03d.tif",
                "%5$05d_ch%2$d.png"
            })
    void aChannelIsChosenWhereThereAreNoSlices(String pattern) throws IOException {
        write(pattern, 1, 1);
        List<String> wanted = write(pattern, 2, 1);
        assertThat(frames(probe(2, 0))).isEqualTo(wanted);
    }

    @Test
    void slicesAreFramesWhereThereAreNoTimes() throws IOException {
        write("a_z%1$d_ch%2$d.tif", 1, 1);
        List<String> wanted = write("a_z%1$d_ch%2$d.tif", 2, 1);
        assertThat(frames(probe(2, 0))).isEqualTo(wanted);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "run_w1GFP_s%2$d_t%1$d.TIF",
                "img_channel000_position%2$03d_time%1$09d_z000.tif",
                "r02c%2$02df01p01-ch1sk%1$dfk1fl1.tiff",
                "plate_B%2$02d_T%1$04dF001L01A01Z01C01.tif",
                "t%1$02dxy%2$d.tif"
            })
    void stagePositionsAreNotJoinedIntoOneVideo(String pattern) throws IOException {
        write(pattern, 1, 1);
        write(pattern, 2, 1);
        assertThatThrownBy(() -> probe(0, 0)).hasMessageContainingAll("has 2 positions (", "a folder of its own");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "z%1$03d.tif",
                "c%1$d.tif",
                "ch%1$d.png",
                "pos_%1$d.tif",
                "12h%2$02dm%1$02ds.tif",
                "h12m%2$02ds%1$02d.tif",
                "t%2$d_f%1$03d.tif",
                "s%2$d_%1$03d.jpg",
                "c%2$d_%1$03d.jpg",
                "clip%2$d_%1$03d.png",
                "img_channel000_position000_time%1$09d_z000.tif",
                "t%1$03d_z%1$d.tif",
                "mask_%1$03d.png",
                "%1$03d_masks.tif"
            })
    void ordinaryNamesAreAllFrames(String pattern) throws IOException {
        write(pattern, 1, 1);
        write(pattern, 2, 1);
        assertThat(frames(probe(0, 0))).isEqualTo(all());
    }

    @ParameterizedTest
    @CsvSource({
        "img_%03d.tif, img_%03d_masks.tif",
        "img_%03d.tif, img_%03d_masks.png",
        "img_%03d.tif, img_%03d_flows.tif",
        "%03d_img.tif, %03d_masks.tif",
        "%03d.jpg, %03d-Mask.png",
        "%03d.jpg, %03d.seg.png",
        "frame%03d.png, mask%03d.png",
        "t%03d.ome.tif, t%03d_labels.tif",
        "t%03d.tif, t%03d_Simple Segmentation.tiff"
    })
    void masksBesideTheirFramesAreNoFrames(String frame, String mask) throws IOException {
        write(mask, 1, 1);
        List<String> wanted = write(frame, 1, 1);
        assertThat(frames(probe(0, 0))).isEqualTo(wanted);
    }

    @ParameterizedTest
    @CsvSource({"img_%03d.tif, img_%03d_masks.tif", "t%d_ch1.png, t%d_ch2.png", "s1_t%d.tif, s2_t%d.tif"})
    void labelsOfAFolderThatWasReadWholeOpenOnAllItsImages(String one, String other) throws IOException {
        write(one, 1, 1);
        write(other, 1, 1);
        var listed = Optional.of(StoredJson.write(storage.artifacts(), all()));
        String digest =
                prober.probe(new VideoSource("v", source().uri(), listed)).digest();
        VideoInfo earlier = prober.probe(prober.asLabelled(source(), digest));
        assertThat(earlier.digest()).isEqualTo(digest);
        assertThat(frames(earlier)).isEqualTo(all());
    }
}
