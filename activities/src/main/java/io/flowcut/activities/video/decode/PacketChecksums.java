package io.flowcut.activities.video.decode;

import io.flowcut.activities.image.Orientation;
import java.nio.ByteBuffer;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.bytedeco.ffmpeg.avcodec.AVCodecParameters;
import org.bytedeco.ffmpeg.avcodec.AVPacket;
import org.bytedeco.ffmpeg.global.avcodec;

/**
 * Computes a checksum of each packet of a video that does not depend on the container. For H.264 and HEVC it covers only the slices, because containers
 * delimit NAL units in different ways and may repeat the parameter sets. Not thread-safe.
 */
public final class PacketChecksums {
    private final IntStream.Builder checksums = IntStream.builder();
    private final CRC32C crc = new CRC32C();
    private final boolean h264;
    private final boolean hevc;

    /** The number of bytes that hold the length of a NAL unit; 0 where start codes delimit the units. */
    private final int lengthBytes;

    /** The same packets are other frames if they are shown at another size or orientation. */
    private final byte[] display;

    public PacketChecksums(VideoContainer container) {
        AVCodecParameters stream = container.parameters();
        h264 = stream.codec_id() == avcodec.AV_CODEC_ID_H264;
        hevc = stream.codec_id() == avcodec.AV_CODEC_ID_HEVC;
        // The configuration records of ISO/IEC 14496-15 begin with their version, which is 1.
        int field = h264 ? 4 : 21;
        boolean hasRecord =
                stream.extradata_size() > field && stream.extradata().get(0) == 1;
        lengthBytes = hasRecord ? (stream.extradata().get(field) & 3) + 1 : 0;
        Orientation orientation = container.orientation();
        display = ByteBuffer.allocate(3 * Integer.BYTES)
                .putInt(stream.width())
                .putInt(stream.height())
                .putInt(orientation.quarterTurns() + (orientation.mirrored() ? 4 : 0))
                .array();
    }

    /** Reads a container up to its first frame, and returns the checksum of that packet; none if there is no frame. */
    public static int[] first(VideoContainer container) {
        PacketChecksums checksums = new PacketChecksums(container);
        AVPacket packet = avcodec.av_packet_alloc();
        try {
            while (container.read(packet) && !checksums.add(packet)) {
                avcodec.av_packet_unref(packet);
            }
        } finally {
            avcodec.av_packet_free(packet);
        }
        return checksums.finish();
    }

    /** Adds the next packet. Returns false, and adds nothing, if the packet holds no part of a frame. */
    public boolean add(AVPacket packet) {
        if (packet.size() == 0) {
            return false;
        }
        ByteBuffer data = packet.data().capacity(packet.size()).asByteBuffer();
        crc.reset();
        crc.update(display);
        // An edit list hides frames without changing their packets.
        crc.update(packet.flags() & avcodec.AV_PKT_FLAG_DISCARD);
        if (!h264 && !hevc) {
            crc.update(data);
        } else if (!(lengthBytes > 0 ? addSizedUnits(data) : addDelimitedUnits(data))) {
            return false;
        }
        checksums.add((int) crc.getValue());
        return true;
    }

    private boolean addSizedUnits(ByteBuffer data) {
        boolean any = false;
        int position = 0;
        while (position + lengthBytes < data.limit()) {
            long length = 0;
            for (int i = 0; i < lengthBytes; i++) {
                length = length << 8 | Byte.toUnsignedInt(data.get(position++));
            }
            int end = (int) Math.min(data.limit(), position + length);
            any |= addIfSlice(data, position, end);
            position = end;
        }
        return any;
    }

    private boolean addDelimitedUnits(ByteBuffer data) {
        boolean any = false;
        int start = data.limit();
        for (int i = 2; i < data.limit(); i++) {
            if (data.get(i) == 1 && data.get(i - 1) == 0 && data.get(i - 2) == 0) {
                any |= addIfSlice(data, start, i - 2);
                start = i + 1;
            }
        }
        return addIfSlice(data, start, data.limit()) || any;
    }

    private boolean addIfSlice(ByteBuffer data, int start, int end) {
        int last = end - 1;
        // Trailing zeros are padding, or belong to the next start code.
        while (last >= start && data.get(last) == 0) {
            last--;
        }
        if (last < start) {
            return false;
        }
        int type = h264 ? data.get(start) & 31 : (data.get(start) >> 1) & 63;
        boolean slice = h264 ? type >= 1 && type <= 5 : type < 32;
        if (slice) {
            crc.update(data.slice(start, last + 1 - start));
        }
        return slice;
    }

    /** The checksums in the order of the packets. No packet can be added afterwards. */
    public int[] finish() {
        return checksums.build().toArray();
    }
}
