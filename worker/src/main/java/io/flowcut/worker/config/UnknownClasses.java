package io.flowcut.worker.config;

import io.flowcut.activities.base.storage.AnyFiles;
import io.flowcut.activities.classes.ClassFile;
import io.flowcut.activities.classes.DetectorClasses;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.trained.TrainedModels;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.propose.detector.DetectorModel;
import io.flowcut.workflows.config.ClassesConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Lets FlowCut's own method look for the classes that a detector does not know, where SigLIP or examples can name them. */
public final class UnknownClasses {

    private UnknownClasses() {}

    /** The settings with {@code detector.withMotion} where that is needed; {@code notes} is told why. */
    public static FlowCutConfig cover(FlowCutConfig given, Consumer<String> notes) {
        Optional<String> cause = find(given);
        cause.ifPresent(notes);
        return cause.isPresent() ? given.with("detector.withMotion", true) : given;
    }

    /** Empty if the detector knows all classes, or if this machine lacks a model to tell. The steps then say what is missing. */
    private static Optional<String> find(FlowCutConfig given) {
        PipelineConfig config = given.pipeline();
        ClassesConfig classes = config.classes();
        if (!config.detector().named()
                || config.plan().hasOwnMethod()
                || classes.names().isEmpty()) {
            return Optional.empty();
        }
        try (ModelRuntime runtime = new ModelRuntime(given.models().open(), "cpu", 0);
                AnyFiles files = new AnyFiles(given.storage().options(""))) {
            TrainedModels trained =
                    Networks.of(runtime, Architectures.TRAINABLE, files).trained();
            List<String> known = DetectorModel.find(config.detector().model(), runtime, trained)
                    .card()
                    .names();
            Optional<String> unknown = DetectorClasses.unknown(
                    ClassFile.of(files, classes.names()),
                    known,
                    config.detector().name());
            if (unknown.isPresent() && classes.byText()) {
                Architectures.open(runtime, classes.model(), ModelCard.Kind.CLASSES, AutoCloseable.class)
                        .close();
            }
            return unknown.map(cause -> cause + ". It is looked for among the objects that move");
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.MISSING_MODEL);
            return Optional.empty();
        }
    }
}
