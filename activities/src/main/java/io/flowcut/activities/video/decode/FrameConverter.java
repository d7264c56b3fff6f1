package io.flowcut.activities.video.decode;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.Plane;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.image.RgbImage;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.bytedeco.ffmpeg.avutil.AVFrame;
import org.bytedeco.ffmpeg.avutil.AVPixFmtDescriptor;
import org.bytedeco.ffmpeg.global.avutil;
import org.bytedeco.ffmpeg.global.swscale;
import org.bytedeco.ffmpeg.swscale.SwsContext;
import org.bytedeco.javacpp.BytePointer;
import org.bytedeco.javacpp.CLongPointer;
import org.bytedeco.javacpp.DoublePointer;
import org.bytedeco.javacpp.IntPointer;
import org.bytedeco.javacpp.PointerPointer;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.opencv_core.Mat;
import org.bytedeco.opencv.opencv_core.MatVector;
import org.jspecify.annotations.Nullable;

/** Scales decoded frames of any pixel format, and converts them to 8 bits a colour. Working memory is kept. */
public final class FrameConverter implements AutoCloseable {
    /** Exact rounding, and colour differences interpolated at full width, which odd widths need. */
    private static final int FLAGS = swscale.SWS_ACCURATE_RND | swscale.SWS_FULL_CHR_H_INT | swscale.SWS_FULL_CHR_H_INP;
    /** Vector code writes whole registers at the end of a row. */
    private static final int ALIGNMENT = 64;

    /** So many rows of 4K in RGB fit into a core's own cache. */
    private static final int SLICE_ROWS = 32;

    private static final String UNKNOWN_FORMAT = "the frame's pixel format cannot be converted";

    /** The usual formats of video. */
    private static final Set<Integer> USUAL = Set.of(
            avutil.AV_PIX_FMT_YUV420P,
            avutil.AV_PIX_FMT_YUVJ420P,
            avutil.AV_PIX_FMT_YUV422P,
            avutil.AV_PIX_FMT_YUVJ422P,
            avutil.AV_PIX_FMT_YUV444P,
            avutil.AV_PIX_FMT_YUVJ444P);

    private @Nullable SwsContext context;
    /** The planes of the result, one after the other, each with a spare row. */
    private BytePointer rows = new BytePointer();

    private int stride;

    /**
     * A frame in red, green and blue.
     *
     * @param toneMapped whether an HDR frame is converted to SDR
     * @throws IllegalStateException when FFmpeg cannot convert this pixel format
     */
    RgbImage convert(AVFrame frame, FrameSize size, boolean toneMapped) {
        return monochrome(frame, size).map(RgbImage::ofGrey).orElseGet(() -> inColour(frame, size, toneMapped));
    }

    /** By FFmpeg's default conversion, which rounds coarsely and repeats the colour differences. Empty unless the frame is usual SDR video of that size. */
    Optional<RgbImage> convertQuickly(AVFrame frame, FrameSize size, IntFunction<byte[]> arrays) {
        boolean even = size.width() % 2 == 0 && size.height() % 2 == 0;
        if (!USUAL.contains(frame.format())
                || !hasSize(frame, size)
                || !even
                || ToneMap.of(frame).isPresent()) {
            return Optional.empty();
        }
        int rowBytes = 3 * size.width();
        SwsContext scaler = prepare(frame, size, avutil.AV_PIX_FMT_RGB24, swscale.SWS_BILINEAR);
        setColourSpace(scaler, frame);
        byte[] pixels = arrays.apply(rowBytes * size.height());
        return scaleInSlices(scaler, frame, rowBytes, pixels) == size.height()
                ? Optional.of(new RgbImage(size.width(), size.height(), pixels))
                : Optional.empty();
    }

