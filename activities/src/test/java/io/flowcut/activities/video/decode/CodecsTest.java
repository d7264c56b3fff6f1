package io.flowcut.activities.video.decode;

import static io.flowcut.activities.video.VideoFileTest.badInput;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StorageOptions;
import io.flowcut.activities.output.FramesOrGrey;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.SharedDecoders;
import io.flowcut.activities.video.TestVideo;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.activities.video.input.InputResolver;
import io.flowcut.activities.video.input.KnownVideos;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.error.FlowCutException;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    @ParameterizedTest
    @ValueSource(strings = {"cfhd", "vvc", "flic", "hap", "vc1", "tiff", "jpegls", "zlib", "flashsv", "targa", "webp"})
    void aDecoderWithAKnownFlawNeedsTheSettingAlsoForProbing(String name) {
        int codec = avcodec.avcodec_descriptor_get_by_name(name).id();
        Codecs usual = new Codecs(Set.of());

        badInput(() -> usual.check("clip", codec), "storage.extraCodecs=" + name);
        assertThat(usual.decoders().split(",")).doesNotContain(name);
        assertThat(new Codecs(Set.of(name)).decoders().split(",")).contains(name);
    }

    @Test
    void mpeg2IsDecodedByOneThread() throws Exception {
        assertThat(threads(TestVideo.mpeg2("mpegts", 64, 48).write(folder.resolve("2.ts"), 3)))
                .isOne();
        assertThat(threads(TestVideo.mpeg4("avi", 64, 48).write(folder.resolve("4.avi"), 3)))
                .isEqualTo(4);
        assertThat(Codecs.threads(avcodec.AV_CODEC_ID_MPEG1VIDEO, 4)).isOne();
    }

    private static int threads(Path file) {
        try (VideoDecoder decoder = new VideoDecoder(new VideoBytes.OnDisk(file), "", new Codecs(Set.of()), 4)) {
            assertThat(decoder.next()).isTrue();
            return decoder.threads();
        }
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
                // An export leaves out the videos that are missing, and must fail for this one.
                assertThatThrownBy(() -> refused.read(0))
                        .hasMessageContainingAll("storage.extraCodecs=asv1", "FLOWCUT_STORAGE_EXTRA_CODECS=asv1")
                        .isInstanceOfSatisfying(
                                FlowCutException.class,
                                e -> assertThat(FramesOrGrey.isMissing(e)).isFalse());
                assertThat(new FramesOrGrey(video, 64, () -> refused, () -> {})
                                .read(0)
                                .pixels())
                        .containsOnly(96);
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
