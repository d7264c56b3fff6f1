package io.flowcut.worker.jobs.inputs;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.workflows.config.DatasetConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells a large job of the packed layout. No video is probed yet, so it goes by their number and by the sizes of a few files. */
final class LayoutAdvice {
    private static final Logger log = LoggerFactory.getLogger(LayoutAdvice.class);
    private static final int MANY_VIDEOS = 1000;

    /** About an hour of video at 2 Mbit/s. */
    private static final long MANY_BYTES = 1_000_000_000;

    private static final int SAMPLED = 8;

    private LayoutAdvice() {}

    static Optional<String> of(List<VideoSource> videos, DatasetConfig config, FileSystem files) {
        if (config.packed() || (videos.size() < MANY_VIDEOS && bytes(videos, files) < MANY_BYTES)) {
            return Optional.empty();
        }
        return Optional.of(
                "this large job writes a PNG for every frame; --layout packed (dataset.layout) writes a few Parquet files instead");
    }

    private static double bytes(List<VideoSource> videos, FileSystem files) {
        int count = Math.min(SAMPLED, videos.size());
        return videos.size()
                * IntStream.range(0, count)
                        .mapToLong(i -> size(videos.get(i * videos.size() / count), files))
                        .average()
                        .orElse(0);
    }

    private static long size(VideoSource video, FileSystem files) {
        try {
            return files.stat(Location.of(video.uri()))
                    .map(FileSystem.Entry::size)
                    .orElse(0L);
        } catch (FlowCutException e) {
            log.debug("{} has no size, and its probe will report why", video.videoId(), e);
            return 0;
        }
    }
}