    /** Each slice is copied to the heap while it is in the CPU's cache. Returns the height of what FFmpeg wrote. */
    private int scaleInSlices(SwsContext scaler, AVFrame frame, int rowBytes, byte[] pixels) {
        // FFmpeg may hold back rows, and write them with the next slice.
        reserve(rowBytes, 2 * SLICE_ROWS, 1);
        ByteBuffer converted = row(0).asByteBuffer();
        int chromaShift = avutil.av_pix_fmt_desc_get(frame.format()).log2_chroma_h();
        int written = 0;
        try (CLongPointer sources = new CLongPointer(4L).zero();
                CLongPointer targets = new CLongPointer(4L).zero();
                IntPointer strides = new IntPointer(stride, 0, 0, 0)) {
            long[] planes = IntStream.range(0, 3)
                    .mapToLong(plane -> frame.data(plane).address())
                    .toArray();
            int[] lines = IntStream.range(0, 3).map(frame::linesize).toArray();
            PointerPointer<?> from = new PointerPointer<>(sources);
            PointerPointer<?> to = new PointerPointer<>(targets);
            for (int top = 0; top < frame.height(); top += SLICE_ROWS) {
                for (int plane = 0; plane < planes.length; plane++) {
                    sources.put(plane, planes[plane] + (long) lines[plane] * (plane == 0 ? top : top >> chromaShift));
                }
                // FFmpeg takes the address of the image's first row.
                targets.put(0, rows.address() - (long) written * stride);
                int height = Math.min(SLICE_ROWS, frame.height() - top);
                int made = swscale.sws_scale(scaler, from, frame.linesize(), top, height, to, strides);
                for (int y = 0; y < made; y++) {
                    converted.get(stride * y, pixels, rowBytes * written++, rowBytes);
                }
            }
        }
        return written;
    }

    /** The green channel of what {@link #convert} gives. */
    Plane green(AVFrame frame, FrameSize size, boolean toneMapped) {
        return monochrome(frame, size)
                .orElseGet(() -> inColour(frame, size, toneMapped).green());
    }

    private static Optional<Plane> monochrome(AVFrame frame, FrameSize size) {
        return hasSize(frame, size)
                        && planesAreExact(frame, size)
                        && ToneMap.of(frame).isEmpty()
                ? Monochrome.levels(frame, isFullRange(frame, avutil.av_pix_fmt_desc_get(frame.format())))
                : Optional.empty();
    }

    private RgbImage inColour(AVFrame frame, FrameSize size, boolean toneMapped) {
        ToneMap hdr = ToneMap.of(frame).filter(any -> toneMapped).orElse(null);
        return hdr == null && planesAreExact(frame, size) ? fromPlanes(frame, size) : packed(frame, size, hdr);
    }

    /** Where it blends two rows with uneven weights, FFmpeg rounds packed pixels in another way. Stored labels were made from those. */
    private static boolean planesAreExact(AVFrame frame, FrameSize size) {
        boolean sameRows = size.height() == frame.height() && size.height() % 2 == 0;
        boolean reduced = 4 * size.height() <= 3 * frame.height();
        return USUAL.contains(frame.format()) && (sameRows || reduced);
    }

    /** With exact rounding, FFmpeg has vector code only for planes. To interleave them afterwards is several times as fast as {@link #packed}. */
    private RgbImage fromPlanes(AVFrame frame, FrameSize size) {
        SwsContext scaler = prepare(frame, size, avutil.AV_PIX_FMT_GBRP, FLAGS | swscale.SWS_BILINEAR);
        setColourSpace(scaler, frame);
        if (scale(scaler, frame, size.width(), size.height(), 3) != size.height()) {
            throw new IllegalStateException(UNKNOWN_FORMAT);
        }
        try (Mat green = plane(0, size);
                Mat blue = plane(1, size);
                Mat red = plane(2, size);
                MatVector planes = new MatVector(red, green, blue);
                Mat pixels = new Mat()) {
            opencv_core.merge(planes, pixels);
            return new RgbImage(size.width(), size.height(), PlaneFilter.bytes(pixels));
        }
    }

    /** A plane of {@link #rows}, not copied. */
    private Mat plane(int index, FrameSize size) {
        return new Mat(size.height(), size.width(), opencv_core.CV_8UC1, row(index * (size.height() + 1)), stride);
    }

    /** Converts any format. */
    RgbImage packed(AVFrame frame, FrameSize size, @Nullable ToneMap hdr) {
        int rowBytes = 3 * size.width();
        // FFmpeg 8.0 gets the colours wrong when it converts to 16 bits bilinearly.
        SwsContext scaler = hdr == null
                ? prepare(frame, size, avutil.AV_PIX_FMT_RGB24, FLAGS | swscale.SWS_BILINEAR)
                : prepare(frame, size, avutil.AV_PIX_FMT_RGB48, FLAGS | swscale.SWS_BICUBIC);
        setColourSpace(scaler, frame);
        if (scale(scaler, frame, hdr == null ? rowBytes : 2 * rowBytes, size.height(), 1) != size.height()) {
            throw new IllegalStateException(UNKNOWN_FORMAT);
        }
        byte[] pixels = new byte[rowBytes * size.height()];
        boolean wide = frame.color_primaries() != avutil.AVCOL_PRI_BT709;
        ByteBuffer deep = ByteBuffer.allocate(2 * rowBytes).order(ByteOrder.nativeOrder());
        for (int y = 0; y < size.height(); y++) {
            if (hdr == null) {
                row(y).get(pixels, rowBytes * y, rowBytes);
            } else {
                row(y).get(deep.array());
                hdr.process(deep.asShortBuffer(), wide, pixels, rowBytes * y);
            }
        }
        return new RgbImage(size.width(), size.height(), pixels);
    }

