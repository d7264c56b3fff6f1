package io.flowcut.activities.training.experiments;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.training.run.DatasetReader;
import io.flowcut.activities.training.run.TrainingBackend;
import io.flowcut.activities.training.run.TrainingFolder;
import io.flowcut.mlflow.Pushed;
import io.flowcut.mlflow.Tracking;
import io.flowcut.mlflow.TrackingEvent.ArtifactLogged;
import io.flowcut.mlflow.TrackingEvent.RunEnded;
import io.flowcut.mlflow.TrackingEvent.RunStarted;
import io.flowcut.mlflow.TrackingEvent.Status;
import io.flowcut.mlflow.TrackingEvent.TagsSet;
import io.flowcut.mlflow.TrackingException;
import io.flowcut.workflows.request.SelfTrainStage;
import io.flowcut.workflows.training.RoundResult;
import io.flowcut.workflows.training.RoundState;
import io.flowcut.workflows.training.TrackingActivities.Stage;
import io.flowcut.workflows.training.TrackingActivities.Tracked;
import io.flowcut.workflows.training.TrackingActivities.TrackingRequest;
import io.flowcut.workflows.training.TrainingRequest;
import io.flowcut.workflows.training.TrainingRequest.TrainingState;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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

    /** @param alive to be called now and then; throws when the work shall stop */
    Tracked bringUpToDate(TrackingRequest request, TrackedWorkflow workflow, Runnable alive) {
        Tracking tracking = target.tracking();
        boolean finished = request.stage() == Stage.FINISHED;
        boolean ended = request.stage() != Stage.RUNNING;
        if (!tracking.hasServer() && !ended) {
            return new Tracked(Optional.empty(), Optional.empty());
        }
        TrainingRequest training = request.training();
        TrainingState state = training.resumeFrom().orElseThrow();
        Location output = Location.of(training.output());

        String columns = datasets.columns(state.first().uri());
        try (WorkFolder work = new WorkFolder();
                OutputOutbox outbox = new OutputOutbox(files, ended ? output : Location.of(work.path()))) {
            Optional<String> parent = ended ? Optional.empty() : appendSelfTraining(outbox, output);
            TrainingEvents events =
                    new TrainingEvents(request, tracking.experiment(), parent, workflow, target, store, columns);
            if (finished && !training.config().trainer().named()) {
                alive.run();
                writeMlflowModel(training, state, events.best());
            }
            events.append(outbox, files);
            if (finished) {
                appendModel(outbox, events, training, state);
            } else if (!ended) {
                keepStarts(outbox, parent, output);
                appendSamples(outbox, events.key(), work.path(), state.round());
            }
            Pushed pushed = outbox.send(tracking, alive);
            return new Tracked(
                    Optional.ofNullable(pushed.pages().get(events.key())),
                    pushed.warning(trouble -> later(trouble, output, ended)));
        } catch (TrackingException e) {
            return new Tracked(Optional.empty(), Optional.of(later(String.valueOf(e.getMessage()), output, ended)));
        }
    }

    /** The output folder has to know the runs that are open, so that they can be ended if the training is terminated or killed. */
    private void keepStarts(OutputOutbox temporary, Optional<String> selfTraining, Location output) {
        try (OutputOutbox lasting = new OutputOutbox(files, output)) {
            for (String key : temporary.runs()) {
                Optional<RunEnded> end = temporary.end(key);
                boolean open = lasting.atWork(key).isPresent();
                if (open) {
                    end.ifPresent(ended -> lasting.append(key, ended));
                } else if (end.isEmpty() && !selfTraining.equals(Optional.of(key))) {
                    RunStarted run = temporary.started(key);
                    Optional<String> parent = run.parent().equals(selfTraining) ? Optional.empty() : run.parent();
                    lasting.start(
                            key,
                            new RunStarted(
                                    run.experiment(), run.name(), run.startMillis(), run.params(), run.tags(), parent));
                }
            }
            lasting.save();
        }
    }

    private static String later(String trouble, Location output, boolean stays) {
        log.warn("the tracking server is told later: {}", trouble);
        return stays ? OutputOutbox.later(trouble, output) : "tracking: " + trouble;
    }

    /**
     * Adds the run of the self-training that is at work around a training, if there is one, and returns its key. That nests a stage when it
     * has finished, which is too late for the curves of a training, and never for one that fails.
     */
    private Optional<String> appendSelfTraining(OutputOutbox outbox, Location output) {
        if (!output.name().equals(SelfTrainStage.TRAIN.folder())) {
            return Optional.empty();
        }
        Location root = output.parent();
        return files.read(root.resolve(OutputNames.SELF_TRAINING)).flatMap(job -> {
            String key = new String(job, StandardCharsets.UTF_8);
            try (OutputOutbox stages = new OutputOutbox(files, root)) {
                Optional<RunStarted> started = stages.atWork(key);
                started.ifPresent(start -> outbox.append(key, start));
                return started.map(start -> key);
            }
        });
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

    /** Makes the folder of the model one that MLflow loads, whether or not a server ever hears of it. */
    private void writeMlflowModel(TrainingRequest training, TrainingState state, RoundResult best) {
        try (ClipSource clips = backend.clips(state.first().uri(), training.config())) {
            MlflowModel model = new MlflowModel(
                    clips.inference(training.config().network()), best, clips.classes(), terms(training));
            new TrainingFolder(files, Location.of(training.output()))
                    .addToModel(draft -> model.write(draft, clips.clip(0)));
        }
    }

    private Optional<String> terms(TrainingRequest training) {
        return ModelOrigin.terms(files, Location.of(training.output()).resolve("model"));
    }

    /** Adds the files of the output folder, the model among them, and the end of the run. */
    private void appendModel(
            OutputOutbox outbox, TrainingEvents events, TrainingRequest training, TrainingState state) {
        List<RoundResult> rounds = state.finished();
        Location folder = Location.of(training.output());
        String key = events.key();
        appendFiles(outbox, key, folder, List.of("config.json", "training.json", "curves", "samples", "model"));
        Map<String, String> terms =
                terms(training).map(text -> Map.of(ModelOrigin.TERMS_TAG, text)).orElse(Map.of());
        if (!terms.isEmpty()) {
            outbox.append(key, new TagsSet(terms));
        }
        training.registerAs().ifPresent(name -> outbox.append(key, events.registration(name, terms)));
        // The largest files last: what comes after an artifact waits for it.
        appendFiles(outbox, key, folder, List.of("checkpoints"));
        long end = rounds.getLast().endedMillis();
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
