package io.flowcut.activities.training.run;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.output.SafeNames;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Flat folders of files in the artifact store, each file an object of its own. */
public record StoredFolder(ArtifactStore store) {
    private static final String MEDIA_TYPE = "application/vnd.flowcut.folder+json";
    private static final String FILE_TYPE = "application/octet-stream";

    public record StoredFile(String name, ArtifactRef artifact) {}

    /** Stores the files of a folder, sorted by name. */
    public List<StoredFile> putFiles(Path folder) {
        List<StoredFile> files = new ArrayList<>();
        try (Stream<Path> listed = Files.list(folder)) {
            for (Path file : listed.sorted().toList()) {
                files.add(new StoredFile(file.getFileName().toString(), store.put(FILE_TYPE, file)));
            }
        } catch (IOException e) {
            throw FlowCutException.storage(folder, "cannot be read: " + e.getMessage(), e);
        }
        return files;
    }

    /** Stores a folder; returns the list of its files. */
    public ArtifactRef put(Path folder) {
        return store.put(MEDIA_TYPE, Json.bytes(putFiles(folder)));
    }

    public List<StoredFile> files(ArtifactRef list) {
        return List.of(StoredJson.readOrLost(store, list, StoredFile[].class));
    }

    public void fetch(List<StoredFile> files, Path folder) {
        try {
            Files.createDirectories(folder);
            for (StoredFile file : files) {
                Path target = folder.resolve(SafeNames.require(file.name(), folder.toString()));
                store.copy(file.artifact(), target);
            }
        } catch (IOException e) {
            throw FlowCutException.storage(folder, "cannot be written: " + e.getMessage(), e);
        }
    }
}
