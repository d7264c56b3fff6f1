package io.flowcut.worker.config;

import static io.flowcut.workflows.error.FlowCutException.missingModel;

import io.flowcut.activities.base.storage.AnyFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.StorageOptions;
import io.flowcut.activities.classes.ClassDefinitions.Definition;
import io.flowcut.activities.classes.ClassFile;
import io.flowcut.activities.classes.DetectorClasses;
import io.flowcut.activities.models.python.ModelRevisions;
import io.flowcut.activities.models.python.PythonDetector.Gives;
import io.flowcut.activities.models.python.PythonModels;
import io.flowcut.activities.models.python.TestedModel;
import io.flowcut.activities.models.store.DetectorCard;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.models.store.PackagedModel;
import io.flowcut.activities.models.store.PythonSource;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.activities.segment.KeyFrameSegmenter;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.config.DetectorConfig;
import io.flowcut.workflows.config.PythonModel;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Binds a job to one version of a detector in Python before it begins: its settings get the model's digest, and all that planning has to know of it. */
public final class PythonPinning {
    private final FlowCutConfig config;
    private final DetectorConfig detector;
    private final FileSystem files;
    private final ModelCache cache;
    private final Optional<PythonCatalog> catalog;
    private final ModelRevisions revisions;
    private final Optional<PackagedModel> packaged;

    private PythonPinning(FlowCutConfig config, FileSystem files, StorageOptions store) {
        this.config = config;
        this.files = files;
        detector = config.pipeline().detector();
        cache = config.models().open();
        catalog = PythonCatalog.of(config.storage(), files);
        revisions = new ModelRevisions(files, Location.of(store.uri()));
        packaged = PackagedModel.at(detector.model(), files);
    }

    /**
     * Loads and tests the model that the user of a command has named, and allows this process to run it. Only a command may call this, with its own settings.
     *
     * @param store the artifact store of the job, given its settings
     * @throws FlowCutException that names the file, the line and the cause
     */
    public static FlowCutConfig allowNamed(FlowCutConfig given, Function<StorageConfig, StorageOptions> store) {
        if (!given.pipeline().detector().named()) {
            return given;
        }
        try (AnyFiles files = new AnyFiles(given.storage().options(""))) {
            return new PythonPinning(given, files, store.apply(given.storage())).allowNamed();
        }
    }

    /**
     * The settings with the digest and the description of their detector, if that is in Python. It runs no code but that of a model in this process's cache.
     *
     * @throws FlowCutException when the settings name a Python file that is not known
     */
    static FlowCutConfig pin(FlowCutConfig given, Function<StorageConfig, StorageOptions> store) {
        if (!given.pipeline().detector().named()) {
            return given;
        }
        try (AnyFiles files = new AnyFiles(given.storage().options(""))) {
            PythonPinning pinning = new PythonPinning(given, files, store.apply(given.storage()));
            return pinning.findCard().map(pinning::pinned).orElse(given);
        }
    }

    private FlowCutConfig allowNamed() {
        Optional<PythonSource> file = namedFile();
        if (file.isEmpty() && catalog.isPresent()) {
            // With a shared store, this machine may only submit the job, and need not have Python.
            inCache().ifPresent(model -> catalog.get().addByDigest(model.card()));
            return config;
        }
        Optional<PythonSource> source = file.or(() ->
                inCache().filter(model -> model.card().detector().isPresent()).map(ModelFolder::pythonSource));
        if (source.isEmpty()) {
            return config;
        }
        requireDigest(source.get());
        TestedModel tested = config.models().inPython().test(source.get(), words(), revisions);
        catalog.ifPresent(shared -> shared.addByDigest(card(tested)));
        return config.with(config.models().allowing(tested))
                .with("detector.model", file.map(one -> one.path().toString()).orElse(detector.model()))
                .with("detector.sha256", tested.digest());
    }

    /** Before any of its code runs. */
    private void requireDigest(PythonSource source) {
        if (!detector.sha256().isEmpty() && !source.digest().equals(detector.sha256())) {
            throw missingModel(
                    source.path(), "SHA-256 is " + source.digest() + ", but detector.sha256 is " + detector.sha256());
        }
    }

    /** A model of the cache comes before a file of the same name, and a model that FlowCut trained before a script in its folder. */
    private Optional<PythonSource> namedFile() {
        String name = detector.model();
        if (name.contains(":/") || isCached()) {
            return Optional.empty();
        }
        Path path = Path.of(name);
        return Files.exists(path.resolve(ModelDescription.FILE)) ? Optional.empty() : PythonSource.at(path);
    }

    private boolean isCached() {
        return ModelCard.isName(detector.model()) && ModelFolder.isModelFolder(cache.locate(detector.model()));
    }

    private Optional<ModelFolder> inCache() {
        return isCached()
                ? Optional.of(cache.find(detector.model())).filter(model -> model.engine() == ModelFolder.Engine.PYTHON)
                : Optional.empty();
    }

