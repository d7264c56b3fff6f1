package io.flowcut.activities.select;

import com.google.common.collect.Iterables;
import io.flowcut.activities.base.step.ActivityBoundary;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.JsonLines;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.dataset.VideoOutcome.FailedVideo;
import io.flowcut.workflows.select.ScanActivities;
import io.flowcut.workflows.video.VideoSource;
import java.util.List;
import java.util.Optional;

/** Scans videos into the store. */
public record ScanActivitiesImpl(StoredScans scans) implements ScanActivities {

    @Override
    public OpenedVideo openScan(VideoSource source) {
        return ActivityBoundary.call(progress -> {
            ScannedVideo video = scans.open(source, progress);
            if (video.parts() == 1) {
                // This worker may have just fetched the file.
                video.scanPart(0, progress);
                return new OpenedVideo(1, 0, 0);
            }
            return OpenedVideo.lacking(video.parts(), video.missing());
        });
    }

    @Override
    public void scanPart(VideoSource source, int part) {
        ActivityBoundary.call(progress -> scans.open(source, progress).scanPart(part, progress));
    }

    @Override
    public ArtifactRef recordScanFailures(Optional<ArtifactRef> previous, List<FailedVideo> failures) {
        ArtifactStore store = scans.storage().artifacts();
        return ActivityBoundary.call(
                progress -> JsonLines.store(store, Iterables.concat(failures(store, previous), failures)));
    }

    /** Reads what {@link #recordScanFailures} has stored. */
    public static List<FailedVideo> failures(ArtifactStore store, Optional<ArtifactRef> recorded) {
        return recorded.map(list -> JsonLines.read(store, list, FailedVideo.class))
                .orElse(List.of());
    }
}
