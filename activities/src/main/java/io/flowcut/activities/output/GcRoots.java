package io.flowcut.activities.output;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Garbage;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.workflows.ArtifactRef;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps the labels of an output from the garbage collection. The root of an output is the manifest of its published labels, and moves only when others
 * have been published. Until then those have a provisional root, so whenever a writer stops, the store has all that either version needs.
 */
public record GcRoots(ArtifactStore store) {
    /** The labels that a job has assembled. */
    private static final String STAGED = "staged-";

    /** The labels of the commit that is under way. */
    private static final String COMMITTED = "next-";

    private static final String MOVED = "moved-";

    /** @param ofTheJob the outcomes of the job's own videos, which it needs again if the output changes before it publishes */
    public void keepStaged(OutputManifest manifest, ArtifactRef ofTheJob) {
        ObjectNode root = Json.COMPACT.valueToTree(manifest);
        store.keep(STAGED + manifest.id(), Json.bytes(root.putPOJO("ofTheJob", ofTheJob)));
    }

    /** For a job that will not publish. */
    public void forgetStaged(Location output) {
        new Garbage(store).forget(STAGED + OutputManifest.id(output.uri()));
    }

    /**
     * Called just before a commit.
     *
     * @param base the labels that it replaces. A process with another store may have finished their commit, so that they still have this provisional root
     */
    public void keepCommitted(OutputManifest manifest, Optional<OutputManifest> base) {
        base.filter(published -> isRootOf(COMMITTED + manifest.id(), published))
                .ifPresent(published -> published.write(store));
        if (base.isEmpty()) {
            keepMovedOutput(manifest.id());
        }
        store.keep(COMMITTED + manifest.id(), manifest.json());
    }

    /**
     * A root for a folder that is empty belongs to an output that was moved or deleted. If an earlier release wrote that output, it has no
     * {@link FrameRecords} and still needs its artifacts, so its root stays under another name until {@code gc --forget} names the folder.
     */
    private void keepMovedOutput(String id) {
        store.kept(id)
                .filter(root -> !Json.own(root, JsonNode.class).has(OutputFormat.VERSION))
                .ifPresent(root -> store.keep(MOVED + Sha256.of(root), root));
    }

    /** Called after that commit. A job's staged labels keep their root, unless these are they. */
    public void moveToCommitted(OutputManifest published) {
        published.write(store);
        Garbage garbage = new Garbage(store);
        store.together(() -> garbage.forget(COMMITTED + published.id()), () -> {
            if (isRootOf(STAGED + published.id(), published)) {
                garbage.forget(STAGED + published.id());
            }
        });
    }

    /** Whether published labels still have a provisional root. */
    public boolean lagBehind(OutputManifest published) {
        return !provisional(published).isEmpty();
    }

    /** Makes published labels the root of their output, if this store has a provisional root of them. */
    public void moveTo(OutputManifest published) {
        List<String> provisional = provisional(published);
        if (!provisional.isEmpty()) {
            published.write(store);
            provisional.forEach(new Garbage(store)::forget);
        }
    }

    private List<String> provisional(OutputManifest published) {
        return Stream.of(STAGED + published.id(), COMMITTED + published.id())
                .filter(id -> isRootOf(id, published))
                .toList();
    }

    private boolean isRootOf(String id, OutputManifest labels) {
        return store.kept(id)
                .flatMap(content -> OutputManifest.read(id, content))
                .filter(kept -> kept.finished().equals(labels.finished()))
                .isPresent();
    }

    /** @param id the name of a manifest in the store */
    public static boolean isProvisional(String id) {
        return id.startsWith(STAGED) || id.startsWith(COMMITTED);
    }
}
