package io.flowcut.activities.prediction;

import io.flowcut.activities.foreground.ObjectnessNetwork;
import io.flowcut.activities.models.mask2former.ClipFrames;
import io.flowcut.activities.models.mask2former.ClipPrediction;
import io.flowcut.activities.models.mask2former.ModelDescription;
import io.flowcut.activities.models.mask2former.VideoMaskModel;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.runtime.Network;
import io.flowcut.activities.models.runtime.Placement;
import io.flowcut.activities.storage.Location;
import io.flowcut.activities.storage.Sha256;
import io.flowcut.activities.storage.Storage;
import io.flowcut.activities.storage.WorkFolder;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/** Finds the models that {@code flowcut train} wrote, in folders, the model cache and S3, for the runtime to run. Thread-safe. */
public final class TrainedModels {
    /** What a model consists of, as {@code TrainingSession.exportModel} writes it. */
    private static final List<String> FILES = List.of(ModelDescription.FILE, ModelDescription.WEIGHTS);

    private final ModelRuntime runtime;
    private final BiFunction<Path, Placement, VideoMaskModel> loader;
    private final ObjectnessNetwork objectness;
    private final Storage storage;
    private final Map<String, SharedModel> loaded = new HashMap<>();

    /**
     * @param runtime unloads the models when it is closed
     * @param objectness gives patch descriptors to the models that need them
     */
    public TrainedModels(
            ModelRuntime runtime,
            BiFunction<Path, Placement, VideoMaskModel> loader,
            ObjectnessNetwork objectness,
            Storage storage) {
        this.runtime = runtime;
        this.loader = loader;
        this.objectness = objectness;
        this.storage = storage;
    }

    /**
     * A model, loaded when it is first asked for.
     *
     * @param name as {@code prediction.model} says
     * @throws FlowCutException of type MissingModel when there is none, or it cannot be loaded
     */
    public synchronized SharedModel open(String name) {
        SharedModel known = loaded.get(name);
        if (known != null) {
            return known;
        }
        try (WorkFolder work = new WorkFolder()) {
            // The weights are in memory afterwards.
            Path folder = folder(name, work.path());
            String digest = digest(name, folder);
            Network<VideoMaskModel> network =
                    runtime.network(name, Engines.PYTORCH, placement -> loader.apply(folder, placement));
            SharedModel model = network.inspect(one -> new SharedModel(
                    digest,
                    one.height(),
                    one.width(),
                    one.needsDescriptors() ? Optional.of(objectness) : Optional.empty(),
                    network));
            loaded.put(name, model);
            return model;
        }
    }

    /**
     * The digest of a model, which need not be loaded for that.
     *
     * @throws FlowCutException of type MissingModel when there is none
     */
    public synchronized String digest(String name) {
        SharedModel known = loaded.get(name);
        if (known != null) {
            return known.digest();
        }
        try (WorkFolder work = new WorkFolder()) {
            return digest(name, folder(name, work.path()));
        }
    }

    /**
     * Looks whether a model is there, without loading it.
     *
     * @throws FlowCutException of type MissingModel when it is not
     */
    public void check(String name) {
        place(name).path().ifPresent(folder -> requireFiles(name, folder));
    }

    /** The folder with the files of a model; what has none is copied into the given one. */
    private Path folder(String name, Path work) {
        Location place = place(name);
        return place.path().orElseGet(() -> copy(place, work));
    }

    private Location place(String name) {
        try {
            return name.contains("/")
                    ? Location.of(name)
                    : Location.of(runtime.cache().root().resolve(name));
        } catch (FlowCutException e) {
            throw missing(name, "not a folder, a file: URI, s3://bucket/prefix, or a name");
        }
    }

    private Path copy(Location place, Path folder) {
        for (String file : FILES) {
            Location from = place.resolve(file);
            if (storage.files().stat(from).isEmpty()) {
                throw missing(place.toString(), "no " + file + " there; expected a model that flowcut train wrote");
            }
            storage.files().copy(from, Location.of(folder.resolve(file)));
        }
        return folder;
    }

    private static void requireFiles(String name, Path folder) {
        for (String file : FILES) {
            if (!Files.isRegularFile(folder.resolve(file))) {
                throw missing(name, "no " + file + " in " + folder + "; expected a model that flowcut train wrote");
            }
        }
    }

    private static String digest(String name, Path folder) {
        requireFiles(name, folder);
        Sha256 digest = new Sha256();
        for (String file : FILES) {
            try {
                digest.bytes(Sha256.of(folder.resolve(file)).getBytes(StandardCharsets.US_ASCII));
            } catch (IOException e) {
                throw missing(name, folder.resolve(file) + " cannot be read: " + e.getMessage());
            }
        }
        return digest.hex();
    }

    private static FlowCutException missing(String name, String cause) {
        return new FlowCutException(ErrorType.MISSING_MODEL, "prediction.model: " + name + ": " + cause);
    }

    /**
     * A model that several threads use.
     *
     * @param digest SHA-256 over its files
     * @param height of its input in pixels
     * @param width of its input in pixels
     * @param objectness gives the patch descriptors that its clips need; empty when they need none
     */
    public record SharedModel(
            String digest,
            int height,
            int width,
            Optional<ObjectnessNetwork> objectness,
            Network<VideoMaskModel> network) {
        /** Predicts clips of one length; threads wait for one another. */
        public List<ClipPrediction> predict(List<ClipFrames> clips) {
            return network.run(clips.size() + " clips", model -> model.predict(clips));
        }
    }
}
