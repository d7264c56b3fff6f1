package io.flowcut.activities.video;

import com.google.common.base.Splitter;
import com.google.common.hash.Hashing;
import com.google.common.primitives.Ints;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.workflows.video.VideoInfo;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/**
 * A checksum of each frame of a video, in the order in which they are stored. Unlike the digest of a file, they stay the same in another container, and a
 * recording that grows keeps those that it had. An output records them in short as a <em>fingerprint</em>, which has four parts: the number of frames, and
 * digests of the first frame, of all frames but the last, and of all frames.
 *
 * @param running for each frame, a hash of the checksums up to it; empty where they are not known
 * @param packets whether they are those of packets. The last packet of a file that was still being written may have been incomplete
 */
public record FrameChecksums(long[] running, boolean packets) {
    public static final FrameChecksums NONE = new FrameChecksums(new long[0], /* packets= */ false);

    private static final int DIGITS = 16;
    private static final Splitter PARTS = Splitter.on('-');

    /** How some frames compare with those of an earlier video, the best match first. */
    public enum Match {
        SAME,
        /** They begin with the earlier frames. */
        GROWN,
        OTHER
    }

    public static FrameChecksums ofPackets(int[] checksums) {
        return accumulate(Arrays.stream(checksums).asLongStream().toArray(), /* packets= */ true);
    }

    private static FrameChecksums accumulate(long[] values, boolean packets) {
        long hash = 0;
        for (int i = 0; i < values.length; i++) {
            hash = Hashing.farmHashFingerprint64()
                    .newHasher()
                    .putLong(hash)
                    .putLong(values[i])
                    .hash()
                    .asLong();
            values[i] = hash;
        }
        return new FrameChecksums(values, packets);
    }

    /** The checksums that the probe has recorded in the index of a whole video. */
    public static FrameChecksums of(VideoIndex index) {
        if (index instanceof VideoIndex.File file && file.checksums() != null) {
            return ofPackets(file.checksums());
        }
        if (index instanceof VideoIndex.Folder folder && !folder.hasNamesAlone()) {
            long[] values = folder.files().stream()
                    .mapToLong(frame -> HexFormat.fromHexDigitsToLong(frame.sha256(), 0, DIGITS) + folder.page())
                    .toArray();
            return accumulate(values, /* packets= */ false);
        }
        return NONE;
    }

    public static FrameChecksums of(VideoInfo video, ArtifactStore store) {
        return of(VideoIndex.of(video, store));
    }

    /** Whether a probed video has the frames of a fingerprint, and perhaps more after them. */
    public static boolean areIn(String fingerprint, VideoInfo video, ArtifactStore store) {
        return of(video, store).match(fingerprint) != Match.OTHER;
    }

    /** Empty where the checksums are not known. */
    public String fingerprint() {
        int count = running.length;
        return count == 0 ? "" : count + "-" + digest(1) + "-" + digest(count - 1) + "-" + digest(count);
    }

    /** The part of a fingerprint that stands for the first frame. Only videos that agree in it can match. Empty for an empty fingerprint. */
    public static String start(String fingerprint) {
        List<String> parts = PARTS.splitToList(fingerprint);
        return parts.size() == 4 ? parts.get(1) : "";
    }

    /** Compares these frames with those of a fingerprint. Nothing matches an empty one. */
    public Match match(String fingerprint) {
        List<String> parts = PARTS.splitToList(fingerprint);
        Integer count = parts.size() == 4 ? Ints.tryParse(parts.get(0)) : null;
        if (count == null || count < 1 || count > running.length) {
            return Match.OTHER;
        }
        if (digest(count).equals(parts.get(3))) {
            return count == running.length ? Match.SAME : Match.GROWN;
        }
        return packets && count > 1 && digest(count - 1).equals(parts.get(2)) ? Match.GROWN : Match.OTHER;
    }

    private String digest(int count) {
        return HexFormat.of().toHexDigits(count == 0 ? 0 : running[count - 1]);
    }
}
