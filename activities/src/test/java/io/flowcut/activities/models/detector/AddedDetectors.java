package io.flowcut.activities.models.detector;

import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.hub.HubOptions;
import io.flowcut.activities.models.hub.HuggingFaceHub;
import io.flowcut.activities.models.hub.Progress;
import io.flowcut.activities.models.python.Interpreter;
import io.flowcut.activities.models.runtime.Model;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.install.HubModels;
import io.flowcut.activities.models.store.install.ModelAdder;
import io.flowcut.activities.models.store.install.ModelTrial;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.workflows.config.FeaturesConfig;
import io.flowcut.workflows.config.FlowConfig;
import java.util.List;
import java.util.Optional;

/** A model cache that detectors are added to and opened from, as the commands do it. */
record AddedDetectors(ModelCache cache) {
    ModelCard add(Object source, List<String> classes) {
        return added(source, classes).card();
    }

    ModelAdder.Added added(Object source, List<String> classes) {
        ModelAdder adder = new ModelAdder(
                cache,
                DiskFiles.FAST,
                new ModelTrial(
                        "cpu",
                        new FlowConfig("dis", 1, 256),
                        new FeaturesConfig("motion", "64x96", /* flowImage= */ false),
                        Interpreter.DEFAULT),
                new HubModels(() -> new HuggingFaceHub(HubOptions.of(System.getenv())), "main", Progress.NONE));
        return adder.add(new ModelAdder.Request(
                source.toString(), Optional.empty(), Optional.empty(), Optional.empty(), classes, false, false));
    }

    List<FrameObject> detect(ModelCard card, RgbImage image) {
        return detect(card, image, 1);
    }

    List<FrameObject> detect(ModelCard card, RgbImage image, int threads) {
        try (ModelRuntime runtime = new ModelRuntime(cache, "cpu", threads);
                Model<Detector> model =
                        Architectures.open(runtime, card.name(), ModelCard.Kind.DETECTOR, Detector.class)) {
            return model.run(
                    "an image", detector -> detector.detectAll(List.of(image)).get(0));
        }
    }
}
