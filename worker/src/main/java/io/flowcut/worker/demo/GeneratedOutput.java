package io.flowcut.worker.demo;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.label.MaskExport;
import io.flowcut.activities.label.OutputBuilder;
import io.flowcut.activities.method.Provenance;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.OverwriteGuard;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.jobs.inputs.Preparation;
import io.flowcut.worker.output.Journal;
import io.flowcut.worker.output.LabelsAtRisk;
import io.flowcut.worker.output.Output;
import io.flowcut.worker.output.Publication;
import io.flowcut.worker.output.SummaryFacts;
import io.flowcut.worker.report.OutputSummary;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.dataset.DatasetActivities.OutcomesRequest;
import io.flowcut.workflows.dataset.DatasetActivities.OutputRequest;
import io.flowcut.workflows.dataset.VideoOutcome;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoResult;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntConsumer;

/**
 * Writes generated clips as a label output whose labels are the truth, with the frames in {@code frames/VIDEO}.
 *
 * @param finished told how many clips are done, from several threads
 */
public record GeneratedOutput(IntConsumer finished) {

    private static final String FRAMES = "frames";

    /** @throws FlowCutException when the folder holds other frames or labels that may not be replaced, or cannot be written */
    public OutputSummary run(
            GeneratedVideos.Clips clips, Path out, String name, FlowCutConfig config, boolean replace) {
        Location folder = Location.of(out);
        OverwriteGuard guard = new OverwriteGuard(DiskFiles.FAST, folder, replace);
        guard.requireOwn(Map.of(FRAMES, clips.toString()));
        // With frames of these very clips, the ground truth in the folder is theirs.
        boolean again = !guard.isFree(List.of(FRAMES))
                && StoredSummary.find(DiskFiles.FAST, folder)
                        .map(run -> run.labelledBy().isGroundTruth())
                        .orElseGet(() -> Journal.isIn(DiskFiles.FAST, folder));
        if (!again) {
            guard.requireAbsent(LabelsAtRisk.FILES);
            guard.requireAbsent(List.of(OutputNames.MASKS));
        }
        return write(clips, out, name, config);
    }

    private OutputSummary write(GeneratedVideos.Clips clips, Path out, String name, FlowCutConfig config) {
        Instant started = Instant.now();

        Path frames = Output.localFolder(out.toString(), config.storage()).resolve(FRAMES);
        try (Storage storage = new Storage(config.storage().options(Output.defaultStore(out.toString())))) {
            return Publication.ofGenerated(
                    new Output(config, out.toString(), storage),
                    staging -> {
                        List<VideoResult> videos = new GeneratedVideos(
                                        frames, storage, config.pipeline().matching())
                                .write(clips, finished);
                        return assemble(name, config.pipeline(), videos, storage, staging);
                    },
                    () -> new SummaryFacts(
                            name,
                            config,
                            Provenance.GROUND_TRUTH,
                            Preparation.promptsPath(config.pipeline()),
                            0,
                            List.of(),
                            started,
                            Instant.now(),
                            /* busyCores= */ null));
        }
    }

    private static OutputBuilder.Assembled assemble(
            String name, PipelineConfig config, List<VideoResult> videos, Storage storage, String output) {
        ArtifactStore store = storage.artifacts();
        FrameNames names = FrameNames.stored(storage.artifacts());
        OutputFolder folder = new OutputFolder(storage.files(), output);
        MaskExport masks = new MaskExport(store, names);
        List<VideoOutcome> outcomes = new ArrayList<>();
        for (VideoResult video : videos) {
            masks.process(video, folder, frames -> {});
            outcomes.add(new VideoOutcome(outcomes.size(), Optional.of(video), Optional.empty()));
        }
        ArtifactRef recorded = new Outcomes(store).append(new OutcomesRequest(Optional.empty(), outcomes));
        OutputRequest request = new OutputRequest(name, recorded, config, output);
        CheckedTracks checked = new CheckedTracks(storage.files(), output, store, recorded);
        return new OutputBuilder(store, names).process(request, Provenance.GROUND_TRUTH, folder, checked, frames -> {});
    }
}
