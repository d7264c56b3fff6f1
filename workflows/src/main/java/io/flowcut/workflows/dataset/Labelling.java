package io.flowcut.workflows.dataset;

import io.flowcut.workflows.ActivityStubs;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.Progress;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.WorkflowStatus;
import io.flowcut.workflows.WorkflowStatus.Details;
import io.flowcut.workflows.dataset.DatasetActivities.AssembleRequest;
import io.flowcut.workflows.dataset.DatasetActivities.ManifestIndex;
import io.flowcut.workflows.dataset.DatasetActivities.OutcomesRequest;
import io.flowcut.workflows.dataset.DatasetCheckpoint.CarriedVideo;
import io.flowcut.workflows.dataset.VideoOutcome.FailedVideo;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.ClassActivities;
import io.flowcut.workflows.video.VideoEnd;
import io.flowcut.workflows.video.VideoInfo;
import io.temporal.failure.ApplicationFailure;
import io.temporal.failure.TemporalFailure;
import io.temporal.workflow.CancellationScope;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * As many videos a run as its history holds: page by page from the manifest in the store, through the window, their
 * outcomes into the store, then continue as new with the videos that are still in work. The first pass goes over all
 * videos; {@link #retryFailed} adds a pass over those that failed. Neither what is carried over nor any payload or history
 * grows with the number of videos.
 *
 * @param <R> what the workflow returns
 */
public abstract class Labelling<R> implements LabellingControls {
    /** Bounds the payload of a page. */
    static final int LARGEST_PAGE = 100;

    /** Bounds the payload of a recording. */
    static final int RECORDED_AT_A_TIME = 50;

    /** Videos in work that the current details name. */
    private static final int MOST_SHOWN = 10;

    private final WorkflowStatus status = new WorkflowStatus(this::details);
    private final Map<String, VideoEnd> ends = new HashMap<>();
    private final Deque<FailedVideo> latestFailures = new ArrayDeque<>();
    private Optional<VideoWindow> window = Optional.empty();
    private Optional<ArtifactRef> pages = Optional.empty();
    private Optional<ArtifactRef> outcomes = Optional.empty();
    private Optional<ArtifactRef> retryOf = Optional.empty();
    private List<CarriedVideo> carried = List.of();
    private String title = "Labelling videos";
    private boolean retryRequested;
    private boolean newerVideos;
    private int next;
    private int left;
    private int total;
    private int failedVideos;
    private long frames;
    private GpuUse gpu = GpuUse.NONE;

    /** Goes on with the rest of the videos in a new run of this workflow, whose history is empty; does not return. */
    protected abstract void continueAsNew(DatasetRequest rest);

    /** What is left to do when the dataset is put together. */
    protected abstract R finish(DatasetResult labelled);

    /** Labels the videos; the whole of the workflow, or the rest of it. */
    protected final R run(DatasetRequest request) {
        title = "Labelling " + Markdown.code(request.name());
        status.begin(Optional.of(request.name()), request.searchAttributes());
        try {
            R result = finish(label(request));
            status.end("done");
            return result;
        } catch (TemporalFailure e) {
            // A cancelled workflow ends as cancelled, whichever of its children said so first.
            window.ifPresent(VideoWindow::stop);
            CancellationScope.throwCanceled();
            status.end("failed");
            throw e;
        }
    }

    private DatasetResult label(DatasetRequest request) {
        Duration heartbeat = Duration.ofSeconds(request.config().chunk().heartbeatTimeout());
        ActivityStubs<DatasetActivities> activities =
                ActivityStubs.on(TaskQueues.CPU, DatasetActivities.class, heartbeat);
        total = request.videos();
        left = total;
        request.resumeFrom().ifPresent(this::restore);
        if (left > 0) {
            status.stage(retryOf.isPresent() ? "retry" : "videos");
            status.awaitRunning();
            record(labelVideos(request, activities), activities);
        }
        awaitRunning();
        if (left == 0 && retryRequested && failedVideos > 0) {
            retryRequested = false;
            retryOf = outcomes;
            next = 0;
            left = failedVideos;
        }
        if (left > 0) {
            continueAsNew(request.resumingFrom(checkpoint(), newerVideos));
        }

        status.stage("assemble");
        if (outcomes.isEmpty()) {
            outcomes = Optional.of(activities
                    .to("Record that there is no video")
                    .recordOutcomes(new OutcomesRequest(Optional.empty(), List.of())));
        }
        if (request.config().classes().clusters() > 0) {
            outcomes = Optional.of(ActivityStubs.on(TaskQueues.CPU, ClassActivities.class, heartbeat)
                    .to("Cluster the tracks of all videos")
                    .clusterTracks(new ClassActivities.ClusterRequest(outcomes.get(), request.config())));
        }
        return activities
                .to("Write annotations.json and segments.json")
                .assemble(new AssembleRequest(request.name(), outcomes.get(), request.config(), request.output()));
    }

    /** Labels as many videos as the history of this run holds. */
    private List<VideoOutcome> labelVideos(DatasetRequest request, ActivityStubs<DatasetActivities> activities) {
        ArtifactRef manifest = pages.orElseGet(() -> index(request, activities));
        pages = Optional.of(manifest);
        int size = Math.min(request.config().dataset().pageSize(), LARGEST_PAGE);
        PagedVideos videos = new PagedVideos(activities, manifest, retryOf, next, left - carried.size(), size);
        VideoWindow running = new VideoWindow(request, activities, status, outcome -> note(outcome, request), ends);
        window = Optional.of(running);
        List<VideoOutcome> labelled = running.run(carried, videos);
        next = videos.position();
        return labelled;
    }

    private static ArtifactRef index(DatasetRequest request, ActivityStubs<DatasetActivities> activities) {
        ManifestIndex index = activities
                .to("Index the list of " + Markdown.count(request.videos(), "video"))
                .indexManifest(request.manifest());
        if (index.videos() < request.videos()) {
            throw ErrorType.toFailure(FlowCutException.badInput(
                    request.manifest().uri(),
                    "has no line " + (index.videos() + 1) + ", though it should have " + request.videos()));
        }
        return index.pages();
    }

    private void note(VideoOutcome outcome, DatasetRequest request) {
        left--;
        if (outcome.result().isPresent()) {
            VideoInfo video = outcome.result().get().info();
            latestFailures.removeIf(
                    failure -> failure.videoId().equals(video.source().videoId()));
            frames += video.labelled().count();
            failedVideos -= retryOf.isPresent() ? 1 : 0;
            return;
        }
        FailedVideo failed = outcome.failure().orElseThrow();
        latestFailures.addLast(failed);
        if (latestFailures.size() > FailureReport.MOST_LISTED) {
            latestFailures.removeFirst();
        }
        failedVideos += retryOf.isPresent() ? 0 : 1;
        int allowed = request.config().dataset().maxFailedVideos();
        if (failedVideos > allowed) {
            throw ApplicationFailure.newNonRetryableFailure(
                    failedVideos + (failedVideos == 1 ? " video" : " videos")
                            + " failed, more than dataset.maxFailedVideos = " + allowed + " allows; the last, "
                            + failed.videoId() + ": " + failed.message(),
                    failed.errorType());
        }
    }

    private void record(List<VideoOutcome> labelled, ActivityStubs<DatasetActivities> activities) {
        for (int first = 0; first < labelled.size(); first += RECORDED_AT_A_TIME) {
            int end = Math.min(first + RECORDED_AT_A_TIME, labelled.size());
            status.awaitRunning();
            outcomes = Optional.of(activities
                    .to("Record the outcomes of " + Markdown.count(end - first, "video"))
                    .recordOutcomes(new OutcomesRequest(outcomes, labelled.subList(first, end))));
        }
    }

    /** A pause is not carried over: what comes next starts when it is over, and the videos in work know that it is. */
    private void awaitRunning() {
        do {
            status.awaitRunning();
            window.ifPresent(VideoWindow::settle);
        } while (status.paused());
    }

    private DatasetCheckpoint checkpoint() {
        return new DatasetCheckpoint(
                status.startedMillis(),
                pages,
                outcomes,
                retryOf,
                next,
                left,
                window.map(VideoWindow::carried).orElse(carried),
                failedVideos,
                frames,
                gpu,
                retryRequested);
    }

    private void restore(DatasetCheckpoint state) {
        status.resumeClock(state.startedMillis());
        pages = state.pages();
        outcomes = state.outcomes();
        retryOf = state.retryOf();
        next = state.next();
        left = state.left();
        carried = state.carried();
        failedVideos = state.failedVideos();
        frames = state.frames();
        // Videos may have ended before the workflow method began.
        gpu = gpu.plus(state.gpu());
        // The signal may have come before the workflow method began.
        retryRequested |= state.retryRequested();
    }

    private Details details() {
        List<String> facts = new ArrayList<>();
        if (frames > 0) {
            facts.add("Labelled: " + Markdown.count(frames, "frame"));
        }
        List<RunningVideo> running = runningVideos();
        if (!running.isEmpty()) {
            String names = running.stream()
                    .limit(MOST_SHOWN)
                    .map(video -> Markdown.code(video.videoId()))
                    .collect(Collectors.joining(", "));
            String more = running.size() > MOST_SHOWN ? " and " + (running.size() - MOST_SHOWN) + " more" : "";
            facts.add("In progress: " + names + more + " (child workflows show frames and time left)");
        }
        if (failedVideos > 0) {
            FailedVideo last = latestFailures.peekLast();
            String cause = last == null
                    ? ""
                    : "; the last one, " + Markdown.code(last.videoId()) + ": " + Markdown.longCode(last.message());
            facts.add("Failed: " + Markdown.count(failedVideos, "video") + cause);
        }
        // A broken file fails at once, and says nothing of how long the others take.
        int failed = retryOf.isPresent() ? 0 : failedVideos;
        return new Details(title, total - left - failed, total - failed, "video", facts);
    }

    @Override
    public Progress progress() {
        int done = total - left;
        return status.progress(done, total, done, frames, 0).with(gpu);
    }

    @Override
    public List<RunningVideo> runningVideos() {
        return window.map(VideoWindow::running).orElse(List.of());
    }

    @Override
    public FailureReport failures() {
        return new FailureReport(failedVideos, List.copyOf(latestFailures));
    }

    @Override
    public Optional<ArtifactRef> recordedOutcomes() {
        return outcomes;
    }

    @Override
    public void pause() {
        status.pause();
    }

    @Override
    public void resume() {
        status.resume();
    }

    @Override
    public void retryFailed() {
        retryRequested = true;
    }

    @Override
    public void videoEnded(@Nullable VideoEnd known, @Nullable Object newer) {
        VideoEnd end = known != null ? known : VideoEnd.fromJson(Objects.requireNonNull(newer));
        if (end.job().isPresent() && !end.job().equals(ChildVideos.job())) {
            // An earlier job under this workflow id left it running.
            return;
        }
        newerVideos |= known == null;
        if (ends.put(end.videoId(), end) == null) {
            gpu = gpu.plus(end.gpu());
        }
    }
}
