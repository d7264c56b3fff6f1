package io.flowcut.activities.video.decode;

import org.bytedeco.ffmpeg.avcodec.AVCodecContext;
import org.bytedeco.ffmpeg.avcodec.AVCodecParserContext;
import org.bytedeco.ffmpeg.avcodec.AVPacket;
import org.bytedeco.ffmpeg.global.avcodec;
import org.bytedeco.javacpp.BytePointer;
import org.bytedeco.javacpp.IntPointer;
import org.bytedeco.javacpp.PointerPointer;
import org.jspecify.annotations.Nullable;

/**
 * Finds out, without decoding, whether interlaced H.264 has a packet for each field, so that its packets outnumber its frames. FFmpeg gives both fields
 * of the other codecs in one packet. Not thread-safe; native memory is held until {@link #close()}.
 */
public final class FieldPackets implements AutoCloseable {
    private final @Nullable AVCodecParserContext parser;
    private final AVCodecContext codec = avcodec.avcodec_alloc_context3(null);
    private final PointerPointer<BytePointer> unusedData = new PointerPointer<>(1);
    private final IntPointer unusedSize = new IntPointer(1);
    private int previous = avcodec.AV_PICTURE_STRUCTURE_UNKNOWN;
    private int secondFields;

    public FieldPackets(VideoContainer container) {
        boolean h264 = container.parameters().codec_id() == avcodec.AV_CODEC_ID_H264
                && avcodec.avcodec_parameters_to_context(codec, container.parameters()) >= 0;
        parser = h264 ? avcodec.av_parser_init(avcodec.AV_CODEC_ID_H264) : null;
        if (parser != null) {
            parser.flags(AVCodecParserContext.PARSER_FLAG_COMPLETE_FRAMES);
        }
    }

    /** Reads the header of the next packet's first slice. */
    public void add(AVPacket packet) {
        if (parser == null || packet.size() == 0) {
            return;
        }
        avcodec.av_parser_parse2(
                parser,
                codec,
                unusedData,
                unusedSize,
                packet.data(),
                packet.size(),
                packet.pts(),
                packet.dts(),
                packet.pos());
        int structure = parser.picture_structure();
        // Packets that hold both fields of their frames all begin with the same field.
        boolean second = isField(previous) && isField(structure) && structure != previous;
        secondFields += second ? 1 : 0;
        previous = second ? avcodec.AV_PICTURE_STRUCTURE_UNKNOWN : structure;
    }

    private static boolean isField(int structure) {
        return structure == avcodec.AV_PICTURE_STRUCTURE_TOP_FIELD
                || structure == avcodec.AV_PICTURE_STRUCTURE_BOTTOM_FIELD;
    }

    /** The number of packets so far that complete the frame of the packet before them. */
    public int secondFields() {
        return secondFields;
    }

    @Override
    public void close() {
        if (parser != null) {
            avcodec.av_parser_close(parser);
        }
        avcodec.avcodec_free_context(codec);
        unusedData.close();
        unusedSize.close();
    }
}
