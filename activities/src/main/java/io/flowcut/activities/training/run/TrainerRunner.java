package io.flowcut.activities.training.run;

import io.flowcut.activities.base.step.ActivityHeartbeat;
import io.flowcut.activities.base.step.Daemons;
import io.flowcut.activities.base.step.Failures;
import io.flowcut.activities.base.step.StepStoppedException;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.ScratchFolder;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.formats.export.Export;
import io.flowcut.activities.models.python.ModelNotHere;
import io.flowcut.activities.models.python.PythonModels;
import io.flowcut.activities.models.python.PythonTrainer;
import io.flowcut.activities.models.store.PackagedModel;
import io.flowcut.activities.models.store.PythonSource;
import io.flowcut.activities.models.trained.TrainingVideos;
import io.flowcut.activities.training.input.AssembledDataset;
import io.flowcut.activities.training.input.ExportedDataset;
import io.flowcut.activities.training.run.Checkpoints.Checkpoint;
import io.flowcut.activities.training.run.StoredFolder.StoredFile;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.TrainerConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.training.RoundState;
import io.flowcut.workflows.training.StepReport;
import io.flowcut.workflows.training.TrainedModel;
import io.flowcut.workflows.training.TrainingActivities.IntervalHeartbeat;
import io.flowcut.workflows.training.TrainingActivities.IntervalResult;
import io.flowcut.workflows.training.TrainingActivities.RoundRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a user's trainer for one round, from its last checkpoint. The trainer owns its loop. This gives it the dataset, stores its checkpoints and its
 * curve while it goes on, and stores the model at its end.
 *
 * @param models has the device of the training
 * @param lastSave how long a trainer that has to stop gets for one more checkpoint
 */
public record TrainerRunner(Storage storage, PythonModels models, Duration lastSave) {

    private static final Logger log = LoggerFactory.getLogger(TrainerRunner.class);
    private static final Duration POLL = Duration.ofMillis(200);
    /** How often the curve is stored between two checkpoints. */
    private static final Duration CURVE_INTERVAL = Duration.ofSeconds(30);

    /**
     * @param progress is told the last step often; throws a {@link StepStoppedException} when the trainer shall stop
     * @param stored is told each state that another host can go on from
     * @throws StepStoppedException when this process shall not go on but another one will
     */
    public IntervalResult run(RoundRequest request, ActivityHeartbeat progress, Consumer<RoundState> stored) {
        Checkpoints checkpoints = Checkpoints.ofTrainer(storage.artifacts(), request);
        RoundState from = checkpoints
                .latest()
                .orElseGet(() -> RoundState.start(
                        request.start().round(), request.start().startedMillis()));
        if (from.best().isPresent()) {
            return result(from);
        }
        TrainerConfig config = request.config().trainer();
        PythonSource code = models.code(config.sha256(), "trainer.sha256");
        code.requireDigest(config.sha256());
        // An idle detector would keep memory of the GPU.
        PythonModels.unloadUnused();
        Export.Progress exporting = (_, _) -> progress.report(heartbeat(from, from.report()));
        try (ScratchFolder work = ScratchFolder.temporary(storage.scratch());
                PythonTrainer trainer = new PythonTrainer(models.python(), code, work.path());
                ExportedDataset data = ExportedDataset.open(request.data(), trainer.format(), storage, exporting)) {
            return result(
                    new Attempt(request, checkpoints, from, trainer, data, work.path(), progress, stored).run(code));
        } catch (ModelNotHere e) {
            throw e;
        } catch (FlowCutException e) {
            // The user knows the file that was named, and not its copy in the cache.
            String named = config.model().endsWith(".py") ? config.model() : config.model() + "/" + PythonSource.MAIN;
            String message = String.valueOf(e.getMessage());
            boolean isOwnFile = config.model().contains("/") && !config.model().matches(".*\\.(pt|ya?ml)");
            throw isOwnFile && message.contains(code.main().toString())
                    ? new FlowCutException(e.type(), message.replace(code.main().toString(), named), e)
                    : e;
        }
    }

    private static IntervalResult result(RoundState state) {
        return new IntervalResult(state, state.best().map(TrainedModel::files), Optional.empty());
    }

