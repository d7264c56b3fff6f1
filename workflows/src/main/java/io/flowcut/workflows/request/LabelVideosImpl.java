package io.flowcut.workflows.request;

import static io.flowcut.workflows.request.RequestWorkflows.REQUESTS;

import io.flowcut.workflows.ActivityStubs;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.Memos;
import io.flowcut.workflows.Progress;
import io.flowcut.workflows.Restarts;
import io.flowcut.workflows.StagedWorkflow;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.api.LabelResult;
import io.flowcut.workflows.dataset.DatasetActivities;
import io.flowcut.workflows.dataset.DatasetActivities.ManifestIndex;
import io.flowcut.workflows.dataset.DatasetActivities.OutcomesRequest;
import io.flowcut.workflows.dataset.DatasetActivities.OutputRequest;
import io.flowcut.workflows.dataset.DatasetActivities.PlacedVideo;
import io.flowcut.workflows.dataset.DatasetActivities.VideosRequest;
import io.flowcut.workflows.dataset.DatasetCheckpoint;
import io.flowcut.workflows.dataset.DatasetCheckpoint.CarriedVideo;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.dataset.FailureReport;
import io.flowcut.workflows.dataset.LabellingOverview;
import io.flowcut.workflows.dataset.RunningVideo;
import io.flowcut.workflows.dataset.VideoOutcome;
import io.flowcut.workflows.dataset.VideoOutcome.FailedVideo;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.request.RequestActivities.StagedLabels;
import io.flowcut.workflows.upgrade.VersionMarkers;
import io.flowcut.workflows.video.ClassActivities;
import io.flowcut.workflows.video.VideoEnd;
import io.flowcut.workflows.video.VideoResult;
import io.temporal.failure.ActivityFailure;
import io.temporal.failure.ApplicationFailure;
import io.temporal.failure.TemporalFailure;
import io.temporal.workflow.CancellationScope;
import io.temporal.workflow.CompletablePromise;
import io.temporal.workflow.Workflow;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Opens the request, labels its videos in a staging folder, and publishes the labels.
 *
 * <p>A run labels as many videos as its history holds. It reads them page by page from the manifest, passes them through the {@link VideoWindow},
 * stores their outcomes, and continues as new with the videos that are still in progress. The first pass covers all videos, and {@link #retryFailed}
 * adds a pass over those that failed. No payload or history grows with the number of videos.
 */
public final class LabelVideosImpl extends StagedWorkflow implements RequestWorkflows.LabelVideos {
    /** The logger of failed videos. It lies outside the program's packages, since a command lists them itself. */
    public static final String FAILED_VIDEOS = "flowcut.videos";

    private static final Logger FAILURES = Workflow.getLogger(FAILED_VIDEOS);
    private static final Logger LOG = Workflow.getLogger(LabelVideosImpl.class);

    /** Bounds the payload of a page. */
    private static final int LARGEST_PAGE = 100;

    /** Bounds the payload of a recording. */
    private static final int RECORDED_AT_A_TIME = 50;

    /** Videos in work that the current details name. */
    private static final int MOST_SHOWN = 10;

    /** What videos have reported, by their ids. */
    final Map<String, VideoEnd> ends = new HashMap<>();

    private final Deque<FailedVideo> latestFailures = new ArrayDeque<>();
    private final Deque<PlacedVideo> page = new ArrayDeque<>();
    private Optional<VideoWindow> window = Optional.empty();
    private Optional<ArtifactRef> pages = Optional.empty();
    private Optional<ArtifactRef> outcomes = Optional.empty();
    private Optional<ArtifactRef> retryOf = Optional.empty();
    private List<CarriedVideo> carried = List.of();
    private String title = "Labelling videos";
    private boolean retryRequested;
    private int next;
    private int left;
    private int total;
    private int failedVideos;
    private long frames;
    private GpuUse gpu = GpuUse.NONE;

    /** Once publishing has begun, the staging folder stays: an attempt that has timed out may still copy from it. */
    private boolean publishing;

    @Override
    public LabelResult labelVideos(Object request, @Nullable OpenedLabels rest) {
        return RequestWorkflows.run(() -> label(request, rest == null ? open(request) : rest));
    }

    private LabelResult label(Object request, OpenedLabels labels) {
        title = "Labelling " + Markdown.code(labels.request().name());
        begin(Optional.of(labels.request().name()), labels.request().searchAttributes());
        try {
            Optional<DatasetRequest> left = labelNextVideos(labels.request());
            if (left.isPresent()) {
                Memos.continueAsNew(request, labels.with(left.get()));
            }
            DatasetResult assembled = assemble(labels.request());
            LabelResult published = publish(new StagedLabels(labels, assembled));
            end("done");
            return published;
        } catch (TemporalFailure failure) {
            throw beginAgainOrGiveUp(failure, request, labels);
        }
    }

    private static OpenedLabels open(Object request) {
        return REQUESTS.to("Check the request and find its videos").openLabels(request);
    }

    /** Publishing replaces the earlier labels, so a cancellation waits for it and its retries. */
    private LabelResult publish(StagedLabels staged) {
        RequestActivities publisher = REQUESTS.to("Publish the labels and the report");
        VersionMarkers.record("publishes to the end");
        CancellationScope.throwCanceled();
        publishing = true;
        CompletablePromise<LabelResult> published = Workflow.newPromise();
        Workflow.newDetachedCancellationScope(() -> published.complete(publisher.publishLabels(staged)))
                .run();
        return published.get();
    }

    /** Continues as new where a stored object was lost. Otherwise it discards the labels, and returns what the workflow ends with. */
    private TemporalFailure beginAgainOrGiveUp(TemporalFailure failure, Object request, OpenedLabels labels) {
        TemporalFailure last = failure;
        try {
            window.ifPresent(VideoWindow::stop);
            if (Restarts.canFix(failure)) {
                awaitRunning();
                beginAgain(failure, request, labels);
            }
            endAsFailed();
        } catch (TemporalFailure later) {
            // The job was cancelled, or could not begin again.
            last = later;
        }
        if (publishing) {
            LOG.warn("{} keeps what was staged, since publishing has begun", labels.output());
        } else {
            Workflow.newDetachedCancellationScope(() -> discard(labels)).run();
        }
        return last;
    }

    private void beginAgain(TemporalFailure lost, Object request, OpenedLabels labels) {
        REQUESTS.to("Store the list of videos again").restoreInputs(request, labels);
        awaitRunning();
        Restarts.beginAgain(lost, request, labels.with(labels.request().fromTheStart()));
    }

    private void discard(OpenedLabels labels) {
        try {
            REQUESTS.to("Remove the unfinished labels").discardLabels(labels);
        } catch (ActivityFailure e) {
            LOG.warn("{} keeps what was staged: {}", labels.output(), e.getMessage());
        }
    }

    static <A> ActivityStubs<A> onCpu(Class<A> type, DatasetRequest request) {
        return ActivityStubs.on(TaskQueues.CPU, type, request.config().chunk().heartbeatTimeout());
    }

    /** Labels as many videos as the history of this run holds, and returns the request for the next run if any are left. */
    private Optional<DatasetRequest> labelNextVideos(DatasetRequest request) {
        ActivityStubs<DatasetActivities> activities = onCpu(DatasetActivities.class, request);
        total = request.videos();
        left = total;
        request.resumeFrom().ifPresent(this::restore);
        if (left > 0) {
            enter(retryOf.isPresent() ? "retry" : "videos");
            if (pages.isEmpty()) {
                pages = Optional.of(index(request, activities));
            }
            window = Optional.of(new VideoWindow(request, this));
            List<VideoOutcome> labelled = window.get().run(carried, left);
            for (int first = 0; first < labelled.size(); first += RECORDED_AT_A_TIME) {
                List<VideoOutcome> some =
                        labelled.subList(first, Math.min(first + RECORDED_AT_A_TIME, labelled.size()));
                awaitRunning();
                record("Record the outcomes of " + Markdown.count(some.size(), "video"), some, activities);
            }
        }
        // A pause is not carried over: what comes next starts when it is over, and the videos in work know that it is.
        do {
            awaitRunning();
            window.ifPresent(VideoWindow::settle);
        } while (paused());
        if (left == 0 && retryRequested && failedVideos > 0) {
            retryRequested = false;
            retryOf = outcomes;
            next = 0;
            left = failedVideos;
        }
        return left > 0 ? Optional.of(request.resumingFrom(checkpoint())) : Optional.empty();
    }

    /** Writes the labels of all videos as one dataset, once none is left to label. */
    private DatasetResult assemble(DatasetRequest request) {
        ActivityStubs<DatasetActivities> activities = onCpu(DatasetActivities.class, request);

        stage("assemble");
        if (outcomes.isEmpty()) {
            record("Record that there is no video", List.of(), activities);
        }
        if (request.config().classes().clusters() > 0) {
            outcomes = Optional.of(onCpu(ClassActivities.class, request)
                    .to("Cluster the tracks of all videos")
                    .clusterTracks(
                            new ClassActivities.ClusterRequest(outcomes.get(), request.config(), request.output())));
        }
        return activities
                .to(
                        request.config().dataset().packed()
                                ? "Write the packed labels"
                                : "Write annotations.json and segments.json")
                .assemble(new OutputRequest(request.name(), outcomes.get(), request.config(), request.output()));
    }

    /** The videos that this pass has not finished. */
    int left() {
        return left;
    }

    /** The next of so many videos that wait in this pass. When the page is used up, another one is read from the store. */
    PlacedVideo take(DatasetRequest request, int waiting) {
        if (page.isEmpty()) {
            int count = Math.min(Math.min(request.config().dataset().pageSize(), LARGEST_PAGE), waiting);
            page.addAll(onCpu(DatasetActivities.class, request)
                    .to("Read the next " + Markdown.count(count, "video") + " of the list")
                    .readVideos(new VideosRequest(pages.orElseThrow(), retryOf, next, count)));
        }
        next = page.element().position() + 1;
        return page.remove();
    }

    private static ArtifactRef index(DatasetRequest request, ActivityStubs<DatasetActivities> activities) {
        ManifestIndex index = activities
                .to("Index the list of " + Markdown.count(request.videos(), "video"))
                .indexManifest(request.manifest());
        if (index.videos() < request.videos()) {
            String cause = "has no line " + (index.videos() + 1) + ", though it should have " + request.videos();
            throw ErrorType.toFailure(
                    FlowCutException.badInput(request.manifest().uri(), cause));
        }
        return index.pages();
    }

    /** Counts an outcome as soon as it is known, and fails the workflow when too many videos have failed. */
    void note(VideoOutcome outcome, DatasetRequest request) {
        left--;
        if (outcome.result().isPresent()) {
            VideoResult video = outcome.result().get();
            latestFailures.removeIf(failure -> failure.videoId().equals(video.videoId()));
            frames += video.info().labelled().count();
            failedVideos -= retryOf.isPresent() ? 1 : 0;
            return;
        }
        FailedVideo failed = outcome.failure().orElseThrow();
        FAILURES.warn(
                "job {}: the video {} has failed: {}",
                Workflow.getInfo().getWorkflowId(),
                failed.videoId(),
                failed.message());
        latestFailures.addLast(failed);
        if (latestFailures.size() > FailureReport.MOST_LISTED) {
            latestFailures.removeFirst();
        }
        failedVideos += retryOf.isPresent() ? 0 : 1;
        if (request.config().detector().python().isPresent()
                && failed.errorType().equals(ErrorType.MISSING_MODEL.typeName())) {
            // A model that does not load would fail every other video too.
            throw ApplicationFailure.newNonRetryableFailure(failed.message(), failed.errorType());
        }
        int allowed = request.config().dataset().maxFailedVideos();
        if (failedVideos > allowed) {
            throw ApplicationFailure.newNonRetryableFailure(
                    failedVideos + (failedVideos == 1 ? " video" : " videos")
                            + " failed, more than dataset.maxFailedVideos = " + allowed + " allows; the last, "
                            + failed.videoId() + ": " + failed.message(),
                    failed.errorType());
        }
    }

    private void record(String summary, List<VideoOutcome> more, ActivityStubs<DatasetActivities> activities) {
        outcomes = Optional.of(activities.to(summary).recordOutcomes(new OutcomesRequest(outcomes, more)));
    }

    private DatasetCheckpoint checkpoint() {
        List<CarriedVideo> inWork = window.map(VideoWindow::carried).orElse(carried);
        long started = startedMillis();
        return new DatasetCheckpoint(
                started, pages, outcomes, retryOf, next, left, inWork, failedVideos, frames, gpu, retryRequested);
    }

    private void restore(DatasetCheckpoint state) {
        resumeClock(state.startedMillis());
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

    @Override
    protected Details details() {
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
        return progress(done, total, done, frames, 0).with(gpu);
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
    public void retryFailed() {
        retryRequested = true;
    }

    @Override
    public void videoEnded(VideoEnd end) {
        if (!end.job().equals(ChildVideo.job())) {
            // An earlier job under this workflow id left it running.
            return;
        }
        if (ends.put(end.videoId(), end) == null) {
            gpu = gpu.plus(end.gpu());
        }
    }

    @Override
    public LabellingOverview overview() {
        return LabellingOverview.of(this);
    }
}
