package io.flowcut.worker.run;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.google.common.collect.Streams;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Content;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.corrections.CompleteFrames;
import io.flowcut.activities.corrections.Sample;
import io.flowcut.activities.doubts.Doubts;
import io.flowcut.activities.formats.labels.LabelSummary;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.method.ProposerTraits;
import io.flowcut.activities.method.Provenance;
import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.CollectionChanges;
import io.flowcut.activities.output.Coverage;
import io.flowcut.activities.output.Estimate;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.RecordedOrigin;
import io.flowcut.activities.output.RunManifest;
import io.flowcut.activities.propose.Proposers;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.worker.config.ConfigSchema;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.report.BuildInfo;
import io.flowcut.worker.report.HtmlReport;
import io.flowcut.worker.report.ReportedVideos;
import io.flowcut.worker.report.RunSummary;
import io.flowcut.worker.report.RunSummary.Digests;
import io.flowcut.worker.report.RunSummary.Model;
import io.flowcut.worker.report.RunSummary.Step;
import io.flowcut.worker.report.RunSummary.Video;
import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.api.LabelResult.Counts;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.dataset.VideoOutcome.FailedVideo;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Doubt;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.ModelUse;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoOrigin;
import io.flowcut.workflows.video.VideoResult;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes run.json and the report beside labels that are in their place, however these came there. */
final class SummaryWriter {
    private static final ObjectWriter JSON = Json.READABLE.writer().without(JsonGenerator.Feature.AUTO_CLOSE_TARGET);

    private final String name;
    private final FlowCutConfig config;
    private final String labelledBy;
    private final String promptsPath;
    private final int duplicateRows;
    private final RunFolder.Staging outputs;
    private final Storage storage;
    private final Location folder;

    /** For labels that were made as the settings say. */
    SummaryWriter(RunFolder.Staging outputs, String name, FlowCutConfig config) {
        this(outputs, name, config, Provenance.of(config.pipeline()).toString());
    }

    SummaryWriter(RunFolder.Staging outputs, String name, FlowCutConfig config, String labelledBy) {
        this(outputs, name, config, labelledBy, Preparation.promptsPath(config.pipeline()), 0);
    }

    /** For a job that may have been started in another directory. */
    SummaryWriter(RunFolder.Staging outputs, DatasetRequest request, FlowCutConfig worker) {
        this(
                outputs,
                request.name(),
                worker.with(request.config()),
                Provenance.of(request.config()).toString(),
                request.promptsPath(),
                request.duplicateRows());
    }

    SummaryWriter(
            RunFolder.Staging outputs,
            String name,
            FlowCutConfig config,
            String labelledBy,
            String promptsPath,
            int duplicateRows) {
        this.duplicateRows = duplicateRows;
        this.promptsPath = promptsPath;
        this.name = name;
        this.config = config;
        this.labelledBy = labelledBy;
        this.outputs = outputs;
        storage = outputs.storage();
        folder = outputs.folder().root();
    }

    /** Writes the report, and then run.json. */
    LabelJob.Labelled write(DatasetResult result, Instant started, Instant ended) {
        RunSummary summary = build(result, started, ended);
        boolean appended = summary.appended() != null;
        if (appended) {
            // The readers of a collection need not wait for the report. Programs may take the run.json of another
            // output for the end of its job.
            writeWithoutReport(result, summary);
        }
        ArtifactStore store = storage.artifacts();
        CheckedTracks checked = new CheckedTracks(storage.files(), folder.uri(), store, result.outcomes());
        StepProgress images = outputs.progress().tally("images in the report");
        Function<VideoInfo, FrameSource> frames = video -> new CountedFrames(
                WorkingFrames.toReduce(new VideoProber(storage).readable(video), storage, HtmlReport.SIDE), images);
        new HtmlReport(frames, checked::of, outputs.progress())
                .write(
                        outputs.folder().local(),
                        summary,
                        ReportedVideos.of(new Outcomes(store).labelled(result.outcomes()), store),
                        store);
        upload(OutputNames.REPORT);
        upload(OutputNames.PREVIEW);
        if (!appended) {
            writeWithoutReport(result, summary);
        }
        // Videos are read from the store, which will be closed.
        return new LabelJob.Labelled(
                summary.listing(1), folder.resolve(OutputNames.REPORT).toString(), folder, Optional.empty());
    }

    /** Writes run.json alone, and which run in the store the labels are of; the report takes longer than the labels. */
    void writeWithoutReport(DatasetResult result, RunSummary summary) {
        manifest(result).ifPresent(run -> write(OutputNames.RUN, out -> out.write(run.json())));
        write(OutputNames.SUMMARY, out -> {
            JSON.writeValue(out, summary);
            out.write('\n');
        });
    }