    private static IntervalHeartbeat heartbeat(RoundState stored, Optional<StepReport> report) {
        return new IntervalHeartbeat(report.map(StepReport::step).orElse(0L), stored.checkpoint(), report);
    }

    /** One run of the trainer's process. A thread of its own reads the trainer's messages, so that an upload does not hold the trainer up. */
    private final class Attempt {
        private final RoundRequest request;
        private final Checkpoints checkpoints;
        private final PythonTrainer trainer;
        private final ExportedDataset data;
        private final Path work;
        private final ActivityHeartbeat progress;
        private final Consumer<RoundState> stored;
        private final StoredFolder folders = new StoredFolder(storage.artifacts());
        /** Guarded by this attempt, as is the copy that waits for its upload. */
        private final TrainerLog logged;

        private Optional<Path> waiting = Optional.empty();
        private RoundState state;
        private List<StoredFile> files;
        private List<ArtifactRef> curve;
        private String packages;
        private long storedNanos = System.nanoTime();

        Attempt(
                RoundRequest request,
                Checkpoints checkpoints,
                RoundState from,
                PythonTrainer trainer,
                ExportedDataset data,
                Path work,
                ActivityHeartbeat progress,
                Consumer<RoundState> stored) {
            this.request = request;
            this.checkpoints = checkpoints;
            this.trainer = trainer;
            this.data = data;
            this.work = work;
            this.progress = progress;
            this.stored = stored;
            state = from;
            packages = trainer.packages();
            Optional<Checkpoint> last = from.checkpoint().map(ref -> Checkpoints.read(storage.artifacts(), ref));
            files = last.map(Checkpoint::files).orElse(List.of());
            curve = last.map(Checkpoint::curve).orElse(List.of());
            logged = new TrainerLog(Curve.of(storage.artifacts(), from.checkpoint(), Optional.empty()), from.report());
        }

        /** Returns the stored state, which has a model unless the trainer was cancelled. */
        RoundState run(PythonSource code) {
            CompletableFuture<String> ended = start();
            try {
                do {
                    progress.report(heartbeat(state, Optional.of(report())));
                    store(Duration.ofNanos(System.nanoTime() - storedNanos).compareTo(CURVE_INTERVAL) > 0);
                } while (!hasEnded(ended, POLL));
                // A trainer that got the same signal as this process may have returned early.
                progress.report(heartbeat(state, Optional.of(report())));
            } catch (StepStoppedException e) {
                return stop(ended, e);
            }
            store(/* withCurve= */ true);
            try {
                packages = ended.join();
                return finish(code);
            } catch (CompletionException e) {
                throw keepingWork(Failures.causeOf(e));
            } catch (FlowCutException e) {
                throw keepingWork(e);
            }
        }

        private CompletableFuture<String> start() {
            Optional<Path> restored = Optional.of(files)
                    .filter(saved -> !saved.isEmpty())
                    .map(saved -> {
                        Path folder = directory("restored");
                        folders.fetch(saved, folder);
                        return folder;
                    });
            trainer.train(
                    data.folder().path(),
                    directory("model/" + PackagedModel.WEIGHTS),
                    restored,
                    directory("saved"),
                    request.config().trainer().params());
            return CompletableFuture.supplyAsync(
                    this::listen,
                    task -> Daemons.named("trainer").newThread(task).start());
        }

        private Path directory(String name) {
            try {
                return Files.createDirectories(work.resolve(name));
            } catch (IOException e) {
                throw FlowCutException.storage(work, "cannot be written: " + e.getMessage(), e);
            }
        }

        /** Returns the trainer's packages when its function has returned. */
        private String listen() {
            while (true) {
                PythonTrainer.Message message = trainer.next();
                synchronized (this) {
                    switch (message) {
                        case PythonTrainer.Logged metrics -> logged.add(metrics);
                        case PythonTrainer.Saved saved -> {
                            // Uploads are slower than the trainer saves, and only the latest copy counts.
                            waiting.ifPresent(WorkFolder::remove);
                            waiting = Optional.of(saved.copy());
                        }
                        case PythonTrainer.Returned returned -> {
                            return returned.packages();
                        }
                    }
                }
            }
        }

