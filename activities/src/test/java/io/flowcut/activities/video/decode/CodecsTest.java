package io.flowcut.activities.video.decode;

import static io.flowcut.activities.video.VideoFileTest.badInput;
import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StorageOptions;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.SharedDecoders;
import io.flowcut.activities.video.TestVideo;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.activities.video.input.InputResolver;
import io.flowcut.activities.video.input.KnownVideos;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.bytedeco.ffmpeg.global.avcodec;
import org.bytedeco.ffmpeg.global.avutil;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CodecsTest {
    @TempDir
    Path folder;

    @BeforeAll
    static void load() {
        NativeLibraries.loadVideo();
    }

    private Storage storage(String... extra) {
        return new Storage(new StorageOptions(
                folder.resolve("store").toString(),
                "",
                "",
                false,
                "",
                0,
                folder.resolve("scratch"),
                1 << 20,
                Set.of(extra)));
    }

    @Test
    void ffmpegHasTheFixOfItsMagicYuvDecoder() {
        assertThat(Runtime.Version.parse(avutil.av_version_info().getString()))
                .isGreaterThanOrEqualTo(Runtime.Version.parse("8.1.2"));
    }

    @Test
    void everyUsualCodecHasADecoderOfVideo() {
        assertThat(new Codecs(Set.of()).decoders().split(","))
                .hasSameSizeAs(Codecs.USUAL)
                .allMatch(name -> avcodec.avcodec_find_decoder_by_name(name).type() == avutil.AVMEDIA_TYPE_VIDEO);
    }

    @Test
    void aRareCodecIsRefusedWhateverTheFileIsCalledUntilTheSettingNamesIt() throws Exception {
        TestVideo.rare(64, 48).write(folder.resolve("capture.dat"), 3);
        try (Storage usual = storage();
                Storage extended = storage("asv1")) {
            VideoSource source = new InputResolver(usual, FootageConfig.DEFAULT)
                    .resolve(List.of(folder.resolve("capture.dat").toString()), new KnownVideos(), soFar -> {})
                    .get(0);
            badInput(() -> new VideoProber(usual).probe(source), "capture.dat", "storage.extraCodecs=asv1");

            VideoInfo video = new VideoProber(extended).probe(source);

            try (FrameSource allowed = WorkingFrames.open(video, extended, new SharedDecoders(0, 0));
                    FrameSource refused = WorkingFrames.open(video, usual, new SharedDecoders(0, 0))) {
                assertThat(allowed.read(2).width()).isEqualTo(64);
                badInput(() -> refused.read(0), "storage.extraCodecs=asv1");
            }
        }
    }

    @Test
    void theSearchForStreamsOpensNoOtherDecoder() throws Exception {
        Path file = TestVideo.rare(64, 48).write(folder.resolve("capture.avi"), 3);
        // An AVI file does not say its pixel format: only the decoder knows it.
        try (VideoContainer closed = new VideoContainer(new VideoBytes.OnDisk(file), "", new Codecs(Set.of()));
                VideoContainer opened =
                        new VideoContainer(new VideoBytes.OnDisk(file), "", new Codecs(Set.of("asv1")))) {
            assertThat(closed.parameters().format()).isEqualTo(avutil.AV_PIX_FMT_NONE);
            assertThat(opened.parameters().format()).isEqualTo(avutil.AV_PIX_FMT_YUV420P);
        }
    }
}
