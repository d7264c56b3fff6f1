package io.flowcut.activities.output;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The files that describe an output folder, in the current format.
 *
 * @param summary empty where the folder has no readable run.json
 * @param beside the manifest in the folder, which may belong to other labels
 * @param manifest the manifest of the labels that the summary describes, from the folder or from the store
 * @param outdated whether the label files have to be written again, because an edit was interrupted
 * @param strayVideos the ids of removed videos that outdated label files may still contain
 */
public record StoredOutput(
        Optional<StoredSummary> summary,
        Optional<OutputManifest> beside,
        Optional<OutputManifest> manifest,
        boolean outdated,
        List<String> strayVideos) {

    /** The files of old formats that a commit deletes, by their paths in the output. */
    public static final List<String> OBSOLETE_FILES = List.of(OutputUpgrade.EDIT_JOURNAL);

    public static StoredOutput read(FileSystem files, ArtifactStore store, Location root) {
        return OutputUpgrade.interruptedEdit(files, root).orElseGet(() -> published(files, store, root));
    }

    /** Whether {@link #read} would report outdated label files. The folder is an output then, even if it has no run.json. */
    public static boolean isOutdated(FileSystem files, Location root) {
        return files.isFile(root.resolve(OutputUpgrade.EDIT_JOURNAL));
    }

    private static StoredOutput published(FileSystem files, ArtifactStore store, Location root) {
        Optional<StoredSummary> summary = StoredSummary.find(files, root);
        Optional<OutputManifest> beside = OutputManifest.beside(files, root);
        Optional<OutputManifest> manifest = summary.flatMap(run -> {
            String digest = run.digests().dataset();
            Predicate<OutputManifest> wroteThem = one ->
                    one.digest().equals(digest) || OutputUpgrade.matchesWithoutDigest(one, run, files, store, root);
            return beside.filter(wroteThem)
                    .or(() -> OutputManifest.search(store, root, wroteThem))
                    .map(one -> one.withLabels(digest, one.references()));
        });
        return new StoredOutput(summary, beside, manifest, /* outdated= */ false, List.of());
    }
}
