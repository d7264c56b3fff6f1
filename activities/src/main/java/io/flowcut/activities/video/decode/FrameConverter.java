package io.flowcut.activities.video.decode;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.RgbImage;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import org.bytedeco.ffmpeg.avutil.AVFrame;
import org.bytedeco.ffmpeg.avutil.AVPixFmtDescriptor;
import org.bytedeco.ffmpeg.global.avutil;
import org.bytedeco.ffmpeg.global.swscale;
import org.bytedeco.ffmpeg.swscale.SwsContext;
import org.bytedeco.ffmpeg.swscale.SwsFilter;
import org.bytedeco.javacpp.BytePointer;
import org.bytedeco.javacpp.DoublePointer;
import org.bytedeco.javacpp.IntPointer;
import org.bytedeco.javacpp.Pointer;
import org.bytedeco.javacpp.PointerPointer;
import org.bytedeco.javacpp.PointerScope;

/** Converts decoded frames of any pixel format to 8-bit red, green, blue. Working memory is kept. */
@SuppressWarnings("try") // a PointerScope is opened for what it frees, not to be referred to
public final class FrameConverter implements AutoCloseable {
    /** Exact rounding, and colour differences interpolated at full width, which odd widths need. */
    private static final int FLAGS = swscale.SWS_ACCURATE_RND | swscale.SWS_FULL_CHR_H_INT | swscale.SWS_FULL_CHR_H_INP;
    /** Vector code writes whole registers at the end of a row. */
    private static final int ALIGNMENT = 64;

    private SwsContext context = new SwsContext((Pointer) null);
    private BytePointer rows = new BytePointer();
    private int stride;

    /**
     * Converts a frame.
     *
     * @param size what it is scaled to
     * @param toneMapped whether an HDR frame is converted to SDR
     * @throws IllegalStateException when FFmpeg cannot convert this pixel format
     */
    RgbImage convert(AVFrame frame, FrameSize size, boolean toneMapped) {
        Optional<ToneMap> hdr = ToneMap.of(frame).filter(any -> toneMapped);
        int width = size.width();
        int height = size.height();
        try (PointerScope scope = new PointerScope()) {
            reserve(hdr.isPresent() ? 2 * width : width, height);
            prepare(frame, size, hdr.isPresent() ? avutil.AV_PIX_FMT_RGB48 : avutil.AV_PIX_FMT_RGB24);
            PointerPointer<BytePointer> planes = new PointerPointer<>(rows, null, null, null);
            IntPointer strides = new IntPointer(stride, 0, 0, 0);
            int converted = swscale.sws_scale(
                    context, new PointerPointer<>(frame), frame.linesize(), 0, frame.height(), planes, strides);
            if (converted != height) {
                throw new IllegalStateException("the frame's pixel format cannot be converted");
            }
        }
        byte[] pixels = new byte[3 * width * height];
        boolean wide = frame.color_primaries() != avutil.AVCOL_PRI_BT709;
        byte[] deep = new byte[6 * width];
        for (int row = 0; row < height; row++) {
            rows.position((long) row * stride);
            if (hdr.isPresent()) {
                rows.get(deep);
                hdr.get()
                        .process(
                                ByteBuffer.wrap(deep)
                                        .order(ByteOrder.nativeOrder())
                                        .asShortBuffer(),
                                wide,
                                pixels,
                                3 * width * row);
            } else {
                rows.get(pixels, 3 * width * row, 3 * width);
            }
        }
        rows.position(0);
        return new RgbImage(width, height, pixels);
    }

    private void reserve(int width, int height) {
        stride = (3 * width + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
        long size = (long) stride * height + ALIGNMENT;
        if (rows.capacity() < size) {
            rows.close();
            rows = new BytePointer(size).retainReference();
        }
    }

    private void prepare(AVFrame frame, FrameSize size, int target) {
        SwsContext prepared = swscale.sws_getCachedContext(
                context,
                frame.width(),
                frame.height(),
                frame.format(),
                size.width(),
                size.height(),
                target,
                // FFmpeg 8.0 gets the colours wrong when it converts to 16 bits bilinearly.
                FLAGS | (target == avutil.AV_PIX_FMT_RGB24 ? swscale.SWS_BILINEAR : swscale.SWS_BICUBIC),
                (SwsFilter) null,
                (SwsFilter) null,
                (DoublePointer) null);
        if (prepared == null || prepared.isNull()) {
            context = new SwsContext((Pointer) null);
            throw new IllegalStateException("the frame's pixel format cannot be converted");
        }
        context = prepared;
        AVPixFmtDescriptor format = avutil.av_pix_fmt_desc_get(frame.format());
        if ((format.flags() & (avutil.AV_PIX_FMT_FLAG_RGB | avutil.AV_PIX_FMT_FLAG_PAL)) == 0) {
            IntPointer coefficients = swscale.sws_getCoefficients(frame.colorspace());
            IntPointer plain = swscale.sws_getCoefficients(swscale.SWS_CS_DEFAULT);
            int full = isFullRange(frame, format) ? 1 : 0;
            swscale.sws_setColorspaceDetails(context, coefficients, full, plain, 1, 0, 1 << 16, 1 << 16);
        }
    }

    /** What the stream says; where it says nothing, grey and the formats of JPEG use all 256 levels. */
    private static boolean isFullRange(AVFrame frame, AVPixFmtDescriptor format) {
        int range = frame.color_range();
        if (range == avutil.AVCOL_RANGE_UNSPECIFIED) {
            return format.nb_components() < 3 || format.name().getString().startsWith("yuvj");
        }
        return range == avutil.AVCOL_RANGE_JPEG;
    }

    @Override
    public void close() {
        rows.close();
        if (!context.isNull()) {
            swscale.sws_freeContext(context);
            context = new SwsContext((Pointer) null);
        }
    }
}
