package io.flowcut.worker.selection;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.select.ClipChoice.Clip;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.probe.ListedVideo;
import io.flowcut.worker.report.SelectionReport;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoSource;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the best frame of clips for the report. It keeps the last recording open. */
final class ClipImages implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClipImages.class);

    private final Storage storage;
    private final List<VideoSource> recordings;
    private final StepProgress progress;
    private @Nullable FrameSource frames;
    private int open;

    ClipImages(Storage storage, List<VideoSource> recordings, StepProgress progress) {
        this.storage = storage;
        this.recordings = recordings;
        this.progress = progress.tally("images read");
    }

    /** Empty where the file has gone or changed since its scan was read. */
    Optional<RgbImage> read(Clip clip) {
        progress.finished(0);
        try {
            if (frames == null || open != clip.recording()) {
                close();
                ListedVideo video = ListedVideo.of(storage, recordings.get(clip.recording()), progress);
                if (clip.bestFrame() >= video.video().frames()) {
                    return Optional.empty();
                }
                open = clip.recording();
                frames = video.open(SelectionReport.SIDE);
            }
            return Optional.of(frames.read(clip.bestFrame()));
        } catch (FlowCutException e) {
            FileSystem.rethrowUnlessOfFile(e);
            LOG.warn("{}; the report has no image of its clip", e.getMessage());
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        if (frames != null) {
            frames.close();
            frames = null;
        }
    }
}
