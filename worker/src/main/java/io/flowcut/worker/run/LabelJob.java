package io.flowcut.worker.run;

import com.fasterxml.jackson.databind.MappingIterator;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactSink;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.classes.ClassDefinitions;
import io.flowcut.activities.classes.ClassFile;
import io.flowcut.activities.formats.labels.LabelSummary;
import io.flowcut.activities.output.RunManifest;
import io.flowcut.activities.propose.prompts.PromptReader;
import io.flowcut.activities.video.input.InputResolver;
import io.flowcut.activities.video.input.KnownVideos;
import io.flowcut.worker.report.RunSummary;
import io.flowcut.worker.service.ServiceSetup;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.upgrade.AddedFields;
import io.flowcut.workflows.video.VideoSource;
import io.temporal.client.WorkflowClient;
import io.temporal.common.Priority;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Labels videos, by the method or by a trained model.
 *
 * @param inputs folders of frames, video files, folders of such, or manifests, on disks or in S3
 */
public record LabelJob(List<String> inputs, String name) implements Job.Kind<LabelJob.Labelled> {
    /** A list may give each of its videos other prompts. */
    private static final int NOTED = 10;

    public LabelJob {
        inputs = List.copyOf(inputs);
    }

    /**
     * A finished run, whose outputs are written.
     *
     * @param summary with the first video alone
     */
    public record Labelled(RunSummary summary, String report, Location folder) {}

    @Override
    public Job.Submission<?, Labelled> submission(Job.Opened job) {
        DatasetRequest request = request(
                job.storage(),
                job.checkedPipeline(),
                job.output(),
                job.searchAttributes(),
                job.staging().progress(),
                job.notes(),
                allowed -> {});
        if (job.service().durable()) {
            // The job goes on without this process: it gets a staging folder that stays, named by what is asked.
            String id = WorkflowIds.dataset(request);
            job.staging().keep(id.substring(id.lastIndexOf('-') + 1));
        }
        return Submissions.labelling(request.to(name, job.staging().uri()), result -> publish(job, result));
    }

    Labelled publish(Job.Opened job, DatasetResult result) {
        job.staging().publish(result);
        return new SummaryWriter(job.staging(), name, job.config()).write(result, job.started(), Instant.now());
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
        KnownVideos known = known(storage, folder);
        Found found = find(storage, config, known, progress, notes, videos -> List.of());
        DatasetRequest request = request(storage, found.videos(), config, output, attributes);
        check.accept(request);
        known.write(storage.files(), folder);
        found.keepSummaries(storage.files(), folder);
        return request;
    }

    static KnownVideos known(Storage storage, Location folder) {
        return KnownVideos.read(storage.files(), folder).orElseGet(() -> new StoredLabels(storage).videos(folder));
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

    /** @param further is given the videos of the inputs, and names others that prompts may be for; they come last */
    Found find(
            Storage storage,
            PipelineConfig config,
            KnownVideos known,
            StepProgress progress,
            Consumer<String> notes,
            UnaryOperator<List<VideoSource>> further) {
        InputResolver resolver = new InputResolver(storage, config.footage());
        List<VideoSource> videos =
                new ArrayList<>(resolver.resolve(inputs, known, progress.counting("videos found", 0)::finished));
        videos.addAll(further.apply(videos));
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

    /** Reads the manifest of a request, a video at a time. */
    static void forEachVideo(Storage storage, DatasetRequest request, Consumer<VideoSource> action) {
        try (InputStream in = storage.artifacts().open(request.manifest());
                MappingIterator<VideoSource> videos =
                        Json.COMPACT.readerFor(VideoSource.class).readValues(in)) {
            while (videos.hasNextValue()) {
                action.accept(videos.nextValue());
            }
        } catch (IOException e) {
            throw FlowCutException.storage(
                    request.manifest().uri(), "the manifest cannot be read: " + e.getMessage(), e);
        }
    }

    public record Submitted(String id, int videos, Jobs.Submitted state) {}

    /**
     * Gives the job to a service whose workers do it.
     *
     * @param order which job's steps go first
     * @param notes is told what was read of the prompts, and how far that is
     */
    public Submitted submit(
            WorkflowClient client,
            Storage storage,
            PipelineConfig config,
            JobOutput output,
            Priority order,
            Jobs.Existing existing,
            JobOutput.OtherLabels others,
            Consumer<String> notes) {
        boolean attributes = new ServiceSetup(client).searchAttributesRegistered();
        LocalProgress local = new LocalProgress(notes);
        DatasetRequest request = local.during(
                "preparing",
                () -> request(
                        storage,
                        config,
                        output.uri(),
                        attributes,
                        local.progress(),
                        notes,
                        asked -> output.check(storage, asked, others)));
        // Nobody waits for it here: flowcut result writes its summary.
        Job.Submission<?, ?> submission = Submissions.labelling(request, result -> result);
        // A job that is done has to run again where another one has written over its labels.
        boolean overwritten = others == JobOutput.OtherLabels.REPLACE && !output.isOf(storage.files(), submission.id());
        output.claim(storage.files(), submission.id());
        Jobs.Submitted state =
                new Jobs(client).submit(submission, storage, order, overwritten ? Jobs.Existing.RUN_AGAIN : existing);
        return new Submitted(submission.id(), request.videos(), state);
    }
}
