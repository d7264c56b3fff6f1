package io.flowcut.activities.label;

import io.flowcut.activities.base.step.ActivityBoundary;
import io.flowcut.activities.base.step.SharedTime;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.dataset.DatasetActivities;
import io.flowcut.workflows.dataset.DatasetActivities.ExportRequest;
import io.flowcut.workflows.dataset.DatasetActivities.ManifestIndex;
import io.flowcut.workflows.dataset.DatasetActivities.OutcomesRequest;
import io.flowcut.workflows.dataset.DatasetActivities.OutputRequest;
import io.flowcut.workflows.dataset.DatasetActivities.PlacedVideo;
import io.flowcut.workflows.dataset.DatasetActivities.VideosRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.video.StepStats;
import java.util.List;

/**
 * The steps of a dataset as Temporal activities.
 *
 * @param outputs where the folder lies that a request names
 */
public record DatasetActivitiesImpl(ArtifactStore store, FrameNames names, FileSystem outputs)
        implements DatasetActivities {

    @Override
    public ManifestIndex indexManifest(ArtifactRef manifest) {
        return ActivityBoundary.call(progress -> new ManifestIndexer(store).split(manifest, progress));
    }

    @Override
    public List<PlacedVideo> readVideos(VideosRequest request) {
        return ActivityBoundary.call(progress -> new ManifestIndexer(store).read(request));
    }

    @Override
    public ArtifactRef recordOutcomes(OutcomesRequest request) {
        return ActivityBoundary.call(progress -> new Outcomes(store).append(request));
    }

    @Override
    public StepStats exportMasks(ExportRequest request) {
        return ActivityBoundary.call(progress -> {
            try (SharedTime.Share time = SharedTime.PROCESS.begin()) {
                if (request.config().dataset().packed()) {
                    // A loss that shows now makes the workflow label this video again. In the assembly, the whole
                    // job would begin again.
                    store.verify(request.video().tracks());
                    return StepStats.timed("export", time.seconds());
                }
                new MaskStaging(store, names, outputs, request.output())
                        .export(request.video(), request.config().matching(), progress);
                return StepStats.timed("export", time.seconds());
            }
        });
    }

    @Override
    public DatasetResult assemble(OutputRequest request) {
        return ActivityBoundary.call(progress -> {
            try (SharedTime.Share time = SharedTime.PROCESS.begin()) {
                DatasetResult result = new JobOutputBuilder(store, names, outputs, request, progress).process();
                return result.after(StepStats.timed("assemble", time.seconds()));
            }
        });
    }
}
