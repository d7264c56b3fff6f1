package io.flowcut.worker.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.step.Work;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.worker.run.JobStatus.Gpu;
import io.flowcut.worker.run.JobStatus.InWork;
import io.flowcut.worker.run.JobStatus.Training;
import io.flowcut.worker.run.JobStatus.Videos;
import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.Memos;
import io.flowcut.workflows.Progress;
import io.flowcut.workflows.api.LabelResult;
import io.flowcut.workflows.api.SelfTrain;
import io.flowcut.workflows.api.TrainResult;
import io.flowcut.workflows.assembly.AssemblyWorkflow;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.dataset.DatasetWorkflow;
import io.flowcut.workflows.dataset.FailureReport;
import io.flowcut.workflows.dataset.RunningVideo;
import io.flowcut.workflows.error.FailureCause;
import io.flowcut.workflows.request.SelfTrainStage;
import io.flowcut.workflows.training.RoundResult;
import io.flowcut.workflows.training.StepReport;
import io.flowcut.workflows.training.TrainingActivities.LegHeartbeat;
import io.flowcut.workflows.training.TrainingProgress;
import io.flowcut.workflows.training.TrainingResult;
import io.flowcut.workflows.training.TrainingWorkflow;
import io.flowcut.workflows.training.Validation;
import io.flowcut.workflows.upgrade.NewerWorker;
import io.flowcut.workflows.video.VideoWorkflow;
import io.grpc.StatusRuntimeException;
import io.temporal.api.enums.v1.PendingActivityState;
import io.temporal.api.failure.v1.Failure;
import io.temporal.api.workflow.v1.PendingActivityInfo;
import io.temporal.api.workflowservice.v1.DescribeWorkflowExecutionResponse;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowException;
import io.temporal.client.WorkflowExecutionDescription;
import io.temporal.common.converter.DataConverter;
import io.temporal.common.converter.DataConverterException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Asks the service, and the workflows of one job, how far the job is. */
final class JobObserver {
    /** Videos in work that are asked one by one. */
    private static final int MOST_ASKED = 50;

    /** Videos in work whose running steps are looked at. */
    private static final int MOST_DESCRIBED = 4;

    private static final String LEG = "TrainLeg";
    private static final String OBJECTS = "FindObjects";
    private static final String STAGE = "RunStage";

    private final WorkflowClient client;
    private final String id;
    private final WorkflowExecutionDescription execution;
    private final double price;
    private final JobKind kind;

    JobObserver(WorkflowClient client, WorkflowExecutionDescription execution, double price) {
        this.client = client;
        id = execution.getExecution().getWorkflowId();
        this.execution = execution;
        this.price = price;
        kind = JobKind.of(execution.getWorkflowType());
    }

    JobStatus status() {
        return status(() -> switch (kind) {
            case LABELLING -> labelling();
            case TRAINING -> training();
            case ASSEMBLING -> assembling();
            case SELF_TRAINING -> selfTraining();
        });
    }

    /** What the service alone knows. */
    JobStatus statusWithoutWorker() {
        return status(() -> bare("running", JobStatus.NO_WORKER));
    }

    private JobStatus status(Supplier<JobStatus> progress) {
        return switch (execution.getStatus()) {
            case WORKFLOW_EXECUTION_STATUS_RUNNING, WORKFLOW_EXECUTION_STATUS_CONTINUED_AS_NEW -> running(progress);
            case WORKFLOW_EXECUTION_STATUS_COMPLETED -> done();
            case WORKFLOW_EXECUTION_STATUS_CANCELED -> bare("cancelled", "");
            case WORKFLOW_EXECUTION_STATUS_TERMINATED -> bare("terminated", "");
            default -> bare("failed", failure());
        };
    }

    private JobStatus running(Supplier<JobStatus> progress) {
        try {
            return waiting(execution).map(this::waits).orElseGet(progress);
        } catch (WorkflowException | StatusRuntimeException e) {
            return bare("running", JobStatus.NO_WORKER);
        }
    }

