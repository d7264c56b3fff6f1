package io.flowcut.activities.training.experiments;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.TrackedFiles;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.training.experiments.TrackingServer.WorkflowRun;
import io.flowcut.activities.training.run.DatasetReader;
import io.flowcut.activities.training.run.TrainingBackend;
import io.flowcut.mlflow.Pushed;
import io.flowcut.mlflow.Tracking;
import io.flowcut.mlflow.TrackingEvent.ArtifactLogged;
import io.flowcut.mlflow.TrackingEvent.LinkedRun;
import io.flowcut.mlflow.TrackingEvent.RunEnded;
import io.flowcut.mlflow.TrackingEvent.Status;
import io.flowcut.mlflow.TrackingException;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.training.RoundResult;
import io.flowcut.workflows.training.RoundState;
import io.flowcut.workflows.training.TrackingActivities.Stage;
import io.flowcut.workflows.training.TrackingActivities.Tracked;
import io.flowcut.workflows.training.TrackingActivities.TrackingRequest;
import io.flowcut.workflows.training.TrainingData;
import io.flowcut.workflows.training.TrainingRequest;
import io.flowcut.workflows.training.TrainingRequest.TrainingState;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps MLflow up to date about a training. Everything that it is to know goes through an outbox each time, and the server
 * is sent what it does not have. At the end the outbox stays in the output folder ({@code .flowcut/tracking}), so that
 * {@code flowcut tracking push} can send it later where no server takes it now.
 */
public record TrainingTracker(
        TrackingServer target, DatasetReader datasets, TrainingBackend backend, ArtifactStore store, FileSystem files) {
    private static final Logger log = LoggerFactory.getLogger(TrainingTracker.class);
    private static final int DIGEST_DIGITS = 12;

    /**
     * The run that a training on a dataset has, or will have. Other content under the same name is another run. The workflow's id would not
     * do as its key, for an application may use one id for many requests.
     */
    public static LinkedRun run(TrainingRequest training, TrainingData data, String experiment) {
        String name = "train " + training.name() + ": " + data.name() + ", " + data.segments() + " segments";
        String key = WorkflowIds.training(training) + "-" + data.digest().substring(0, DIGEST_DIGITS);
        return new LinkedRun(name, experiment, key);
    }

    /** @param alive to be called now and then; throws when the work shall stop */
    Tracked bringUpToDate(TrackingRequest request, WorkflowRun workflow, Runnable alive) {
        Tracking tracking = new Tracking(target.environment(), new TrackedFiles(target.environment()));
        boolean finished = request.stage() == Stage.FINISHED;
        if (!tracking.hasServer() && !finished) {
            return new Tracked(Optional.empty(), Optional.empty());
        }
        TrainingRequest training = request.training();
        TrainingState state = training.resumeFrom().orElseThrow();
        String columns = datasets.columns(state.first().uri());
        LinkedRun run = run(training, state.first(), tracking.experiment());
        TrainingEvents events = new TrainingEvents(request, run, workflow, target, store, columns);
        Location output = Location.of(training.output());
        try (WorkFolder work = new WorkFolder();
                OutputOutbox outbox = new OutputOutbox(files, finished ? output : Location.of(work.path()))) {
            events.append(outbox, files);
            if (finished) {
                appendModel(outbox, events, training, alive);
            } else {
                appendSamples(outbox, run.key(), work.path(), state.round());
            }
            Pushed pushed = outbox.send(tracking, alive);
            return new Tracked(
                    Optional.ofNullable(pushed.pages().get(run.key())),
                    pushed.warning(trouble -> later(trouble, output, finished)));
        } catch (TrackingException e) {
            return new Tracked(Optional.empty(), Optional.of(later(String.valueOf(e.getMessage()), output, finished)));
        }
    }

    private static String later(String trouble, Location output, boolean stays) {
        log.warn("the tracking server is told later: {}", trouble);
        return stays ? OutputOutbox.later(trouble, output) : "tracking: " + trouble;
    }

    /** Adds what the model saw at the last validation. */
    private void appendSamples(OutputOutbox outbox, String key, Path folder, RoundState round) {
        round.last()
                .ifPresent(metrics -> metrics.samples().ifPresent(sheet -> {
                    String name = "samples/round-" + round.round() + "-step-" + metrics.step() + ".png";
                    Path copy = folder.resolve(sheet.sha256());
                    store.copy(sheet, copy);
                    outbox.append(key, new ArtifactLogged(copy.toString(), name));
                }));
    }

    /** Adds the files of the output folder, the model among them, and the end of the run. */
    private void appendModel(OutputOutbox outbox, TrainingEvents events, TrainingRequest training, Runnable alive) {
        TrainingState state = training.resumeFrom().orElseThrow();
        List<RoundResult> rounds = state.finished();
        RoundResult best = rounds.stream()
                .filter(RoundResult::counts)
                .reduce((first, second) -> second)
                .orElseThrow();
        Location folder = Location.of(training.output());
        String key = events.run().key();
        alive.run();
        if (training.registerAs().isPresent()) {
            try (ClipSource clips = backend.clips(state.first().uri(), training.config())) {
                MlflowModel model =
                        new MlflowModel(clips.inference(training.config().network()), best, clips.classes());
                model.write(new OutputFolder(files, training.output()), clips.clip(0));
            }
        }
        appendFiles(outbox, key, folder, List.of("config.json", "training.json", "curves", "samples", "model"));
        training.registerAs().ifPresent(name -> outbox.append(key, events.registration(name, best)));
        // The largest files last: what comes after an artifact waits for it.
        appendFiles(outbox, key, folder, List.of("checkpoints"));
        long end = rounds.get(rounds.size() - 1).endedMillis();
        outbox.append(key, new RunEnded(Status.FINISHED, end));
    }

    private void appendFiles(OutputOutbox outbox, String key, Location folder, List<String> parts) {
        for (String part : parts) {
            List<Location> found = new ArrayList<>();
            files.stat(folder.resolve(part)).ifPresent(entry -> {
                if (entry.folder()) {
                    files.walk(entry.location(), file -> found.add(file.location()));
                } else {
                    found.add(entry.location());
                }
            });
            found.stream()
                    .filter(file -> !file.name().startsWith("."))
                    .map(file -> file.in(folder))
                    .sorted()
                    .forEach(path -> outbox.appendFile(key, path));
        }
    }
}
