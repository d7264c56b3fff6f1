package io.flowcut.activities.label;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.collection.CollectionMerge;
import io.flowcut.activities.collection.PublishedLabels;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.output.CollectionChanges;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.RunManifest;
import io.flowcut.activities.output.StagedChanges;
import io.flowcut.activities.output.StagingFolder;
import io.flowcut.activities.output.packed.PackedFolder;
import io.flowcut.workflows.dataset.DatasetActivities.AssembleRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The last step before publishing: joins the videos of a job with those that its output keeps, and writes what the output lacks of their labels. */
record JobAssembly(
        ArtifactStore store, FrameNames names, FileSystem files, AssembleRequest request, StepProgress progress) {

    private static final Logger LOG = LoggerFactory.getLogger(JobAssembly.class);

    DatasetResult process() {
        if (!StagingFolder.isOne(request.output())) {
            return write(
                    new CollectionMerge.Merged(request.outcomes(), CollectionChanges.NONE, /* keepsVideos= */ false),
                    Optional.empty());
        }
        PublishedLabels published = new PublishedLabels(files, store, output());
        try {
            return mergeWith(published);
        } catch (FlowCutException e) {
            if (e.type() != ErrorType.LOST_ARTIFACT || published.isEmpty()) {
                throw e;
            }
            // Beginning again would bring back the job's own results, but not those of earlier jobs.
            LOG.info("{}; the results of the earlier videos are checked", e.getMessage());
            published.checkTheStore();
            return mergeWith(published);
        }
    }

    private Location output() {
        return Location.of(RunManifest.published(request.output()));
    }

    private DatasetResult mergeWith(PublishedLabels published) {
        CollectionMerge merge =
                new CollectionMerge(store, published, request.config(), progress.tally("videos listed"));
        return write(merge.process(request.outcomes()), Optional.of(published));
    }

    /** @param published empty where the job writes straight to its output */
    private DatasetResult write(CollectionMerge.Merged merged, Optional<PublishedLabels> published) {
        boolean packed = request.config().dataset().packed();
        Location place = Location.of(request.output());
        PackedFolder staged = new PackedFolder(files, place);
        EarlierBatches batches = published
                .filter(labels -> packed && !labels.isEmpty())
                .map(labels -> EarlierBatches.of(new PackedFolder(files, output()), labels.run()))
                .orElse(EarlierBatches.NONE);
        CheckedTracks checked = new CheckedTracks(files, request.output(), store, merged.outcomes());
        DatasetResult result = new DatasetAssembly(store, names)
                .reusing(progress.attempt() > 1 ? batches.and(staged.parts()) : batches)
                .after(merged.changes())
                .process(
                        new AssembleRequest(request.name(), merged.outcomes(), request.config(), request.output()),
                        new OutputFolder(files, request.output()),
                        checked,
                        progress);
        Optional<List<String>> removedMasks = Optional.empty();
        if (packed) {
            staged.removeEarlierLabels();
        } else {
            removedMasks = new MaskStaging(store, names, files, request.output())
                    .complete(result, checked, published, progress);
            staged.remove();
        }
        if (removedMasks.isPresent()
                || merged.keepsVideos()
                || !batches.finished().isEmpty()) {
            new StagedChanges(published.orElseThrow().digest(), removedMasks)
                    .stage(files, place, packed ? OutputNames.PACKED : OutputNames.ANNOTATIONS);
        }
        return result;
    }
}
