package io.flowcut.worker.request;

import io.flowcut.activities.base.step.ActivityBoundary;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.select.ScanActivitiesImpl;
import io.flowcut.activities.select.StoredScans;
import io.flowcut.worker.experiments.SelectionRun;
import io.flowcut.worker.jobs.inputs.Preparation;
import io.flowcut.worker.jobs.opening.SelectionOpener;
import io.flowcut.worker.output.JobKind;
import io.flowcut.worker.selection.SelectionOutput;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.api.SelectRequest;
import io.flowcut.workflows.api.SelectResult;
import io.flowcut.workflows.request.SelectActivities;
import io.flowcut.workflows.select.OpenedSelection;
import io.flowcut.workflows.video.VideoSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Opens a selection, and writes its output. */
record SelectActivitiesImpl(RequestActivitiesImpl requests, StoredScans scans, ModelScanActivitiesImpl inspections)
        implements SelectActivities {

    @Override
    public OpenedSelection openSelection(Object request) {
        return requests.asJob(progress -> new SelectionOpener(
                        RequestReader.read(request, SelectRequest.class), requests.preparation(progress))
                .read(requests.registry()));
    }

    @Override
    public SelectResult chooseClips(OpenedSelection opened, Optional<ArtifactRef> failures) {
        return ActivityBoundary.call(progress -> {
            Storage storage = scans.storage();
            List<VideoSource> videos = new ArrayList<>();
            Preparation.forEachVideo(storage, opened.manifest(), videos::add);
            SelectResult made = new SelectionOutput(
                            scans,
                            opened,
                            opened.model().map(inspections::find),
                            ScanActivitiesImpl.failures(storage.artifacts(), failures),
                            progress)
                    .write(videos);

            Location folder = Location.of(opened.output());
            String digest = Sha256.of(storage.files(), Location.of(made.clips()), bytes -> {});
            List<String> warnings = new ArrayList<>(made.warnings());
            requests.job()
                    .run(JobKind.SELECTING, folder)
                    .finished(new SelectionRun(opened, made, digest, System.currentTimeMillis()))
                    .ifPresent(warnings::add);
            requests.job().finish(folder);
            return new SelectResult(
                    made.state(), made.counts(), made.failures(), warnings, made.clips(), made.report(), made.table());
        });
    }
}
