package io.flowcut.activities.label;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.util.Optional;

/**
 * Remembers the index of a video file that is labelled with settings of its own, such as a range or a frame rate. The probe remembers it only
 * under these settings. A training does not know them, and would decode the whole file to get the same index.
 */
public record PartProbes(Storage storage) {
    private static final int VERSION = 1;

    private static String key(String uri, String digest) {
        return StepKey.of("probe of a part", VERSION)
                .input(Location.of(uri).uri())
                .input(digest)
                .hex();
    }

    public void remember(VideoInfo info) {
        VideoSource source = info.source();
        // Tone mapping is the one setting that changes the index of a file, and a training has the default.
        if (source.choice().isPresent()
                && source.settings().toneMap() == FootageConfig.DEFAULT.toneMap()
                && VideoIndex.of(info, storage.artifacts()) instanceof VideoIndex.File) {
            VideoSource plain = new VideoSource(source.videoId(), source.uri(), Optional.empty());
            VideoInfo whole = new VideoInfo(
                    plain, info.digest(), info.frames(), info.width(), info.height(), info.index(), info.warnings());
            StoredJson.keep(storage.artifacts(), key(source.uri(), info.digest()), whole);
        }
    }

    /** The whole video, without a view. It is empty unless the file is still as it was, and its index still in the store. */
    public Optional<VideoInfo> find(String uri, String digest) {
        try {
            return StoredJson.find(storage.artifacts(), key(uri, digest), VideoInfo.class)
                    .filter(this::isUnchanged);
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.LOST_ARTIFACT);
            return Optional.empty();
        }
    }

    private boolean isUnchanged(VideoInfo info) {
        Optional<FileSystem.Entry> now =
                storage.files().stat(Location.of(info.source().uri()));
        return now.isPresent()
                && VideoIndex.of(info, storage.artifacts()) instanceof VideoIndex.File then
                && then.size() == now.get().size()
                && then.modifiedMillis() == now.get().modified().toEpochMilli();
    }
}
