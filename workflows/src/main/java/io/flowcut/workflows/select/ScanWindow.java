package io.flowcut.workflows.select;

import io.flowcut.workflows.ActivityStubs;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.HistoryBudget;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.StagedWorkflow;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.config.DetectorConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.dataset.DatasetActivities;
import io.flowcut.workflows.dataset.DatasetActivities.PlacedVideo;
import io.flowcut.workflows.dataset.DatasetActivities.VideosRequest;
import io.flowcut.workflows.dataset.FailureReport;
import io.flowcut.workflows.dataset.VideoOutcome.FailedVideo;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FailureCause;
import io.flowcut.workflows.select.ScanActivities.OpenedVideo;
import io.flowcut.workflows.select.ScanState.Parts;
import io.flowcut.workflows.video.Capacity;
import io.flowcut.workflows.video.VideoSource;
import io.temporal.failure.ActivityFailure;
import io.temporal.failure.TemporalFailure;
import io.temporal.workflow.Async;
import io.temporal.workflow.CancellationScope;
import io.temporal.workflow.Promise;
import io.temporal.workflow.Workflow;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Gives the parts of videos to the workers, for as long as the history of this run has room. The parts of the open videos go before further videos, so
 * the state stays small however many videos there are. A video that fails stops no other.
 */
public final class ScanWindow {
    private static final int HEARTBEAT_SECONDS = 60;

    /** Steps in progress at most. A run has room for about twice as many. */
    private static final int MOST_RUNNING = 128;

    /** Bounds the payload of a page of the manifest. */
    private static final int PAGE = 100;

    /** Besides the scans, a run may still read a page, record failures, count the workers, and choose the clips. */
    private static final int OTHER_STEPS = 6;

    private final ActivityStubs<ScanActivities> scans = onCpu(ScanActivities.class);
    private final StagedWorkflow workflow;
    private final ScanState before;
    private final int videos;
    private final Optional<DetectorConfig> model;
    private final Deque<PlacedVideo> page = new ArrayDeque<>();
    private final Deque<Parts> waiting;

    /** The id of the video of each part that is being scanned. */
    private final List<String> scanning = new ArrayList<>();

    private final Map<String, FailedVideo> failed = new LinkedHashMap<>();
    private final List<Promise<Void>> steps = new ArrayList<>();
    private int next;
    private int opened;
    private int running;
    private long parts;
    private long reused;

    public ScanWindow(StagedWorkflow workflow, OpenedSelection selection, ScanState before) {
        this.workflow = workflow;
        videos = selection.videos();
        model = selection.model();
        this.before = before;
        waiting = new ArrayDeque<>(before.waiting());
        next = before.opened();
        opened = before.opened();
        parts = before.parts();
        reused = before.reused();
    }

    /** Divides a manifest into pages, and returns the state in which nothing is scanned yet. */
    public static ScanState begin(ArtifactRef manifest) {
        ArtifactRef pages = onCpu(DatasetActivities.class)
                .to("Index the list of videos")
                .indexManifest(manifest)
                .pages();
        return new ScanState(
                Workflow.currentTimeMillis(),
                pages,
                0,
                List.of(),
                0,
                0,
                new FailureReport(0, List.of()),
                Optional.empty());
    }

    private static <A> ActivityStubs<A> onCpu(Class<A> type) {
        return ActivityStubs.on(TaskQueues.CPU, type, HEARTBEAT_SECONDS);
    }

    public static ActivityStubs<ModelScanActivities> onGpu() {
        return ActivityStubs.on(TaskQueues.GPU, ModelScanActivities.class, HEARTBEAT_SECONDS);
    }

    /** Returns when no step is running any more, also where it fails or is cancelled. */
    public ScanState run() {
        try {
            startSteps();
        } catch (TemporalFailure e) {
            awaitSteps();
            throw e;
        }
        awaitSteps();
        CancellationScope.throwCanceled();
        steps.forEach(Promise::get);
        Optional<ArtifactRef> recorded = failed.isEmpty()
                ? before.recorded()
                : Optional.of(scans.to("Record " + Markdown.count(failed.size(), "failed video"))
                        .recordScanFailures(before.recorded(), List.copyOf(failed.values())));
        // The next run does not know of a pause.
        workflow.awaitRunning();
        return new ScanState(
                workflow.startedMillis(),
                before.pages(),
                opened,
                List.copyOf(waiting),
                parts,
                reused,
                failures(),
                recorded);
    }

    private void awaitSteps() {
        Workflow.newDetachedCancellationScope(() -> Workflow.await(() -> running == 0))
                .run();
    }