    private JobStatus labelling() {
        DatasetWorkflow workflow = client.newWorkflowStub(DatasetWorkflow.class, id);
        Progress whole = workflow.progress();
        FailureReport failures = workflow.failures();
        List<GpuUse> uses = new ArrayList<>(List.of(whole.gpu()));
        List<RunningVideo> running = workflow.runningVideos();
        List<WorkflowExecutionDescription> oldest = running.stream()
                .limit(MOST_DESCRIBED)
                .flatMap(video -> describe(video.workflowId()).stream())
                .toList();
        Optional<String> waiting =
                oldest.stream().flatMap(video -> waiting(video).stream()).findFirst();
        if (waiting.isPresent()) {
            return waits(waiting.get());
        }
        List<InWork> videos = running.stream()
                .limit(MOST_ASKED)
                .map(video -> video(video, uses))
                .toList();
        List<InWork> opened =
                videos.stream().filter(video -> video.frames() > 0).toList();
        long done =
                whole.frames() + opened.stream().mapToLong(InWork::framesDone).sum();
        long known = whole.frames() + opened.stream().mapToLong(InWork::frames).sum();
        // Videos that are not open yet count like the mean of the others.
        long unopened = whole.total() - whole.done() - opened.size();
        long measured = Math.max(1, whole.done() - failures.count() + opened.size());
        long total = known + known * unopened / measured;
        double seconds =
                whole.done() > 0 && whole.ratePerSecond() > 0 ? whole.done() / whole.ratePerSecond() : seconds();
        String stage = opened.stream()
                .findFirst()
                .or(() -> videos.stream().findFirst())
                .map(InWork::stage)
                .filter(name -> !name.isEmpty())
                .orElse(whole.stage());
        Draft status = new Draft(whole.state(), stage).counting("frames", done, total, done / Math.max(seconds, 1e-3));
        status.gpu = gpu(uses.stream().reduce(GpuUse.NONE, GpuUse::plus), done, total);
        status.videos = new Videos(whole.done(), whole.total(), failures.count(), failures.latest(), videos);
        status.work = Stream.concat(Stream.of(execution), oldest.stream())
                .flatMap(described -> work(described).stream())
                .findFirst()
                .orElse(null);
        return status.build();
    }

    private Optional<WorkflowExecutionDescription> describe(String workflow) {
        try {
            return Optional.of(client.newUntypedWorkflowStub(workflow).describe());
        } catch (WorkflowException | StatusRuntimeException e) {
            // It has not started yet.
            return Optional.empty();
        }
    }

    /** Why a workflow waits for a newer worker, if it does. The service alone is asked: a worker that is too old cannot answer. */
    private Optional<String> waiting(WorkflowExecutionDescription workflow) {
        DataConverter converter = client.getOptions().getDataConverter();
        DescribeWorkflowExecutionResponse described = workflow.getRawDescription();
        try {
            if (described.getPendingWorkflowTask().getAttempt() > 1) {
                return lastTaskFailure(workflow)
                        .map(converter::failureToException)
                        .map(failure -> NewerWorker.neededAfter(failure)
                                .orElse(NewerWorker.WAITS + ": "
                                        + FailureCause.of(failure).message()));
            }
            return described.getPendingActivitiesList().stream()
                    .filter(activity -> activity.hasLastFailure()
                            && !activity.getState().equals(PendingActivityState.PENDING_ACTIVITY_STATE_STARTED))
                    .flatMap(activity ->
                            NewerWorker.neededAfter(converter.failureToException(activity.getLastFailure())).stream())
                    .findFirst()
                    .or(() -> Optional.ofNullable((String) workflow.getMemo(Memos.WAITING, String.class)))
                    .filter(why -> !why.isEmpty());
        } catch (DataConverterException e) {
            // The reason is encrypted with a key that is not here.
            return Optional.empty();
        }
    }

    /** What the workflow's code threw in its last task; empty where the task timed out with its worker. */
    private Optional<Failure> lastTaskFailure(WorkflowExecutionDescription workflow) {
        return client.streamHistory(
                        workflow.getExecution().getWorkflowId(),
                        workflow.getExecution().getRunId())
                .filter(event ->
                        event.hasWorkflowTaskFailedEventAttributes() || event.hasWorkflowTaskCompletedEventAttributes())
                .reduce((earlier, later) -> later)
                .map(event -> event.getWorkflowTaskFailedEventAttributes().getFailure())
                .filter(Failure::hasApplicationFailureInfo);
    }

    private JobStatus waits(String why) {
        return new Draft("running", JobStatus.WAITING).saying(why);
    }

    private Optional<Work> work(WorkflowExecutionDescription workflow) {
        long frames = 0;
        for (JsonNode details : heartbeats(workflow, any -> true, JsonNode.class)) {
            if (details.has("what")) {
                return Optional.of(Json.COMPACT.convertValue(details, Work.class));
            }
            // The steps of a chunk report their statistics. With large networks a chunk takes minutes.
            frames += details.path("computed").asLong();
        }
        return frames > 0 ? Optional.of(new Work("frames into running steps", frames, 0)) : Optional.empty();
    }

