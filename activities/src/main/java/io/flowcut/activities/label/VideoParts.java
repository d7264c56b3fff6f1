package io.flowcut.activities.label;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.input.ClipIds;
import io.flowcut.workflows.video.Bisection;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Divides a long video for annotations.json. In YouTube-VIS, an object has a value for each frame of its video, also where it is
 * not seen. So the labels of an hour of film would take gigabytes, nearly all of them nulls. Parts end where no track goes on. Tracks are
 * cut only where there is no such frame for so long that the nulls would grow with the square of the length, and only in videos that are too large for the
 * releases that promised whole tracks.
 */
final class VideoParts {
    /** Frames of the longest video that is not divided. */
    static final int LONGEST = 10_000;

    /** Frames that a part has at least, but for the last one. */
    static final int SHORTEST = 1_000;

    /** Tracks times frames of a part whose tracks stay whole, at most; and of one that has to cut them. */
    private static final long MOST_VALUES = 10_000_000;

    private static final long MOST_VALUES_IF_CUT = 1_000_000;

    /** The default heap of those releases. They held all masks of a video in it, each in at least so many bytes more than its counts. */
    static final long EARLIER_HEAP = 1100L << 20;

    private static final long BYTES_A_MASK = 96;

    private VideoParts() {}

    /**
     * The frames that the label files list of a video. Those of a clip are its labelled range, since a recording may have thousands of times as many
     * frames, and hundreds of clips. Only numbered frames can be left out.
     */
    static FrameRange listed(VideoInfo video, ArtifactStore store) {
        VideoSource source = video.source();
        boolean clip = video.frames() > LONGEST || ClipIds.isNamedAfterItsRange(source.videoId(), source.settings());
        FrameRange labelled =
                new FrameRange(video.labelled().first(), video.labelled().end());
        return clip
                        && 2 * labelled.size() <= video.frames()
                        && VideoIndex.fileNames(video, store).isEmpty()
                ? labelled
                : new FrameRange(0, video.frames());
    }

    /** The least memory that such a release needed for a mask. */
    static long bytes(Rle mask) {
        return BYTES_A_MASK + mask.compressed().length();
    }

    /**
     * Parts of some frames of a video, in order.
     *
     * @param tracks the span of each
     * @param large whether the sum of {@link #bytes} over their masks exceeds {@link #EARLIER_HEAP}
     */
    static List<FrameRange> of(FrameRange listed, List<FrameRange> tracks, boolean large) {
        int frames = listed.end();
        BitSet crossed = new BitSet(frames);
        tracks.forEach(track -> crossed.set(track.first() + 1, track.end()));
        int[] firsts = tracks.stream().mapToInt(FrameRange::first).sorted().toArray();
        int[] lasts =
                tracks.stream().mapToInt(track -> track.end() - 1).sorted().toArray();
        ToLongFunction<FrameRange> values =
                part -> (long) part.size() * (below(firsts, part.end()) - below(lasts, part.first()));
        List<FrameRange> parts = new ArrayList<>();
        for (int first = listed.first(); first < frames; ) {
            FrameRange part = new FrameRange(first, Math.min(frames, crossed.nextClearBit(first + SHORTEST)));
            if (large && values.applyAsLong(part) > MOST_VALUES) {
                while (part.size() >= 2 * SHORTEST && values.applyAsLong(part) > MOST_VALUES_IF_CUT) {
                    part = new FrameRange(first, first + part.size() / 2);
                }
            }
            parts.add(part);
            first = part.end();
        }
        return parts;
    }

    /** How many of some sorted numbers are below a limit. */
    private static int below(int[] sorted, int limit) {
        return Bisection.count(sorted.length, i -> sorted[i] < limit);
    }

    /** The index of the part that has a frame. */
    static int partOf(int frame, List<FrameRange> parts) {
        return Bisection.count(parts.size(), i -> parts.get(i).first() <= frame) - 1;
    }
}
