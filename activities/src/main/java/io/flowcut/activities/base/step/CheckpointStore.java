package io.flowcut.activities.base.step;

import com.esotericsoftware.kryo.KryoException;
import com.google.common.base.Supplier;
import com.google.common.base.Suppliers;
import io.flowcut.activities.base.storage.ArtifactSink;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.SpillFile;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the last {@link Checkpoint} of a step in the artifact store: its state as a whole, and of its spill file what was appended since the checkpoint
 * before. Not thread-safe.
 */
final class CheckpointStore {
    private static final Logger LOG = LoggerFactory.getLogger(CheckpointStore.class);
    private static final String MEDIA_TYPE = "application/vnd.flowcut.checkpoint";
    private static final int LARGEST_PIECE = 8 << 20;
    private static final Supplier<String> BUILD = Suppliers.memoize(CheckpointStore::identifyBuild);

    private final ArtifactStore store;
    private final String key;
    private final SpillFile spill;
    private final StateCodec codec = new StateCodec();

    /** Ends each object. Objects are named by their content, and these are deleted, so no other step may have the same ones. */
    private final byte[] owner = UUID.randomUUID().toString().getBytes(StandardCharsets.US_ASCII);

    private final List<ArtifactRef> pieces = new ArrayList<>();
    private long storedBytes;
    private Optional<ArtifactRef> last = Optional.empty();

    private record Saved(List<ArtifactRef> pieces, Object state) {}

    /** @param resources what the state refers to and each attempt has of its own */
    CheckpointStore(ArtifactStore store, String step, SpillFile spill, List<Object> resources) {
        this.store = store;
        this.spill = spill;
        key = new Sha256()
                .text("checkpoint")
                .text(step)
                .text(Objects.requireNonNull(BUILD.get()))
                .hex();
        codec.leaveOut(spill);
        resources.forEach(codec::leaveOut);
    }

    /** The state follows the code field by field, which no version number tracks. */
    private static String identifyBuild() {
        URL code = CheckpointStore.class.getProtectionDomain().getCodeSource().getLocation();
        try {
            boolean jar = code.getProtocol().equals("file") && Files.isRegularFile(Path.of(code.toURI()));
            return jar ? Sha256.of(Path.of(code.toURI())) : code.toString();
        } catch (IOException | URISyntaxException e) {
            throw FlowCutException.storage(code.toString(), "the program cannot be read: " + e.getMessage(), e);
        }
    }

    /** The state of an earlier attempt. The pieces of the spill file are fetched only when they are read. */
    Optional<Object> load() {
        last = store.find(key);
        if (last.isEmpty()) {
            return Optional.empty();
        }
        Saved saved;
        try {
            saved = codec.read(store.read(last.get()), Saved.class);
        } catch (KryoException e) {
            LOG.warn(
                    "{}: the checkpoint cannot be read, so its step begins again: {}",
                    last.get().uri(),
                    e.getMessage());
            return Optional.empty();
        }
        for (ArtifactRef piece : saved.pieces()) {
            int length = Math.toIntExact(piece.size()) - owner.length;
            spill.appendLater(length, () -> Arrays.copyOf(fetch(piece), length));
            pieces.add(piece);
        }
        storedBytes = spill.size();
        return Optional.of(saved.state());
    }

    private byte[] fetch(ArtifactRef piece) {
        try {
            return store.read(piece);
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.LOST_ARTIFACT);
            // Otherwise each further attempt would meet the same loss.
            store.remove(key);
            throw e;
        }
    }

    void save(Object state) {
        while (storedBytes < spill.size()) {
            int length = (int) Math.min(LARGEST_PIECE, spill.size() - storedBytes);
            pieces.add(put(spill.bytes(storedBytes, length)));
            storedBytes += length;
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        codec.write(new Saved(pieces, state), bytes);
        ArtifactRef saved = put(bytes.toByteArray());
        store.link(key, saved);
        last.filter(earlier -> !earlier.equals(saved)).ifPresent(store::delete);
        last = Optional.of(saved);
    }

    private ArtifactRef put(byte[] content) {
        try (ArtifactSink sink = store.create(MEDIA_TYPE)) {
            sink.write(content);
            sink.write(owner);
            return sink.commit();
        }
    }

    void delete() {
        if (last.isPresent()) {
            store.remove(key);
            store.delete(last.get());
            store.forEach(pieces, store::delete);
        }
    }
}
