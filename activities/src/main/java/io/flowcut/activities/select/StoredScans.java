package io.flowcut.activities.select;

import com.google.common.base.Suppliers;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.workflows.video.VideoSource;
import java.util.function.Supplier;

/** Opens the videos that a worker scans. They share one scanner, which is made when the first part needs it. Thread-safe. */
public final class StoredScans {
    private final Storage storage;
    private final Supplier<VideoScanner> scanner;

    public StoredScans(Storage storage, ModelRuntime runtime) {
        this.storage = storage;
        scanner = Suppliers.memoize(() -> new VideoScanner(runtime));
    }

    public Storage storage() {
        return storage;
    }

    /** @throws io.flowcut.workflows.error.FlowCutException of type BadInput when the video cannot be opened, or lacks its range or its region */
    public ScannedVideo open(VideoSource video, StepProgress progress) {
        return new ScannedVideo(storage, video, scanner, progress);
    }
}
