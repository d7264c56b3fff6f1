package io.flowcut.worker.config;

import io.flowcut.activities.base.storage.AnyFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.StorageOptions;
import io.flowcut.activities.models.trained.ModelDescription;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Turns the names that users give to models into what every worker understands. */
public final class ModelPaths {
    private ModelPaths() {}

    /** The settings with the folder of their trained model, or with the digest of their detector in Python. */
    public static FlowCutConfig resolve(FlowCutConfig given, Function<StorageConfig, StorageOptions> store) {
        return PythonPinning.pin(withTrainedFolder(given), store);
    }

    /** Users may name a trained model by one of its files, or by the output of its training. Workers get its folder. */
    private static FlowCutConfig withTrainedFolder(FlowCutConfig given) {
        String named = given.pipeline().prediction().model();
        if (!named.contains("/")) {
            return given;
        }
        Location place = Location.of(named);
        Stream<Location> candidates = List.of(ModelDescription.FILE, ModelDescription.GRAPH, ModelDescription.WEIGHTS)
                        .contains(place.name())
                ? Stream.of(place.parent())
                : Stream.of(
                        place, place.resolve("model"), place.resolve("training").resolve("model"));
        try (AnyFiles files = new AnyFiles(given.storage().options(""))) {
            return candidates
                    .filter(folder -> files.isFile(folder.resolve(ModelDescription.FILE)))
                    .findFirst()
                    .filter(folder -> !folder.equals(place))
                    .map(folder -> given.with("prediction.model", folder.toString()))
                    .orElse(given);
        }
    }
}
