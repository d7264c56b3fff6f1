package io.flowcut.activities.models.trained;

import static io.flowcut.workflows.error.FlowCutException.missingModel;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.models.runtime.Lease;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.trained.InstanceModel.Summary;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the models that {@code flowcut train} wrote, in folders, the model cache and S3, for the runtime to run. A name may stand for
 * another model at any time, so its files are looked at whenever it is asked for. Thread-safe.
 */
public final class TrainedModels {
    private final ModelRuntime runtime;
    private final List<Trainable> architectures;
    private final ObjectnessNetwork objectness;
    private final FileSystem files;

    /** By the state of a model's files. Every activity asks, also on workers that never load the model. */
    private final Cache<List<FileSystem.Entry>, Summary> summaries =
            Caffeine.newBuilder().maximumSize(1000).build();

    /**
     * @param runtime unloads the models when it is closed
     * @param objectness gives patch descriptors to the models that need them
     */
    public TrainedModels(
            ModelRuntime runtime, List<Trainable> architectures, ObjectnessNetwork objectness, FileSystem files) {
        this.runtime = runtime;
        this.architectures = architectures;
        this.objectness = objectness;
        this.files = files;
    }

    /**
     * The model that a name stands for now, which is not loaded for that.
     *
     * @param name as {@code prediction.model} says
     * @throws FlowCutException of type MissingModel when there is none
     */
    public Resolved find(String name) {
        List<FileSystem.Entry> state = files(name, place(name));
        Summary summary = summaries.get(state, any -> read(name, state, folder -> summary(name, folder), none -> {}));
        Function<Path, InstanceModel> open =
                folder -> architecture(folder).open(name, folder, summary, runtime, objectness);
        Supplier<InstanceModel> load = () -> read(name, state, open, InstanceModel::close);
        return new Resolved(summary, () -> runtime.trained(summary.digest(), load));
    }

    /** A model as it was found. A step takes its key and its network from the same one, so that they cannot differ. */
    public record Resolved(Summary summary, Supplier<Lease<InstanceModel>> leases) {
        /**
         * Loads it, unless it is loaded.
         *
         * @throws FlowCutException of type MissingModel when it cannot be loaded; Storage when it has been replaced, so that the next
         *     attempt finds its successor
         */
        public Lease<InstanceModel> open() {
            return leases.get();
        }
    }

    /**
     * Reads files that must be in the given state.
     *
     * @param discard gets what was read of other ones
     */
    private <T> T read(String name, List<FileSystem.Entry> state, Function<Path, T> reader, Consumer<T> discard) {
        T result;
        try (WorkFolder work = new WorkFolder()) {
            Optional<Path> local = place(name).path();
            if (local.isEmpty()) {
                for (FileSystem.Entry file : state) {
                    Location from = file.location();
                    files.copy(from, Location.of(work.path().resolve(from.name())));
                }
            }
            result = reader.apply(local.orElse(work.path()));
        } catch (FlowCutException e) {
            throw isUnchanged(state) ? e : replaced(name, e);
        }
        if (!isUnchanged(state)) {
            discard.accept(result);
            throw replaced(name, null);
        }
        return result;
    }

    private boolean isUnchanged(List<FileSystem.Entry> state) {
        return state.stream().allMatch(file -> files.stat(file.location()).equals(Optional.of(file)));
    }

    private static FlowCutException replaced(String name, @Nullable Throwable cause) {
        return FlowCutException.storage(name, "the model was replaced while it was read", cause);
    }

    /** Whether a name is that of a model which FlowCut trained. */
    public boolean has(String name) {
        return files.stat(place(name).resolve(ModelDescription.FILE)).isPresent();
    }

    /**
     * Looks whether a model is there, without loading it.
     *
     * @return the engine that runs it
     * @throws FlowCutException of type MissingModel when it is not
     */
    public String check(String name) {
        files(name, place(name));
        return architecture(place(name)).engine();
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
        List<FileSystem.Entry> found = new ArrayList<>();
        for (String file : List.of(ModelDescription.FILE, architecture(place).file())) {
            String absent = "no " + file + " in " + place + "; expected a model that flowcut train wrote";
            found.add(files.stat(place.resolve(file)).orElseThrow(() -> missing(name, absent)));
        }
        files.stat(place.resolve(ModelDescription.OBJECTNESS)).ifPresent(found::add);
        return found;
    }

    /** The first one whose file is there, or else the last. */
    private Trainable architecture(Location place) {
        return architectures.stream()
                .filter(one -> files.stat(place.resolve(one.file())).isPresent())
                .findFirst()
                .orElse(architectures.getLast());
    }

    /** Of those that run the same file, the one that trained it. */
    private Trainable architecture(Path folder) {
        Trainable first = architecture(Location.of(folder));
        return architectures.stream()
                .filter(one -> !one.equals(first) && one.file().equals(first.file()))
                .filter(one -> one.trains(ModelDescription.read(folder).network()))
                .findFirst()
                .orElse(first);
    }

    private Summary summary(String name, Path folder) {
        Sha256 digest = new Sha256();
        for (FileSystem.Entry entry : files(name, Location.of(folder))) {
            Path file = folder.resolve(entry.location().name());
            try {
                digest.bytes(Sha256.of(file).getBytes(StandardCharsets.US_ASCII));
            } catch (IOException e) {
                throw missing(name, file + " cannot be read: " + e.getMessage());
            }
        }
        return architecture(folder).summary(folder, digest.hex());
    }

    private static FlowCutException missing(String name, String cause) {
        return missingModel("prediction.model: " + name, cause);
    }
}
