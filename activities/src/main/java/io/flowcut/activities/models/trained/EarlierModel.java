package io.flowcut.activities.models.trained;

import static io.flowcut.workflows.error.FlowCutException.missingModel;

import ai.djl.ndarray.NDArray;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.layers.WeightsFile;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * A model that FlowCut has trained, as the start of another training.
 *
 * @param name as {@code network.weights} gives it
 * @param digest that of its weights
 */
public record EarlierModel(String name, ModelDescription description, Map<String, Tensor> weights, String digest) {

    /** Whether a name is that of a trained model, and not of a backbone. */
    public static boolean exists(String name, ModelCache cache, FileSystem files) {
        return !name.isEmpty() && files.isFile(place(name, cache).resolve(ModelDescription.FILE));
    }

    /**
     * @param backbone the one that it must have, which is also the name of its preset
     * @throws FlowCutException of type MissingModel when there is no such model
     */
    public static EarlierModel read(String name, String backbone, ModelCache cache, FileSystem files) {
        Location place = place(name, cache);
        String setting = "network.weights: " + name;
        try (WorkFolder folder = new WorkFolder()) {
            for (String file : List.of(ModelDescription.FILE, ModelDescription.WEIGHTS)) {
                if (!files.isFile(place.resolve(file))) {
                    throw missingModel(
                            setting, "no " + file + " in " + place + "; expected a model of the preset " + backbone);
                }
                files.copy(place.resolve(file), Location.of(folder.path().resolve(file)));
            }
            ModelDescription description = ModelDescription.read(folder.path());
            if (!description.network().backbone().equals(backbone)) {
                throw missingModel(setting, "it was not trained with the preset " + backbone);
            }
            Path weights = folder.path().resolve(ModelDescription.WEIGHTS);
            return new EarlierModel(name, description, WeightsFile.read(weights), Sha256.of(weights));
        } catch (IOException e) {
            throw missingModel(setting, "cannot be read: " + e.getMessage(), e);
        }
    }

    /**
     * The settings with the input size of the default model that {@code network.weights} names by its folder, if it names one.
     *
     * @param given the keys of the settings that the user has given, which stay as they are
     */
    public static TrainingConfig inheritSize(TrainingConfig config, Set<String> given, FileSystem files) {
        NetworkConfig network = config.network();
        if (!network.onDinov2() || !network.weights().contains("/")) {
            return config;
        }
        NetworkConfig sized = ModelDescription.find(Location.of(network.weights()), files)
                .flatMap(EarlierModel::chosenSize)
                .map(size -> network.sized(
                        given.contains("network.height") ? network.height() : size.height(),
                        given.contains("network.width") ? network.width() : size.width()))
                .orElse(network);
        return Settings.with(config, Map.of("network", sized));
    }

    /** Earlier releases recorded only the enlarged size. One that no setting allows was not chosen. */
    private static Optional<ModelDescription.Size> chosenSize(ModelDescription model) {
        NetworkConfig network = model.network();
        return Optional.of(Objects.requireNonNullElse(
                        model.chosenSize(), new ModelDescription.Size(network.width(), network.height())))
                .filter(size -> network.onDinov2()
                        && size.width() % TrainingConfig.STRIDE == 0
                        && size.height() % TrainingConfig.STRIDE == 0);
    }

    static Location place(String name, ModelCache cache) {
        return name.contains("/") ? Location.of(name) : Location.of(cache.root().resolve(name));
    }

    /**
     * The content of its ONNX file.
     *
     * @throws FlowCutException of type MissingModel when it has none
     */
    public byte[] graph(ModelCache cache, FileSystem files) {
        return files.read(place(name, cache).resolve(ModelDescription.GRAPH))
                .orElseThrow(() -> missingModel(
                        "network.weights: " + name,
                        "no " + ModelDescription.GRAPH
                                + ", which holds its backbone; copy the whole folder that flowcut train wrote"));
    }

    /** Gives an array the weights of a name. */
    public void copy(String weight, NDArray array) {
        EngineArrays.set(array, values(weight, array.getShape().getShape()));
    }

    /** Gives the weights of a name to an array with a row for each class. The rows of classes that this model does not know stay as they are. */
    public void copyClasses(String weight, NDArray array, List<String> classes) {
        Tensor own = EngineArrays.tensor(array);
        long[] shape = own.shape().clone();
        shape[0] = description.classes().size();
        float[] known = values(weight, shape).values();
        int length = own.values().length / classes.size();
        for (int row = 0; row < classes.size(); row++) {
            int earlier = description.classes().indexOf(classes.get(row));
            if (earlier >= 0) {
                System.arraycopy(known, earlier * length, own.values(), row * length, length);
            }
        }
        EngineArrays.set(array, own);
    }

    private Tensor values(String weight, long[] shape) {
        Tensor values = weights.get(weight);
        if (values == null || !Arrays.equals(values.shape(), shape)) {
            throw FlowCutException.badInput(
                    "network.weights: " + name,
                    "the weights " + weight + " do not fit; keep the settings of network that it was trained with");
        }
        return values;
    }
}
