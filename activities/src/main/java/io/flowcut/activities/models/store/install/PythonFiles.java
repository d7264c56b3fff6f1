package io.flowcut.activities.models.store.install;

import static io.flowcut.activities.models.store.install.HubModels.INDEX;
import static io.flowcut.activities.models.store.install.HubModels.WEIGHTS;
import static io.flowcut.workflows.error.FlowCutException.missingModel;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.models.python.Adapter;
import io.flowcut.activities.models.python.Interpreter;
import io.flowcut.activities.models.python.TestedModel;
import io.flowcut.activities.models.store.DetectorCard;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.models.store.PythonSource;
import io.flowcut.activities.models.store.TransformersConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Gathers the files of a model in Python in a folder, without running any of them. */
record PythonFiles(FileSystem files, Path folder) {

    /**
     * What has been gathered.
     *
     * @param adapter empty where the code is the user's own
     */
    record Gathered(String name, ModelCard.Origin origin, double minScore, Optional<Adapter> adapter) {

        private static final Pattern MISSING_PACKAGE = Pattern.compile("(?:ModuleNotFound|Import)Error: ([^;]{0,120})");

        /** Where an adapter lacks a package, one command for all of them spares the user a round for each. */
        FlowCutException withRemedy(FlowCutException failure, Interpreter python) {
            Matcher missing = MISSING_PACKAGE.matcher(String.valueOf(failure.getMessage()));
            if (adapter.isEmpty() || !missing.find()) {
                return failure;
            }
            String install =
                    python.executable() + " -m pip install " + adapter.get().packages();
            return missingModel(
                    origin.source(),
                    "it runs in Python, which lacks a package (" + missing.group(1) + "); run: " + install,
                    failure);
        }
    }

    /** Whether a file is named like the architecture of an Ultralytics model. The library has the usual ones itself, so the file need not exist. */
    static boolean isArchitecture(Location source) {
        return source.name().matches(".+\\.ya?ml");
    }

    /** A Python file, an architecture of Ultralytics, a folder with model.py, or the folder of a checkpoint of transformers; empty for anything else. */
    Optional<Gathered> from(Location source) throws IOException {
        if (isArchitecture(source)) {
            return Optional.of(ofArchitecture(source));
        }
        if (!files.isFolder(source)) {
            return source.name().endsWith(".py") ? Optional.of(ofFile(source)) : Optional.empty();
        }
        Location cardFile = source.resolve(ModelFolder.CARD);
        Optional<ModelCard> card = files.read(cardFile).map(json -> ModelCard.read(json, cardFile.toString()));
        if (card.isPresent() && !card.get().file().equals(PythonSource.MAIN)) {
            return Optional.empty();
        }
        if (files.isFile(source.resolve(PythonSource.MAIN))) {
            return Optional.of(ofFolder(source, card));
        }
        Location config = source.resolve(TransformersConfig.FILE);
        if (card.isPresent() || !files.isFile(config)) {
            return Optional.empty();
        }
        copy(config, TransformersConfig.FILE);
        Function<String, Optional<Location>> beside =
                name -> Optional.of(source.resolve(name)).filter(files::isFile);
        return Optional.of(ofCheckpoint(source.name(), ModelCard.Origin.unknown(source.toString()), beside));
    }

    private Gathered ofFile(Location source) throws IOException {
        copy(source, PythonSource.MAIN);
        return new Gathered(
                Location.stem(source.name()),
                ModelCard.Origin.unknown(source.toString()),
                TestedModel.MIN_SCORE,
                Optional.empty());
    }

    private Gathered ofFolder(Location source, Optional<ModelCard> card) throws IOException {
        List<String> names = new ArrayList<>();
        if (source.path().isPresent()) {
            names.addAll(new PythonSource(source.path().get()).files().keySet());
        } else {
            files.walk(source, entry -> names.add(entry.location().in(source)));
            names.removeIf(name -> !PythonSource.belongs(name) || name.startsWith("/") || name.endsWith("/"));
        }
        for (String name : names) {
            copy(source.resolve(name), name);
        }
        return new Gathered(
                card.map(ModelCard::name).orElse(source.name()),
                card.map(ModelCard::origin).orElse(ModelCard.Origin.unknown(source.toString())),
                card.flatMap(ModelCard::detector).map(DetectorCard::minScore).orElse(TestedModel.MIN_SCORE),
                Optional.empty());
    }

