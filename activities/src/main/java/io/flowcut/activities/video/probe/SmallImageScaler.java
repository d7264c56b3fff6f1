package io.flowcut.activities.video.probe;

import io.flowcut.activities.image.FrameSize;
import org.bytedeco.ffmpeg.avutil.AVFrame;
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

/** Makes {@linkplain SmallImage small images} of decoded frames, which are stored much like them. */
@SuppressWarnings("try") // a PointerScope is opened for what it frees, not to be referred to
final class SmallImageScaler implements AutoCloseable {
    /** Vector code writes whole registers at the end of a row. */
    private static final int ALIGNMENT = 64;

    private SwsContext context = new SwsContext((Pointer) null);

    /**
     * @param stored the size of the video's first frame, not turned
     * @throws IllegalStateException when FFmpeg cannot convert this pixel format
     */
    SmallImage process(AVFrame frame, FrameSize stored) {
        FrameSize size = SmallImage.size(stored.width(), stored.height());
        int width = size.width();
        int height = size.height();
        int stride = (width + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
        byte[] levels = new byte[width * height * 3 / 2];
        try (PointerScope scope = new PointerScope()) {
            context = swscale.sws_getCachedContext(
                    context,
                    frame.width(),
                    frame.height(),
                    frame.format(),
                    width,
                    height,
                    avutil.AV_PIX_FMT_YUV420P,
                    swscale.SWS_AREA,
                    (SwsFilter) null,
                    (SwsFilter) null,
                    (DoublePointer) null);
            if (context == null || context.isNull()) {
                context = new SwsContext((Pointer) null);
                throw new IllegalStateException("the frame's pixel format cannot be converted");
            }
            BytePointer light = new BytePointer((long) stride * height + ALIGNMENT);
            BytePointer blue = new BytePointer((long) stride * height / 2 + ALIGNMENT);
            BytePointer red = new BytePointer((long) stride * height / 2 + ALIGNMENT);
            swscale.sws_scale(
                    context,
                    new PointerPointer<>(frame),
                    frame.linesize(),
                    0,
                    frame.height(),
                    new PointerPointer<>(light, blue, red, null),
                    new IntPointer(stride, stride, stride, 0));
            for (int row = 0; row < height; row++) {
                light.position((long) row * stride).get(levels, width * row, width);
            }
            for (int row = 0; row < height / 2; row++) {
                int below = width * (height + row);
                blue.position((long) row * stride).get(levels, below, width / 2);
                red.position((long) row * stride).get(levels, below + width / 2, width / 2);
            }
            for (BytePointer part : new BytePointer[] {light, blue, red}) {
                part.position(0);
            }
        }
        return new SmallImage(width, height * 3 / 2, levels);
    }

    @Override
    public void close() {
        if (!context.isNull()) {
            swscale.sws_freeContext(context);
            context = new SwsContext((Pointer) null);
        }
    }
}
