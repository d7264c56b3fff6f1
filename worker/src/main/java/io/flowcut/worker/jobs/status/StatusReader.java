package io.flowcut.worker.jobs.status;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.common.collect.Iterables;
import io.flowcut.activities.base.step.Work;
import io.flowcut.worker.jobs.status.JobStatus.Gpu;
import io.flowcut.worker.jobs.status.JobStatus.InWork;
import io.flowcut.worker.jobs.status.JobStatus.Training;
import io.flowcut.worker.jobs.status.JobStatus.Videos;
import io.flowcut.worker.jobs.temporal.JobEnd;
import io.flowcut.worker.jobs.temporal.JobHistory;
import io.flowcut.worker.output.JobKind;
import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.Progress;
import io.flowcut.workflows.api.AssembleDataset;
import io.flowcut.workflows.api.LabelResult;
import io.flowcut.workflows.api.SelectResult;
import io.flowcut.workflows.api.SelfTrain;
import io.flowcut.workflows.api.SelfTrainResult;
import io.flowcut.workflows.api.TrainModel;
import io.flowcut.workflows.api.TrainResult;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.dataset.FailureReport;
import io.flowcut.workflows.dataset.LabellingOverview;
import io.flowcut.workflows.dataset.RunningVideo;
import io.flowcut.workflows.dataset.VideoOutcome.FailedVideo;
import io.flowcut.workflows.error.FailureCause;
import io.flowcut.workflows.request.RequestActivities.StagedLabels;
import io.flowcut.workflows.request.SelfTrainStage;
import io.flowcut.workflows.select.SelectionOverview;
import io.flowcut.workflows.training.RoundResult;
import io.flowcut.workflows.training.StepReport;
import io.flowcut.workflows.training.TrainingActivities.IntervalHeartbeat;
import io.flowcut.workflows.training.TrainingActivities.PublishRequest;
import io.flowcut.workflows.training.TrainingProgress;
import io.flowcut.workflows.training.Validation;
import io.flowcut.workflows.video.VideoWorkflow;
import io.grpc.StatusRuntimeException;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowException;
import io.temporal.client.WorkflowExecutionDescription;
import io.temporal.common.converter.DataConverterException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the service, and the workflows of one job, once how far the job is. */
public final class StatusReader {
    private static final Logger LOG = LoggerFactory.getLogger(StatusReader.class);

    /** Videos in work that a status names. */
    private static final int MOST_LISTED = 50;

    /** With more videos in work, those that end show the progress well enough. */
    private static final int MOST_FOLLOWED = 8;

    /** Videos in work whose running steps are looked at. */
    private static final int MOST_DESCRIBED = 4;

    /** How much the workers are asked. */
    public enum Detail {
        /** Nothing: the status is what the service alone knows. */
        NONE,
        /** The job, and its videos only if they are few. */
        BRIEF,
        /** The job, and each video that the status names. */
        FULL
    }

    private final WorkflowClient client;
    private final String id;
    private final WorkflowExecutionDescription execution;
    private final double price;
    private final Detail detail;
    private int queries;
    private boolean large;

    // The parts of the status; each kind of job has only some of them.
    private String unit = "";
    private long done;
    private long total;
    private double perSecond;
    private @Nullable Gpu gpu;
    private @Nullable Videos videos;
    private @Nullable Training training;
    private @Nullable Work work;

    public StatusReader(WorkflowClient client, WorkflowExecutionDescription execution, double price, Detail detail) {
        this.client = client;
        id = execution.getExecution().getWorkflowId();
        this.execution = execution;
        this.price = price;
        this.detail = detail;
    }

    /** The queries that {@link #status()} has sent. */
    public int queries() {
        return queries;
    }

    /** Whether the job has more videos in work than a status names. */
    public boolean isLarge() {
        return large;
    }

    private <T> T query(Supplier<T> question) {
        queries++;
        return question.get();
    }

