package io.flowcut.activities.propose.api;

import com.google.common.base.Suppliers;
import io.flowcut.activities.base.storage.Scratch;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.detector.Detector;
import io.flowcut.activities.models.detector.GraphDetector;
import io.flowcut.activities.models.runtime.BatchSize;
import io.flowcut.activities.models.runtime.Model;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.store.DetectorCard;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.models.store.PackagedModel;
import io.flowcut.activities.models.trained.InstanceModel;
import io.flowcut.activities.models.trained.TrainedModels;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.config.DetectorConfig;
import io.flowcut.workflows.config.PredictionConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.ModelUse;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Any model that finds the objects of single frames, before it is loaded: one of the model cache, in Python, in a folder, or trained by FlowCut.
 *
 * @param identity tells apart whatever gives other detections
 * @param uses what the statistics of its step name
 * @param open loads it, and keeps any copy of its files in scratch; the caller closes it
 */
public record DetectorModel(DetectorCard card, String identity, List<ModelUse> uses, Function<Scratch, Detector> open) {
    /** @throws io.flowcut.workflows.error.FlowCutException of type MissingModel when there is no such model */
    public static DetectorModel find(DetectorConfig config, Networks networks) {
        return config.python()
                .map(python -> PythonUse.model(config, python, networks))
                .orElseGet(() -> find(config.model(), networks));
    }

    private static DetectorModel find(String name, Networks networks) {
        ModelRuntime runtime = networks.runtime();
        if (networks.trained().has(name)) {
            return trained(name, networks.trained().find(name));
        }
        Optional<PackagedModel> packaged = PackagedModel.at(name, networks.files());
        if (packaged.isPresent()) {
            return packaged(packaged.get(), runtime);
        }
        Supplier<Model<GraphDetector>> opening =
                () -> Architectures.open(runtime, name, ModelCard.Kind.DETECTOR, GraphDetector.class);
        try (Model<GraphDetector> model = opening.get()) {
            DetectorCard card = model.card().detector().orElseThrow();
            return new DetectorModel(card, model.identity(), List.of(model.use()), _ -> new Cached(opening.get()));
        }
    }

    /** Only the workers that run it copy its network. */
    private static DetectorModel packaged(PackagedModel model, ModelRuntime runtime) {
        ModelFolder described = model.described();
        Function<Scratch, Detector> open = scratch -> new Cached(Architectures.open(
                runtime, model.localNetwork(scratch).toString(), ModelCard.Kind.DETECTOR, GraphDetector.class));
        return new DetectorModel(
                model.card().detector().orElseThrow(), described.identity(), List.of(described.use()), open);
    }

    private static DetectorModel trained(String name, TrainedModels.Resolved model) {
        InstanceModel.Summary summary = model.summary();
        if (!summary.seesSingleFrames()) {
            throw FlowCutException.config("detector.model: " + name
                    + " needs neighbouring frames, so it cannot be used as a detector; run it with flowcut predict");
        }
        // Its graph resizes the images, so the side in the card is not used.
        DetectorCard card =
                new DetectorCard(summary.classes(), true, summary.confident(PredictionConfig.DEFAULT.minScore()), 256);
        UnaryOperator<FrameObject> named =
                one -> one.with(null, Objects.requireNonNullElse(one.category(), ClassNames.NONE), null);
        Function<Scratch, Detector> open = _ -> new TrainedDetector(model.open(), Detector.FLOOR, named);
        return new DetectorModel(card, summary.digest() + " at full size, version 2", List.of(), open);
    }

    private static final class Cached implements Detector {

        private final Model<GraphDetector> model;
        private final Supplier<GraphDetector> loaded;

        Cached(Model<GraphDetector> model) {
            this.model = model;
            loaded = Suppliers.memoize(() -> model.run("loading", detector -> detector));
        }

        @Override
        public List<List<FrameObject>> detectAll(List<RgbImage> images) {
            String inputs = images.size() == 1 ? "an image" : images.size() + " images";
            return loaded.get().detectAll(images, batch -> model.run(inputs, detector -> detector.outputs(batch)));
        }

        @Override
        public BatchSize batch() {
            return Detector.batch(model.network());
        }

        @Override
        public void close() {
            model.close();
        }
    }
}
