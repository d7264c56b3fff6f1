package io.flowcut.activities.video.probe;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.video.decode.FieldPackets;
import io.flowcut.activities.video.decode.PacketChecksums;
import io.flowcut.activities.video.decode.VideoContainer;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.bytedeco.ffmpeg.avcodec.AVPacket;
import org.bytedeco.ffmpeg.global.avcodec;

/**
 * What the packets of a video file tell without being decoded.
 *
 * @param frames a frame for each packet, in the order of their time stamps; empty where the packets do not tell the frames
 * @param checksums as {@link PacketChecksums} computes them
 * @param secondFields the packets that hold only the second field of an interlaced frame
 */
record PacketListing(Optional<FileProbe.Frames> frames, int[] checksums, int secondFields) {

    /** @param first time stamp of the first frame that can be decoded */
    static PacketListing of(VideoContainer container, long first, StepProgress progress) {
        LongStream.Builder shown = LongStream.builder();
        Set<Long> keys = new HashSet<>();
        PacketChecksums checksums = new PacketChecksums(container);
        boolean regular = !container.isRaw();
        StepProgress listed = progress.tally("frames listed");
        int secondFields;
        AVPacket packet = avcodec.av_packet_alloc();
        try (FieldPackets fields = new FieldPackets(container)) {
            while (container.read(packet)) {
                long timestamp = packet.pts();
                int flags = packet.flags();
                checksums.add(packet);
                fields.add(packet);
                avcodec.av_packet_unref(packet);
                boolean repeatedKey = (flags & avcodec.AV_PKT_FLAG_KEY) != 0 && !keys.add(timestamp);
                if (timestamp == Long.MIN_VALUE || (flags & avcodec.AV_PKT_FLAG_CORRUPT) != 0 || repeatedKey) {
                    regular = false;
                }
                if (timestamp >= first && (flags & avcodec.AV_PKT_FLAG_DISCARD) == 0) {
                    shown.add(timestamp);
                }
                listed.finished(0);
            }
            secondFields = fields.secondFields();
        } finally {
            avcodec.av_packet_free(packet);
        }
        long[] sorted = shown.build().sorted().toArray();
        int[] keyFrames = IntStream.range(0, sorted.length)
                .filter(i -> keys.contains(sorted[i]))
                .toArray();
        FileProbe.Frames frames = new FileProbe.Frames(sorted, keyFrames, List.of());
        boolean tellsFrames = regular && secondFields == 0 && sorted.length > 0 && sorted[0] == first && frames.rise();
        return new PacketListing(
                tellsFrames ? Optional.of(frames) : Optional.empty(), checksums.finish(), secondFields);
    }
}
