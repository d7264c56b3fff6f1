package io.flowcut.activities.video.decode;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.RgbImage;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import org.bytedeco.ffmpeg.avutil.AVFrame;
import org.bytedeco.ffmpeg.global.avutil;
import org.bytedeco.ffmpeg.global.swscale;
import org.bytedeco.ffmpeg.swscale.SwsContext;
import org.bytedeco.javacpp.Pointer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class FrameConverterTest {
    private static final int WIDTH = 67;
    private static final int HEIGHT = 35;

    static IntStream formats() {
        return IntStream.of(
                avutil.AV_PIX_FMT_YUV420P,
                avutil.AV_PIX_FMT_YUVJ420P,
                avutil.AV_PIX_FMT_YUV422P,
                avutil.AV_PIX_FMT_YUVA420P,
                avutil.AV_PIX_FMT_NV12,
                avutil.AV_PIX_FMT_GRAY8,
                avutil.AV_PIX_FMT_YUV420P10);
    }

    @ParameterizedTest
    @MethodSource("formats")
    void everyPixelOfAnOddSizeIsConverted(int format) {
        avutil.av_log_set_level(avutil.AV_LOG_QUIET);
        AVFrame frame = avutil.av_frame_alloc();
        frame.width(WIDTH);
        frame.height(HEIGHT);
        frame.format(format);
        assertThat(avutil.av_frame_get_buffer(frame, 0)).isZero();
        boolean halved = format != avutil.AV_PIX_FMT_YUV422P;
        boolean tenBits = format == avutil.AV_PIX_FMT_YUV420P10;
        for (int plane = 0; plane < 4 && frame.data(plane) != null; plane++) {
            long size = (long) frame.linesize(plane) * (halved && plane % 3 != 0 ? HEIGHT / 2 + 1 : HEIGHT);
            for (long at = 0; at < size; at++) {
                // 512 in each 10-bit sample, 128 in each 8-bit one: mid grey without colour.
                frame.data(plane).put(at, (byte) (tenBits ? (at % 2 == 0 ? 0 : 2) : 128));
            }
        }
        try (FrameConverter converter = new FrameConverter()) {
            RgbImage image = converter.convert(frame, new FrameSize(frame.width(), frame.height()), true);
            assertThat(image.width()).isEqualTo(WIDTH);
            int low = 255;
            int high = 0;
            for (byte pixel : image.pixels()) {
                low = Math.min(low, pixel & 0xff);
                high = Math.max(high, pixel & 0xff);
            }
            assertThat(low).isGreaterThanOrEqualTo(127);
            assertThat(high - low).isLessThanOrEqualTo(1);
            assertThat(high).isLessThanOrEqualTo(132);
        } finally {
            avutil.av_frame_free(frame);
        }
    }

    @ParameterizedTest
    @MethodSource("formats")
    void theFastConversionGivesThePixelsOfTheGeneralOne(int format) {
        avutil.av_log_set_level(avutil.AV_LOG_QUIET);
        for (int height : new int[] {HEIGHT, HEIGHT + 1}) {
            AVFrame frame = avutil.av_frame_alloc().width(WIDTH).height(height).format(format);
            try (FrameConverter converter = new FrameConverter()) {
                assertThat(avutil.av_frame_get_buffer(frame, 0)).isZero();
                byte[] noise = new byte[(int) frame.buf(0).size()];
                new Random(1).nextBytes(noise);
                frame.buf(0).data().put(noise);
                for (int longest = WIDTH; longest > 20; longest -= 2) {
                    FrameSize size = new FrameSize(WIDTH, height).within(longest);
                    assertThat(converter.convert(frame, size, false).pixels())
                            .as("%s", size)
                            .isEqualTo(converter.packed(frame, size, null).pixels());
                }
            } finally {
                avutil.av_frame_free(frame);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"yuv420p", "yuv422p", "yuv444p"})
    void theQuickConversionInSlicesGivesThePixelsOfOneCall(String format) {
        avutil.av_log_set_level(avutil.AV_LOG_QUIET);
        int pixelFormat = avutil.av_get_pix_fmt(format);
        AVFrame frame = avutil.av_frame_alloc().width(86).height(102).format(pixelFormat);
        AVFrame whole = avutil.av_frame_alloc().width(86).height(102).format(avutil.AV_PIX_FMT_RGB24);
        SwsContext scaler = swscale.sws_getContext(
                86, 102, pixelFormat, 86, 102, whole.format(), swscale.SWS_BILINEAR, null, null, (double[]) null);
        try (FrameConverter converter = new FrameConverter()) {
            assertThat(avutil.av_frame_get_buffer(frame, 0)).isZero();
            assertThat(avutil.av_frame_get_buffer(whole, 64)).isZero();
            byte[] noise = new byte[(int) frame.buf(0).size()];
            new Random(1).nextBytes(noise);
            frame.buf(0).data().put(noise);
            swscale.sws_scale(scaler, frame.data(), frame.linesize(), 0, 102, whole.data(), whole.linesize());
            byte[] expected = new byte[3 * 86 * 102];
            for (int y = 0; y < 102; y++) {
                whole.data(0).position((long) y * whole.linesize(0)).get(expected, 3 * 86 * y, 3 * 86);
            }

            assertThat(converter
                            .convertQuickly(frame, new FrameSize(86, 102), byte[]::new)
                            .orElseThrow()
                            .pixels())
                    .isEqualTo(expected);
        } finally {
            swscale.sws_freeContext(scaler);
            avutil.av_frame_free(frame);
            avutil.av_frame_free(whole);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"yuv420p", "yuvj420p", "yuv422p", "yuvj422p", "yuv444p", "yuvj444p"})
    void aMonochromeFrameHasTheLevelsOfTheGeneralConversionAndOneColouredPixelIsKept(String format) {
        avutil.av_log_set_level(avutil.AV_LOG_QUIET);
        FrameSize size = new FrameSize(WIDTH, HEIGHT + 1);
        AVFrame frame = avutil.av_frame_alloc()
                .width(size.width())
                .height(size.height())
                .format(avutil.av_get_pix_fmt(format));
        try {
            assertThat(avutil.av_frame_get_buffer(frame, 0)).isZero();
            Pointer.memset(frame.buf(0).data(), 128, frame.buf(0).size());
            for (long i = 0; i < size.width() * (long) size.height(); i++) {
                frame.data(0).put(i / WIDTH * frame.linesize(0) + i % WIDTH, (byte) i);
            }
            assertThat(Monochrome.levels(frame, true)).isPresent();
            for (int range = 0; range < avutil.AVCOL_RANGE_NB; range++) {
                assertConvertsAsInGeneral(frame.color_range(range).colorspace(avutil.AVCOL_SPC_UNSPECIFIED), size);
                assertConvertsAsInGeneral(frame.colorspace(avutil.AVCOL_SPC_BT709), size);
            }

            frame.data(2).put(format.contains("444") ? WIDTH - 1 : WIDTH / 2, (byte) 100);
            assertConvertsAsInGeneral(frame, size);

            // An even width, which leaves the coloured pixel out.
            FrameSize even = new FrameSize(WIDTH - 1, size.height());
            try (FrameConverter converter = new FrameConverter()) {
                assertThat(converter.yuv420(frame.width(even.width()), even))
                        .isEqualTo(converter.scaledYuv420(frame, even));
            }
        } finally {
            avutil.av_frame_free(frame);
        }
    }

    private static void assertConvertsAsInGeneral(AVFrame frame, FrameSize size) {
        try (FrameConverter converter = new FrameConverter()) {
            RgbImage expected = converter.packed(frame, size, null);
            assertThat(Arrays.mismatch(converter.convert(frame, size, false).pixels(), expected.pixels()))
                    .isEqualTo(-1);
            assertThat(converter.green(frame, size, false).values())
                    .isEqualTo(expected.green().values());
        }
    }
}