    private void startSteps() {
        Optional<Capacity> capacity = Capacity.of(PipelineConfig.DEFAULT);
        // With a model, each part takes two activities.
        int each = model.isPresent() ? 2 : 1;
        while (!isComplete()
                && HistoryBudget.allows((each * running + OTHER_STEPS) * HistoryBudget.EVENTS_PER_ACTIVITY)) {
            workflow.awaitRunning();
            // A worker that is alone is limited by its slots.
            int most = Math.min(MOST_RUNNING, capacity.map(Capacity::videos).orElse(MOST_RUNNING));
            BooleanSupplier mayStart = () -> running < most && (!waiting.isEmpty() || next < videos);
            if (!mayStart.getAsBoolean()) {
                Workflow.await(() -> mayStart.getAsBoolean() || isComplete());
            } else if (!waiting.isEmpty()) {
                scanNextPart();
            } else if (page.isEmpty()) {
                readPage();
            } else {
                openNextVideo();
            }
        }
    }

    private void readPage() {
        int count = Math.min(PAGE, videos - next);
        page.addAll(onCpu(DatasetActivities.class)
                .to("Read the next " + Markdown.count(count, "video") + " of the list")
                .readVideos(new VideosRequest(before.pages(), Optional.empty(), next, count)));
    }

    private void openNextVideo() {
        VideoSource video = page.remove().video();
        next++;
        start(video, () -> {
            try {
                String summary = "Open " + Markdown.code(video.videoId());
                OpenedVideo found = model.isPresent()
                        ? onCpu(ModelScanActivities.class).to(summary).openInspection(video, model.get())
                        : scans.to(summary).openScan(video);
                parts += found.parts();
                reused += found.parts() > 1 ? found.parts() - (found.end() - found.first()) : 0;
                if (found.first() < found.end()) {
                    waiting.addLast(new Parts(video, found.first(), found.end()));
                }
            } finally {
                opened++;
            }
        });
    }

    private void scanNextPart() {
        Parts left = waiting.removeFirst();
        if (left.first() + 1 < left.end()) {
            waiting.addFirst(new Parts(left.video(), left.first() + 1, left.end()));
        }
        scanning.add(left.video().videoId());
        start(left.video(), () -> {
            try {
                String part = "part " + (left.first() + 1) + " of "
                        + Markdown.code(left.video().videoId());
                scans.to("Scan " + part).scanPart(left.video(), left.first());
                model.ifPresent(
                        one -> onGpu().to("Run the model in " + part).inspectPart(left.video(), left.first(), one));
            } finally {
                scanning.remove(left.video().videoId());
            }
        });
    }

    private void start(VideoSource video, Runnable step) {
        running++;
        steps.add(Async.procedure(() -> {
            try {
                step.run();
            } catch (ActivityFailure e) {
                CancellationScope.throwCanceled();
                FailureCause cause = FailureCause.of(e);
                if (cause.type().equals(ErrorType.LOST_ARTIFACT.typeName())) {
                    throw e;
                }
                giveUp(video, cause);
            } finally {
                running--;
            }
            workflow.show();
        }));
    }

    private void giveUp(VideoSource video, FailureCause cause) {
        failed.putIfAbsent(video.videoId(), new FailedVideo(video.videoId(), cause.type(), cause.message()));
        reused += waiting.stream()
                .filter(left -> left.video().equals(video))
                .mapToLong(Parts::size)
                .sum();
        waiting.removeIf(left -> left.video().equals(video));
    }

    /** Whether every video is scanned or has failed. */
    public boolean isComplete() {
        return opened == videos && waiting.isEmpty() && running == 0;
    }

    /** The videos that are scanned or have failed. */
    public int videosDone() {
        return opened
                - (int) Stream.concat(
                                scanning.stream(),
                                waiting.stream().map(left -> left.video().videoId()))
                        .distinct()
                        .count();
    }

    /** The parts that are no longer to be scanned. */
    public long partsDone() {
        return parts - scanning.size() - waiting.stream().mapToLong(Parts::size).sum();
    }

    /** The parts that this job has scanned, from which its rate follows. */
    public long partsScanned() {
        return partsDone() - reused;
    }

    /** The parts of all videos. A video that is not open yet counts like the mean of the others. */
    public long partsExpected() {
        return parts + (videos - opened) * Math.max(parts, 1) / Math.max(opened, 1);
    }

    public FailureReport failures() {
        List<FailedVideo> all = Stream.concat(before.failures().latest().stream(), failed.values().stream())
                .toList();
        return new FailureReport(
                before.failures().count() + failed.size(),
                all.subList(Math.max(0, all.size() - FailureReport.MOST_LISTED), all.size()));
    }
}