    private Gpu gpu(GpuUse use, long done, long total) {
        double cost = use.cost(price);
        return new Gpu(use.seconds(), use.frames(), use.lost(), cost, done > 0 ? cost * total / done : 0);
    }

    /** @param uses to which what the video has taken is added, unless it ended and its dataset counts it */
    private InWork video(RunningVideo video, List<GpuUse> uses) {
        try {
            Progress part = client.newWorkflowStub(VideoWorkflow.class, video.workflowId())
                    .progress();
            if (!part.state().equals("done") && !part.state().equals("failed")) {
                uses.add(part.gpu());
            }
            long frames = part.frames() + (part.stage().equals("objects") ? searched(video, part) : 0);
            // The job writes the masks of a video whose own workflow has ended.
            String stage = part.state().equals("done") ? "export" : part.stage();
            return new InWork(video.videoId(), part.state(), stage, frames, part.totalFrames());
        } catch (WorkflowException | StatusRuntimeException e) {
            // It has not started yet, or has just ended.
            return new InWork(video.videoId(), "running", "", 0, 0);
        }
    }

    /** What the search for objects adds to the frames that are done: it is half of what is left, and only its heartbeats tell of it. */
    private long searched(RunningVideo video, Progress part) {
        WorkflowExecutionDescription described =
                client.newUntypedWorkflowStub(video.workflowId()).describe();
        if (part.frames() == 0) {
            // Without a pass over the chunks, a proposer's stage is nearly all the work.
            return heartbeat(described, STAGE, JsonNode.class)
                    .map(stats -> stats.path("computed").asLong()
                            + stats.path("reused").asLong())
                    .orElse(0L);
        }
        long frames = heartbeat(described, OBJECTS, Long.class).orElse(0L);
        return frames * (part.totalFrames() - part.frames()) / Math.max(1, 2 * part.totalFrames());
    }

    private JobStatus training() {
        TrainingProgress progress =
                client.newWorkflowStub(TrainingWorkflow.class, id).training();
        // Its workflow only knows of finished legs.
        Optional<StepReport> last = heartbeat(execution, LEG, LegHeartbeat.class)
                .flatMap(LegHeartbeat::report)
                .or(progress::report);
        long step = last.map(StepReport::step).orElse(progress.step());
        Draft status = new Draft(
                        progress.progress().state(), progress.progress().stage())
                .counting("steps", step, progress.steps(), perSecond(last));
        status.training = new Training(
                progress.round(),
                progress.rounds(),
                last.map(StepReport::loss).orElse(-1.0),
                progress.best().map(Validation::ap50).orElse(-1.0),
                progress.runUrl().orElse(""));
        return status.build();
    }

    private static double perSecond(Optional<StepReport> step) {
        return step.map(report -> 1 / report.seconds()).orElse(0.0);
    }

    /** What an activity at work told with its last heartbeat. */
    private <T> Optional<T> heartbeat(WorkflowExecutionDescription workflow, String name, Class<T> type) {
        return heartbeats(workflow, name::equals, type).stream().findFirst();
    }

    private <T> List<T> heartbeats(WorkflowExecutionDescription workflow, Predicate<String> name, Class<T> type) {
        DataConverter converter = client.getOptions().getDataConverter();
        List<T> told = new ArrayList<>();
        for (PendingActivityInfo activity : workflow.getRawDescription().getPendingActivitiesList()) {
            if (name.test(activity.getActivityType().getName())
                    && activity.getHeartbeatDetails().getPayloadsCount() > 0) {
                try {
                    Optional.ofNullable(
                                    converter.fromPayloads(0, Optional.of(activity.getHeartbeatDetails()), type, type))
                            .ifPresent(told::add);
                } catch (DataConverterException e) {
                    // One that has finished nothing yet may only say that it lives.
                }
            }
        }
        return told;
    }

    private JobStatus assembling() {
        Progress progress = client.newWorkflowStub(AssemblyWorkflow.class, id).progress();
        double perSecond = progress.done() / Math.max(seconds(), 1e-3);
        return new Draft(progress.state(), progress.stage())
                .counting("steps", progress.done(), progress.total(), perSecond)
                .build();
    }

    /** As far as the stage at work is. What that takes of GPUs is in the status of its own workflow. */
    private JobStatus selfTraining() {
        Progress whole = client.newWorkflowStub(SelfTrain.class, id).progress();
        Optional<JobStatus> child = Stream.of(SelfTrainStage.values())
                .filter(stage -> stage.label().equals(whole.stage()))
                .flatMap(stage -> describe(stage.workflowId(id)).stream())
                .filter(described -> described.getCloseTime() == null)
                .map(described -> new JobObserver(client, described, price).status())
                .findFirst();
        if (child.isEmpty()) {
            return new Draft(whole.state(), whole.stage()).build();
        }
        JobStatus part = child.get();
        if (part.stage().equals(JobStatus.WAITING)) {
            return waits(part.message());
        }
        String state = whole.state().equals("running") && part.open() ? part.state() : whole.state();
        Draft status =
                new Draft(state, whole.stage()).counting(part.unit(), part.done(), part.total(), part.perSecond());
        status.videos = part.videos();
        status.training = part.training();
        status.work = part.work();
        return status.build();
    }

