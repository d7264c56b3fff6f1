package io.flowcut.activities.testing;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StorageOptions;
import io.flowcut.activities.base.storage.WorkFolder;
import java.nio.file.Path;
import java.util.Set;

/** Files of this machine beside an artifact store that is open already. */
public final class LocalStorage extends Storage {
    private static final Path SCRATCH = WorkFolder.parent().resolve("flowcut-scratch");

    private final ArtifactStore artifacts;

    public LocalStorage(ArtifactStore artifacts) {
        super(new StorageOptions(WorkFolder.parent().toString(), "", "", false, "", 0, SCRATCH, 1L << 30, Set.of()));
        this.artifacts = artifacts;
    }

    @Override
    public ArtifactStore artifacts() {
        return artifacts;
    }
}
