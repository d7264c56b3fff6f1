package io.flowcut.worker.config;

import io.flowcut.activities.base.storage.AnyFiles;
import io.flowcut.activities.classes.ClassFile;
import io.flowcut.activities.classes.DetectorClasses;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.propose.api.DetectorModel;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.workflows.config.ClassesConfig;
import io.flowcut.workflows.config.DetectorConfig;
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
        DetectorConfig detector = given.pipeline().detector();
        ClassesConfig classes = given.pipeline().classes();
        if (!detector.named()
                || given.pipeline().method().hasOwnMethod()
                || classes.names().isEmpty()) {
            return given;
        }
        try (ModelRuntime runtime = new ModelRuntime(given.models().open(), "cpu", 0);
                AnyFiles files = new AnyFiles(given.storage().options(""))) {
            Networks networks = Networks.of(runtime, Architectures.TRAINABLE, files);
            DetectorModel model = DetectorModel.find(detector, networks);
            List<String> known = model.card().names();
            Optional<String> unknown =
                    DetectorClasses.unknown(ClassFile.of(files, classes.names()), known, detector.name());
            if (unknown.isEmpty()) {
                return given;
            }
            if (classes.byText()) {
                Architectures.open(runtime, classes.model(), ModelCard.Kind.CLASSES, AutoCloseable.class)
                        .close();
            }
            notes.accept(unknown.get() + ". It is looked for among the objects that move");
            return given.with("detector.withMotion", true);
        } catch (FlowCutException e) {
            // This machine lacks a model to tell. The steps then say what is missing.
            e.rethrowUnless(ErrorType.MISSING_MODEL);
            return given;
        }
    }
}
