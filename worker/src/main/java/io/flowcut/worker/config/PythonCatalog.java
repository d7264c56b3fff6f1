package io.flowcut.worker.config;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.models.python.ModelRevisions;
import io.flowcut.activities.models.python.PythonModels;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.workflows.error.FlowCutException;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * The cards of the workers' models in Python, in the store that the workers share. By them, a process that lacks a model can open a job for it. The store
 * holds no code.
 */
public record PythonCatalog(FileSystem files, Location folder) {
    /** The catalogue of a shared store; empty where each output has a store of its own. */
    static Optional<PythonCatalog> of(StorageConfig storage, FileSystem files) {
        return Optional.of(storage.uri())
                .filter(uri -> !uri.isBlank())
                .map(uri -> new PythonCatalog(
                        files, Location.of(uri).resolve("models").resolve("python")));
    }

    /** Lists the models of a worker that starts, and checks whether their weights have changed. The worker can do its steps without that, so a failure is only logged. */
    public static void announce(FlowCutConfig worker, FileSystem files) {
        try {
            PythonCatalog catalog = of(worker.storage(), files).orElseThrow();
            PythonModels models = worker.models().inPython();
            for (ModelFolder model : models.added()) {
                catalog.addByDigest(model.card());
                catalog.write(catalog.ofName(model.path().getFileName().toString()), model.card());
            }
            ModelRevisions revisions =
                    new ModelRevisions(files, Location.of(worker.storage().uri()));
            for (ModelFolder model : models.added()) {
                revisions.check(
                        models.python(),
                        model.pythonSource(),
                        model.card().sha256().orElseThrow());
            }
        } catch (FlowCutException e) {
            LoggerFactory.getLogger(PythonCatalog.class)
                    .warn("this worker's models in Python are not listed or checked in the store: {}", e.getMessage());
        }
    }

    /** This leaves the names alone, which only workers give. */
    void addByDigest(ModelCard card) {
        write(ofDigest(card.sha256().orElseThrow()), card);
    }

    Optional<ModelCard> byDigest(String digest) {
        return read(ofDigest(digest));
    }

    /** The model that the last worker to start has under this name. */
    Optional<ModelCard> byName(String name) {
        return ModelCard.isName(name) ? read(ofName(name)) : Optional.empty();
    }

    private Location ofDigest(String digest) {
        return folder.resolve("digests").resolve(digest + ".json");
    }

    private Location ofName(String name) {
        return folder.resolve("names").resolve(name + ".json");
    }

    private void write(Location file, ModelCard card) {
        files.write(file, out -> out.write(card.json()));
    }

    private Optional<ModelCard> read(Location file) {
        return files.read(file).map(json -> ModelCard.read(json, file.toString()));
    }
}
