package io.flowcut.worker.run;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.label.DatasetAssembly;
import io.flowcut.activities.label.MaskExport;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.demo.GeneratedVideos;
import io.flowcut.worker.report.RunSummary;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.dataset.DatasetActivities.AssembleRequest;
import io.flowcut.workflows.dataset.DatasetActivities.OutcomesRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.dataset.VideoOutcome;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;

/**
 * Writes generated clips as a label output whose labels are the truth, with the frames in {@code frames/VIDEO}.
 *
 * @param finished told how many clips are done, from several threads
 */
public record GenerateRun(IntConsumer finished) {
    /** What {@code labelledBy} says of true labels. */
    public static final String TRUTH = "truth";

    private static final String FRAMES = "frames";

    /** @throws FlowCutException of type Storage when the folder holds frames or a run already, or cannot be written */
    public RunSummary run(GeneratedVideos.Clips clips, Path out, String name, FlowCutConfig config) {
        Instant started = Instant.now();
        if (Files.exists(out.resolve(FRAMES)) || Files.exists(out.resolve(OutputNames.SUMMARY))) {
            throw FlowCutException.storage(
                    out, "holds frames or a run already; name another folder", new IOException("in use"));
        }
        try (RunFolder folder = RunFolder.open(out.toString(), config.storage());
                Storage storage = new Storage(config.storage().options(Job.defaultStore(out.toString())));
                RunFolder.Staging staging = folder.stage(storage)) {
            Path frames = folder.local().resolve(FRAMES);
            List<VideoResult> videos =
                    new GeneratedVideos(frames, storage, config.pipeline().matching()).write(clips, finished);
            DatasetResult result = assemble(name, config.pipeline(), videos, storage, staging.uri());
            staging.publish(result);
            SummaryWriter writer = new SummaryWriter(staging, name, config, TRUTH);
            RunSummary summary = writer.build(result, started, Instant.now());
            writer.writeWithoutReport(result, summary);
            return summary;
        }
    }

    private static DatasetResult assemble(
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
        AssembleRequest request = new AssembleRequest(name, recorded, config, output);
        CheckedTracks checked = new CheckedTracks(storage.files(), output, store, recorded);
        return new DatasetAssembly(store, names).process(request, TRUTH, folder, checked, frames -> {});
    }
}
