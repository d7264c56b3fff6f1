package io.flowcut.activities.label;

import io.flowcut.activities.matching.Track;
import io.flowcut.activities.matching.TrackMask;
import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;

/**
 * Divides a long video for annotations.json. In YouTube-VIS, an object has a value for each frame of its video, also where it is
 * not seen. So the labels of an hour of film would take gigabytes, nearly all of them nulls. Tracks stay whole.
 */
final class VideoParts {
    /** Frames of the longest video that is not divided. */
    static final int LONGEST = 10_000;
    /** Frames that a part has at least, but for the last one. */
    static final int SHORTEST = 1_000;

    private VideoParts() {}

    /** Parts of a video, in order; no track is in two of them. */
    static List<FrameRange> of(int frames, Iterator<Track> tracks) {
        BitSet crossed = new BitSet(frames);
        while (tracks.hasNext()) {
            List<TrackMask> masks = tracks.next().masks();
            crossed.set(masks.get(0).frame() + 1, masks.get(masks.size() - 1).frame() + 1);
        }
        List<FrameRange> parts = new ArrayList<>();
        for (int first = 0; first < frames; ) {
            int end = Math.min(frames, crossed.nextClearBit(first + SHORTEST));
            parts.add(new FrameRange(first, end));
            first = end;
        }
        return parts;
    }

    static int partOf(Track track, List<FrameRange> parts) {
        int part = 0;
        while (track.masks().get(0).frame() >= parts.get(part).end()) {
            part++;
        }
        return part;
    }

    /** The track in the frames of the part that it is in. */
    static Track within(FrameRange part, Track track) {
        if (part.first() == 0) {
            return track;
        }
        List<TrackMask> masks = track.masks().stream()
                .map(mask -> new TrackMask(mask.frame() - part.first(), mask.mask(), mask.score()))
                .toList();
        return new Track(track.id(), track.score(), masks, track.named());
    }
}