    public JobStatus status() {
        return switch (execution.getStatus()) {
            case WORKFLOW_EXECUTION_STATUS_RUNNING, WORKFLOW_EXECUTION_STATUS_CONTINUED_AS_NEW -> running();
            case WORKFLOW_EXECUTION_STATUS_COMPLETED -> status("done", "", readResult());
            case WORKFLOW_EXECUTION_STATUS_CANCELED -> unfinished("cancelled", "");
            case WORKFLOW_EXECUTION_STATUS_TERMINATED -> unfinished("terminated", "");
            default -> unfinished("failed", JobEnd.failure(client, execution));
        };
    }

    private JobStatus status(String state, String stage, String message) {
        String started =
                execution.getStartTime().truncatedTo(ChronoUnit.SECONDS).toString();
        double eta = total > 0 && perSecond > 0 && done > 0 ? Math.max(0, total - done) / perSecond : -1;
        return new JobStatus(
                id, state, stage, started, seconds(), unit, done, total, perSecond, eta, gpu, videos, training, message,
                work);
    }

    private void count(String unit, long done, long total, double perSecond) {
        this.unit = unit;
        this.done = done;
        this.total = total;
        this.perSecond = perSecond;
    }

    private JobStatus running() {
        try {
            Optional<String> waiting = pending(execution).waiting();
            if (waiting.isPresent()) {
                return waits(waiting.get());
            }
            if (detail == Detail.NONE) {
                return status("running", "", JobStatus.NO_WORKER);
            }
            return switch (JobKind.of(execution.getWorkflowType())) {
                case SELECTING -> selecting();
                case LABELLING -> labelling();
                case TRAINING -> training();
                case ASSEMBLING -> assembling();
                case SELF_TRAINING -> selfTraining();
            };
        } catch (WorkflowException | StatusRuntimeException e) {
            countFromHistory();
            return status("running", "", JobStatus.NO_WORKER);
        }
    }

    /** A job that has ended without a result still shows how far it came. */
    private JobStatus unfinished(String state, String message) {
        countFromHistory();
        if (videos != null) {
            videos = new Videos(videos.done(), videos.total(), videos.failed(), videos.failures(), List.of());
        }
        return status(state, "", message);
    }

    private void countFromHistory() {
        try {
            countWithoutWorkers(execution);
        } catch (WorkflowException | StatusRuntimeException | DataConverterException unreadable) {
            LOG.debug("the history of {} cannot be read", id, unreadable);
        }
    }

    private void countWithoutWorkers(WorkflowExecutionDescription workflow) {
        switch (JobKind.of(workflow.getWorkflowType())) {
            case LABELLING -> videos = RecordedVideos.of(client, workflow).orElse(null);
            case TRAINING ->
                trainingHeartbeat(workflow)
                        .filter(interval -> interval.step() > 0)
                        .ifPresent(interval -> work = new Work("steps trained", interval.step(), 0));
            case SELF_TRAINING ->
                workflow.getRawDescription().getPendingChildrenList().stream()
                        .findFirst()
                        .flatMap(child -> describe(child.getWorkflowId()))
                        .or(() -> describe(SelfTrainStage.LABEL.workflowId(id))
                                .filter(labels -> !labels.getStartTime().isBefore(workflow.getStartTime())))
                        .ifPresent(this::countWithoutWorkers);
            case SELECTING, ASSEMBLING -> {}
        }
    }

    private LabellingOverview overview() {
        return query(() -> client.newUntypedWorkflowStub(id).query(LabellingOverview.QUERY, LabellingOverview.class));
    }

