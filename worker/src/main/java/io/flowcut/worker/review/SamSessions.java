package io.flowcut.worker.review;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.segment.sam.ClickTracker;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.config.OutlineConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoInfo;
import java.util.Comparator;
import java.util.function.IntFunction;

/**
 * Opens SAM on the videos under review. All share one network.
 *
 * @param outline its model is taken if it names one; otherwise any SAM in the cache
 */
record SamSessions(ModelRuntime runtime, OutlineConfig outline, ArtifactStore store, Frames frames) {
    private static final String SUGGESTED = "sam2.1-hiera-tiny";

    /** SAM on one video. It sees the frames of the view, since repeats share their masks. Not thread-safe. */
    static final class OnVideo implements AutoCloseable {
        private final VideoInfo video;
        private final View view;
        private final ClickTracker tracker;

        OnVideo(VideoInfo video, View view, ClickTracker tracker) {
            this.video = video;
            this.view = view;
            this.tracker = tracker;
        }

        VideoInfo video() {
            return video;
        }

        View view() {
            return view;
        }

        ClickTracker tracker() {
            return tracker;
        }

        /** A mask in a frame of the view at the size of the video, and without the pixels that are not labelled. */
        Rle inWhole(Rle mask, int frame) {
            Rle whole = mask.resized(video.width(), video.height());
            return view.lookedAt(view.start(frame)).map(whole::and).orElse(whole);
        }

        @Override
        public void close() {
            tracker.close();
        }
    }

    /** @throws FlowCutException of type MissingModel that says which command adds it */
    OnVideo open(VideoInfo video) {
        String model = model();
        View view = View.of(video, store);
        IntFunction<RgbImage> images = frame -> {
            try (FrameSource source = frames.openAt(video, view.place(frame))) {
                return source.read(view.place(frame));
            }
        };
        RgbImage any = images.apply(0);
        return new OnVideo(video, view, new ClickTracker(runtime, model, images, any.width(), any.height()));
    }

    /** The cache is asked each time, so that a model can be added while the page is open. */
    private String model() {
        ModelCache cache = runtime.cache();
        if (outline.byNetwork()) {
            Architectures.find(cache, outline.model());
            return outline.model();
        }
        return cache.names().stream()
                .filter(name -> name.startsWith("sam2"))
                .min(Comparator.comparing((String name) -> !name.equals(SUGGESTED)))
                .orElseThrow(() -> new FlowCutException(
                        ErrorType.MISSING_MODEL,
                        "Clicks need SAM 2.1. This command adds it: flowcut models add facebook/" + SUGGESTED));
    }
}
