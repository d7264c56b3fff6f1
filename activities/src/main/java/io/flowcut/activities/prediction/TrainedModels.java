package io.flowcut.activities.prediction;

import io.flowcut.activities.foreground.ObjectnessNetwork;
import io.flowcut.activities.models.mask2former.ModelDescription;
import io.flowcut.activities.models.mask2former.VideoMaskModel;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.runtime.Network;
import io.flowcut.activities.models.runtime.Placement;
import io.flowcut.activities.storage.FileSystem;
import io.flowcut.activities.storage.Location;
import io.flowcut.activities.storage.Sha256;
import io.flowcut.activities.storage.Storage;
import io.flowcut.activities.storage.WorkFolder;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/** Finds the models that {@code flowcut train} wrote, in folders, the model cache and S3, for the runtime to run. Thread-safe. */
public final class TrainedModels {
    private final ModelRuntime runtime;
    private final BiFunction<Path, Placement, VideoMaskModel> loader;
    private final ObjectnessNetwork objectness;
    private final Storage storage;
    private final Map<String, Loaded> loaded = new HashMap<>();

    /** By the state of a model's files. Every activity asks, also on workers that never load the model. */
    private final Map<List<FileSystem.Entry>, Summary> summaries = new HashMap<>();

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
     * What is known of a model without loading it.
     *
     * @param digest SHA-256 over its files
     * @param seesSingleFrames whether it is a model on DINOv2, and no Mask2Former
     * @param classes the names of its classes; none where it does not name what it finds
     */
    public record Summary(String digest, boolean seesSingleFrames, List<String> classes) {}

    private record Loaded(Summary summary, InstanceModel model) {}

    /**
     * A model, loaded when it is first asked for.
     *
     * @param name as {@code prediction.model} says
     * @throws FlowCutException of type MissingModel when there is none, or it cannot be loaded
     */
    public synchronized InstanceModel open(String name) {
        return loaded.computeIfAbsent(name, this::load).model();
    }

    private Loaded load(String name) {
        try (WorkFolder work = new WorkFolder()) {
            // The weights are in memory afterwards.
            Path folder = folder(name, work.path());
            Summary summary = summary(name, folder);
            if (summary.seesSingleFrames()) {
                ModelDescription description = ModelDescription.read(folder);
                return new Loaded(
                        summary,
                        new FrameModel(
                                summary.digest(),
                                description.network().height(),
                                description.network().width(),
                                description.classes(),
                                runtime.network(name, folder.resolve(ModelDescription.GRAPH))));
            }
            Network<VideoMaskModel> network =
                    runtime.network(name, Engines.PYTORCH, placement -> loader.apply(folder, placement));
            return new Loaded(
                    summary,
                    network.inspect(one -> new ClipModel(
                            summary.digest(),
                            one.height(),
                            one.width(),
                            one.needsDescriptors() ? Optional.of(objectness) : Optional.empty(),
                            network)));
        }
    }

    /**
     * What is known of a model, which need not be loaded for that.
     *
     * @throws FlowCutException of type MissingModel when there is none
     */
    public synchronized Summary summary(String name) {
        Loaded known = loaded.get(name);
        if (known != null) {
            return known.summary();
        }
        return summaries.computeIfAbsent(files(name, place(name)), any -> {
            try (WorkFolder work = new WorkFolder()) {
                return summary(name, folder(name, work.path()));
            }
        });
    }

    /**
     * Looks whether a model is there, without loading it.
     *
     * @return the engine that runs it
     * @throws FlowCutException of type MissingModel when it is not
     */
    public String check(String name) {
        return isGraph(files(name, place(name))) ? Engines.ONNX_RUNTIME : Engines.PYTORCH;
    }

    /** The folder with the files of a model; what has none is copied into the given one. */
    private Path folder(String name, Path work) {
        Location place = place(name);
        if (place.path().isEmpty()) {
            for (FileSystem.Entry file : files(name, place)) {
                storage.files()
                        .copy(
                                file.location(),
                                Location.of(work.resolve(file.location().name())));
            }
        }
        return place.path().orElse(work);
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

    /** The files that inference needs. */
    private List<FileSystem.Entry> files(String name, Location place) {
        return List.of(
                file(name, place, ModelDescription.FILE),
                storage.files()
                        .stat(place.resolve(ModelDescription.GRAPH))
                        .orElseGet(() -> file(name, place, ModelDescription.WEIGHTS)));
    }

    private FileSystem.Entry file(String name, Location place, String file) {
        return storage.files()
                .stat(place.resolve(file))
                .orElseThrow(() ->
                        missing(name, "no " + file + " in " + place + "; expected a model that flowcut train wrote"));
    }

    private static boolean isGraph(List<FileSystem.Entry> files) {
        return files.stream().anyMatch(file -> file.location().name().equals(ModelDescription.GRAPH));
    }

    private Summary summary(String name, Path folder) {
        List<FileSystem.Entry> files = files(name, Location.of(folder));
        Sha256 digest = new Sha256();
        for (FileSystem.Entry entry : files) {
            Path file = folder.resolve(entry.location().name());
            try {
                digest.bytes(Sha256.of(file).getBytes(StandardCharsets.US_ASCII));
            } catch (IOException e) {
                throw missing(name, file + " cannot be read: " + e.getMessage());
            }
        }
        boolean graph = isGraph(files);
        List<String> classes = graph ? ModelDescription.read(folder).classes() : List.of();
        return new Summary(digest.hex(), graph, classes.equals(List.of(ClassNames.NONE)) ? List.of() : classes);
    }

    private static FlowCutException missing(String name, String cause) {
        return new FlowCutException(ErrorType.MISSING_MODEL, "prediction.model: " + name + ": " + cause);
    }
}
