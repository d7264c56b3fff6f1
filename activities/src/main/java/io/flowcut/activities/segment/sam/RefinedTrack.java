package io.flowcut.activities.segment.sam;

import io.flowcut.activities.objects.Track;

/**
 * What SAM has made of a track.
 *
 * @param track has the id of the track that prompted it, which several may share
 * @param followed whether its identity comes from SAM's memory
 */
public record RefinedTrack(Track track, boolean followed) {}