    private JobStatus done() {
        boolean requested = kind.requested(execution.getWorkflowType());
        try {
            return switch (kind) {
                case LABELLING ->
                    requested ? labelled(result(LabelResult.class)) : labelled(result(DatasetResult.class));
                case TRAINING -> requested ? trained(result(TrainResult.class)) : trained(result(TrainingResult.class));
                case ASSEMBLING, SELF_TRAINING -> bare("done", "");
            };
        } catch (WorkflowException e) {
            // Encrypted with a key that is not here, most likely: the other jobs of a list can be shown all the same.
            return bare(
                    "done", "its result cannot be read: " + FailureCause.of(e).message());
        }
    }

    private JobStatus labelled(DatasetResult result) {
        Videos videos =
                new Videos(result.videos(), result.videos(), result.failedVideos(), result.failures(), List.of());
        GpuUse use = GpuUse.of(result.stats(), new Jobs(client).request(id).config());
        return labelled(result.frames(), gpu(use, 1, 1), videos);
    }

    private JobStatus labelled(LabelResult result) {
        LabelResult.Counts counts = result.counts();
        int all = counts.videos() + counts.skippedVideos();
        return labelled(
                counts.frames(), null, new Videos(all, all, counts.skippedVideos(), result.failures(), List.of()));
    }

    private JobStatus labelled(long frames, @Nullable Gpu gpu, Videos videos) {
        Draft status = new Draft("done", "").counting("frames", frames, frames, frames / Math.max(seconds(), 1e-3));
        status.gpu = gpu;
        status.videos = videos;
        return status.build();
    }

    private JobStatus trained(TrainingResult result) {
        RoundResult best = result.bestRound();
        Draft status = new Draft("done", "").counting("steps", best.steps(), best.steps(), perSecond(best.report()));
        status.training = new Training(
                best.round(),
                result.rounds().size(),
                best.report().map(StepReport::loss).orElse(-1.0),
                best.model().validation().map(Validation::ap50).orElse(-1.0),
                result.runUrl().orElse(""));
        return status.build();
    }

    private JobStatus trained(TrainResult result) {
        Draft status = new Draft("done", "");
        status.training = new Training(
                result.round(),
                result.round(),
                -1,
                result.ap50().orElse(-1.0),
                result.runUrl().orElse(""));
        return status.build();
    }

    private <T> T result(Class<T> type) {
        return client.newUntypedWorkflowStub(id).getResult(type);
    }

    /** Why the job failed, in one line. */
    private String failure() {
        try {
            result(Object.class);
            return "";
        } catch (WorkflowException e) {
            return FailureCause.of(e).message();
        }
    }

    private JobStatus bare(String state, String message) {
        return new Draft(state, "").saying(message);
    }

    /** A status whose parts are set by name; each kind of job has only some of them. */
    private final class Draft {
        private final String state;
        private final String stage;
        private String unit = "";
        private long done;
        private long total;
        private double perSecond;
        private @Nullable Gpu gpu;
        private @Nullable Videos videos;
        private @Nullable Training training;
        private @Nullable Work work;

        Draft(String state, String stage) {
            this.state = state;
            this.stage = stage;
        }

        Draft counting(String unit, long done, long total, double perSecond) {
            this.unit = unit;
            this.done = done;
            this.total = total;
            this.perSecond = perSecond;
            return this;
        }

        JobStatus build() {
            return saying("");
        }

        JobStatus saying(String message) {
            String started =
                    execution.getStartTime().truncatedTo(ChronoUnit.SECONDS).toString();
            double eta = total > 0 && perSecond > 0 && done > 0 ? Math.max(0, total - done) / perSecond : -1;
            return new JobStatus(
                    id, state, stage, started, seconds(), unit, done, total, perSecond, eta, gpu, videos, training,
                    message, work);
        }
    }

    /** Seconds since the start, or from start to end. */
    private double seconds() {
        Instant end = Optional.ofNullable(execution.getCloseTime()).orElseGet(Instant::now);
        return Duration.between(execution.getStartTime(), end).toMillis() / 1e3;
    }
}
