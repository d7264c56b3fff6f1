package io.flowcut.activities.training.run;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.OverwriteGuard;
import io.flowcut.activities.output.RecordedFiles;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.training.RoundResult;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The output folder of a training run. A finished model is never lost: before another one takes its place, it is copied to {@link OutputNames#EARLIER_MODELS}. */
public record TrainingFolder(FileSystem files, Location folder) {
    private static final Logger LOG = LoggerFactory.getLogger(TrainingFolder.class);

    private static final String RESULT = "training";
    private static final String MODEL = "model";
    private static final String FAILED = "checkpoints/failed";
    private static final String CONFIG = "config.json";
    private static final List<String> PLACES =
            List.of(MODEL, "curves", "checkpoints", "samples", CONFIG, ModelPublisher.SUMMARY);
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(
                    "yyyy-MM-dd'T'HH-mm-ss.SSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    /** The summary of the run that has finished here, if there is one. */
    public Optional<ModelPublisher.Summary> finished() {
        try {
            return Optional.of(ModelPublisher.Summary.read(files, folder))
                    .filter(summary -> summary.rounds() != null
                            && summary.best() >= 1
                            && summary.best() <= summary.rounds().size());
        } catch (FlowCutException e) {
            FileSystem.rethrowUnlessOfFile(e);
            return Optional.empty();
        }
    }

    /** Refuses any file at the places of a training run, except those of one that was stopped before it finished. */
    public void requireFree(boolean replace) {
        OverwriteGuard guard = new OverwriteGuard(files, folder, replace);
        guard.requireAbsent(List.of(ModelPublisher.SUMMARY));
        // Users may keep samples of their own beside those of the run.
        guard.requireOwn(Maps.toMap(
                Lists.transform(PLACES, place -> place.equals("samples") ? "samples/round-1.png" : place),
                place -> RESULT));
    }

    /** @param model the files of the model that the writer writes */
    void publish(ArtifactRef model, Consumer<OutputFolder> writer) {
        finished().ifPresent(earlier -> {
            RoundResult best = earlier.rounds().get(earlier.best() - 1);
            RecordedFiles recorded = RecordedFiles.in(files, folder);
            boolean released = !recorded.paths().contains(ModelPublisher.SUMMARY);
            if (released || !best.model().files().sha256().equals(model.sha256())) {
                keep(best);
            }
            if (released) {
                recordReleased(earlier, recorded);
            }
        });
        OverwriteGuard.publish(files, folder, RESULT, PLACES, ModelPublisher.SUMMARY, draft -> {
            writer.accept(draft);
            return draft;
        });
    }

    /** Adds files to the model that was just published. */
    public void addToModel(Consumer<OutputFolder> writer) {
        OverwriteGuard.update(files, folder, RESULT, List.of(), writer);
    }

    /** Writes what a failed trainer has left, in place of what an earlier one left. A model that is there stays. Returns the folder. */
    Location keepFailed(BiConsumer<OutputFolder, String> writer) {
        OverwriteGuard.update(files, folder, RESULT, List.of(FAILED), draft -> writer.accept(draft, FAILED));
        return folder.resolve(FAILED);
    }

    private void keep(RoundResult earlier) {
        Location kept = folder.resolve(
                OutputNames.EARLIER_MODELS + "/" + TIME.format(Instant.ofEpochMilli(earlier.endedMillis())));
        List<String> paths = new ArrayList<>(modelFiles());
        paths.addAll(List.of(CONFIG, ModelPublisher.SUMMARY));
        for (String path : paths) {
            // An earlier attempt may have copied it.
            if (files.isFile(folder.resolve(path))
                    && files.statFile(kept.resolve(path)).isEmpty()) {
                files.copy(folder.resolve(path), kept.resolve(path));
            }
        }
        LOG.warn("the earlier model is kept in {}", kept.resolve(MODEL));
    }

    private Set<String> modelFiles() {
        return RecordedFiles.stagedIn(files, folder, folder.resolve(MODEL)).keySet();
    }

    /** Gives records to the files of a run that a release up to 0.9.0 has finished. All files of its model have a copy by now. */
    private void recordReleased(ModelPublisher.Summary earlier, RecordedFiles recorded) {
        String result = OverwriteGuard.digest(RESULT);
        modelFiles().forEach(path -> recorded.adopt(path, result, file -> true));
        List<String> paths = new ArrayList<>(List.of(CONFIG, ModelPublisher.SUMMARY));
        for (RoundResult round : earlier.rounds()) {
            Stream.of("curves/%s.csv", "curves/%s.svg", "samples/%s.png", "checkpoints/%s.json")
                    .forEach(path -> paths.add(path.formatted("round-" + round.round())));
            paths.addAll(RecordedFiles.stagedIn(files, folder, folder.resolve("checkpoints/round-" + round.round()))
                    .keySet());
        }
        recorded.find(ModelPublisher.SUMMARY).ifPresent(last -> recorded.adoptUpTo(last, paths, result));
        recorded.finish();
    }
}
