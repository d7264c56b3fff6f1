package io.flowcut.activities.models.store.install;

import static io.flowcut.workflows.error.FlowCutException.missingModel;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.architecture.Finding;
import io.flowcut.activities.models.detector.DetectorDescription;
import io.flowcut.activities.models.hub.HuggingFaceHub;
import io.flowcut.activities.models.hub.Snapshot;
import io.flowcut.activities.models.python.Adapter;
import io.flowcut.activities.models.python.PythonTrainer;
import io.flowcut.activities.models.python.TestedModel;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ModelCard.GoldenPair;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.models.store.ModelFolder.Engine;
import io.flowcut.activities.models.store.PythonSource;
import io.flowcut.activities.models.store.TransformersConfig;
import io.flowcut.activities.models.store.install.ModelTrial.Comparison;
import io.flowcut.activities.models.store.install.PythonFiles.Gathered;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.lang3.StringUtils;

/**
 * Brings models into the cache. Everything happens in a folder beside the models; only a model whose digest is right, that
 * loads, and that does what its card and its golden pairs say is moved to its name. The user may force one that does not.
 */
public record ModelAdder(ModelCache cache, FileSystem files, ModelTrial trial, HubModels hub) {
    private static final Pattern GOLDEN_NAME = Pattern.compile("[A-Za-z0-9._/-]+");

    private static final String CLASSES_MISPLACED =
            "--classes names the classes of a detector in an .onnx file without a card";

    /**
     * @param uri a model folder, .py, .pt or .onnx: a path, file: or s3:; or the name of a model of the Hugging Face hub
     * @param sha256 expected digest of the model file
     * @param name in the cache; else the card's or the file's
     * @param card card.json for a file
     * @param classes names for the classes of a detector in an .onnx, in the order of their indices; or none
     * @param force whether to take it although a digest is missing or wrong, or it does not do what its card says
     * @param replace whether another model of that name may go
     */
    public record Request(
            String uri,
            Optional<String> sha256,
            Optional<String> name,
            Optional<Path> card,
            List<String> classes,
            boolean force,
            boolean replace) {}

    /** @param replaced whether a model of that name was there */
    public record Added(ModelCard card, boolean replaced, List<Comparison> comparisons, Finding finding) {}

    /** @param guessed whether the card was made here, from what the file does */
    private record Draft(ModelCard card, boolean guessed) {}

    /** @throws FlowCutException of type MissingModel with one line when it is refused; the cache is then as before */
    public Added add(Request request) {
        Location source = Location.of(request.uri());
        boolean isThere =
                source.path().isEmpty() || files.stat(source).isPresent() || PythonFiles.isArchitecture(source);
        boolean atHub = !isThere && HuggingFaceHub.isName(request.uri());
        if (!isThere && !atHub) {
            throw missingModel(source, "no such file or folder");
        }
        if (!request.classes().isEmpty() && (request.card().isPresent() || !isOnnx(source))) {
            throw missingModel(source, CLASSES_MISPLACED);
        }
        Path work = new CacheFolders(cache).work().toAbsolutePath().normalize();
        try {
            Path folder = Files.createDirectory(work.resolve("model"));
            PythonFiles python = new PythonFiles(files, folder);
            if (atHub) {
                Snapshot about = hub.describe(request.uri());
                return HubModels.needsAdapter(about)
                        ? finish(hub.fetchForAdapter(about, python), folder, request)
                        : finish(fromHub(request, about, source, folder), folder, request);
            }
            Optional<Gathered> gathered = python.from(source);
            if (gathered.isPresent()) {
                return finish(gathered.get(), folder, request);
            }
            // Weights come as a folder, which says what network they belong to.
            Engine engine = Engine.of(source.name()).orElse(Engine.WEIGHTS);
            if (engine == Engine.WEIGHTS) {
                return finish(fromFolder(request, source, folder), folder, request);
            }
            Path model = Files.move(fetch(source, folder), folder.resolve("model" + engine.suffix()));
            return engine == Engine.PYTORCH && Adapter.isOfUltralytics(model)
                    ? finish(python.ofUltralytics(source, model), folder, request)
                    : finish(fromFile(request, source, model, engine), folder, request);
        } catch (IOException e) {
            throw FlowCutException.storage(source.toString(), "cannot be added: " + e.getMessage(), e);
        } catch (FlowCutException e) {
            // The user knows where the model comes from and not the folder that it is tried out in.
            String message = String.valueOf(e.getMessage());
            if (!source.name().endsWith(".py")) {
                // The line of an error in Python means nothing without its file.
                String code = Pattern.quote(work.resolve("model").toString()) + "(?=/[^\\s:,]*\\.py:)";
                message = message.replaceAll(code, Matcher.quoteReplacement(source.toString()));
            }
            String inWork = Pattern.quote(work.toString()) + "[^\\s:,]*";
            message = message.replaceAll(inWork, Matcher.quoteReplacement(source.toString()));
            throw new FlowCutException(e.type(), message, e);
        } finally {
            WorkFolder.remove(work);
        }
    }