    private JobStatus labelling() {
        LabellingOverview overview = overview();
        Progress whole = overview.progress();
        FailureReport failures = overview.failures();
        List<RunningVideo> running = overview.running();
        large = running.size() > MOST_LISTED;
        List<WorkflowExecutionDescription> described = new ArrayList<>(List.of(execution));
        for (RunningVideo video : Iterables.limit(running, MOST_DESCRIBED)) {
            Optional<WorkflowExecutionDescription> child = describe(video.workflowId());
            Optional<String> waiting = child.map(this::pending).flatMap(PendingTasks::waiting);
            if (waiting.isPresent()) {
                return waits(waiting.get());
            }
            child.ifPresent(described::add);
        }
        List<GpuUse> uses = new ArrayList<>(List.of(whole.gpu()));
        boolean asksVideos = detail == Detail.FULL || running.size() <= MOST_FOLLOWED;
        List<InWork> inWork = running.stream()
                .limit(MOST_LISTED)
                .map(video -> asksVideos ? video(video, uses, running.indexOf(video) < MOST_DESCRIBED) : unknown(video))
                .toList();
        List<InWork> opened =
                inWork.stream().filter(video -> video.frames() > 0).toList();
        long frames =
                whole.frames() + opened.stream().mapToLong(InWork::framesDone).sum();
        long known = whole.frames() + opened.stream().mapToLong(InWork::frames).sum();
        // Videos that are not open yet count like the mean of the others.
        long unopened = whole.total() - whole.done() - opened.size();
        long measured = Math.max(1, whole.done() - failures.count() + opened.size());
        double rate = whole.ratePerSecond();
        double seconds = whole.done() > 0 && rate > 0 ? whole.done() / rate : seconds();
        count("frames", frames, known + known * unopened / measured, frames / Math.max(seconds, 1e-3));
        gpu = gpu(uses.stream().reduce(GpuUse.NONE, GpuUse::plus), done, total);
        videos = new Videos(whole.done(), whole.total(), failures.count(), failures.latest(), inWork);
        work = described.stream()
                .flatMap(one -> pending(one).work().stream())
                .findFirst()
                .orElse(null);
        List<InWork> leading = opened.isEmpty() ? inWork : opened;
        String stage = leading.isEmpty() ? "" : leading.get(0).stage();
        return status(whole.state(), stage.isEmpty() ? whole.stage() : stage, "");
    }

    private Optional<WorkflowExecutionDescription> describe(String workflow) {
        try {
            return Optional.of(client.newUntypedWorkflowStub(workflow).describe());
        } catch (WorkflowException | StatusRuntimeException e) {
            // It has not started yet.
            return Optional.empty();
        }
    }

    private PendingTasks pending(WorkflowExecutionDescription workflow) {
        return new PendingTasks(client, workflow);
    }

    private JobStatus waits(String why) {
        return status("running", JobStatus.WAITING, why);
    }

    private Gpu gpu(GpuUse use, long done, long total) {
        double cost = use.cost(price);
        return new Gpu(use.seconds(), use.frames(), use.lost(), cost, done > 0 ? cost * total / done : 0);
    }

    /** @param uses to which what the video has taken is added, unless it ended and its dataset counts it */
    private InWork video(RunningVideo video, List<GpuUse> uses, boolean withPlan) {
        try {
            VideoWorkflow workflow = client.newWorkflowStub(VideoWorkflow.class, video.workflowId());
            Progress part = query(workflow::progress);
            if (!part.state().equals("done") && !part.state().equals("failed")) {
                uses.add(part.gpu());
            }
            long frames = part.frames() + (part.stage().equals("objects") ? searched(video, part) : 0);
            // The job writes the masks of a video whose own workflow has ended.
            String stage = part.state().equals("done") ? "export" : part.stage();
            return new InWork(
                    video.videoId(),
                    part.state(),
                    stage,
                    frames,
                    part.totalFrames(),
                    withPlan ? query(workflow::plan).orElse(null) : null);
        } catch (WorkflowException | StatusRuntimeException e) {
            // It has not started yet, or has just ended.
            return unknown(video);
        }
    }

    private static InWork unknown(RunningVideo video) {
        return new InWork(video.videoId(), "running", "", 0, 0, null);
    }