    /**
     * A checkpoint of transformers, whose config.json is in the folder already. Only its settings, its tokenizer and its safetensors are taken.
     *
     * @param published finds a file of the checkpoint by its name
     */
    Gathered ofCheckpoint(String name, ModelCard.Origin origin, Function<String, Optional<Location>> published)
            throws IOException {
        JsonNode config = TransformersConfig.read(folder.resolve(TransformersConfig.FILE));
        String type = TransformersConfig.type(config);
        Adapter adapter = Adapter.of(config)
                .orElseThrow(() -> missingModel(
                        origin.source(), "has no card.json or model.py, and FlowCut has no adapter for " + type));
        for (String file : Adapter.PROCESSOR_FILES) {
            copyIfPresent(published, file);
        }
        Optional<String> digest = Optional.empty();
        if (copyIfPresent(published, WEIGHTS)) {
            digest = Optional.of(Sha256.of(folder.resolve(WEIGHTS)));
        } else if (copyIfPresent(published, INDEX)) {
            copyShards(origin.source(), published);
        } else {
            throw missingModel(origin.source(), "has no " + WEIGHTS + "; other formats of weights can hold code");
        }
        return with(
                adapter,
                name,
                new ModelCard.Origin(
                        type,
                        origin.source(),
                        origin.licence(),
                        digest,
                        OptionalLong.empty(),
                        /* unverified= */ false));
    }

    private void copyShards(String source, Function<String, Optional<Location>> published) throws IOException {
        JsonNode shards = TransformersConfig.read(folder.resolve(INDEX)).path("weight_map");
        for (String shard :
                shards.valueStream().map(JsonNode::asText).distinct().toList()) {
            if (!ModelCard.isName(shard) || !shard.endsWith(".safetensors") || !copyIfPresent(published, shard)) {
                throw missingModel(
                        source, INDEX + " names " + shard + ", which is not a safetensors file in the same folder");
            }
        }
    }

    /** @param weights a checkpoint of Ultralytics that lies in the folder already */
    Gathered ofUltralytics(Location source, Path weights) throws IOException {
        String digest = Sha256.of(Files.move(weights, folder.resolve(Adapter.ULTRALYTICS_WEIGHTS)));
        ModelCard.Origin origin = new ModelCard.Origin(
                "ultralytics",
                source.toString(),
                "unknown",
                Optional.of(digest),
                OptionalLong.empty(),
                /* unverified= */ false);
        return with(Adapter.ULTRALYTICS, Location.stem(source.name()), origin);
    }

    /** Ultralytics takes a model's scale from the file name, and looks for yolo11n-seg.yaml in yolo11-seg.yaml too. */
    private Gathered ofArchitecture(Location source) throws IOException {
        Files.writeString(folder.resolve(Adapter.ULTRALYTICS_ARCHITECTURE), source.name());
        for (String name : Set.copyOf(List.of(source.name(), source.name().replaceFirst("(\\d+)[nslmx]", "$1")))) {
            copyIfPresent(file -> Optional.of(source.parent().resolve(file)).filter(files::isFile), name);
        }
        return with(Adapter.ULTRALYTICS, Location.stem(source.name()), ModelCard.Origin.unknown(source.toString()));
    }

    /** As {@link #from}, and also a checkpoint of Ultralytics. */
    Gathered ofTrainer(Location source) throws IOException {
        if (!isArchitecture(source) && files.stat(source).isEmpty()) {
            throw missingModel(source, "no such file or folder");
        }
        if (source.name().endsWith(".pt")) {
            Path weights = folder.resolve(Adapter.ULTRALYTICS_WEIGHTS);
            copy(source, Adapter.ULTRALYTICS_WEIGHTS);
            if (Adapter.isOfUltralytics(weights)) {
                return ofUltralytics(source, weights);
            }
        }
        return from(source)
                .orElseThrow(
                        () -> missingModel(
                                source,
                                "not a trainer; expected a Python file, a folder with model.py, or a .pt or .yaml file of Ultralytics"));
    }

    private Gathered with(Adapter adapter, String name, ModelCard.Origin origin) throws IOException {
        Files.write(folder.resolve(PythonSource.MAIN), adapter.code());
        return new Gathered(name, origin, adapter.minScore(), Optional.of(adapter));
    }

    private boolean copyIfPresent(Function<String, Optional<Location>> published, String name) throws IOException {
        Optional<Location> file = published.apply(name);
        if (file.isPresent()) {
            copy(file.get(), name);
        }
        return file.isPresent();
    }

    private void copy(Location file, String name) throws IOException {
        Path target = folder.resolve(name);
        Files.createDirectories(target.getParent());
        try (InputStream in = files.open(file).orElseThrow(() -> missingModel(file, "no such file"))) {
            Files.copy(in, target);
        }
    }
}
