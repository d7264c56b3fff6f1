package io.flowcut.worker.output;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.google.common.collect.Streams;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Parallel;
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
import io.flowcut.activities.output.OutputManifest;
import io.flowcut.activities.output.RecordedOrigin;
import io.flowcut.activities.propose.Proposers;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.activities.video.input.LeftOutFiles;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.worker.config.ConfigSchema;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.report.BuildInfo;
import io.flowcut.worker.report.HtmlReport;
import io.flowcut.worker.report.OutputSummary;
import io.flowcut.worker.report.OutputSummary.Digests;
import io.flowcut.worker.report.OutputSummary.Model;
import io.flowcut.worker.report.OutputSummary.Step;
import io.flowcut.worker.report.OutputSummary.Video;
import io.flowcut.worker.report.ReportedVideos;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.api.LabelResult.Counts;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Settings;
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
import io.flowcut.workflows.video.Warning;
import java.io.IOException;
import java.nio.file.Path;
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

/** Writes run.json and the report of the next version of an output. */
final class SummaryWriter {
    private static final ObjectWriter JSON = Json.READABLE.writer().without(JsonGenerator.Feature.AUTO_CLOSE_TARGET);

    private final Output output;
    private final StepProgress progress;
    private final SummaryFacts facts;
    private final Labels labels;
    private final FlowCutConfig config;
    private final Storage storage;
    private final Location folder;

    /** @param manifest empty where the store does not know what the labels were made from */
    record Labels(DatasetResult result, Optional<OutputManifest> manifest, LabelDigests digests) {}

    /** What becomes of the report when the labels change. */
    enum Report {
        WRITTEN,
        POSTPONED
    }

    SummaryWriter(OutputWriter writer, SummaryFacts facts, Labels labels) {
        this.facts = facts;
        this.labels = labels;
        output = writer.output();
        progress = writer.progress();
        config = facts.config();
        storage = output.storage();
        folder = output.root();
    }

    /** Writes the files to a staging folder, and returns run.json with its first video alone. */
    OutputSummary stage(Staging staging, Report report) {
        OutputSummary summary = build(labels.result(), facts.started(), facts.ended());
        if (report == Report.WRITTEN) {
            stageReport(staging.place(), summary);
        }
        storage.files().write(staging.place().resolve(OutputNames.SUMMARY), out -> {
            JSON.writeValue(out, summary);
            out.write('\n');
        });
        // The other videos are read from the store, which will be closed.
        return summary.listing(1);
    }

    private void stageReport(Location staging, OutputSummary summary) {
        ArtifactStore store = storage.artifacts();
        ArtifactRef outcomes = labels.result().outcomes();
        CheckedTracks checked = new CheckedTracks(storage.files(), folder.uri(), store, outcomes);
        StepProgress images = progress.tally("images in the report");
        Function<VideoInfo, FrameSource> frames = video -> new CountedFrames(
                WorkingFrames.toReduce(new VideoProber(storage).readable(video), storage, HtmlReport.SIDE), images);
        // The report of an output in S3 is written on this machine, where the next one finds its images.
        Path written = staging.path().orElseGet(output::localFolder);
        new HtmlReport(frames, checked::of, progress)
                .write(
                        written,
                        folder.path(),
                        summary,
                        ReportedVideos.of(new Outcomes(store).labelled(outcomes), store),
                        store);
        if (staging.path().isEmpty()) {
            Parallel.forEach(
                    staging,
                    List.of(OutputNames.REPORT, OutputNames.PREVIEW),
                    name -> storage.files().copy(Location.of(written.resolve(name)), staging.resolve(name)));
        }
    }