    private Optional<ModelCard> findCard() {
        String name = detector.model();
        String digest = detector.sha256();
        if (packaged.isPresent()) {
            return packaged.filter(PackagedModel::isInPython).map(this::withCode);
        }
        if (!digest.isEmpty()) {
            return Optional.of(config.models()
                    .named()
                    .filter(model -> model.digest().equals(digest))
                    .map(this::card)
                    .or(() -> config.models().inPython().added(digest).map(ModelFolder::card))
                    .or(() -> catalog.flatMap(shared -> shared.byDigest(digest)))
                    .orElseThrow(() -> missingModel(
                            "detector.sha256", "no worker has started with a model in Python that has " + digest)));
        }
        if (isCached()) {
            return inCache().map(ModelFolder::card);
        }
        if (namedFile().isPresent()) {
            throw missingModel(
                    name,
                    "a worker runs no code that a request names; add it on the workers with flowcut models add, and give its name");
        }
        return catalog.flatMap(shared -> shared.byName(name));
    }

    /** The card of a model whose code has to be in a model cache. With a shared store, that may be the cache of any worker. */
    private ModelCard withCode(PackagedModel model) {
        String digest = model.card().sha256().orElse("");
        if (!detector.sha256().isEmpty() && !detector.sha256().equals(digest)) {
            throw missingModel(
                    model.folder(),
                    "the SHA-256 of its code is " + digest + ", but detector.sha256 is " + detector.sha256());
        }
        if (digest.isEmpty()
                || (catalog.isEmpty()
                        && config.models().inPython().added(digest).isEmpty())) {
            throw missingModel(
                    model.folder(),
                    "its code is not in the model cache; if you trust that code, run: flowcut models add "
                            + model.folder().resolve(PackagedModel.CODE) + " --name NAME");
        }
        return model.card();
    }

    private ModelCard card(TestedModel tested) {
        Path folder = tested.source().path();
        double minScore = ModelFolder.isModelFolder(folder)
                ? ModelFolder.open(folder)
                        .card()
                        .detector()
                        .map(DetectorCard::minScore)
                        .orElse(TestedModel.MIN_SCORE)
                : TestedModel.MIN_SCORE;
        DetectorCard card = tested.card(minScore);
        if (tested.gives() == Gives.UNKNOWN && catalog.isEmpty() && !hasSam()) {
            // A model that turns out to give masks should not need a download. Its first box asks for that.
            card = DetectorCard.inPython(
                    card.classes(), /* masks= */ true, minScore, tested.loaded().packages());
        }
        return ModelCard.inPython("model", ModelCard.Origin.unknown(folder.toString()), tested.digest(), card);
    }

    private boolean hasSam() {
        return config.pipeline().outline().byNetwork() || cache.names().contains(KeyFrameSegmenter.DEFAULT_SAM);
    }

    private FlowCutConfig pinned(ModelCard model) {
        DetectorCard card = model.detector()
                .orElseThrow(() -> missingModel(detector.model(), "it is a trainer; name a model that it has trained"));
        String weights = packaged.map(PackagedModel::weightsDigest).orElse("");
        // A trained model is loaded with all its classes, whichever of them the job asks for.
        List<String> classes = !weights.isEmpty() ? card.classes() : card.takesWords() ? words() : usable(card.names());
        if (classes.isEmpty()) {
            throw FlowCutException.config(
                    detector.model() + ": it has no CLASSES, so --classes must give the text prompts");
        }
        PythonModel python = new PythonModel(
                classes,
                card.takesWords(),
                card.masks(),
                card.minScore(),
                card.packages().orElse(""),
                weights.isEmpty() ? revision(model.sha256().orElseThrow()) : "",
                weights,
                card.tracks());
        DetectorConfig bound =
                Settings.with(detector, Map.of("sha256", model.sha256().orElseThrow(), "python", Optional.of(python)));
        return config.with(Settings.with(config.pipeline(), Map.of("detector", bound)));
    }

    /** A model that the command has named was checked when it was tested. One that this process lacks was checked by the last worker to start. */
    private String revision(String digest) {
        PythonModels models = config.models().inPython();
        return models.added(digest)
                .filter(any -> models.named().isEmpty())
                .map(model -> revisions.check(models.python(), model.pythonSource(), digest))
                .orElseGet(() -> revisions.current(digest));
    }

    private List<Definition> wanted() {
        return ClassFile.of(files, config.pipeline().classes().names());
    }

    /** A class with several phrases is looked for by each of them. */
    private List<String> words() {
        return wanted().stream()
                .flatMap(one -> one.phrases().stream())
                .distinct()
                .toList();
    }

    /** The classes travel in every step's request, so a long list is cut to those that the job asks for. A message about an unknown class needs them all. */
    private List<String> usable(List<String> known) {
        List<Definition> wanted = wanted();
        if (config.pipeline().classes().byText()) {
            Set<String> asked = DetectorClasses.match(wanted, known).keySet();
            boolean hasAll =
                    DetectorClasses.unknown(wanted, known, detector.name()).isEmpty();
            return hasAll ? known.stream().filter(asked::contains).toList() : known;
        }
        // They become the classes of the labels.
        ClassNames.check(
                known.stream().filter(name -> !name.equals(ClassNames.NONE)).toList(), detector.model() + ": CLASSES");
        return known;
    }
}
