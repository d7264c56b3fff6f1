package io.flowcut.activities.video.probe;

import com.google.common.primitives.Longs;
import io.flowcut.activities.base.step.Checkpoint;
import io.flowcut.activities.base.storage.SignOfLife;
import io.flowcut.activities.video.decode.VideoContainer;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.bytedeco.ffmpeg.avcodec.AVPacket;
import org.bytedeco.ffmpeg.global.avcodec;
import org.jspecify.annotations.Nullable;

/** Finds the frames of a video file by its packets, without decoding them. A later attempt seeks to the last key frame that was listed. Not thread-safe. */
final class PacketListing implements AutoCloseable {
    /** Some formats seek by the time of decoding, or land late, so a seek aims at a key frame that is so many before the wanted one. */
    private static final int EARLIER_KEYS = 2;

    private final Supplier<VideoContainer> opener;
    private final long first;
    private final AVPacket packet = avcodec.av_packet_alloc();
    private @Nullable VideoContainer container;

    private static final class Listed {
        private long[] shown = new long[0];
        private int frames;
        private final NavigableSet<Long> keys = new TreeSet<>();

        /** The time stamp of the last key frame, its offset in the file, and the number of packets after it. */
        private long lastKey;

        private long lastKeyOffset = -1;
        private long sinceLastKey;
        private long packets;
        private boolean ended;
        private boolean unusable;
    }

    /** @param first time stamp of the first frame that can be decoded */
    PacketListing(Supplier<VideoContainer> opener, long first) {
        this.opener = opener;
        this.first = first;
    }

    /** A frame for each packet, in the order of their time stamps; none where these do not tell the frames. */
    FileProbe.Frames process(Checkpoint checkpoint) {
        Listed listed = checkpoint.loopUntil(
                "frames listed", soFar -> soFar.ended || soFar.unusable, Listed::new, this::addNext);
        long[] sorted = Arrays.copyOf(listed.shown, listed.frames);
        Arrays.sort(sorted);
        int[] keyFrames = IntStream.range(0, sorted.length)
                .filter(i -> listed.keys.contains(sorted[i]))
                .toArray();
        FileProbe.Frames frames = new FileProbe.Frames(sorted, keyFrames, List.of());
        boolean usable = !listed.unusable && sorted.length > 0 && sorted[0] == first && frames.rise();
        return usable ? frames : new FileProbe.Frames(new long[0], new int[0], List.of());
    }

    private void addNext(Listed listed) {
        if (container == null) {
            openAfter(listed);
        }
        if (!read()) {
            listed.ended = true;
            return;
        }
        long timestamp = packet.pts();
        boolean key = has(avcodec.AV_PKT_FLAG_KEY);
        listed.unusable =
                timestamp == Long.MIN_VALUE || has(avcodec.AV_PKT_FLAG_CORRUPT) || (key && !listed.keys.add(timestamp));
        listed.packets++;
        listed.sinceLastKey++;
        if (key) {
            listed.lastKey = timestamp;
            listed.lastKeyOffset = packet.pos();
            listed.sinceLastKey = 0;
        }
        if (timestamp >= first && !has(avcodec.AV_PKT_FLAG_DISCARD)) {
            listed.shown = Longs.ensureCapacity(listed.shown, listed.frames + 1, listed.frames / 2);
            listed.shown[listed.frames++] = timestamp;
        }
    }

    private void openAfter(Listed listed) {
        container = opener.get();
        long skipped = listed.packets;
        if (listed.lastKeyOffset >= 0) {
            if (seekToLastKey(container, listed)) {
                skipped = listed.sinceLastKey;
            } else {
                container.close();
                container = null;
                container = opener.get();
            }
        }
        for (long i = 0; i < skipped && read(); i++) {
            SignOfLife.give();
        }
    }

    /** Reads up to the very packet that was listed; false where a seek does not lead there. */
    private boolean seekToLastKey(VideoContainer file, Listed listed) {
        long target = listed.keys.headSet(listed.lastKey, false).descendingSet().stream()
                .limit(EARLIER_KEYS)
                .reduce(listed.lastKey, Math::min);
        boolean before = file.seek(target);
        while (before && read()) {
            if (packet.pos() == listed.lastKeyOffset && packet.pts() == listed.lastKey) {
                return true;
            }
            before = packet.pos() <= listed.lastKeyOffset;
        }
        return false;
    }

    private boolean read() {
        avcodec.av_packet_unref(packet);
        return Objects.requireNonNull(container).read(packet);
    }

    private boolean has(int flag) {
        return (packet.flags() & flag) != 0;
    }

    @Override
    public void close() {
        avcodec.av_packet_free(packet);
        if (container != null) {
            container.close();
        }
    }
}