        /** How it has ended is left to the caller. */
        private static boolean hasEnded(CompletableFuture<String> ended, Duration patience) {
            try {
                ended.get(patience.toMillis(), TimeUnit.MILLISECONDS);
                return true;
            } catch (InterruptedException e) {
                throw StepStoppedException.interrupted();
            } catch (ExecutionException | TimeoutException _) {
                return ended.isDone();
            }
        }

        private synchronized StepReport report() {
            return logged.report(packages, data.leftOut());
        }

        /** Stores the checkpoint that waits, if any. Otherwise it stores new points of the curve if it is asked to. */
        private void store(boolean withCurve) {
            Optional<Path> copy;
            synchronized (this) {
                copy = waiting;
                waiting = Optional.empty();
                if (copy.isEmpty() && !(withCurve && logged.hasUnstored())) {
                    return;
                }
            }
            checkpoints.requireLast();
            copy.ifPresent(folder -> files = folders.putFiles(folder));
            commit(state);
            if (copy.isPresent()) {
                progress.stored();
                WorkFolder.remove(copy.get());
            }
            stored.accept(state);
        }

        private void commit(RoundState base) {
            StepReport report;
            List<Curve.Point> points;
            synchronized (this) {
                report = report();
                points = logged.takeUnstored();
            }
            curve = Curve.append(storage.artifacts(), curve, points);
            RoundState now = base.advanced(Math.max(base.step(), report.step()), Optional.empty(), Optional.of(report));
            state = checkpoints.commit(new Checkpoint(now, files, curve, /* validated= */ 0));
            storedNanos = System.nanoTime();
        }

        /** However a trainer ends after it was asked to stop, it has not finished. */
        private RoundState stop(CompletableFuture<String> ended, StepStoppedException stop) {
            if (stop.reason() != StepStoppedException.Reason.INTERRUPTED) {
                trainer.askToStop();
                long deadline = System.nanoTime() + lastSave.toNanos();
                while (!hasEnded(ended, POLL) && System.nanoTime() - deadline < 0) {
                    store(/* withCurve= */ false);
                }
                store(/* withCurve= */ true);
                if (files.isEmpty()) {
                    log.warn("the trainer has saved nothing with run.save, so it will begin again");
                }
            }
            if (stop.reason() != StepStoppedException.Reason.CANCELLED) {
                throw stop;
            }
            return state;
        }

        private RoundState finish(PythonSource code) {
            trainer.close();
            logged.divergence().ifPresent(what -> {
                throw new FlowCutException(
                        ErrorType.DIVERGED,
                        code.main() + ": training diverged: the trainer logged " + what
                                + ", and no finite loss after that");
            });
            if (files.isEmpty()) {
                logged.warn(
                        "the trainer saved nothing with run.save, so a lost worker would have cost the whole training");
            }
            Path model;
            try (AssembledDataset dataset = AssembledDataset.open(request.data().uri(), storage)) {
                model = new TrainerModel(models.python(), request.config().trainer(), code, data)
                        .write(work.resolve("model"), packages, dataset.terms());
                dataset.trainingVideos(TrainingVideos.NONE).write(model);
            }
            // A trainer that logs nothing has still taken a step, which its validation belongs to.
            RoundState last = state.advanced(Math.max(1, state.step()), Optional.empty(), state.report());
            commit(last.judged(folders.put(folders.putFiles(model)), Optional.empty()));
            return state;
        }

        /** A corrected trainer is other code, and does not resume. So a failure that no retry can fix leaves the work where the user can reach it. */
        private RuntimeException keepingWork(RuntimeException failure) {
            if (!(failure instanceof FlowCutException known)
                    || known.type().retryable()
                    || known instanceof ModelNotHere) {
                return failure;
            }
            List<StoredFile> written = folders.putFiles(work.resolve("model").resolve(PackagedModel.WEIGHTS));
            if (files.isEmpty() && written.isEmpty()) {
                return failure;
            }
            Location kept = new TrainingFolder(storage.files(), Location.of(request.output()))
                    .keepFailed((draft, folder) -> {
                        folders.copy(files, draft, folder + "/saved");
                        folders.copy(written, draft, folder + "/out");
                    });
            return new FlowCutException(
                    known.type(), known.getMessage() + "; what it has saved is kept in " + kept, known);
        }
    }
}
