package io.flowcut.worker.jobs.inputs;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.classes.ClassDefinitions;
import io.flowcut.activities.classes.ClassDefinitions.Definition;
import io.flowcut.activities.classes.ClassFile;
import io.flowcut.activities.classes.CropFiles;
import io.flowcut.activities.classes.ExampleFolder;
import io.flowcut.activities.formats.benchmark.DatasetFinder;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.export.DatasetImages;
import io.flowcut.activities.formats.export.ExampleExport;
import io.flowcut.activities.models.encoder.ObjectCrop;
import io.flowcut.worker.output.Output;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.config.ClassesConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the classes, phrases and examples that the settings name into the store, before a job begins. Its id then follows their content. */
public final class ClassInputs {
    private static final Logger LOG = LoggerFactory.getLogger(ClassInputs.class);

    private final Storage storage;
    private final List<ClassDefinitions.Example> examples = new ArrayList<>();

    private ClassInputs(Storage storage) {
        this.storage = storage;
    }

    /**
     * The settings with the definitions of their classes, if they have any.
     *
     * @throws FlowCutException of type Config or BadInput that names the file and the cause
     */
    static PipelineConfig read(PipelineConfig config, Storage storage) {
        ClassesConfig classes = config.classes();
        if (!classes.enabled()) {
            return config;
        }
        return config.with(
                classes.with(new ClassInputs(storage).definitions(classes).store(storage.artifacts())));
    }

    /** Refuses a missing file of classes, so that nobody is first told to download a model for it. */
    public static void check(PipelineConfig config, Storage storage) {
        config.classes().file().ifPresent(file -> ClassFile.require(storage.files(), file));
    }

    private ClassDefinitions definitions(ClassesConfig config) {
        if (config.clusters() > 0) {
            return ClassDefinitions.clusters(config.clusters());
        }
        List<Definition> listed = ClassFile.of(storage.files(), config.names());
        if (config.byText()) {
            return new ClassDefinitions(listed, List.of());
        }
        List<String> shown = readExamples(config.examples());
        if (listed.isEmpty()) {
            List<String> names = ClassNames.check(shown, config.examples());
            return new ClassDefinitions(names.stream().map(Definition::of).toList(), examples);
        }
        List<String> lacking = new ArrayList<>(Definition.names(listed));
        if (!lacking.removeAll(shown)) {
            throw badInput(
                    config.examples(), "has no example of any of the classes, only of " + String.join(", ", shown));
        }
        if (!lacking.isEmpty()) {
            String names = String.join(", ", lacking);
            LOG.warn("{}: has no example of {}, so no track gets such a name", config.examples(), names);
        }
        return new ClassDefinitions(listed, examples);
    }

    /** Returns the classes that have examples, in order. Examples of "object" show what has no class. */
    private List<String> readExamples(String given) {
        Location folder = Location.of(given);
        if (!storage.files().isFolder(folder)) {
            throw badInput(given, "no such folder of examples");
        }
        Optional<Path> labels = folder.path().filter(DatasetFinder::isLabels);
        Set<String> order = new LinkedHashSet<>();
        if (labels.isPresent()) {
            LabelledDataset dataset = DatasetFinder.open(labels.get());
            dataset.categories().forEach(category -> order.add(category.name()));
            new ExampleExport(dataset, new DatasetImages(dataset, Output.root(given), storage))
                    .namedByPeople(this::add);
        } else {
            ExampleFolder.read(storage.files(), folder, this::add);
        }
        List<String> shown = examples.stream()
                .map(ClassDefinitions.Example::name)
                .filter(name -> !name.equals(ClassNames.NONE))
                .distinct()
                .toList();
        if (shown.isEmpty()) {
            String cause = labels.isPresent()
                    ? "no track there was named by a person; name some in CVAT, and import them with --classes"
                    : "no examples; expected a folder of images for each class, such as mouse/1.jpg";
            throw badInput(given, cause);
        }
        order.retainAll(shown);
        order.addAll(shown);
        return List.copyOf(order);
    }

    private void add(String name, ObjectCrop crop) {
        examples.add(new ClassDefinitions.Example(name, storage.artifacts().put("image/png", CropFiles.encode(crop))));
    }
}
