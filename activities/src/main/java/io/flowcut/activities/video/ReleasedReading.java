package io.flowcut.activities.video;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.workflows.video.VideoInfo;
import java.util.Optional;

/**
 * Labels that were made before images and videos were mirrored, turned and lit as viewers show them belong to the frames
 * as they were read then. Such a video has another digest now; the old one tells its labels.
 */
public final class ReleasedReading {
    private ReleasedReading() {}

    /**
     * A video as it was read when its labels were made: mostly as it is read now.
     *
     * @param digest of the video that was labelled, with its width and height
     * @param store has the index, and takes that of the earlier reading
     * @return empty when the content is another one
     */
    public static Optional<VideoInfo> of(VideoInfo now, String digest, int width, int height, ArtifactStore store) {
        if (now.digest().equals(digest)) {
            return Optional.of(now);
        }
        return StoredJson.read(store, now.index(), VideoIndex.class)
                .earlier(digest)
                .map(index -> StoredJson.write(store, index))
                .map(index -> new VideoInfo(now.source(), digest, now.frames(), width, height, index, now.warnings()));
    }
}
