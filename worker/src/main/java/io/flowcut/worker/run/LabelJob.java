package io.flowcut.worker.run;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactSink;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.classes.ClassDefinitions;
import io.flowcut.activities.classes.ClassFile;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.activities.formats.labels.LabelSummary;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.RunManifest;
import io.flowcut.activities.propose.prompts.PromptReader;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.activities.video.input.InputResolver;
import io.flowcut.activities.video.input.KnownVideos;
import io.flowcut.worker.report.HtmlReport;
import io.flowcut.worker.report.RunSummary;
import io.flowcut.worker.service.Pipeline.Steps;
import io.flowcut.worker.service.ServiceSetup;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.dataset.DatasetWorkflow;
import io.flowcut.workflows.upgrade.AddedFields;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.VideoSource;
import io.temporal.client.WorkflowClient;
import io.temporal.common.Priority;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Labels videos, by the method or by a trained model.
 *
 * @param inputs folders of frames, video files, folders of such, or manifests, on disks or in S3
 * @param name name of the dataset
 */
public record LabelJob(List<String> inputs, String name) implements Job.Kind<DatasetResult, LabelJob.Labelled> {
    /** A list may give each of its videos other prompts. */
    private static final int NOTED = 10;

    public LabelJob {
        inputs = List.copyOf(inputs);
    }

    /**
     * A finished run, whose outputs are written.
     *
     * @param summary with the first video alone
     * @param report where the page is
     * @param folder the output folder
     */
    public record Labelled(RunSummary summary, String report, Location folder) {}

    @Override
    public Job.Submission<DatasetResult> submission(Job.Opened job, Steps steps) {
        PipelineConfig config = job.config().pipeline();
        JobClasses.check(config, job.storage());
        steps.check().accept(config);
        DatasetRequest request = request(
                job.storage(),
                config,
                job.folder().uri(),
                job.searchAttributes(),
                job.staging().progress(),
                job.notes(),
                allowed -> {});
        if (job.service().durable()) {
            // The job goes on without this process: it gets a staging folder that stays, named by what is asked.
            String id = WorkflowIds.dataset(request);
            job.staging().keep(id.substring(id.lastIndexOf('-') + 1));
        }
        return submission(request.to(name, job.staging().uri()));
    }

    static Job.Submission<DatasetResult> submission(DatasetRequest request) {
        return new Job.Submission<>(
                DatasetWorkflow.class,
                WorkflowIds.dataset(request),
                request,
                Map.of("dataset", request.name(), "videos", request.videos()),
                DatasetResult.class);
    }

    /**
     * Resolves the inputs into a manifest in the store, and says what is asked. The output folder remembers the ids of the videos.
     *
     * @param output URI of the folder that the workers write to
     * @param attributes whether the service knows our search attributes
     * @param notes is told what was read of the prompts
     * @param check throws where the request may not write to the folder
     */
    DatasetRequest request(
            Storage storage,
            PipelineConfig config,
            String output,
            boolean attributes,
            StepProgress progress,
            Consumer<String> notes,
            Consumer<DatasetRequest> check) {
        Location folder = Location.of(RunManifest.published(output));
        KnownVideos known =
                KnownVideos.read(storage.files(), folder).orElseGet(() -> new StoredLabels(storage).videos(folder));
        Found found = find(storage, config, known, progress, notes);
        DatasetRequest request = request(storage, found.videos(), config, output, attributes);
        check.accept(request);
        known.write(storage.files(), folder);
        found.keepSummaries(storage.files(), folder);
        return request;
    }

    /**
     * The videos of the inputs, with their prompts in the store.
     *
     * @param prompts what was read of each file or folder of labels
     */
    record Found(List<VideoSource> videos, List<LabelSummary> prompts) {
        /** Leaves them in an output folder for whoever writes its run.json. */
        void keepSummaries(FileSystem files, Location folder) {
            if (!prompts.isEmpty()) {
                files.write(folder.resolve(OutputNames.PROMPTS), out -> out.write(Json.bytes(prompts)));
            }
        }
    }

    Found find(
            Storage storage, PipelineConfig config, KnownVideos known, StepProgress progress, Consumer<String> notes) {
        InputResolver resolver = new InputResolver(storage, config.footage());
        List<VideoSource> videos = resolver.resolve(inputs, known, progress.counting("videos found", 0)::finished);
        if (!config.prompts().given() && resolver.prompts().isEmpty()) {
            return new Found(videos, List.of());
        }
        List<ClassDefinitions.Definition> wanted = config.classes().byText()
                ? ClassFile.of(storage.files(), config.classes().names())
                : List.of();
        PromptReader reader = new PromptReader(storage, config, wanted, progress);
        Found found = new Found(reader.process(videos, resolver.prompts()), reader.summaries());
        found.prompts().stream().limit(NOTED).map(LabelSummary::line).forEach(notes);
        if (found.prompts().size() > NOTED) {
            notes.accept(
                    "run.json will have the same of " + (found.prompts().size() - NOTED) + " more sets of prompts");
        }
        return found;
    }

