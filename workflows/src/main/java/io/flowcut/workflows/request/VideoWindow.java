package io.flowcut.workflows.request;

import io.flowcut.workflows.HistoryBudget;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.Timers;
import io.flowcut.workflows.dataset.DatasetActivities;
import io.flowcut.workflows.dataset.DatasetActivities.ExportRequest;
import io.flowcut.workflows.dataset.DatasetActivities.PlacedVideo;
import io.flowcut.workflows.dataset.DatasetCheckpoint.CarriedVideo;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.dataset.RunningVideo;
import io.flowcut.workflows.dataset.VideoOutcome;
import io.flowcut.workflows.dataset.VideoOutcome.FailedVideo;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FailureCause;
import io.flowcut.workflows.upgrade.VersionMarkers;
import io.flowcut.workflows.video.Capacity;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoEnd;
import io.flowcut.workflows.video.VideoResult;
import io.temporal.failure.ActivityFailure;
import io.temporal.failure.TemporalFailure;
import io.temporal.workflow.Async;
import io.temporal.workflow.CancellationScope;
import io.temporal.workflow.Promise;
import io.temporal.workflow.Workflow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * The videos of a dataset that are in work, {@code dataset.parallelism} at a time or as many as the {@link Capacity} asks for: a VideoWorkflow for each, then
 * the export of its masks. A video that fails has a failure as its outcome and stops nothing.
 *
 * <p>Every video reports its end by a signal to the dataset's workflow, whichever of its runs is at work then. So when
 * the history of a run is full, the next run goes on with the videos in work, and none of them is waited for.
 */
final class VideoWindow {
    /** Videos in work at most: for each of them the history keeps room. */
    static final int MOST_IN_WORK = 200;

    /** The initiation and the start of a child, and a workflow task. */
    private static final int EVENTS_TO_START = 5;

    /** The report of a video, the end of its workflow, and a workflow task. */
    private static final int EVENTS_TO_END = 5;

    /** A signal to a video, and its delivery. */
    private static final int EVENTS_TO_ASK = 2;

    /** What comes after the videos: a page, the recordings, and the assembly. */
    private static final int EVENTS_AT_THE_END = 6 * HistoryBudget.EVENTS_PER_ACTIVITY;

    /** How often a video is labelled whose stored tracks were lost, or that somebody terminated. */
    private static final int MOST_ATTEMPTS = 3;

    /** Pause between two looks for videos that somebody terminated: they never report. */
    private static final Duration WATCH = Duration.ofHours(1);

    /** Time for a workflow that has reported its end to close; until then no other can have its id. */
    private static final Duration CLOSING = Duration.ofSeconds(5);

    private static final Logger LOG = Workflow.getLogger(VideoWindow.class);

    private final DatasetRequest request;
    private final LabelVideosImpl workflow;

    private final Optional<Capacity> capacity;
    private final Map<Integer, VideoOutcome> outcomes = new TreeMap<>();
    private final Map<Integer, ChildVideo> inWork = new LinkedHashMap<>();
    private final List<Promise<Void>> coroutines = new ArrayList<>();
    private Optional<CancellationScope> scope = Optional.empty();
    private Optional<TemporalFailure> failure = Optional.empty();
    private int most;
    private int exports;
    private boolean full;
    private boolean closed;

    VideoWindow(DatasetRequest request, LabelVideosImpl workflow) {
        this.request = request;
        this.workflow = workflow;
        VersionMarkers.record("no adoption");
        capacity = Capacity.of(request.config());
        most = Math.min(request.config().dataset().parallelism(), MOST_IN_WORK);
    }

    List<RunningVideo> running() {
        return inWork.values().stream().map(video -> video.names).toList();
    }

    /** The videos that the next run goes on with; what is known of them may change until this run ends. */
    List<CarriedVideo> carried() {
        return inWork.values().stream()
                .map(video -> new CarriedVideo(video.entry, video.end()))
                .toList();
    }

