package io.flowcut.activities.training.run;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.output.SafeNames;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Flat folders of files in the artifact store, each file an object of its own. */
public record StoredFolder(ArtifactStore store) {
    private static final String MEDIA_TYPE = "application/vnd.flowcut.folder+json";
    private static final String FILE_TYPE = "application/octet-stream";

    public record StoredFile(String name, ArtifactRef artifact) {}

    /** Stores the files that are written into an empty folder, sorted by name. */
    List<StoredFile> putFiles(Consumer<Path> writer) {
        try (WorkFolder folder = new WorkFolder()) {
            writer.accept(folder.path());
            try (Stream<Path> files = Files.list(folder.path())) {
                return files.sorted()
                        .map(file -> new StoredFile(file.getFileName().toString(), store.put(FILE_TYPE, file)))
                        .toList();
            } catch (IOException e) {
                throw FlowCutException.storage(folder.path(), "cannot be read: " + e.getMessage(), e);
            }
        }
    }

    /** The same; returns the list of the files. */
    ArtifactRef put(Consumer<Path> writer) {
        return store.put(MEDIA_TYPE, Json.bytes(putFiles(writer)));
    }

    public List<StoredFile> files(ArtifactRef list) {
        return List.of(StoredJson.readOrLost(store, list, StoredFile[].class));
    }

    /** Copies files into a folder that exists. */
    public void fetch(List<StoredFile> files, Path folder) {
        for (StoredFile file : files) {
            store.copy(file.artifact(), folder.resolve(SafeNames.require(file.name(), folder.toString())));
        }
    }
}
