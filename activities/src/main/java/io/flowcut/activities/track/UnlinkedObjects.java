package io.flowcut.activities.track;

import io.flowcut.activities.objects.Track;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The confident objects of a shot whose tracks are too short or too unsteady to count. In ordinary video, they are a network's flickering mistakes, and only
 * the surest are kept. Where they are common, it is the linking that has failed, as in a time-lapse, and all are kept.
 */
final class UnlinkedObjects {
    /** To be raised when others are kept. */
    static final int VERSION = 1;
    /** The mean score from which an object is kept in any shot. */
    private static final double SURE = 0.75;
    /** They are common from this share of a shot's masks on, if there is also one for that share of its frames. */
    private static final double COMMON = 0.2;
    /** The factor of the score, since no other frame confirms them. The least confident then has the default of {@code matching.minTrackScore}. */
    private static final double UNCONFIRMED = 0.6;

    private final List<Track> tracks = new ArrayList<>();

    /** @param track with the mean score of its masks */
    void add(Track track) {
        tracks.add(track);
    }

    /** Those that are kept beside the linked tracks of a shot of so many frames. */
    Stream<Track> kept(List<Track> linked, int frames) {
        int masks = VideoTracks.countMasks(tracks);
        boolean common = masks >= COMMON * Math.max(frames, masks + VideoTracks.countMasks(linked));
        return tracks.stream()
                .filter(track -> common || track.score() >= SURE)
                .map(track -> track.scored(UNCONFIRMED * track.score()));
    }
}