    /**
     * Labels videos in the order given until none is left or the history of this run is full. When this fails or is
     * cancelled, it cancels the videos in work and waits for them.
     *
     * @param before videos that earlier runs began
     * @param left videos that the pass has not finished, these included
     * @return outcomes in manifest order
     */
    List<VideoOutcome> run(List<CarriedVideo> before, int left) {
        CancellationScope work = Workflow.newCancellationScope(() -> guard(() -> {
            begin(this::passOnPauses);
            begin(this::watch);
            capacity.ifPresent(workers -> begin(() -> follow(workers)));
            for (CarriedVideo carried : before) {
                carried.end().ifPresent(end -> workflow.ends.put(end.videoId(), end));
                begin(carried.entry(), /* started= */ true);
            }
            beginOthers(left - before.size());
            Workflow.await(() -> failure.isPresent() || inWork.isEmpty() || isFull());
            full = !inWork.isEmpty();
            Workflow.await(() -> failure.isPresent() || exports == 0);
            settle();
        }));
        scope = Optional.of(work);
        work.run();
        if (inWork.isEmpty() || failure.isPresent()) {
            stop();
        }
        CancellationScope.throwCanceled();
        if (failure.isPresent()) {
            throw failure.get();
        }
        return List.copyOf(outcomes.values());
    }

    /** Cancels the videos in work, if any, and waits for them. */
    void stop() {
        closed = true;
        if (!inWork.isEmpty()) {
            scope.ifPresent(work -> work.cancel("the dataset failed"));
        }
        coroutines.forEach(Promise::get);
    }

    /** Waits until every video in work was started and knows whether the dataset is paused. Only then may the run end. */
    void settle() {
        Workflow.await(() -> failure.isPresent()
                || inWork.values().stream()
                        .allMatch(video -> video.end().isPresent() || (video.started && !mustBeTold(video))));
    }

    private void beginOthers(int count) {
        for (int waiting = count; waiting > 0; waiting--) {
            Workflow.await(() -> failure.isPresent() || isFull() || (!workflow.paused() && inWork.size() < most));
            if (failure.isPresent() || isFull()) {
                return;
            }
            PlacedVideo video = workflow.take(request, waiting);
            // Reading the next page may have taken time.
            Workflow.await(() -> failure.isPresent() || !workflow.paused());
            begin(video, /* started= */ false);
        }
    }

    private void begin(PlacedVideo entry, boolean started) {
        ChildVideo video = new ChildVideo(entry, workflow.ends);
        video.started = started;
        inWork.put(entry.position(), video);
        workflow.show();
        begin(() -> label(video));
    }

    private void begin(Runnable body) {
        coroutines.add(Async.procedure(() -> guard(body)));
    }

    private void guard(Runnable body) {
        try {
            body.run();
        } catch (TemporalFailure e) {
            failure = failure.or(() -> Optional.of(e));
        }
    }

    /** Labels a video and writes its masks. What this run has no room for is left to the next one. */
    private void label(ChildVideo video) {
        for (int attempt = 1; ; attempt++) {
            if (!video.started) {
                video.start(request, capacity.isPresent() ? workflow.left() : 0);
            }
            VideoEnd end = video.awaitEnd();
            if (end.result().isPresent()) {
                workflow.awaitRunning();
            }
            full |= !hasRoom(HistoryBudget.EVENTS_PER_ACTIVITY);
            if (full) {
                return;
            }
            VideoOutcome outcome = end.result().isPresent()
                    ? export(video, end.result().get())
                    : failed(video, end.failure().orElseThrow());
            FailedVideo failed = outcome.failure().orElse(null);
            if (failed == null || attempt == MOST_ATTEMPTS || !mayRecover(end, failed)) {
                inWork.remove(outcome.position());
                outcomes.put(outcome.position(), outcome);
                workflow.note(outcome, request);
                workflow.show();
                return;
            }
            LOG.warn("{}: {}; it is labelled again", end.videoId(), failed.message());
            Timers.sleep(CLOSING, "Wait before labelling " + Markdown.code(end.videoId()) + " again");
            if (full) {
                return;
            }
            video.started = false;
        }
    }

