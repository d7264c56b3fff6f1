package io.flowcut.worker.request;

import io.flowcut.activities.base.step.ActivityBoundary;
import io.flowcut.activities.label.PythonModelCheck;
import io.flowcut.activities.propose.api.DetectorModel;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.select.InspectedVideo;
import io.flowcut.activities.select.StoredScans;
import io.flowcut.workflows.config.DetectorConfig;
import io.flowcut.workflows.select.ModelScanActivities;
import io.flowcut.workflows.select.ScanActivities;
import io.flowcut.workflows.video.VideoSource;
import java.util.function.Supplier;

/**
 * Runs a model in the scans of a selection.
 *
 * @param networks on this worker's device; they are made when the first selection has a model
 */
record ModelScanActivitiesImpl(StoredScans scans, Supplier<Networks> networks) implements ModelScanActivities {
    @Override
    public DetectorConfig checkModelOfScan(DetectorConfig model, String job) {
        return ActivityBoundary.call(_ -> PythonModelCheck.withCurrentWeights(
                model, networks.get().python(), job, scans.storage().artifacts()));
    }

    @Override
    public ScanActivities.OpenedVideo openInspection(VideoSource source, DetectorConfig model) {
        return ActivityBoundary.call(progress -> {
            InspectedVideo video = new InspectedVideo(scans.open(source, progress), find(model));
            return ScanActivities.OpenedVideo.lacking(video.video().parts(), video.missing());
        });
    }

    @Override
    public void inspectPart(VideoSource source, int part, DetectorConfig model) {
        ActivityBoundary.call(progress -> {
            new InspectedVideo(scans.open(source, progress), find(model)).inspectPart(part, progress);
            return part;
        });
    }

    InspectedVideo.Model find(DetectorConfig config) {
        DetectorModel model = DetectorModel.find(config, networks.get());
        return new InspectedVideo.Model(
                model.identity(),
                config.minScore() > 0 ? config.minScore() : model.card().minScore(),
                () -> model.open().apply(scans.storage().scratch()));
    }
}
