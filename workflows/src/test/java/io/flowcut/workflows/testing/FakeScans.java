package io.flowcut.workflows.testing;

import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.dataset.VideoOutcome.FailedVideo;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.select.ScanActivities;
import io.flowcut.workflows.video.VideoSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Scans nothing, and notes what it was asked. A video has one part unless a test says otherwise. */
public final class FakeScans implements ScanActivities {
    public final Map<String, OpenedVideo> longVideos = new ConcurrentHashMap<>();

    /** Calls that fail, written as in {@link #calls}. */
    public final List<String> damaged = new CopyOnWriteArrayList<>();

    /** The id of each video that was opened, and {@code ID/PART} of each part that was scanned. */
    public final List<String> calls = new CopyOnWriteArrayList<>();

    public final List<FailedVideo> recorded = new CopyOnWriteArrayList<>();

    @Override
    public OpenedVideo openScan(VideoSource video) {
        call(video.videoId());
        return longVideos.getOrDefault(video.videoId(), new OpenedVideo(1, 0, 0));
    }

    @Override
    public void scanPart(VideoSource video, int part) {
        call(video.videoId() + "/" + part);
    }

    private void call(String name) {
        calls.add(name);
        if (damaged.contains(name)) {
            throw ErrorType.toFailure(FlowCutException.badInput(name, "damaged"));
        }
    }

    @Override
    public ArtifactRef recordScanFailures(Optional<ArtifactRef> previous, List<FailedVideo> failures) {
        recorded.addAll(failures);
        return FakeSteps.ref("failures");
    }
}
