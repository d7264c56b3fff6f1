package io.flowcut.activities.training.run;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Folders of files in the artifact store, each file an object of its own. */
public record StoredFolder(ArtifactStore store) {
    private static final String MEDIA_TYPE = "application/vnd.flowcut.folder+json";
    private static final String FILE_TYPE = "application/octet-stream";

    public record StoredFile(String name, ArtifactRef artifact) {}

    /** Stores the files that are written into an empty folder, sorted by name. */
    List<StoredFile> putFiles(Consumer<Path> writer) {
        try (WorkFolder folder = new WorkFolder()) {
            writer.accept(folder.path());
            return putFiles(folder.path());
        }
    }

    /** Stores the files below a folder, sorted by their paths in it. */
    List<StoredFile> putFiles(Path folder) {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile)
                    .sorted()
                    .map(file -> new StoredFile(folder.relativize(file).toString(), store.put(FILE_TYPE, file)))
                    .toList();
        } catch (IOException e) {
            throw FlowCutException.storage(folder, "cannot be read: " + e.getMessage(), e);
        }
    }

    /** Stores a list of stored files. */
    ArtifactRef put(List<StoredFile> files) {
        return store.put(MEDIA_TYPE, Json.bytes(files));
    }

    public List<StoredFile> files(ArtifactRef list) {
        return List.of(StoredJson.readOrLost(store, list, StoredFile[].class));
    }

    /** Copies files into a folder that exists. */
    public void fetch(List<StoredFile> files, Path folder) {
        for (StoredFile file : files) {
            Location target = Location.of(folder)
                    .below(file.name())
                    .orElseThrow(() -> FlowCutException.badInput(folder, file.name() + " leads out of it"));
            DiskFiles.FAST.write(target, out -> copy(file, out));
        }
    }

    /** Copies files into a folder of an output. */
    void copy(List<StoredFile> files, OutputFolder output, String folder) {
        files.forEach(file -> output.write(folder + "/" + file.name(), out -> copy(file, out)));
    }

    private void copy(StoredFile file, OutputStream out) throws IOException {
        try (InputStream in = store.open(file.artifact())) {
            in.transferTo(out);
        }
    }
}
