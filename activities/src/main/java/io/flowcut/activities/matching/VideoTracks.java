package io.flowcut.activities.matching;

import io.flowcut.activities.storage.ArtifactStore;
import io.flowcut.activities.storage.JsonLines;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.video.Naming;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import java.util.List;
import java.util.Optional;

/**
 * All tracks of a video.
 *
 * @param videoId the video
 * @param frames number of frames of the video
 * @param tracks by id
 */
public record VideoTracks(String videoId, int frames, int width, int height, List<Track> tracks) {
    public VideoTracks {
        tracks = List.copyOf(tracks);
    }

    /** The tracks that were found in a video. */
    public static VideoTracks read(ArtifactStore store, VideoResult video) {
        VideoInfo info = video.info();
        List<Track> tracks = JsonLines.read(store, video.tracks(), Track.class);
        return new VideoTracks(info.source().videoId(), info.frames(), info.width(), info.height(), tracks);
    }

    /** Stores other tracks for a video, and the training segments that they make. */
    public static VideoResult replace(
            ArtifactStore store,
            VideoResult video,
            List<Track> tracks,
            MatchingConfig matching,
            Optional<Naming> naming) {
        VideoInfo info = video.info();
        try (JsonLines segments = new JsonLines(store)) {
            VideoTracks all =
                    new VideoTracks(info.source().videoId(), info.frames(), info.width(), info.height(), tracks);
            int masks = SegmentBuilder.build(all, View.of(info, store), video.shots(), matching, segments::write);
            int count = segments.count();
            return new VideoResult(
                    info,
                    video.chunks(),
                    JsonLines.store(store, tracks),
                    segments.commit(),
                    masks,
                    tracks.size(),
                    count,
                    video.stats(),
                    video.shots(),
                    naming);
        }
    }
}
