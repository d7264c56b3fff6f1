package io.flowcut.worker.experiments;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.TrackedFiles;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.method.ModelNames;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.models.store.PythonSource;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.activities.training.experiments.ModelOrigin;
import io.flowcut.mlflow.ModelVersion;
import io.flowcut.mlflow.Tracking;
import io.flowcut.mlflow.TrackingException;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.training.Contest;
import io.flowcut.workflows.training.TrainingRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies a version from MLflow's registry into the artifact store before a job starts. The job then names that folder, so it
 * keeps its version when an alias moves, and its workers need no access to the registry.
 */
public final class RegisteredModels {

    private static final Logger LOG = LoggerFactory.getLogger(RegisteredModels.class);

    private final TrackedFiles s3;
    private final Tracking tracking;

    /** @param environment variables to take the server and its credentials from */
    public RegisteredModels(Map<String, String> environment) {
        s3 = new TrackedFiles(environment);
        tracking = new Tracking(environment, s3);
    }

    /**
     * The settings with a folder in place of a model of the registry, if they name one to label with.
     *
     * @param fetch is given the version that they name now, and returns its folder
     * @throws FlowCutException when there is no such version, or the server does not answer
     */
    public FlowCutConfig forLabelling(FlowCutConfig given, Function<ModelVersion, String> fetch) {
        PipelineConfig config = given.pipeline();
        boolean detector = config.detector().named();
        String uri = detector ? config.detector().model() : config.prediction().model();
        FlowCutConfig labelling = resolve(given, detector ? "detector.model" : "prediction.model", uri, fetch);
        return config.prompts().learn() ? forTraining(labelling, fetch) : labelling;
    }

    /** The settings with a folder in place of the model that a training starts from, if that is one of the registry. */
    public FlowCutConfig forTraining(FlowCutConfig given, Function<ModelVersion, String> fetch) {
        return resolve(given, "network.weights", given.training().network().weights(), fetch);
    }

    /** The training with the champion that its model has to beat. A training is worth having without that, so the registry may be away. */
    public TrainingRequest withChampion(TrainingRequest training, Storage storage) {
        return training.with(
                training.registerAs().filter(any -> tracking.hasServer()).flatMap(name -> contest(name, storage)));
    }

    public Tracking tracking() {
        return tracking;
    }

    /** The contest with the champion of a name, whose files are then in the store; empty where there is no champion. */
    public Optional<Contest> contest(String name, Storage storage) {
        Optional<ModelVersion> champion;
        try {
            champion = tracking.impatient().champion(name);
        } catch (TrackingException e) {
            LOG.info("the champion of {} is not known: {}", name, e.getMessage());
            return Optional.of(
                    Contest.against("", 0, "").preventedBy("the registry did not answer when training began"));
        }
        return champion.map(version -> contest(version, storage));
    }

    private Contest contest(ModelVersion champion, Storage storage) {
        try {
            return Contest.against(champion.version(), champion.createdMillis(), fetch(champion, storage));
        } catch (FlowCutException e) {
            return Contest.against(champion.version(), champion.createdMillis(), "")
                    .preventedBy("its files could not be fetched: " + e.getMessage());
        }
    }

    private FlowCutConfig resolve(FlowCutConfig given, String key, String uri, Function<ModelVersion, String> fetch) {
        if (!uri.startsWith(ModelVersion.SCHEME)) {
            return given;
        }
        try {
            return given.with(key, fetch.apply(tracking.findModel(uri)));
        } catch (TrackingException e) {
            throw failure(uri, e);
        }
    }

    /**
     * Refuses a name before the training, since the registry would refuse it only afterwards.
     *
     * @param option where the user gave it
     * @throws FlowCutException of type Config when it is not allowed
     */
    public static void checkName(String option, Optional<String> name) {
        name.flatMap(ModelVersion::nameTrouble).ifPresent(trouble -> {
            throw FlowCutException.config(option + ": " + trouble);
        });
    }

    /** Brings all files of a version into the store, unless they are there; returns their folder. */
    public String fetch(ModelVersion model, Storage storage) {
        FileSystem files = storage.files();
        Location folder = storage.artifacts().model(key(model));
        if (files.stat(folder.resolve(ModelOrigin.VERSION_FILE)).isEmpty()) {
            try (WorkFolder work = new WorkFolder()) {
                Location local = Location.of(work.path());
                for (Location file : download(model, work, files)) {
                    files.copy(file, folder.resolve(file.in(local)));
                }
            }
            files.write(
                    folder.resolve(ModelOrigin.VERSION_FILE), out -> out.write(Json.READABLE.writeValueAsBytes(model)));
        }
        return folder.toString();
    }

    /** Readable in run.json, and different for versions of the same name and number on other servers. */
    private static String key(ModelVersion model) {
        String identity = String.join("\n", model.uri(), model.files(), Long.toString(model.createdMillis()));
        return ModelNames.registryCopy(Sha256.of(identity), model.name(), model.version());
    }

    private List<Location> download(ModelVersion model, WorkFolder work, FileSystem files) {
        try {
            if (s3.accepts(model.files())) {
                s3.download(model.files(), work.path());
            } else {
                tracking.download(model, work.path());
            }
        } catch (TrackingException e) {
            throw failure(model.uri(), e);
        }
        List<Location> found = new ArrayList<>();
        files.walk(Location.of(work.path()), entry -> found.add(entry.location()));
        found.removeIf(file -> file.name().equals(ModelOrigin.VERSION_FILE));
        if (found.isEmpty()) {
            throw new FlowCutException(ErrorType.MISSING_MODEL, model.uri() + ": no files in " + model.files());
        }
        List<String> names =
                found.stream().map(file -> file.in(Location.of(work.path()))).toList();
        if (!names.contains(ModelDescription.FILE)
                && (!names.contains(ModelFolder.CARD) || names.contains(PythonSource.MAIN))) {
            throw FlowCutException.missingModel(
                    model.uri(),
                    "FlowCut has not registered this version, and loads no code or pickle from a registry; enter the model with flowcut models register");
        }
        return found;
    }

    private static FlowCutException failure(String uri, TrackingException cause) {
        ErrorType type = cause.isTemporary() ? ErrorType.TRACKING : ErrorType.MISSING_MODEL;
        return new FlowCutException(type, uri + ": " + cause.getMessage(), cause);
    }
}