    /** What the search for objects adds to the frames that are done: it is half of what is left, and only its heartbeats tell of it. */
    private long searched(RunningVideo video, Progress part) {
        WorkflowExecutionDescription described =
                client.newUntypedWorkflowStub(video.workflowId()).describe();
        if (part.frames() == 0) {
            // Without a pass over the chunks, a proposer's stage is nearly all the work.
            JsonNode stats =
                    pending(described).heartbeat("RunStage", JsonNode.class).orElse(MissingNode.getInstance());
            return stats.path("computed").asLong() + stats.path("reused").asLong();
        }
        // Once the step has stored a part, its number is a field of an object.
        long frames = pending(described)
                .heartbeat("FindObjects", JsonNode.class)
                .map(details -> details.isNumber()
                        ? details.asLong()
                        : details.path("frames").asLong())
                .orElse(0L);
        return frames * (part.totalFrames() - part.frames()) / Math.max(1, 2 * part.totalFrames());
    }

    private JobStatus training() {
        TrainingProgress progress = query(client.newWorkflowStub(TrainModel.class, id)::training);
        // Its workflow only knows of finished intervals.
        Optional<IntervalHeartbeat> interval = trainingHeartbeat(execution);
        Optional<StepReport> last = interval.flatMap(IntervalHeartbeat::report).or(progress::report);
        long steps = last.map(StepReport::step).orElse(progress.step());
        count("steps", steps, progress.steps(), perSecond(last));
        if (progress.steps() == 0 && steps > 0) {
            // Only a user's trainer knows how many steps it will take.
            work = new Work("steps trained", steps, 0);
        }
        training = training(
                progress.round(),
                progress.rounds(),
                last,
                progress.best(),
                progress.runUrl(),
                /* failedCheck= */ false);
        return status(progress.progress().state(), progress.progress().stage(), "");
    }

    private Optional<IntervalHeartbeat> trainingHeartbeat(WorkflowExecutionDescription workflow) {
        PendingTasks tasks = pending(workflow);
        return tasks.heartbeat("TrainLeg", IntervalHeartbeat.class)
                .or(() -> tasks.heartbeat("RunTrainer", IntervalHeartbeat.class));
    }

    private static Training training(
            int round,
            int rounds,
            Optional<StepReport> last,
            Optional<Validation> best,
            Optional<String> runUrl,
            boolean failedCheck) {
        double loss = last.map(StepReport::loss).orElse(-1.0);
        return new Training(
                round, rounds, loss, best.map(Validation::ap50).orElse(-1.0), runUrl.orElse(""), failedCheck);
    }

    private static double perSecond(Optional<StepReport> step) {
        return step.filter(report -> report.seconds() > 0)
                .map(report -> 1 / report.seconds())
                .orElse(0.0);
    }

    private JobStatus selecting() {
        SelectionOverview overview =
                query(() -> client.newUntypedWorkflowStub(id).query(SelectionOverview.QUERY, SelectionOverview.class));
        Progress progress = overview.progress();
        count("parts", progress.done(), progress.total(), progress.ratePerSecond());
        videos = new Videos(
                overview.videosDone(),
                overview.videos(),
                overview.failures().count(),
                overview.failures().latest(),
                List.of());
        work = pending(execution).work().stream().findFirst().orElse(null);
        return status(progress.state(), progress.stage(), "");
    }

    private JobStatus assembling() {
        Progress progress = query(client.newWorkflowStub(AssembleDataset.class, id)::progress);
        count("steps", progress.done(), progress.total(), progress.done() / Math.max(seconds(), 1e-3));
        return status(progress.state(), progress.stage(), "");
    }