    /** The luma of a frame at a size with even sides, and below it both planes of chroma at half that size, side by side. */
    public byte[] yuv420(AVFrame frame, FrameSize size) {
        // FFmpeg merely copies 4:2:0, and changes the range of JPEG's formats.
        boolean chromaAlone = hasSize(frame, size)
                && (frame.format() == avutil.AV_PIX_FMT_YUV422P || frame.format() == avutil.AV_PIX_FMT_YUV444P);
        return chromaAlone
                ? Monochrome.yuv420(frame).orElseGet(() -> scaledYuv420(frame, size))
                : scaledYuv420(frame, size);
    }

    private static boolean hasSize(AVFrame frame, FrameSize size) {
        return size.width() == frame.width() && size.height() == frame.height();
    }

    /** The luma and the chroma of any frame, scaled to a size with even sides. */
    byte[] scaledYuv420(AVFrame frame, FrameSize size) {
        int width = size.width();
        int height = size.height();
        scale(prepare(frame, size, avutil.AV_PIX_FMT_YUV420P, swscale.SWS_AREA), frame, width, height, 3);
        byte[] levels = new byte[width * height * 3 / 2];
        ByteBuffer scaled = row(0).asByteBuffer();
        for (int y = 0; y < height; y++) {
            scaled.get(stride * y, levels, width * y, width);
        }
        for (int y = 0; y < height / 2; y++) {
            scaled.get(stride * (height + 1 + y), levels, width * (height + y), width / 2);
            scaled.get(stride * (2 * (height + 1) + y), levels, width * (height + y) + width / 2, width / 2);
        }
        return levels;
    }

    private SwsContext prepare(AVFrame frame, FrameSize size, int format, int flags) {
        context = swscale.sws_getCachedContext(
                context,
                frame.width(),
                frame.height(),
                frame.format(),
                size.width(),
                size.height(),
                format,
                flags,
                null,
                null,
                (DoublePointer) null);
        if (context == null || context.isNull()) {
            throw new IllegalStateException(UNKNOWN_FORMAT);
        }
        return context;
    }

    private static void setColourSpace(SwsContext scaler, AVFrame frame) {
        AVPixFmtDescriptor format = avutil.av_pix_fmt_desc_get(frame.format());
        if ((format.flags() & (avutil.AV_PIX_FMT_FLAG_RGB | avutil.AV_PIX_FMT_FLAG_PAL)) == 0) {
            IntPointer coefficients = swscale.sws_getCoefficients(frame.colorspace());
            IntPointer plain = swscale.sws_getCoefficients(swscale.SWS_CS_DEFAULT);
            int full = isFullRange(frame, format) ? 1 : 0;
            swscale.sws_setColorspaceDetails(scaler, coefficients, full, plain, 1, 0, 1 << 16, 1 << 16);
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

    /** Returns the height of what FFmpeg wrote to {@link #rows}. */
    private int scale(SwsContext scaler, AVFrame frame, int rowBytes, int height, int planes) {
        reserve(rowBytes, height, planes);
        try (PointerPointer<BytePointer> targets = new PointerPointer<>(4L).zero();
                IntPointer strides = new IntPointer(4L).zero()) {
            for (int plane = 0; plane < planes; plane++) {
                targets.put(plane, row(0).getPointer((long) plane * (height + 1) * stride));
                strides.put(plane, stride);
            }
            PointerPointer<?> sources = new PointerPointer<>(frame);
            return swscale.sws_scale(scaler, sources, frame.linesize(), 0, frame.height(), targets, strides);
        }
    }

    private void reserve(int rowBytes, int height, int planes) {
        stride = (rowBytes + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
        long size = (long) stride * (height + 1) * planes;
        if (rows.capacity() < size) {
            rows.close();
            rows = new BytePointer(size).retainReference();
        }
    }

    private BytePointer row(int index) {
        return rows.position((long) index * stride);
    }

    @Override
    public void close() {
        rows.close();
        swscale.sws_freeContext(context);
        context = null;
    }
}
