package io.flowcut.activities.base.storage;

import io.flowcut.workflows.error.FlowCutException;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What a process reads from and writes to: its artifact store, inputs and outputs wherever they lie, and scratch, which is
 * opened when it is first needed. Thread-safe.
 */
public class Storage implements AutoCloseable {
    private final StorageOptions options;
    private final StorageListener listener;
    private final AnyFiles connections;
    private final FileSystem files;
    private final ArtifactStore artifacts;
    private @Nullable Scratch scratch;

    /** Opens the artifact store, and tells nobody what goes through it. */
    public Storage(StorageOptions options) {
        this(options, StorageListener.NONE);
    }

    /** @throws FlowCutException of type Config when the store's URI is of no known kind, of type Storage when it cannot be used */
    public Storage(StorageOptions options, StorageListener listener) {
        this(options, listener, UnaryOperator.identity());
    }

    /** @param around stands between callers and the files, as tests of failures do */
    public Storage(StorageOptions options, StorageListener listener, UnaryOperator<FileSystem> around) {
        this.options = options;
        this.listener = listener;
        connections = new AnyFiles(options, listener, S3Sizes.STANDARD);
        files = around.apply(connections);
        Location root;
        try {
            root = Location.of(options.uri());
        } catch (FlowCutException e) {
            String allowed = " is not allowed; allowed: a folder, a file: URI, or s3://bucket/prefix";
            throw FlowCutException.config("storage.uri: " + Redaction.of(options.uri()) + allowed, e);
        }
        try {
            connections.check(root);
        } catch (RuntimeException e) {
            connections.close();
            throw e;
        }
        artifacts = new ArtifactStore(
                root.path().isPresent() ? around.apply(DiskFiles.DURABLE) : files, root, listener, options.scratch());
    }

    public ArtifactStore artifacts() {
        return artifacts;
    }

    /** Inputs and outputs, wherever they lie. */
    public FileSystem files() {
        return files;
    }

    /** See {@link AnyFiles#check}. */
    public void check(Location folder) {
        connections.check(folder);
    }

    StorageListener listener() {
        return listener;
    }

    /** Codecs whose videos this process reads beside the usual ones. */
    public Set<String> extraCodecs() {
        return options.extraCodecs();
    }

    /** The folder for what can be made again. */
    public synchronized Scratch scratch() {
        if (scratch == null) {
            scratch = new Scratch(options.scratch(), options.scratchLimit(), listener);
        }
        return scratch;
    }

    @Override
    public void close() {
        connections.close();
    }
}