    private Draft fromHub(Request request, Snapshot about, Location source, Path folder) throws IOException {
        ModelCard card = hub.fetch(about, folder);
        String digest = card.sha256().orElseThrow();
        // Authors publish the digest of their weights, not that of a graph which is made of them here.
        boolean right =
                isExpected(request, source, card.origin().weightsSha256().orElse(digest), Optional.empty());
        return new Draft(card.as(name(request, card.name()), digest, !right), false);
    }

    /** Takes the files that the card names and no others. */
    private Draft fromFolder(Request request, Location source, Path folder) throws IOException {
        if (source.path().filter(Files::isRegularFile).isPresent()) {
            throw missingModel(
                    source,
                    source.name().matches(".*\\.(pth|safetensors)")
                            ? "weights alone are not a model; give its name on the Hugging Face hub, or export"
                                    + " a model with"
                                    + " tools/models/export_models.py --checkpoint"
                            : "not a .py, .pt, .onnx or model folder");
        }
        Location cardFile = source.resolve(ModelFolder.CARD);
        ModelCard card = ModelCard.read(Files.readAllBytes(fetch(cardFile, folder)), cardFile.toString());
        Location modelFile = source.resolve(card.file());
        String digest = Sha256.of(fetch(modelFile, folder));
        boolean right = isExpected(request, modelFile, digest, card.sha256());
        Set<String> others = new LinkedHashSet<>();
        if (card.file().endsWith(Engine.WEIGHTS.suffix())) {
            Path config = fetch(source.resolve(TransformersConfig.FILE), folder);
            others.addAll(Architectures.of(config).hub().files());
        }
        for (GoldenPair golden : card.goldens()) {
            others.addAll(golden.inputs());
            others.add(golden.output());
        }
        for (String name : others) {
            Path target = folder.resolve(name).normalize();
            if (!GOLDEN_NAME.matcher(name).matches() || !target.startsWith(folder) || Files.exists(target)) {
                throw missingModel(cardFile, name + " is not a regular file in the folder");
            }
            fetch(source.resolve(name), Files.createDirectories(target.getParent()));
        }
        return new Draft(card.as(name(request, card.name()), digest, !right), false);
    }

    private Draft fromFile(Request request, Location source, Path model, Engine engine) throws IOException {
        Path folder = Objects.requireNonNull(model.getParent());
        String digest = Sha256.of(model);
        Optional<ModelCard> given = Optional.empty();
        if (request.card().isPresent()) {
            Path file = request.card().get();
            ModelCard card = ModelCard.read(Files.readAllBytes(file), file.toString());
            int pairs = card.goldens().size();
            if (!card.file().equals(model.getFileName().toString()) || pairs > 0) {
                String found = "the card given is for " + card.file() + " with " + pairs + " golden pairs";
                throw missingModel(source, found + "; expected " + model.getFileName() + " with none");
            }
            given = Optional.of(card);
        }
        boolean right = isExpected(request, source, digest, given.flatMap(ModelCard::sha256));
        String stem = StringUtils.substringBeforeLast(source.name(), ".");
        String name = name(request, given.map(ModelCard::name).orElse(stem));
        if (given.isEmpty() && isOnnx(source)) {
            ModelCard.Origin origin = ModelCard.Origin.unknown(source.toString());
            given = DetectorDescription.card(model, name, origin, request.classes(), file -> beside(source, file));
        }
        if (given.isEmpty() && !request.classes().isEmpty()) {
            throw missingModel(source, "not a supported detector; " + CLASSES_MISPLACED);
        }
        ModelCard card = given.isPresent() ? given.get() : trial.describe(folder, engine, name, source.toString());
        return new Draft(card.as(name, digest, !right), given.isEmpty());
    }

    private static boolean isOnnx(Location file) {
        return Engine.of(file.name()).equals(Optional.of(Engine.ONNX_RUNTIME));
    }

    /** A JSON file that came with a graph; repositories of the hub keep their graphs in a folder "onnx" below it. */
    private JsonNode beside(Location graph, String name) {
        Location folder = graph.parent();
        boolean above =
                folder.name().equals("onnx") && files.stat(folder.resolve(name)).isEmpty();
        Location file = (above ? folder.parent() : folder).resolve(name);
        try (InputStream in = files.open(file).orElse(InputStream.nullInputStream())) {
            return Json.COMPACT.readTree(in);
        } catch (IOException e) {
            String reason = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
            throw missingModel(file, "cannot be read as JSON: " + reason);
        }
    }