    private Optional<RunManifest> manifest(DatasetResult result) {
        return new StoredLabels(storage).inStore(folder, run -> run.digest().equals(result.digest()));
    }

    private void write(String file, Content content) {
        storage.files().write(Location.of(outputs.folder().local().resolve(file)), content);
        upload(file);
    }

    /** Brings a file from this machine to an output folder in S3. */
    private void upload(String file) {
        if (folder.path().isEmpty()) {
            storage.files().copy(Location.of(outputs.folder().local().resolve(file)), folder.resolve(file));
        }
    }

    RunSummary build(DatasetResult result, Instant started, Instant ended) {
        ArtifactStore store = storage.artifacts();
        CompleteFrames complete = new CompleteFrames(storage.files(), folder, store);
        WaitingObjects waiting = new WaitingObjects(storage.files(), folder);
        Iterable<VideoResult> labelled = new Outcomes(store).labelled(result.outcomes());
        double seconds = Duration.between(started, ended).toMillis() / 1e3;
        Optional<RunManifest> run = manifest(result);
        CollectionChanges changes = run.map(RunManifest::changes).orElse(CollectionChanges.NONE);
        String startedAt = started.truncatedTo(ChronoUnit.SECONDS).toString();
        BiFunction<VideoResult, Coverage, List<FrameRange>> completeFrames = (video, seen) -> waiting.complete(
                video.info().digest(), FrameRanges.with(complete.of(video.info(), seen), givenCompletely(video)));
        VideoDetails details = VideoDetails.of(result.outcomes(), completeFrames, store, outputs.progress());
        Function<VideoResult, Video> described = video ->
                video(video, details.ignored(video), details.complete(video), origin(video, changes, startedAt));
        Provenance methods = Provenance.of(changes.labelledByOr(labelledBy));
        boolean prompted = details.hasPrompts();
        int failed = result.failedVideos();
        Counts counts = new Counts(
                result.videos() - failed, failed, result.frames(), result.masks(), result.tracks(), result.segments());
        return new RunSummary(
                RunSummary.FORMAT_VERSION,
                name,
                failed == 0 ? "done" : "doneWithSkippedVideos",
                (prompted ? methods.withPrompts() : methods).toString(),
                BuildInfo.versions(),
                startedAt,
                seconds,
                details.newFrames() / Math.max(seconds, 1e-3),
                counts,
                changes.appended(),
                result.classes().orElse(null),
                prompted ? prompts() : null,
                promptsPath,
                run.flatMap(this::estimate).orElse(null),
                digests(result, details.inputs()),
                models(result.stats()),
                withRest(steps(result.stats()), seconds),
                GpuUse.of(result.stats(), config.pipeline()),
                warnings(result, changes, details),
                details.doubts(),
                failures(result),
                duplicateRows,
                () -> Streams.stream(labelled).map(described).iterator(),
                ConfigSchema.sections(ConfigSchema.keys(config)));
    }

    /** A result names only the first ones. */
    private List<FailedVideo> failures(DatasetResult result) {
        return result.failures().size() == result.failedVideos()
                ? result.failures()
                : new Outcomes(storage.artifacts())
                        .from(0, result.outcomes())
                        .flatMap(outcome -> outcome.failure().stream())
                        .toList();
    }

    private List<FrameRange> givenCompletely(VideoResult video) {
        PipelineConfig pipeline = config.pipeline();
        return video.kept().isEmpty()
                        && pipeline.method().labelsGivenFramesAlone()
                        && !pipeline.prompts().addMissing()
                ? Proposers.completeFrames(video.info(), storage.artifacts(), outputs.progress())
                : List.of();
    }

    /** None where an earlier release has read them. */
    private List<LabelSummary> prompts() {
        Location file = folder.resolve(OutputNames.PROMPTS);
        Optional<byte[]> kept = storage.files().read(file);
        try {
            return kept.isEmpty() ? List.of() : List.of(Json.COMPACT.readValue(kept.get(), LabelSummary[].class));
        } catch (IOException e) {
            throw FlowCutException.badInput(file, "is damaged; remove it, and label again");
        }
    }

    /** A sample is of the tracks that were found, which the manifest of these labels has first. */
    private Optional<Estimate> estimate(RunManifest run) {
        return Sample.read(storage.files(), folder, new StoredLabels(storage).found(run))
                .flatMap(Sample::estimate);
    }