    /** As far as the stage at work is. What that takes of GPUs is in the status of its own workflow. */
    private JobStatus selfTraining() {
        Progress whole = query(client.newWorkflowStub(SelfTrain.class, id)::progress);
        Stream<String> children = whole.stage().equals(SelfTrainStage.SCAN)
                ? Stream.of(SelfTrainStage.scanId(id))
                : Stream.of(SelfTrainStage.values())
                        .filter(stage -> stage.label().equals(whole.stage()))
                        .flatMap(stage -> Stream.of(stage.workflowId(id), SelfTrainStage.copyId(id)));
        Optional<WorkflowExecutionDescription> child = children.flatMap(workflow -> describe(workflow).stream())
                .filter(workflow -> workflow.getCloseTime() == null)
                .findFirst();
        if (child.isEmpty()) {
            return status(whole.state(), whole.stage(), "");
        }
        StatusReader ofStage = new StatusReader(client, child.get(), price, detail);
        JobStatus part = ofStage.status();
        queries += ofStage.queries;
        large = ofStage.large;
        if (part.stage().equals(JobStatus.WAITING)) {
            return waits(part.message());
        }
        count(part.unit(), part.done(), part.total(), part.perSecond());
        videos = part.videos();
        training = part.training();
        work = part.work();
        return status(whole.state().equals("running") && part.open() ? part.state() : whole.state(), whole.stage(), "");
    }

    /** Takes the parts of the status from the result of a job that is done; returns why that is not possible, if it is not. */
    private String readResult() {
        String type = execution.getWorkflowType();
        try {
            if (JobKind.of(type) == JobKind.LABELLING) {
                StagedLabels labels = new JobHistory(client, execution).labels();
                DatasetResult result = labels.result();
                gpu = gpu(GpuUse.of(result.stats(), labels.opened().request().config()), 1, 1);
                labelled(result.frames(), result.videos(), result.failedVideos(), result.failures());
            } else if (JobKind.of(type) == JobKind.SELECTING) {
                // The scan of a self-training has no result.
                Optional.ofNullable(result(SelectResult.class)).ifPresent(result -> {
                    int all = result.counts().videos() + result.counts().skippedVideos();
                    videos = new Videos(all, all, result.counts().skippedVideos(), result.failures(), List.of());
                });
            } else if (type.equals(JobKind.SELF_TRAINING.workflow)) {
                SelfTrainResult stages = result(SelfTrainResult.class);
                LabelResult result =
                        stages.labels().counts().skippedVideos() > 0 ? stages.labels() : stages.predicted();
                training = new Training(
                        0,
                        0,
                        -1,
                        stages.training().ap50().orElse(-1.0),
                        stages.runUrl().orElse(""),
                        stages.comparison()
                                .verdict()
                                .filter(verdict -> !verdict.passed())
                                .isPresent());
                int skipped = result.counts().skippedVideos();
                labelled(result.counts().frames(), result.counts().videos() + skipped, skipped, result.failures());
            } else if (JobKind.of(type) == JobKind.TRAINING) {
                PublishRequest result = new JobHistory(client, execution).model();
                RoundResult best = result.rounds().get(result.best() - 1);
                Optional<Validation> metrics = best.model().validation();
                count("steps", best.steps(), best.steps(), perSecond(best.report()));
                training = training(
                        best.round(),
                        result.rounds().size(),
                        best.report(),
                        metrics,
                        result(TrainResult.class).runUrl(),
                        best.model().failure(result.config().rounds()).isPresent());
            }
            return "";
        } catch (WorkflowException | DataConverterException e) {
            // Encrypted with a key that is not here, most likely: the other jobs of a list can be shown all the same.
            return "its result cannot be read: " + FailureCause.of(e).message();
        }
    }

    private void labelled(long frames, int all, int failed, List<FailedVideo> failures) {
        count("frames", frames, frames, frames / Math.max(seconds(), 1e-3));
        videos = new Videos(all, all, failed, failures, List.of());
    }

    private <T> T result(Class<T> type) {
        return client.newUntypedWorkflowStub(id).getResult(type);
    }

    /** Seconds since the start, or from start to end. */
    private double seconds() {
        Instant end = Optional.ofNullable(execution.getCloseTime()).orElseGet(Instant::now);
        return Duration.between(execution.getStartTime(), end).toMillis() / 1e3;
    }
}
