package io.flowcut.worker.review;

import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.output.CollectionChanges;
import io.flowcut.activities.output.FramesOrGrey;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.RecentFrames;
import io.flowcut.activities.video.SharedDecoders;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.video.VideoInfo;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The frames of the videos under review, at a size for the screen. Decoders stay open between requests, since a seek is slow. Thread-safe. */
final class Frames implements AutoCloseable {
    /** Longer side of a frame, in pixels. */
    static final int LONGEST = 1280;

    private static final long RECENT_BYTES = 96L << 20;

    /** Frames that are decoded together, so that going backwards seeks once for all of them. */
    private static final int BLOCK = 8;

    private final SharedDecoders decoders = new SharedDecoders(0, Long.MAX_VALUE);
    private final RecentFrames recent;

    /** The ids of the videos that have turned out to be gone or changed. */
    private final Set<String> missing = new ConcurrentSkipListSet<>();

    Frames(Storage storage) {
        recent = new RecentFrames(
                video -> VideoIndex.open(new VideoProber(storage).readable(video), storage, LONGEST, decoders),
                RECENT_BYTES);
    }

    /** For one thread, which closes it. */
    FrameSource open(VideoInfo video) {
        return recent.open(video);
    }

    /** Opens a video for one thread, where the frames just before the given one are likely to be wanted next. */
    FrameSource openAt(VideoInfo video, int frame) {
        try (FrameSource frames = open(video)) {
            IntStream.rangeClosed(frame - frame % BLOCK, frame).forEach(frames::read);
        }
        return open(video);
    }

    /** For the screen: the frames that one of the other methods opens, or grey ones. */
    FrameSource shown(VideoInfo video, Supplier<FrameSource> opener) {
        return new FramesOrGrey(video, LONGEST, opener, () -> noteMissing(video));
    }

    void noteMissing(VideoInfo video) {
        missing.add(video.source().videoId());
    }

    boolean isMissing(String video) {
        return missing.contains(video);
    }

    /** Names the missing videos, if there are any. */
    Optional<String> problem() {
        return Optional.of(missing)
                .filter(videos -> !videos.isEmpty())
                .map(videos ->
                        "videos that are gone, have changed or need storage.extraCodecs are shown in grey, and their tracks can be neither redrawn nor compared: "
                                + CollectionChanges.firstOf(videos));
    }

    @Override
    public void close() {
        decoders.close();
    }
}
