package io.flowcut.activities.label;

import io.flowcut.activities.base.step.ActivityBoundary;
import io.flowcut.activities.base.step.SharedTime;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.RunManifest;
import io.flowcut.activities.output.StagingFolder;
import io.flowcut.activities.output.packed.PackedFolder;
import io.flowcut.activities.video.input.KnownVideos;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.dataset.DatasetActivities;
import io.flowcut.workflows.dataset.DatasetActivities.AssembleRequest;
import io.flowcut.workflows.dataset.DatasetActivities.ExportRequest;
import io.flowcut.workflows.dataset.DatasetActivities.ManifestIndex;
import io.flowcut.workflows.dataset.DatasetActivities.OutcomesRequest;
import io.flowcut.workflows.dataset.DatasetActivities.PlacedVideo;
import io.flowcut.workflows.dataset.DatasetActivities.VideosRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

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
                MatchingConfig matching = request.config().matching();
                VideoResult video =
                        CheckedTracks.applyQuickly(outputs, request.output(), request.video(), matching, store);
                new MaskExport(store, names)
                        .process(video, new OutputFolder(outputs, StagingFolder.ofMasks(request.output())), progress);
                return StepStats.timed("export", time.seconds());
            }
        });
    }

    @Override
    public DatasetResult assemble(AssembleRequest request) {
        return ActivityBoundary.call(progress -> {
            try (SharedTime.Share time = SharedTime.PROCESS.begin()) {
                OutputFolder output = new OutputFolder(outputs, request.output());
                CheckedTracks checked = new CheckedTracks(outputs, request.output(), store, request.outcomes());
                PackedFolder packed = new PackedFolder(outputs, Location.of(request.output()));
                DatasetAssembly assembly = new DatasetAssembly(store, names);
                // A first attempt writes all parts, so that labelling again repairs a damaged one.
                if (progress.attempt() > 1) {
                    assembly.reusing(packed.parts());
                }
                DatasetResult result = assembly.process(request, output, checked, progress);
                if (request.config().dataset().packed()) {
                    packed.removeEarlierLabels();
                } else {
                    completeMasks(request, result, checked, progress);
                    packed.remove();
                }
                return result.after(StepStats.timed("assemble", time.seconds()));
            }
        });
    }

    /**
     * Makes the masks agree with annotations.json. They were written video by video, maybe days ago: since then files may have been lost, or
     * tracks corrected. A job that writes straight to its folder also finds those of the run before.
     */
    private void completeMasks(
            AssembleRequest request, DatasetResult result, CheckedTracks checked, StepProgress progress) {
        String uri = StagingFolder.ofMasks(request.output());
        if (!uri.equals(request.output())) {
            // What older workers have staged would be published in place of all masks.
            outputs.deleteAll(Location.of(request.output()).resolve(OutputNames.MASKS));
        }
        Location folder = Location.of(uri);
        OutputFolder output = new OutputFolder(outputs, uri);
        MaskExport export = new MaskExport(store, names);
        WrittenMasks written = new WrittenMasks(outputs, folder, progress);
        Set<String> others = new HashSet<>(written.videos());
        StepProgress compared = progress.tally("folders of masks checked");
        for (VideoResult video : new Outcomes(store).labelled(result.outcomes())) {
            VideoInfo info = video.info();
            others.remove(video.videoId());
            boolean whole = written.count(info) == info.labelled().count();
            if (!whole || (checked.has(info) && !checked.wereFoundQuickly(info, written.oldest(info)))) {
                export.process(video, output, progress);
            }
            if (!whole) {
                export.deleteOthers(info, output);
            }
            compared.finished(0);
        }
        if (!others.isEmpty()) {
            // The folder may hold masks of the user's own.
            Location published = Location.of(RunManifest.published(request.output()));
            others.retainAll(KnownVideos.read(outputs, published)
                    .orElseGet(KnownVideos::new)
                    .ids());
            others.forEach(
                    id -> outputs.deleteAll(folder.resolve(OutputNames.MASKS).resolve(id)));
        }
    }
}