    /** Those about the collection, those of the videos, whether the run found next to nothing, and last the doubts. */
    private List<String> warnings(DatasetResult result, CollectionChanges changes, VideoDetails details) {
        List<String> warnings = new ArrayList<>(changes.warnings());
        warnings.addAll(result.warnings());
        // Fewer masks than that cannot be in half of the frames. Those in which nothing moves are expected to have
        // none.
        if (!config.pipeline().method().labelsGivenFramesAlone()
                && 2 * result.masks() < result.frames() - details.stillFrames()) {
            String counts = result.masks() + " masks in " + result.frames() + " frames";
            warnings.add("most frames have no mask (" + counts + "); " + likelyCause(result));
        }
        warnings.addAll(details.doubts().warnings());
        return warnings;
    }

    private String likelyCause(DatasetResult result) {
        if (result.classes().filter(classes -> classes.leftOut() > 0).isPresent()) {
            return "tracks that are none of the classes were left out, which classes.keepUnnamed=true keeps";
        }
        PipelineConfig pipeline = config.pipeline();
        return ProposerTraits.requestedBy(pipeline).stream()
                .flatMap(proposer -> proposer.whyFewMasks(pipeline).stream())
                .findFirst()
                .orElseThrow();
    }

    /** Null where the run's own settings tell it, since commands up to 0.6.0 refuse a run.json with further fields. */
    private @Nullable RecordedOrigin origin(VideoResult video, CollectionChanges changes, String startedAt) {
        VideoOrigin origin = video.origin().orElse(null);
        if (origin == null) {
            return null;
        }
        boolean asTheRun = changes.appended() == null
                && (video.kept().isEmpty()
                        || origin.settings().equals(VideoOrigin.changed(Settings.values(config.pipeline()))));
        return asTheRun
                ? null
                : new RecordedOrigin(
                        origin.labelledBy(),
                        video.kept().map(VideoOrigin.Kept::startedAt).orElse(startedAt),
                        origin.settings());
    }

    static Video video(
            VideoResult result, @Nullable Rle ignored, List<FrameRange> complete, @Nullable RecordedOrigin origin) {
        VideoInfo info = result.info();
        List<Doubt> doubts = Doubts.outside(info, complete);
        return new Video(
                info.source().videoId(),
                info.source().uri(),
                info.digest(),
                info.frames(),
                info.width(),
                info.height(),
                result.maskCount(),
                result.trackCount(),
                result.segmentCount(),
                steps(result.stats()),
                result.plan().orElse(null),
                result.shots(),
                info.fixedCamera(),
                info.footage(),
                ignored,
                complete,
                Stream.concat(info.warnings().stream(), doubts.stream().map(Doubt::warning))
                        .toList(),
                doubts,
                origin);
    }

    private static List<Model> models(List<StepStats> stats) {
        List<Model> models = new ArrayList<>();
        for (StepStats step : stats) {
            for (ModelUse use : step.models()) {
                models.add(new Model(
                        step.step(), use.name(), use.sha256(), use.engine(), use.precision(), use.randomWeights()));
            }
        }
        return models;
    }

    private static List<Step> steps(List<StepStats> stats) {
        return stats.stream()
                .map(step -> new Step(step.step(), step.computed(), step.reused(), step.seconds()))
                .toList();
    }

    /**
     * Adds the time in which no step ran: start, scheduling and publishing. It is 0 where several workers took more time than the run; the
     * row is always there, so that the rows of a summary do not depend on timing.
     */
    private static List<Step> withRest(List<Step> steps, double seconds) {
        double rest = seconds - steps.stream().mapToDouble(Step::seconds).sum();
        return Stream.concat(steps.stream(), Stream.of(new Step(RunSummary.OTHER, 0, 0, Math.max(0, rest))))
                .toList();
    }

    private Digests digests(DatasetResult result, String inputs) {
        String annotations = outputs.digest(OutputNames.ANNOTATIONS);
        return new Digests(inputs, annotations, outputs.digest(OutputNames.SEGMENTS), result.digest());
    }

    private static final class CountedFrames implements FrameSource {
        private final FrameSource frames;
        private final StepProgress progress;

        CountedFrames(FrameSource frames, StepProgress progress) {
            this.frames = frames;
            this.progress = progress;
        }

        @Override
        public RgbImage read(int frame) {
            progress.finished(0);
            return frames.read(frame);
        }

        @Override
        public String name(int frame) {
            return frames.name(frame);
        }

        @Override
        public void close() {
            frames.close();
        }
    }
}
