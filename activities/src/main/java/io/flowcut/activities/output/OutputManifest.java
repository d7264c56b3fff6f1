package io.flowcut.activities.output;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Garbage;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Warning;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What the last run into an output folder refers to. The store keeps it, and with it all artifacts that the run's outputs
 * were made from; a later run into the same folder takes its place.
 *
 * @param output URI of the output folder
 * @param name name of the dataset
 * @param finished when the outputs were put together, ISO 8601 in UTC
 * @param digest SHA-256 of both label files, by which run.json knows them too; empty where it is not known
 * @param references where everything is reached from
 * @param tracksByBatch for each batch of packed labels, by its name, the number of tracks of each class; a later run need not read it to count them
 * @param corrections a digest of each file in {@code checked/} that the labels were written with, by its name; null where that is not known, as in a copy
 * @param warnings those that came from writing the labels; null where they are not known
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record OutputManifest(
        String output,
        String name,
        String finished,
        String digest,
        List<ArtifactRef> references,
        CollectionChanges changes,
        Map<String, Map<String, Long>> tracksByBatch,
        @Nullable Map<String, String> corrections,
        @Nullable List<Warning> warnings) {
    /** What is staged has another URI than what is published. */
    private static final Pattern STAGING = Pattern.compile("/" + Pattern.quote(OutputNames.STAGING) + "(/.*)?$");

    public OutputManifest {
        references = List.copyOf(references);
    }

    /** Stored with the manifest, because the garbage collection reads manifests without their outputs. */
    @JsonProperty(OutputFormat.VERSION)
    int formatVersion() {
        return OutputFormat.CURRENT;
    }

    /** Where a run's outputs are published, when they are staged now. */
    public static String published(String output) {
        return STAGING.matcher(output).replaceFirst("");
    }

    /** The manifest of a run that is about to finish. */
    public static OutputManifest of(String output, String name, String digest, List<ArtifactRef> references) {
        return new OutputManifest(
                published(output),
                name,
                Instant.now().toString(),
                digest,
                references,
                CollectionChanges.NONE,
                Map.of(),
                null,
                null);
    }

    public OutputManifest with(CollectionChanges changed) {
        return new OutputManifest(
                output, name, finished, digest, references, changed, tracksByBatch, corrections, warnings);
    }

    public OutputManifest with(Map<String, Map<String, Long>> batches, List<Warning> ofWriting) {
        return new OutputManifest(output, name, finished, digest, references, changes, batches, corrections, ofWriting);
    }

    public OutputManifest withCorrections(@Nullable Map<String, String> files) {
        return new OutputManifest(output, name, finished, digest, references, changes, tracksByBatch, files, warnings);
    }

    /** This manifest for other labels. */
    public OutputManifest withLabels(String labels, List<ArtifactRef> outcomes) {
        return new OutputManifest(
                output, name, finished, labels, outcomes, changes, tracksByBatch, corrections, warnings);
    }

    /** Whether it was written for a folder, and not for one that this folder is a copy of. */
    public boolean isOf(Location folder) {
        return id().equals(id(folder.uri()));
    }

    /** The outcomes of its videos before any correction. */
    public ArtifactRef found() {
        return references.get(0);
    }

    /** The outcomes of its videos, with the corrections that the labels have. */
    public ArtifactRef corrected() {
        return references.getLast();
    }

    /** The name of the manifest in the store. */
    public String id() {
        return id(output);
    }

    static String id(String output) {
        return Sha256.of(output.replaceAll("/+$", "")).substring(0, 32);
    }

    /** What the last run into an output folder refers to; empty when the store has no such run. */
    public static Optional<OutputManifest> find(ArtifactStore store, String output) {
        return store.kept(id(output)).flatMap(content -> read(id(output), content));
    }

    /** What published labels say of the run that they are of: in the store another run may take its place. */
    public static Optional<OutputManifest> beside(FileSystem files, Location folder) {
        Location file = folder.resolve(OutputNames.RUN);
        return files.read(file).flatMap(content -> read(file.toString(), content));
    }

    /** The last run into a folder if that is the wanted one, or else the only wanted one of all. The folder may have been moved or copied. */
    public static Optional<OutputManifest> search(
            ArtifactStore store, Location folder, Predicate<OutputManifest> wanted) {
        return find(store, folder.uri()).filter(wanted).or(() -> {
            Map<String, OutputManifest> found = new HashMap<>();
            all(store).stream()
                    .filter(wanted)
                    .forEach(run -> found.putIfAbsent(run.found().sha256(), run));
            return found.size() == 1 ? found.values().stream().findFirst() : Optional.empty();
        });
    }

    /** What the last runs into all output folders refer to. */
    public static List<OutputManifest> all(ArtifactStore store) {
        List<OutputManifest> runs = new ArrayList<>();
        new Garbage(store)
                .manifests()
                .forEach((id, content) -> read(id, content).ifPresent(runs::add));
        return runs;
    }

    public void write(ArtifactStore store) {
        store.keep(id(), json());
    }

    /** What {@link #read} reads. */
    public byte[] json() {
        return Json.bytes(this);
    }

    /**
     * @param id its name in the store
     * @return empty when it is that of something else than a run into a folder, such as a training
     * @throws FlowCutException of type Storage when it is none, and of type BadInput when its format is newer than this program
     */
    public static Optional<OutputManifest> read(String id, byte[] content) {
        try {
            if (!(Json.COMPACT.readTree(content) instanceof ObjectNode node)) {
                throw new IOException("not a JSON object");
            }
            return node.has("output")
                    ? Optional.of(
                            OutputFormat.readManifest(node, node.get("output").asText()))
                    : Optional.empty();
        } catch (IOException e) {
            throw FlowCutException.storage("manifest " + id, "damaged: nothing is removed while it is there", e);
        }
    }
}