    private OutputSummary build(DatasetResult result, Instant started, Instant ended) {
        ArtifactStore store = storage.artifacts();
        CompleteFrames complete = new CompleteFrames(storage.files(), folder, store);
        WaitingObjects waiting = new WaitingObjects(storage.files(), folder);
        Iterable<VideoResult> labelled = new Outcomes(store).labelled(result.outcomes());
        double seconds = Duration.between(started, ended).toMillis() / 1e3;
        Optional<OutputManifest> run = labels.manifest();
        CollectionChanges changes = run.map(OutputManifest::changes).orElse(CollectionChanges.NONE);
        String startedAt = started.truncatedTo(ChronoUnit.SECONDS).toString();
        BiFunction<VideoResult, Coverage, List<FrameRange>> completeFrames = (video, seen) -> waiting.complete(
                video.info().digest(), FrameRanges.with(complete.of(video.info(), seen), givenCompletely(video)));
        VideoDetails details = VideoDetails.of(result.outcomes(), completeFrames, store, progress);
        Function<VideoResult, Video> described = video ->
                video(video, details.ignored(video), details.complete(video), origin(video, changes, startedAt));
        Provenance methods = changes.labelledByOr(facts.labelledBy());
        List<Warning> warnings = warnings(result, changes, details);
        methods.terms().ifPresent(text -> warnings.add(Warning.ofOutput(Warning.TERMS, text)));
        // The names of files may tell of a video that was removed for privacy.
        List<LeftOutFiles> searched = changes.hasRemovalOnRequest() ? List.of() : facts.leftOut();
        List<LeftOutFiles> leftOut =
                Stream.concat(searched.stream(), details.leftOut().stream()).toList();
        LeftOutFiles.summary(leftOut).ifPresent(text -> warnings.add(Warning.ofOutput(Warning.LEFT_OUT, text)));
        boolean prompted = details.hasPrompts();
        int failed = result.failedVideos();
        Counts counts = new Counts(
                result.videos() - failed, failed, result.frames(), result.masks(), result.tracks(), result.segments());
        return new OutputSummary(
                OutputSummary.FORMAT_VERSION,
                facts.name(),
                failed == 0 ? "done" : "doneWithSkippedVideos",
                (prompted ? methods.withPrompts() : methods).toString(),
                BuildInfo.versions(),
                startedAt,
                seconds,
                details.newFrames() / Math.max(seconds, 1e-3),
                facts.busyCores(),
                counts,
                changes.appended(),
                result.classes().orElse(null),
                details.searchedClasses(),
                prompted ? prompts() : null,
                facts.promptsPath(),
                run.flatMap(this::estimate).orElse(null),
                new Digests(
                        details.inputs(),
                        labels.digests().annotations(),
                        labels.digests().segments(),
                        result.digest()),
                models(result.stats()),
                withRest(steps(result.stats()), seconds),
                GpuUse.of(result.stats(), config.pipeline()),
                Stream.concat(Warning.messages(warnings).stream(), details.doubts().warnings().stream())
                        .toList(),
                warnings,
                details.doubts(),
                failures(result),
                facts.duplicateRows(),
                leftOut,
                () -> Streams.stream(labelled).map(described).iterator(),
                // A trainer has no part in any labels, and its parameters are the user's own text.
                ConfigSchema.sections(ConfigSchema.keys(config).stream()
                        .filter(key -> !key.section().equals("trainer"))
                        .toList()));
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
                ? Proposers.completeFrames(video.info(), storage.artifacts(), progress)
                : List.of();
    }

    /** Empty where the job has left no summary of its prompts. */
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
    private Optional<Estimate> estimate(OutputManifest run) {
        Iterable<VideoResult> found = new Outcomes(storage.artifacts()).labelled(run.found());
        return Sample.read(storage.files(), folder, found).flatMap(sample -> sample.estimate(found));
    }

    /** The warnings about the collection, those about its videos, and whether the job has found next to nothing. */
    private List<Warning> warnings(DatasetResult result, CollectionChanges changes, VideoDetails details) {
        List<Warning> warnings = new ArrayList<>(changes.warningDetails());
        warnings.addAll(labels.manifest()
                .map(OutputManifest::warnings)
                .orElseGet(() -> result.warnings().stream()
                        .map(text -> Warning.ofOutput(Warning.OTHER, text))
                        .toList()));
        // Fewer masks than that cannot be in half of the frames. Those in which nothing moves are expected to have
        // none.
        if (!config.pipeline().method().labelsGivenFramesAlone()
                && 2 * result.masks() < result.frames() - details.stillFrames()) {
            String counts = result.masks() + " masks in " + result.frames() + " frames";
            warnings.add(Warning.ofOutput(
                    Warning.FEW_MASKS, "most frames have no mask (" + counts + "); " + likelyCause(result)));
        }

        return warnings;
    }

    private String likelyCause(DatasetResult result) {
        if (result.classes().filter(classes -> classes.leftOut() > 0).isPresent()) {
            return "tracks that match no class were left out; set classes.keepUnnamed=true to keep them";
        }
        PipelineConfig pipeline = config.pipeline();
        return ProposerTraits.requestedBy(pipeline).stream()
                .flatMap(proposer -> proposer.whyFewMasks(pipeline).stream())
                .findFirst()
                .orElseThrow();
    }

    /** Null where the video was labelled with the settings that run.json records for its job. */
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

    private Video video(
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
                result.detections().orElse(null),
                origin,
                info.source().membership().split(),
                info.source().membership().group());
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

    static List<Step> steps(List<StepStats> stats) {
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
        return Stream.concat(steps.stream(), Stream.of(new Step(OutputSummary.OTHER, 0, 0, Math.max(0, rest))))
                .toList();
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