    /** Whether its stored tracks were lost, or somebody terminated it. */
    private static boolean mayRecover(VideoEnd end, FailedVideo failed) {
        return end.failure().equals(Optional.of(ChildVideo.TERMINATED))
                || (end.result().isPresent() && failed.errorType().equals(ErrorType.LOST_ARTIFACT.typeName()));
    }

    private static VideoOutcome failed(ChildVideo video, FailureCause cause) {
        FailedVideo failed = new FailedVideo(video.names.videoId(), cause.type(), cause.message());
        return new VideoOutcome(video.entry.position(), Optional.empty(), Optional.of(failed));
    }

    private VideoOutcome export(ChildVideo video, VideoResult result) {
        exports++;
        try {
            StepStats written = LabelVideosImpl.onCpu(DatasetActivities.class, request)
                    .to((request.config().dataset().packed() ? "Verify the tracks of " : "Write the masks of ")
                            + Markdown.code(result.videoId()))
                    .exportMasks(new ExportRequest(result, request.config(), request.output()));
            return new VideoOutcome(video.entry.position(), Optional.of(result.after(written)), Optional.empty());
        } catch (ActivityFailure e) {
            CancellationScope.throwCanceled();
            return failed(video, FailureCause.of(e));
        } finally {
            exports--;
        }
    }

    /** Widens and narrows the window with the workers, as long as it could take further videos. */
    private void follow(Capacity workers) {
        BooleanSupplier over = () -> closed || isFull() || workflow.left() <= inWork.size();
        while (!over.getAsBoolean()) {
            most = Math.min(workers.videos(), MOST_IN_WORK);
            Timers.await(Capacity.VALID, "Wait before counting the workers again", over::getAsBoolean);
            Workflow.await(() -> over.getAsBoolean() || !workflow.paused());
        }
    }

    /** Finds videos that somebody terminated. */
    private void watch() {
        while (!Timers.await(WATCH, "Wait before checking for terminated videos", () -> closed || full)) {
            List<ChildVideo> awaited = inWork.values().stream()
                    .filter(video -> video.started && video.end().isEmpty())
                    .toList();
            if (!hasRoom(EVENTS_TO_ASK * awaited.size() + EVENTS_TO_START)) {
                full = true;
                return;
            }
            each(awaited, ChildVideo::askToReport);
        }
    }

    /** Tells every video in work when the dataset is paused or resumed, also one that was just being started. */
    private void passOnPauses() {
        while (!closed) {
            Workflow.await(() -> closed || inWork.values().stream().anyMatch(this::mustBeTold));
            boolean pause = workflow.paused();
            each(inWork.values().stream().filter(this::mustBeTold).toList(), video -> video.tell(pause));
        }
    }

    private boolean mustBeTold(ChildVideo video) {
        return video.mustBeTold(workflow.paused());
    }

    private static void each(List<ChildVideo> videos, Consumer<ChildVideo> action) {
        List<Promise<Void>> all = new ArrayList<>();
        videos.forEach(video -> all.add(Async.procedure(() -> action.accept(video))));
        all.forEach(Promise::get);
    }

    private boolean isFull() {
        return full || !hasRoom(EVENTS_TO_START + EVENTS_TO_END + HistoryBudget.EVENTS_PER_ACTIVITY);
    }

    /** Whether the history has room for so many events besides those that what is in work can still add. */
    private boolean hasRoom(int events) {
        int needed = EVENTS_AT_THE_END + events + exports * HistoryBudget.EVENTS_PER_ACTIVITY;
        for (ChildVideo video : inWork.values()) {
            needed += (video.started ? 0 : EVENTS_TO_START) + (video.end().isPresent() ? 0 : EVENTS_TO_END);
        }
        return HistoryBudget.allows(needed);
    }
}
