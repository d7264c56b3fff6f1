package io.flowcut.worker.jobs.client;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.method.Provenance;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.jobs.inputs.Places;
import io.flowcut.worker.jobs.opening.LabellingOpener;
import io.flowcut.worker.jobs.ownership.JobOutput;
import io.flowcut.worker.output.JobKind;
import io.flowcut.worker.report.OutputSummary;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.api.LabelRequest;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.temporal.client.WorkflowOptions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Labels videos for a command, by the method or by a trained model. The command opens the request itself, so that a wrong input is refused at once.
 *
 * @param inputs folders of frames, video files, folders of such, or manifests, on disks or in S3
 * @param replace whether the job may remove labels, and write over those of another request or other files
 * @param append whether the output keeps its other videos
 * @param tracked whether MLflow is told of it
 * @param given the settings as the user gave them, where the command has looked up a model of the registry since
 */
public record LabelJob(
        List<String> inputs,
        String name,
        boolean replace,
        boolean append,
        boolean tracked,
        Optional<PipelineConfig> given)
        implements Job<LabelJob.Labelled> {

    public LabelJob {
        inputs = List.copyOf(inputs);
    }

    public LabelJob(List<String> inputs, String name) {
        this(inputs, name, /* replace= */ false, /* append= */ false, /* tracked= */ true, Optional.empty());
    }

    public LabelJob(List<String> inputs, String name, boolean replace, PipelineConfig given) {
        this(inputs, name, replace, /* append= */ false, /* tracked= */ true, Optional.of(given));
    }

    public LabelJob replacing(boolean wanted) {
        return new LabelJob(inputs, name, wanted, append, tracked, given);
    }

    public LabelJob appending() {
        return new LabelJob(inputs, name, replace, /* append= */ true, tracked, given);
    }

    public LabelJob untracked() {
        return new LabelJob(inputs, name, replace, append, /* tracked= */ false, given);
    }

    /**
     * A finished job, whose outputs are written.
     *
     * @param summary with the first video alone
     * @param page the page of its run in MLflow
     */
    public record Labelled(OutputSummary summary, String report, Location folder, Optional<String> page) {}

    @Override
    public Submission<Labelled> submission(JobSession session) {
        PipelineConfig resolved = session.checkedPipeline();
        PipelineConfig asRequested = ConfigLoader.ofRequest(
                        settings(session, given.orElse(resolved)), PipelineConfig.DEFAULT)
                .pipeline();
        Consumer<String> claim = id -> session.admission().claim(id, JobKind.LABELLING);
        OpenedLabels opened = session.worker().isPresent()
                ? labels(session).openToRelabel(asRequested, resolved, claim)
                : labels(session).open(asRequested, resolved, claim);
        return submission(session, opened, ResultReader::labelled);
    }

    @Override
    public boolean waitsForOwner() {
        return append;
    }

    /** The labels that this job asks for. Their inputs are as the user typed them, since messages name them. */
    LabellingOpener labels(JobSession session) {
        return new LabellingOpener(request(session, inputs), "", session.preparation());
    }

    <T> Submission<T> submission(JobSession session, OpenedLabels found, Function<ResultReader, T> result) {
        DatasetRequest request = found.request();
        String id = found.job();
        OpenedLabels opened = new OpenedLabels(
                request,
                found.output(),
                id,
                session.started().toEpochMilli(),
                !tracked,
                found.aliases(),
                found.guarded());
        boolean overwritten = session.service().durable() && wasOverwritten(session, id);
        List<String> places = Submission.places(inputs, request.manifest());
        WorkflowOptions shown = Submission.shown(
                id,
                "Label " + Markdown.count(request.videos(), "video") + " as",
                name,
                "Method: " + Markdown.longCode(Provenance.of(request.config()).toString()),
                Map.of("dataset", name, "videos", request.videos()));
        return new Submission<>(JobKind.LABELLING, request(session, places), opened, shown, overwritten, result);
    }

    /** Whether the output no longer holds what a finished job of this id wrote. Labels that were only moved away are not made again without an option. */
    private boolean wasOverwritten(JobSession session, String id) {
        FileSystem files = session.storage().files();
        JobOutput output = session.output();
        return output.hasLostVideos(files)
                || (!output.isOf(files, id) && (replace || append || output.hasLabels(files)));
    }

    private LabelRequest request(JobSession session, List<String> places) {
        return new LabelRequest(
                places,
                session.output().uri(),
                settings(session, session.config().pipeline()),
                Optional.of(name),
                replace,
                append);
    }

    private static Map<String, Object> settings(JobSession session, PipelineConfig pipeline) {
        return Places.forAllWorkers(ConfigLoader.asRequest(pipeline), session.config());
    }
}
