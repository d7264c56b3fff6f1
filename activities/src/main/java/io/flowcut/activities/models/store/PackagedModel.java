package io.flowcut.activities.models.store;

import static io.flowcut.workflows.error.FlowCutException.missingModel;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Scratch;
import io.flowcut.activities.base.storage.ScratchFolder;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.commons.lang3.StringUtils;

/**
 * A detector in a folder of any file system, as a trainer's job writes it and as MLflow's registry keeps it. Nothing in such a folder is run as code.
 *
 * <pre>
 * card.json        what the detector finds, and the digest of its network or of its code
 * NAME.onnx        the network, unless the model is in Python
 * code/            a copy of a model in Python, which a person can add to a model cache
 * weights/         what a trainer in Python wrote, and what its function load reads
 * weights.sha256   the digests of these weights, as sha256sum prints them
 * </pre>
 */
public record PackagedModel(FileSystem files, Location folder, ModelCard card) {

    public static final String WEIGHTS = "weights";
    public static final String CODE = "code";
    /** FlowCut runs a trainer's file of this name itself, so that the model needs no Python. */
    public static final String GRAPH = "detector.onnx";

    private static final String LISTING = "weights.sha256";
    public static final String MLFLOW_DESCRIPTION = "MLmodel";
    private static final String TERMS = "terms";
    private static final String SEPARATOR = "  ";

    /** Empty unless the name is that of a folder with the card of a detector. A folder with model.py is a {@link PythonSource}. */
    public static Optional<PackagedModel> at(String name, FileSystem files) {
        if (!name.contains("/") || name.startsWith("models:/")) {
            return Optional.empty();
        }
        Location folder = Location.of(name);
        Location card = folder.resolve(ModelFolder.CARD);
        if (!files.isFolder(folder) || files.isFile(folder.resolve(PythonSource.MAIN))) {
            return Optional.empty();
        }
        return files.read(card)
                .map(json -> new PackagedModel(files, folder, ModelCard.read(json, card.toString())))
                .filter(model -> model.card.kind() == ModelCard.Kind.DETECTOR);
    }

    /** Adds a copy of a model's code to a folder, and the digests of the weights that are there. */
    public static void addCode(Path folder, PythonSource code) {
        DiskFiles disk = DiskFiles.FAST;
        code.files()
                .forEach((name, file) -> disk.copy(
                        Location.of(file), Location.of(folder.resolve(CODE).resolve(name))));
        Location weights = Location.of(folder.resolve(WEIGHTS));
        SortedMap<String, String> digests = new TreeMap<>();
        disk.walk(weights, file -> digests.put(file.location().in(weights), Sha256.of(disk, file.location(), _ -> {})));
        // Hidden files do not reach MLflow.
        digests.keySet().removeIf(name -> ("/" + name).contains("/."));
        if (!digests.isEmpty()) {
            StringBuilder listing = new StringBuilder();
            digests.forEach((name, digest) -> listing.append(digest + SEPARATOR + name + "\n"));
            disk.write(
                    Location.of(folder.resolve(LISTING)),
                    out -> out.write(listing.toString().getBytes(StandardCharsets.UTF_8)));
        }
    }

    /** Adds the file MLmodel, without which MLflow takes no folder as a version. It is JSON, which is YAML as well. */
    public static void addMlflowDescription(Path folder, ModelCard card, Optional<String> terms) {
        ObjectNode model = Json.COMPACT.createObjectNode().put("artifact_path", "model");
        model.withObject("flavors").putObject("flowcut").put("card", ModelFolder.CARD);
        if (card.file().endsWith(ModelFolder.Engine.ONNX_RUNTIME.suffix())) {
            model.withObject("flavors").putObject("onnx").put("data", card.file());
        }
        model.withObject("metadata")
                .putPOJO("classes", card.detector().orElseThrow().names());
        terms.ifPresent(text -> model.withObject("metadata").put(TERMS, text));
        DiskFiles.FAST.write(Location.of(folder.resolve(MLFLOW_DESCRIPTION)), out -> out.write(Json.readable(model)));
    }

    /** What restricts the use of the labels that it has learned from, if anything does. */
    public Optional<String> terms() {
        Location file = folder.resolve(MLFLOW_DESCRIPTION);
        try {
            JsonNode model = new YAMLMapper().readTree(files.read(file).orElse(new byte[0]));
            return Optional.ofNullable(model.path("metadata").path(TERMS).textValue());
        } catch (IOException e) {
            throw missingModel(file, "is damaged", e);
        }
    }

    public boolean isInPython() {
        return card.file().equals(PythonSource.MAIN);
    }

    /** Empty for a model that has no weights beside its code. */
    public String weightsDigest() {
        return files.read(folder.resolve(LISTING)).map(Sha256::of).orElse("");
    }

    /**
     * A verified copy of a model's weights on this machine.
     *
     * @param digest as {@link #weightsDigest} gave it when the job was opened
     */
    public static Path localWeights(Location folder, String digest, FileSystem files, Scratch scratch) {
        return local(scratch, digest, copy -> {
            String listing = files.read(folder.resolve(LISTING))
                    .filter(content -> Sha256.of(content).equals(digest))
                    .map(content -> new String(content, StandardCharsets.UTF_8))
                    .orElseThrow(() -> missingModel(folder, "has been removed or replaced since the job began"));
            for (String line : listing.lines().toList()) {
                String name = StringUtils.substringAfter(line, SEPARATOR);
                Location source = folder.resolve(WEIGHTS)
                        .below(name)
                        .filter(files::isFile)
                        .orElseThrow(() -> missingModel(folder, "lacks " + WEIGHTS + "/" + name));
                Location target = copy.below(name).orElseThrow();
                files.copy(source, target);
                if (!line.startsWith(Sha256.of(files, target, _ -> {}))) {
                    throw missingModel(source, "its SHA-256 is not the one in " + LISTING);
                }
            }
        });
    }

    /** What is known of its network without a copy. The path names it in messages, and need not be on a disk. */
    public ModelFolder described() {
        ModelFolder.Engine engine = ModelFolder.Engine.of(card.file())
                // TorchScript is code.
                .filter(found -> found == ModelFolder.Engine.ONNX_RUNTIME || found == ModelFolder.Engine.WEIGHTS)
                .orElseThrow(() -> missingModel(folder, card.file() + " is neither an ONNX file nor safetensors"));
        return new ModelFolder(Path.of(card.name()), card, engine);
    }

    /** A verified copy of its network's folder on this machine. */
    public Path localNetwork(Scratch scratch) {
        return local(scratch, Sha256.of(card.json()), copy -> {
            files.list(folder, file -> {
                String name = file.location().name();
                if (!file.folder() && (name.equals(card.file()) || name.endsWith(".json"))) {
                    files.copy(file.location(), copy.resolve(name));
                }
            });
            ModelFolder copied = ModelFolder.open(copy.path().orElseThrow());
            if (!copied.card().equals(card)) {
                throw FlowCutException.storage(folder, "the model was replaced while it was read", null);
            }
            if (!copied.actualDigest().equals(copied.digest())) {
                throw missingModel(folder.resolve(card.file()), "its SHA-256 is not the one in " + ModelFolder.CARD);
            }
        });
    }

    /** Every step asks for its copy again, so the copy is not removed while a job uses it. */
    private static Path local(Scratch scratch, String key, Consumer<Location> writer) {
        try (ScratchFolder copy = ScratchFolder.shared(scratch, key, path -> writer.accept(Location.of(path)))) {
            return copy.path();
        }
    }
}