    /** The request for videos that were found, whose manifest and classes go to the store. */
    DatasetRequest request(
            Storage storage, List<VideoSource> videos, PipelineConfig config, String output, boolean attributes) {
        PipelineConfig withClasses = JobClasses.read(config, storage);
        try (ArtifactSink sink = storage.artifacts().create("application/jsonl")) {
            videos.forEach(video -> sink.write(Json.line(video)));
            return new DatasetRequest(
                    name,
                    sink.commit(),
                    videos.size(),
                    withClasses,
                    output,
                    attributes,
                    Optional.empty(),
                    AddedFields.inUse(videos));
        }
    }

    /** A job that the service has. */
    public record Submitted(String id, int videos, Jobs.Submitted state) {}

    /**
     * Gives the job to a service whose workers do it.
     *
     * @param order which job's steps go first
     * @param again whether a job that is done shall run again
     * @param replace whether the labels of another run in the output folder may be written over
     * @param notes is told what was read of the prompts, and how far that is
     */
    public Submitted submit(
            WorkflowClient client,
            Storage storage,
            PipelineConfig config,
            JobOutput output,
            Priority order,
            boolean again,
            boolean replace,
            Consumer<String> notes) {
        boolean attributes = new ServiceSetup(client).searchAttributesRegistered();
        LocalProgress local = new LocalProgress(notes);
        DatasetRequest request = local.during(
                "preparing",
                () -> request(storage, config, output.uri(), attributes, local.progress(), notes, asked -> {
                    if (!replace) {
                        check(output, storage, asked);
                    }
                }));
        Job.Submission<DatasetResult> submission = submission(request);
        // A job that is done has to run again where another one has written over its labels.
        boolean anew = again || (replace && !output.isOf(storage.files(), submission.id()));
        output.claim(storage.files(), submission.id());
        return new Submitted(
                submission.id(), request.videos(), new Jobs(client).submit(submission, storage, order, anew));
    }

    /** Looks whether the output folder is free for what is asked, or has its labels already. */
    static void check(JobOutput output, Storage storage, DatasetRequest request) {
        List<DatasetRequest> same = Stream.of(request.config(), request.config().withEarlierDefaults())
                .map(config -> new DatasetRequest(
                        request.name(),
                        request.manifest(),
                        request.videos(),
                        config,
                        request.output(),
                        request.searchAttributes(),
                        request.resumeFrom(),
                        false))
                .toList();
        // The folder of an earlier run may have been renamed since.
        Predicate<String> earlier = owner -> same.stream()
                .anyMatch(one -> owner.equals(WorkflowIds.dataset(one))
                        || RunManifest.all(storage.artifacts()).stream()
                                .anyMatch(run -> owner.equals(WorkflowIds.dataset(one.to(run.name(), run.output())))));
        output.check(storage.files(), WorkflowIds.dataset(request), earlier);
    }

    @Override
    public Labelled finish(Job.Opened job, DatasetResult result) {
        job.staging().publish(result, job.storage().artifacts());
        return summarise(job, name, result, Instant.now());
    }

    /** Writes run.json and the report beside labels that are in their place. */
    static Labelled summarise(Job.Opened job, String name, DatasetResult result, Instant ended) {
        SummaryBuilder summaries =
                new SummaryBuilder(name, job.config(), job.config().pipeline().labelledBy(), job.staging());
        return summarise(job.folder(), job.staging(), job.storage(), summaries, result, job.started(), ended, true);
    }

    /** @param report whether the report is written; it takes longer than the labels */
    static Labelled summarise(
            RunFolder folder,
            RunFolder.Staging staging,
            Storage storage,
            SummaryBuilder summaries,
            DatasetResult result,
            Instant started,
            Instant ended,
            boolean report) {
        ArtifactStore store = storage.artifacts();
        Iterable<VideoResult> labelled = new Outcomes(store).labelled(result.outcomes());
        RunSummary summary = summaries.build(result, storage, Location.of(folder.uri()), started, ended);
        if (report) {
            CheckedTracks checked = new CheckedTracks(storage.files(), folder.uri(), store, result.outcomes());
            StepProgress images = staging.progress().tally("images in the report");
            new HtmlReport(
                            video -> new CountedFrames(WorkingFrames.toReduce(video, storage, HtmlReport.SIDE), images),
                            checked::of,
                            staging.progress())
                    .write(folder.local(), summary, labelled, store);
            staging.publishLocal(OutputNames.REPORT);
            staging.publishLocal(OutputNames.PREVIEW);
        }
        new StoredLabels(storage).record(folder, staging, result);
        staging.write(OutputNames.SUMMARY, summaries.json(summary));
        // Videos are read from the store, which will be closed.
        return new Labelled(summary.listing(1), folder.name(OutputNames.REPORT), Location.of(folder.uri()));
    }

    private record CountedFrames(FrameSource frames, StepProgress progress) implements FrameSource {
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
