package io.flowcut.worker.experiments;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.TrackedFiles;
import io.flowcut.activities.training.experiments.OutputOutbox;
import io.flowcut.mlflow.Pushed;
import io.flowcut.mlflow.Tracking;
import io.flowcut.mlflow.TrackingEvent;
import io.flowcut.mlflow.TrackingEvent.MetricsLogged;
import io.flowcut.mlflow.TrackingEvent.RunEnded;
import io.flowcut.mlflow.TrackingEvent.RunStarted;
import io.flowcut.mlflow.TrackingEvent.Status;
import io.flowcut.mlflow.TrackingEvent.TagsSet;
import io.flowcut.mlflow.TrackingException;
import io.flowcut.workflows.request.SelfTrainActivities.Stages;
import io.flowcut.workflows.request.SelfTrainActivities.StagesReached;
import io.flowcut.workflows.request.SelfTrainStage;
import io.flowcut.workflows.training.TrackingActivities.Stage;
import io.flowcut.workflows.training.TrackingActivities.Tracked;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The parent run of a self-training. The stages record their runs as they always do, on workers of any release. The outbox of the parent names
 * the same runs by their keys and gives them their parent, so it does not matter which outbox reaches the server first.
 */
public final class SelfTrainingRun {
    private final Tracking tracking;
    private final FileSystem files;
    private final StagesReached reached;
    private final Stages stages;
    private final Location output;

    /** @param environment variables to take the server, its credentials and the experiment from */
    public SelfTrainingRun(Map<String, String> environment, FileSystem files, StagesReached reached) {
        tracking = new Tracking(environment, new TrackedFiles(environment));
        this.files = files;
        this.reached = reached;
        stages = reached.stages();
        output = Location.of(stages.output());
    }

    /** @param alive called now and then; what it throws ends the sending */
    public Tracked bringUpToDate(Runnable alive) {
        try (OutputOutbox outbox = new OutputOutbox(files, output)) {
            append(outbox);
            Pushed pushed = outbox.send(tracking, alive);
            Optional<String> page = Optional.ofNullable(pushed.pages().get(stages.job()));
            return new Tracked(page, pushed.warning(trouble -> OutputOutbox.later(trouble, output)));
        } catch (TrackingException e) {
            String trouble = OutputOutbox.later(String.valueOf(e.getMessage()), output);
            return new Tracked(Optional.empty(), Optional.of(trouble));
        }
    }

    private void append(OutputOutbox outbox) {
        String key = stages.job();
        if (reached.finished().isEmpty()) {
            Map<String, String> params = new TreeMap<>();
            stages.settings().forEach((name, value) -> params.put(name, String.valueOf(value)));
            Map<String, String> tags = new HashMap<>();
            tags.put(OutputOutbox.COMMAND_TAG, "flowcut self-train");
            tags.put("mlflow.source.type", "JOB");
            tags.put("flowcut.dataset", stages.name());
            long start = stages.labels().startedMillis();
            outbox.append(
                    key, new RunStarted(tracking.experiment(), "self-train " + stages.name(), start, params, tags));
        } else {
            nestFinished(outbox, reached.finished().get());
        }
        reached.changes().ifPresent(counts -> {
            Map<String, Double> metrics = RunTracking.fields(counts);
            outbox.append(key, new MetricsLogged(Evaluation.points("comparison", metrics, outbox.events(key))));
            outbox.appendFile(key, OutputNames.COMPARISON);
        });
        if (reached.state() != Stage.RUNNING) {
            // An empty cause clears that of an earlier attempt.
            outbox.append(key, new TagsSet(Map.of("flowcut.failure", reached.cause())));
            outbox.append(key, new RunEnded(Status.valueOf(reached.state().name()), System.currentTimeMillis()));
        }
    }

    private void nestFinished(OutputOutbox outbox, SelfTrainStage stage) {
        try (OutputOutbox own = new OutputOutbox(files, Location.of(stages.folder(stage)))) {
            own.lastRun(Map.of()).ifPresent(run -> {
                List<TrackingEvent> events = own.events(run.key());
                long start = last(RunStarted.class, events).orElseThrow().startMillis();
                Optional<String> parent = Optional.of(stages.job());
                outbox.append(
                        run.key(), new RunStarted(run.experiment(), run.name(), start, Map.of(), Map.of(), parent));
                last(RunEnded.class, events).ifPresent(ended -> outbox.append(run.key(), ended));
            });
        }
    }

    private static <E> Optional<E> last(Class<E> type, List<TrackingEvent> events) {
        return events.stream().filter(type::isInstance).map(type::cast).reduce((earlier, later) -> later);
    }
}
