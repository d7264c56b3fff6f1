package io.flowcut.activities.base.storage;

import java.nio.file.Path;

/** An artifact store in a folder of this machine. */
public final class FileArtifactStore extends ArtifactStore {
    public FileArtifactStore(Path root) {
        super(DiskFiles.FAST, Location.of(root), StorageListener.NONE, WorkFolder.parent());
    }

    /** Where an object lies. */
    public Path file(io.flowcut.workflows.ArtifactRef ref) {
        return Location.of(ref.uri()).path().orElseThrow();
    }
}
