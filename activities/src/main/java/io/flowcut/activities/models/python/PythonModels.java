package io.flowcut.activities.models.python;

import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.models.runtime.Lease;
import io.flowcut.activities.models.runtime.SharedModels;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.models.store.PythonSource;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The models in Python that this process may run: those of its cache, and the one that the user of a command has named. A job asks for one by its
 * digest alone, so no request can lead to any other file. Thread-safe.
 *
 * @param revisions those of the store that this process's steps write to; empty where it runs none
 */
public record PythonModels(
        Interpreter python, ModelCache cache, Optional<TestedModel> named, Optional<ModelRevisions> revisions) {
    private static final Logger log = LoggerFactory.getLogger(PythonModels.class);

    /** These belong to the process, since a command loads its model to test it before it has a runtime for its steps. */
    private static final SharedModels LOADED = new SharedModels(0, Duration.ofMinutes(30));

    private record Key(
            Interpreter python,
            PythonSource source,
            String digest,
            String revision,
            List<String> words,
            Optional<Path> weights) {}

    public PythonModels(Interpreter python, ModelCache cache, Optional<TestedModel> named) {
        this(python, cache, named, Optional.empty());
    }

    /** These models for a process whose steps store detections. */
    public PythonModels storingIn(Storage storage) {
        ModelRevisions ofStore =
                new ModelRevisions(storage.files(), storage.artifacts().location());
        return new PythonModels(python, cache, named, Optional.of(ofStore));
    }

    /** These models on another device. */
    public PythonModels on(String device) {
        return new PythonModels(
                new Interpreter(python.executable(), device, python.threads(), python.timeout()),
                cache,
                named,
                revisions);
    }

    /**
     * Loads and tests a model that the user of a command has named. It stays loaded for the steps of this process.
     *
     * @param words for a model without classes of its own
     * @throws FlowCutException that names the file, the line and the cause
     */
    public TestedModel test(PythonSource source, List<String> words, ModelRevisions stored) {
        String digest = source.digest();
        String revision = stored.check(python, source, digest);
        PythonDetector detector = new PythonDetector(python, source, digest, words);
        boolean kept = false;
        try {
            TestedModel tested = TestedModel.of(source, digest, detector);
            Key key = new Key(
                    python,
                    source,
                    digest,
                    revision,
                    tested.loaded().takesWords() ? words : List.of(),
                    Optional.empty());
            try (Lease<PythonDetector> lease = LOADED.lease(key, () -> detector)) {
                kept = lease.model().equals(detector);
            }
            return tested;
        } finally {
            if (!kept) {
                detector.close();
            }
        }
    }

    /**
     * The model of a digest, for one activity. It is loaded when it is first run, and again for another revision.
     *
     * @throws ModelNotHere when this process has no such model
     */
    public Lease<PythonDetector> open(String digest, String revision, List<String> words) {
        return open(digest, revision, words, Optional.empty());
    }

    /** @param weights the folder with what the trainer of this digest has written */
    public Lease<PythonDetector> open(String digest, String revision, List<String> words, Optional<Path> weights) {
        PythonSource source = code(digest, "detector.sha256");
        Key key = new Key(python, source, digest, revision, words, weights);
        return LOADED.lease(key, () -> new PythonDetector(python, source, digest, words, weights));
    }

    /**
     * The files of a digest.
     *
     * @param setting the one that has the digest
     * @throws ModelNotHere when this process has no such files
     */
    public PythonSource code(String digest, String setting) {
        return named.filter(model -> model.digest().equals(digest))
                .map(TestedModel::source)
                .or(() -> added(digest).map(ModelFolder::pythonSource))
                .orElseThrow(() -> new ModelNotHere("no model in " + cache.root() + " has the job's " + setting, null));
    }

    /** The model of the cache whose card has this digest. A card that describes a detector comes before a trainer's. */
    public Optional<ModelFolder> added(String digest) {
        return added().stream()
                .filter(model -> model.card().sha256().equals(Optional.of(digest)))
                .min(Comparator.comparing(model -> model.card().detector().isEmpty()));
    }

    /** Those of the cache. */
    public List<ModelFolder> added() {
        List<ModelFolder> models = new ArrayList<>();
        for (String name : cache.names()) {
            try {
                models.add(cache.find(name));
            } catch (FlowCutException e) {
                // One damaged model must not hide the others.
                log.info("passed over in the model cache: {}", e.getMessage());
            }
        }
        models.removeIf(model -> model.engine() != ModelFolder.Engine.PYTHON);
        return models;
    }

    /** Ends the processes that no step uses. */
    public static void unloadUnused() {
        LOADED.unloadUnused(0);
    }
}
