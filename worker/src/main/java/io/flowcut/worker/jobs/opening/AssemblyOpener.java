package io.flowcut.worker.jobs.opening;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Streams;
import io.flowcut.activities.assembly.ClassChoice;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.output.DatasetFolder;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.jobs.inputs.Places;
import io.flowcut.worker.jobs.ownership.JobOutput;
import io.flowcut.worker.output.Output;
import io.flowcut.workflows.api.AssembleRequest;
import io.flowcut.workflows.assembly.AssemblyRequest;
import io.flowcut.workflows.config.AssemblyConfig;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Opens the request of an assembly, for a command and for a worker alike. */
public record AssemblyOpener(AssembleRequest asked) {

    /** Reads the request on a worker, which refuses places that other workers would not find. */
    public Opening<AssemblyRequest> read(FileSystem files) {
        Location output = Places.requireShared(asked.output());
        List<String> labels = asked.labels().stream()
                .map(folder -> Places.requireShared(folder).uri())
                .toList();
        ClassChoice.file(config()).ifPresent(Places::requireShared);
        AssemblyConfig config = ClassChoice.read(config(), files);
        return new Opening<>(output, () -> admit(request(labels, config), files));
    }

    /** The request of a command. Its labels keep their spelling, on which the id of its job depends. */
    public AssemblyRequest request() {
        return request(asked.labels(), config());
    }

    /** Refuses to write over anything but a dataset of the same labels, or of some of them. It is called once the job owns its output folder. */
    public AssemblyRequest admit(AssemblyRequest request, FileSystem files) {
        Location folder = Location.of(request.output());
        Set<Location> sources = request.labels().stream().map(Output::root).collect(Collectors.toSet());
        List<Location> earlier = files.read(folder.resolve(DatasetFolder.DESCRIPTION))
                .map(AssemblyOpener::sourcesOf)
                .orElse(List.of());
        DatasetFolder dataset = new DatasetFolder(files, folder);
        if (earlier.isEmpty() || !(sources.containsAll(earlier) || haveMoved(earlier, sources, folder, files))) {
            dataset.requireFree(asked.replace());
        }
        if (!earlier.isEmpty()) {
            dataset.recordReleased();
        }
        return request;
    }

    /** Whether the earlier labels of a dataset have left their folders on a disk, and the given labels have all of its videos. */
    private static boolean haveMoved(
            List<Location> earlier, Set<Location> sources, Location dataset, FileSystem files) {
        if (earlier.stream()
                .anyMatch(place -> !sources.contains(place)
                        && (place.path().isEmpty() || files.stat(place).isPresent()))) {
            return false;
        }
        Set<String> digests = sources.stream()
                .filter(files::isFolder)
                .flatMap(source -> StoredSummary.find(files, source).stream())
                .flatMap(run -> run.videos().stream())
                .map(StoredSummary.SourceVideo::digest)
                .collect(Collectors.toSet());
        Set<String> needed = new HashSet<>();
        try (InputStream videos =
                files.open(dataset.resolve(DatasetFolder.VIDEOS)).orElseGet(InputStream::nullInputStream)) {
            Json.readLines(
                    videos,
                    JsonNode.class,
                    video -> needed.add(video.path("sha256").asText()));
        } catch (IOException e) {
            // The guard then refuses, since nothing shows whose dataset this is.
            return false;
        }
        return !needed.isEmpty() && digests.containsAll(needed);
    }

    /** The labels that a dataset.json names; none if it is another program's. */
    private static List<Location> sourcesOf(byte[] description) {
        try {
            JsonNode dataset = Json.COMPACT.readTree(description);
            return dataset.at("/config/assembly").isObject()
                    ? Streams.stream(dataset.path("labels"))
                            .map(labels -> Output.root(labels.asText()))
                            .toList()
                    : List.of();
        } catch (IOException e) {
            return List.of();
        }
    }

    private AssemblyRequest request(List<String> labels, AssemblyConfig config) {
        JobOutput output = JobOutput.of(asked.output());
        return new AssemblyRequest(asked.name().orElseGet(output::name), labels, config, output.uri());
    }

    private AssemblyConfig config() {
        return ConfigLoader.ofRequest(asked.settings(), AssemblyConfig.DEFAULT).assembly();
    }
}
