package io.flowcut.activities.models.python;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.python.PythonDetector.Gives;
import io.flowcut.activities.models.store.PythonSource;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells apart the revisions of a model in Python that have one digest, because it reads weights or code from elsewhere. For each digest, the store has the
 * current revision and a {@link ModelSample} of it. A model that no longer agrees with the sample gets a new revision, and so new keys. Thread-safe.
 */
public final class ModelRevisions {
    private static final Logger log = LoggerFactory.getLogger(ModelRevisions.class);

    private final FileSystem files;
    private final Location folder;

    /** For each revision that this process has run, whether it is still to look for a sample with objects. */
    private final Map<String, Boolean> lacksObjects = new HashMap<>();

    /**
     * @param revision empty for the first one
     * @param sample absent until the revision has detected
     */
    record Stored(String revision, Optional<ModelSample> sample) {}

    /** @param store the root of an artifact store, which need not exist */
    public ModelRevisions(FileSystem files, Location store) {
        this.files = files;
        folder = store.resolve("models").resolve("python").resolve("revisions");
    }

    /** The revision that was found last. It runs no code. */
    public String current(String digest) {
        return read(digest).map(Stored::revision).orElse("");
    }

    public boolean hasSample(String digest) {
        return read(digest).flatMap(Stored::sample).isPresent();
    }

    /** What the current revision has shown in real frames. It runs no code. */
    public Gives gives(String digest) {
        return read(digest)
                .flatMap(Stored::sample)
                .filter(sample -> !sample.objects().isEmpty())
                .map(sample -> sample.masks() ? Gives.MASKS : Gives.BOXES)
                .orElse(Gives.UNKNOWN);
    }

    /**
     * Like {@link #compare}, on a machine that need not have Python or the model's packages, such as one that only opens jobs.
     *
     * @param source a model that this process may run
     */
    public String check(Interpreter python, PythonSource source, String digest) {
        try (PythonDetector model = new PythonDetector(python, source, digest, List.of())) {
            return compare(model);
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.MISSING_MODEL);
            log.info("the model is not compared with its stored frame here: {}", e.getMessage());
            return current(digest);
        }
    }

    /** Compares a model with its sample, and returns its revision. It runs the model in a new process, since a loaded one has the weights of its time. */
    public String compare(PythonDetector model) {
        String digest = model.digest();
        Optional<Stored> stored = read(digest);
        Optional<String> change = stored.flatMap(Stored::sample)
                .flatMap(sample -> sample.changedFile()
                        .map(file -> file + " has changed")
                        .or(() -> otherResult(model.another(sample.words()), sample)));
        if (change.isEmpty()) {
            return stored.map(Stored::revision).orElse("");
        }
        log.warn("{}: {}, so its stored detections are not reused", model.path(), change.get());
        return write(digest, new Stored(newRevision(), Optional.empty())).revision();
    }

    private static Optional<String> otherResult(PythonDetector model, ModelSample sample) {
        try (model) {
            return sample.isRepeatedBy(model)
                    ? Optional.empty()
                    : Optional.of("it finds other objects in a stored frame");
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.BAD_MODEL);
            return Optional.of("it fails on a stored frame");
        }
    }

    /** False once this process knows that the revision has a sample with objects. */
    public synchronized boolean wantsSample(PythonDetector model, String revision) {
        return lacksObjects.getOrDefault(model.digest() + revision, true);
    }

    /** Keeps a sample of a batch, unless the revision has one. A sample without objects shows little, so it is replaced by the first one that has some. */
    public synchronized void keepSample(
            PythonDetector model, String revision, List<RgbImage> images, List<List<FrameObject>> results) {
        String key = model.digest() + revision;
        boolean hasObjects = results.stream().anyMatch(objects -> !objects.isEmpty());
        if (images.isEmpty() || (lacksObjects.containsKey(key) && !(lacksObjects.get(key) && hasObjects))) {
            return;
        }
        Stored stored = read(model.digest()).orElse(new Stored(revision, Optional.empty()));
        Optional<ModelSample> kept = stored.sample();
        boolean wanted = stored.revision().equals(revision)
                && kept.map(sample -> sample.objects().isEmpty()).orElse(true);
        if (wanted && (kept.isEmpty() || hasObjects)) {
            ModelSample sample = ModelSample.of(model, images, results);
            // The earlier digests must stay, or a file that has changed since then would pass for unchanged.
            kept.ifPresent(earlier -> sample.files().putAll(earlier.files()));
            write(model.digest(), new Stored(revision, Optional.of(sample)));
        }
        lacksObjects.put(key, wanted && !hasObjects);
    }

    private static String newRevision() {
        return UUID.randomUUID().toString().substring(0, 8);
    }

    private Optional<Stored> read(String digest) {
        return files.read(file(digest)).map(json -> {
            try {
                return Json.COMPACT.readValue(json, Stored.class);
            } catch (IOException e) {
                log.warn("{}: damaged, so the model's stored detections are not reused", file(digest));
                return write(digest, new Stored(newRevision(), Optional.empty()));
            }
        });
    }

    private Stored write(String digest, Stored stored) {
        files.write(file(digest), out -> out.write(Json.bytes(stored)));
        return stored;
    }

    private Location file(String digest) {
        return folder.resolve(digest + ".json");
    }
}
