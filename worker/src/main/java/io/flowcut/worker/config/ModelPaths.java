package io.flowcut.worker.config;

import io.flowcut.activities.base.storage.AnyFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StorageOptions;
import io.flowcut.activities.models.detector.Detector;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.models.store.PackagedModel;
import io.flowcut.activities.models.store.PythonSource;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.mlflow.ModelVersion;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.PredictionConfig;
import io.flowcut.workflows.config.Settings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** Turns the names that users give to models into what every worker understands. Users may give any model as {@code prediction.model} or as {@code detector.model}. */
public final class ModelPaths {

    private static final List<String> DESCRIPTIONS = List.of(ModelDescription.FILE, ModelFolder.CARD);

    private ModelPaths() {}

    /** The settings with the folder of their trained model, and with the digest of their detector in Python. */
    public static FlowCutConfig resolve(FlowCutConfig given, Function<StorageConfig, StorageOptions> store) {
        return PythonPinning.pin(withFolders(given), store);
    }

    /** {@link #resolve(FlowCutConfig, Function)} on a worker, which has one store for all jobs. */
    public static FlowCutConfig resolve(FlowCutConfig given, Storage storage) {
        String store = storage.artifacts().location().uri();
        return resolve(given, config -> config.options(store));
    }

    /** The settings with which {@code flowcut predict} would run the model in a folder. */
    public static PipelineConfig labellingWith(String folder, FlowCutConfig worker, Storage storage) {
        return resolve(worker.with(PipelineConfig.DEFAULT).with("prediction.model", folder), storage)
                .pipeline();
    }

    /** The settings with the folder of each model, and with any model that FlowCut's own training has not made as their detector. It runs no code. */
    public static FlowCutConfig withFolders(FlowCutConfig given) {
        PipelineConfig config = given.pipeline();
        String named = config.detector().named()
                ? config.detector().model()
                : config.prediction().model();
        if (named.isEmpty() || named.startsWith(ModelVersion.SCHEME)) {
            return given;
        }
        try (AnyFiles files = new AnyFiles(given.storage().options(""))) {
            String model = named.contains("/") ? folder(named, files) : named;
            if (config.detector().named()) {
                return model.equals(named) ? given : given.with("detector.model", model);
            }
            return isDetector(model, given, files) ? asDetector(given, model) : given.with("prediction.model", model);
        }
    }

    /** Users may name a trained model by one of its files, or by the output of its training. */
    private static String folder(String named, FileSystem files) {
        Location place = Location.of(named);
        if (!files.isFolder(place)) {
            boolean isPart = List.of(
                            ModelDescription.FILE,
                            ModelDescription.GRAPH,
                            ModelDescription.WEIGHTS,
                            PackagedModel.GRAPH)
                    .contains(place.name());
            return isPart && isDescribed(place.parent(), files) ? place.parent().toString() : named;
        }
        if (isDescribed(place, files) || files.isFile(place.resolve(PythonSource.MAIN))) {
            return named;
        }
        return Stream.of(place.resolve("model"), place.resolve("training").resolve("model"))
                .filter(folder -> isDescribed(folder, files))
                .findFirst()
                .map(Location::toString)
                .orElse(named);
    }

    private static boolean isDescribed(Location folder, FileSystem files) {
        return DESCRIPTIONS.stream().anyMatch(file -> files.isFile(folder.resolve(file)));
    }

    private static boolean isDetector(String model, FlowCutConfig config, FileSystem files) {
        Location place = model.contains("/")
                ? Location.of(model)
                : Location.of(config.models().open().locate(model));
        if (files.isFolder(place)) {
            return !files.isFile(place.resolve(ModelDescription.FILE))
                    && Stream.of(ModelFolder.CARD, PythonSource.MAIN)
                            .anyMatch(file -> files.isFile(place.resolve(file)));
        }
        return model.endsWith(".py")
                || PythonCatalog.of(config.storage(), files)
                        .flatMap(catalog -> catalog.byName(model))
                        .isPresent();
    }

    /** The settings of the prediction hold for the detector, where the user has changed them. */
    private static FlowCutConfig asDetector(FlowCutConfig given, String model) {
        PredictionConfig prediction = given.pipeline().prediction();
        Map<String, Object> detector = new HashMap<>(Map.of("model", model));
        if (prediction.minScore() != PredictionConfig.DEFAULT.minScore()) {
            // To a detector, 0 means the score in its card.
            detector.put("minScore", Math.max(Detector.FLOOR, prediction.minScore()));
        }
        if (prediction.rate() > 0) {
            detector.put("rate", prediction.rate());
        }
        return given.with(Settings.with(
                given.pipeline(),
                Map.of(
                        "prediction",
                        PredictionConfig.DEFAULT,
                        "detector",
                        Settings.with(given.pipeline().detector(), detector))));
    }
}