    /** Copies a file into a folder. */
    private Path fetch(Location file, Path folder) throws IOException {
        try (InputStream in = files.open(file).orElseThrow(() -> missingModel(file, "no such file"))) {
            Path target = folder.resolve(file.name());
            Files.copy(in, target);
            return target;
        }
    }

    /**
     * Holds a file against the digest that the user gave, or else that of its card.
     *
     * @return whether it is the expected one; false only where the user trusts it all the same
     */
    private static boolean isExpected(Request request, Location file, String actual, Optional<String> ofCard) {
        Optional<String> expected = request.sha256().or(() -> ofCard);
        if (expected.map(actual::equalsIgnoreCase).orElse(file.path().isPresent())) {
            return true;
        }
        if (request.force()) {
            return false;
        }
        throw missingModel(
                file,
                expected.map(other -> "SHA-256 is " + actual + ", but " + other + " is expected; ")
                                .orElse("it has no checksum to verify; pass the one that its author publishes"
                                        + " with --sha256"
                                        + " (the file's is " + actual + "), or ")
                        + "use --force to add it anyway");
    }

    private static String name(Request request, String otherwise) {
        String name = request.name().orElse(otherwise);
        if (!ModelCard.isName(name)) {
            throw missingModel("model " + name, "not a valid model name; set one with --name");
        }
        return name;
    }

    private Added finish(Draft draft, Path folder, Request request) throws IOException {
        ModelCard card = draft.card();
        ModelFolder model = write(folder, card);
        List<Comparison> comparisons = trial.compare(model);
        for (Comparison comparison : comparisons) {
            if (!comparison.agrees()) {
                String by = String.format(
                        Locale.ROOT, " by %.2g, more than %.2g", comparison.difference(), comparison.tolerance());
                throw missingModel(request.uri(), "differs from its golden output " + comparison.output() + by);
            }
        }
        Finding finding = trial.measure(model);
        if (draft.guessed() && finding.remedy().isPresent()) {
            card = card.with(finding.remedy().get());
            finding = trial.measure(write(folder, card));
        }
        if (!finding.isRight() && !request.force()) {
            throw missingModel(request.uri(), finding.text() + "; use --force to add it anyway");
        }
        if (finding.alike() && !card.alike()) {
            card = card.withAlikeTokens();
            write(folder, card);
        }
        String digest = card.sha256().orElseThrow();
        boolean replaced = new CacheFolders(cache).install(folder, card.name(), digest, request.replace());
        return new Added(card, replaced, comparisons, finding);
    }

    /** The digest is checked before any of the model's code runs. Its card is made from what that code does. */
    private Added finish(Gathered model, Path folder, Request request) throws IOException {
        Location source = Location.of(request.uri());
        if (request.card().isPresent()) {
            throw missingModel(source, "--card is not for a model in Python, which describes itself");
        }
        PythonSource code = new PythonSource(folder);
        // Authors publish the digest of their weights, not that of a folder which also has an adapter.
        Optional<String> weights = model.adapter().flatMap(any -> model.origin().weightsSha256());
        boolean right = isExpected(request, source, weights.orElseGet(code::digest), Optional.empty());
        String name = name(request, model.name());
        String digest = code.digest();
        ModelCard card;
        String finding;
        try {
            TestedModel tested = TestedModel.of(trial.python(), code);
            card = ModelCard.inPython(name, model.origin(), digest, tested.card(model.minScore()));
            finding = tested.describe();
        } catch (FlowCutException e) {
            if (model.adapter().isPresent() || !PythonTrainer.isDeclaredIn(code)) {
                throw model.withRemedy(e, trial.python());
            }
            // A trainer cannot detect anything before it has written weights.
            card = ModelCard.ofTrainer(name, model.origin(), digest);
            finding = PythonTrainer.describe(trial.python(), code);
        }
        if (!code.digest().equals(digest)) {
            throw missingModel(source, "it writes into its own folder, so its digest would change with each run");
        }
        card = card.as(name, digest, !right);
        write(folder, card);
        boolean replaced = new CacheFolders(cache).install(folder, name, digest, request.replace());
        return new Added(card, replaced, List.of(), Finding.right(finding));
    }

    private static ModelFolder write(Path folder, ModelCard card) throws IOException {
        Files.write(folder.resolve(ModelFolder.CARD), card.json());
        return ModelFolder.open(folder);
    }
}
