package io.flowcut.activities.video.probe;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.video.decode.VideoContainer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.bytedeco.ffmpeg.avcodec.AVPacket;
import org.bytedeco.ffmpeg.global.avcodec;

/** Finds the frames of a video file by its packets, without decoding them. */
final class PacketListing {
    private static final FileProbe.Frames NONE = new FileProbe.Frames(new long[0], new int[0], List.of());

    private PacketListing() {}

    /**
     * A frame for each packet, in the order of their time stamps; none where these do not tell the frames.
     *
     * @param first time stamp of the first frame that can be decoded
     */
    static FileProbe.Frames frames(VideoContainer container, long first, StepProgress progress) {
        LongStream.Builder shown = LongStream.builder();
        Set<Long> keys = new HashSet<>();
        StepProgress listed = progress.tally("frames listed");
        AVPacket packet = avcodec.av_packet_alloc();
        try {
            while (container.read(packet)) {
                long timestamp = packet.pts();
                int flags = packet.flags();
                avcodec.av_packet_unref(packet);
                boolean repeatedKey = (flags & avcodec.AV_PKT_FLAG_KEY) != 0 && !keys.add(timestamp);
                if (timestamp == Long.MIN_VALUE || (flags & avcodec.AV_PKT_FLAG_CORRUPT) != 0 || repeatedKey) {
                    return NONE;
                }
                if (timestamp >= first && (flags & avcodec.AV_PKT_FLAG_DISCARD) == 0) {
                    shown.add(timestamp);
                }
                listed.finished(0);
            }
        } finally {
            avcodec.av_packet_free(packet);
        }
        long[] sorted = shown.build().sorted().toArray();
        int[] keyFrames = IntStream.range(0, sorted.length)
                .filter(i -> keys.contains(sorted[i]))
                .toArray();
        FileProbe.Frames frames = new FileProbe.Frames(sorted, keyFrames, List.of());
        return sorted.length > 0 && sorted[0] == first && frames.rise() ? frames : NONE;
    }
}
