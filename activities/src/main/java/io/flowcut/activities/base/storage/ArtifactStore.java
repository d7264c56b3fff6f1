package io.flowcut.activities.base.storage;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.flowcut.activities.base.storage.StorageListener.Quantity;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.error.FlowCutException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Immutable objects by content, and what each step's key produced:
 *
 * <pre>
 * objects/ab/abcdef...   one file an object, named by the SHA-256 of its content
 * keys/12/1234...        what a step's key produced: media type, SHA-256 and size, as JSON
 * ids/                   an empty file whose name tells this store from others, under whatever path it is reached
 * manifests/             what runs refer to, for the garbage collection
 * models/                versions from MLflow's registry, a folder each, and in python/ the cards of the workers' models; the garbage collection leaves them alone
 * tmp/                   long objects that are being written
 * </pre>
 *
 * References are resolved by their digest, so that a store may be moved, or copied between disks and S3. Writes are atomic:
 * a reader sees the whole object or none, and several processes may use one store. Reads verify the digest; a corrupt object
 * is removed, so that the step that made it computes it again. Reading one that is corrupt or missing throws
 * {@link FlowCutException} of type LostArtifact; every method throws one of type Storage when the store cannot be read or
 * written. Thread-safe.
 */
public class ArtifactStore implements RecordStore {
    /** Media type of what steps make of chunks. */
    public static final String RECORDS = "application/vnd.flowcut.frame-records";

    private static final int MOST_LOOKED_UP = 256;

    private static final Logger LOG = LoggerFactory.getLogger(ArtifactStore.class);
    private static final Pattern KEY = Pattern.compile("[A-Za-z0-9]{2}[A-Za-z0-9._-]{0,180}");

    private final FileSystem files;
    private final Location root;
    private final StorageListener listener;
    private final RecentObjects recent;

    private final Path spills;

    protected ArtifactStore(FileSystem files, Location root, StorageListener listener, Path spills) {
        this.spills = spills;
        this.files = files;
        this.root = root.path()
                .map(path -> Location.of(path.toAbsolutePath().normalize()))
                .orElse(root);
        this.listener = listener;
        recent = new RecentObjects(root);
    }

    /** The folder of this machine for the {@link SpillFile} of an object that is too large for memory. */
    public Path spills() {
        return spills;
    }

    /** Whether it lies in S3, where each call is waited for. */
    public boolean isDistant() {
        return root.path().isEmpty();
    }

    public Location location() {
        return root;
    }

    /** An id of this store, which is made when it is first asked for. Two processes may each make one, and both are valid. */
    public String id() {
        List<String> ids = new ArrayList<>();
        files.list(folder("ids"), entry -> ids.add(entry.location().name()));
        return ids.stream().filter(Sha256::isDigest).findFirst().orElseGet(() -> {
            String id = Sha256.of(UUID.randomUUID().toString());
            files.write(folder("ids").resolve(id), out -> {});
            return id;
        });
    }

    public boolean hasId(String id) {
        return Sha256.isDigest(id) && files.isFile(folder("ids").resolve(id));
    }

    FileSystem files() {
        return files;
    }

    Location folder(String name) {
        return root.resolve(name);
    }

    /** Where the files of a model from MLflow's registry lie. */
    public Location model(String key) {
        return folder("models").resolve(requireKey(key));
    }

    /** Whether a path or URI names such a model. */
    public boolean isModel(String place) {
        return Location.of(place).parent().equals(folder("models"));
    }

    /** Stores bytes; storing the same bytes twice is harmless. */
    public ArtifactRef put(String mediaType, byte[] content) {
        try (ArtifactSink sink = create(mediaType)) {
            sink.write(content);
            return sink.commit();
        }
    }

    public ArtifactRef put(String mediaType, Path file) {
        try (ArtifactSink sink = create(mediaType)) {
            DiskFiles.at(Location.of(file), () -> Files.copy(file, sink.stream()));
            return sink.commit();
        }
    }

    /** Begins an object whose size is not known beforehand. */
    public ArtifactSink create(String mediaType) {
        return new ArtifactSink(files, recent, folder("tmp"), (sha256, size) -> {
            listener.count(Quantity.ARTIFACTS_WRITTEN, 1);
            listener.count(Quantity.BYTES_WRITTEN, size);
            return reference(mediaType, sha256, size);
        });
    }

    private ArtifactRef reference(String mediaType, String sha256, long size) {
        return new ArtifactRef(object(sha256).uri(), mediaType, sha256, size);
    }

    public byte[] read(ArtifactRef ref) {
        return DiskFiles.consume(object(ref.sha256()), open(ref), InputStream::readAllBytes);
    }

    /**
     * Opens an object. The digest is verified at its end, where a mismatch throws; so does closing, where no more than
     * 64 KiB are left to be read, as a parser leaves them that stops at the end of its document.
     */
    public InputStream open(ArtifactRef ref) {
        if (!recent.takes(ref)) {
            return fetch(ref);
        }
        byte[] content = recent.get(ref);
        if (content == null) {
            content = DiskFiles.consume(object(ref.sha256()), fetch(ref), InputStream::readAllBytes);
            recent.put(ref, content);
        }
        return new ByteArrayInputStream(content);
    }

    /** Fetches those of some objects that are small and lie in S3 all at once, so that reading them next waits for nothing. */
    public void prefetch(List<ArtifactRef> refs) {
        Parallel.forEach(
                root,
                refs.stream()
                        .filter(ref -> recent.takes(ref) && recent.get(ref) == null)
                        .distinct()
                        .toList(),
                this::read);
    }

    private InputStream fetch(ArtifactRef ref) {
        Location place = object(ref.sha256());
        InputStream content = files.open(place).orElseThrow(() -> {
            recent.forget(ref);
            return FlowCutException.lost(place, "missing", null);
        });
        listener.count(Quantity.ARTIFACTS_READ, 1);
        listener.count(Quantity.BYTES_READ, ref.size());
        return new Verified(content, ref);
    }

    /** Reads an object where it is stored, which throws if it is missing or corrupt. */
    public void verify(ArtifactRef ref) {
        DiskFiles.consume(object(ref.sha256()), fetch(ref), in -> in.transferTo(OutputStream.nullOutputStream()));
    }

    /** Copies an object to a file of this machine, for what needs a path. */
    public void copy(ArtifactRef ref, Path target) {
        try (InputStream in = open(ref);
                OutputStream out = Files.newOutputStream(target)) {
            in.transferTo(out);
        } catch (IOException e) {
            throw DiskErrors.failure(Location.of(target), e);
        }
    }

    /** Skipped bytes are read, as {@link InputStream} does it, for the digest covers them. */
    private final class Verified extends InputStream {
        private static final int LEFT_TO_CLOSING = 1 << 16;

        private final InputStream in;
        private final MessageDigest digest = Sha256.begin();
        private final ArtifactRef ref;
        private boolean ended;

        Verified(InputStream in, ArtifactRef ref) {
            this.in = in;
            this.ref = ref;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            int count = in.read(bytes, offset, length);
            if (count >= 0) {
                digest.update(bytes, offset, count);
            } else if (!ended) {
                ended = true;
                if (!Sha256.finish(digest).equals(ref.sha256())) {
                    throw corrupt(ref);
                }
            }
            return count;
        }

        @Override
        public void close() throws IOException {
            try (in) {
                if (!ended) {
                    // One byte more than may be left, or the end is not seen.
                    skip(LEFT_TO_CLOSING + 1);
                }
            } finally {
                ended = true;
            }
        }
    }

    /** A second reading tells content that was damaged on its way from content that is damaged where it lies. */
    private FlowCutException corrupt(ArtifactRef ref) {
        Location place = object(ref.sha256());
        listener.count(Quantity.CORRUPTED, 1);
        InputStream again = files.open(place).orElseGet(InputStream::nullInputStream);
        if (DiskFiles.consume(place, again, new Sha256()::stream).hex().equals(ref.sha256())) {
            return FlowCutException.storage(place, "damaged in transit", null);
        }
        delete(ref);
        return FlowCutException.lost(
                place, "content does not match its SHA-256; removed, so that it is computed again", null);
    }

    /** What a step's key produced, as it is stored; the URI is made again, for the store may have moved. */
    private record Link(String mediaType, String sha256, long size) {}

    /** What the step with this key produced, when it finished before and the object is still there. */
    public Optional<ArtifactRef> find(String key) {
        return readLink(keyFile(key)).flatMap(this::present);
    }

    /** An object that a stored result refers to, if it is still there. Its URI is made again, for the store may have moved. */
    public Optional<ArtifactRef> present(ArtifactRef ref) {
        return files.stat(object(ref.sha256()))
                .filter(object -> object.size() == ref.size())
                .map(object -> reference(ref.mediaType(), ref.sha256(), ref.size()));
    }

    /**
     * {@link #find} without a request where this process has just linked the key. It is only for a result that the caller reads itself, and that
     * any other worker computes again if it is lost.
     */
    public Optional<ArtifactRef> recall(String key) {
        return recent.linked(key).or(() -> find(key));
    }

    /** {@link #find} for many keys at once. It lacks those that are not found. */
    public Map<String, ArtifactRef> findAll(List<String> keys) {
        return lookUp(keys, this::find);
    }

    /** Looks up many keys with half the requests: it does not ask whether the objects are still there. */
    public Map<String, ArtifactRef> links(List<String> keys) {
        return lookUp(keys, key -> readLink(keyFile(key)));
    }

    /** {@link #links} without a request for the keys that this process has just linked. It has the limits of {@link #recall}. */
    public Map<String, ArtifactRef> recallLinks(List<String> keys) {
        return lookUp(keys, key -> recent.linked(key).or(() -> readLink(keyFile(key))));
    }

    private Map<String, ArtifactRef> lookUp(List<String> keys, Function<String, Optional<ArtifactRef>> one) {
        Map<String, ArtifactRef> found = new ConcurrentHashMap<>();
        forEach(new LinkedHashSet<>(keys), key -> one.apply(key).ifPresent(ref -> found.put(key, ref)));
        return found;
    }

    /**
     * How many keys at the start of a list have a result. It asks for more at a time the more it has found.
     *
     * @param progress is told that number so far
     */
    public int countLeading(List<String> keys, IntConsumer progress) {
        int count = 0;
        while (count < keys.size()) {
            int end = Math.min(keys.size(), count + Math.min(count + 1, MOST_LOOKED_UP));
            List<String> next = List.copyOf(keys.subList(count, end));
            Map<String, ArtifactRef> found = findAll(next);
            count += (int) next.stream().takeWhile(found::containsKey).count();
            progress.accept(count);
            if (count < end) {
                break;
            }
        }
        return count;
    }

    @Override
    public Supplier<Optional<InputStream>> inOrder(List<String> keys) {
        return isDistant() ? new DistantRecords(this, keys) : RecordStore.super.inOrder(keys);
    }

    /** Does something that calls the store for each item, for many at once where it lies in S3. */
    public <T> void forEach(Collection<T> items, Consumer<T> action) {
        Parallel.forEach(root, items, action);
    }

    /** Runs calls to the store that do not depend on each other, all at once where it lies in S3. */
    public void together(Runnable... calls) {
        forEach(List.of(calls), Runnable::run);
    }

    /** Empty when there is none, or a damaged one, which means to compute again. */
    Optional<ArtifactRef> readLink(Location file) {
        try (InputStream in = files.open(file).orElse(null)) {
            if (in == null) {
                return Optional.empty();
            }
            Link link = Json.COMPACT.readValue(in.readAllBytes(), Link.class);
            if (link != null && link.sha256 != null && link.mediaType != null && Sha256.isDigest(link.sha256)) {
                return Optional.of(reference(link.mediaType, link.sha256, link.size));
            }
            LOG.warn("{}: not what a step produced; it is computed again", file);
        } catch (JsonProcessingException e) {
            LOG.warn("{}: damaged; the step is computed again: {}", file, e.getOriginalMessage());
        } catch (IOException e) {
            throw DiskErrors.failure(file, e);
        }
        return Optional.empty();
    }

    /** Records what the step with this key produced. */
    public void link(String key, ArtifactRef ref) {
        files.write(keyFile(key), out -> out.write(Json.bytes(new Link(ref.mediaType(), ref.sha256(), ref.size()))));
        recent.link(key, ref);
    }

    @Override
    public boolean has(String key) {
        return find(key).isPresent();
    }

    @Override
    public Optional<InputStream> open(String key) {
        return recall(key).map(this::open);
    }

    @Override
    public void remove(String key) {
        recent.unlink(key);
        files.delete(keyFile(key));
    }

    @Override
    public void write(String key, Content content) {
        try (ArtifactSink sink = create(RECORDS)) {
            DiskFiles.at(keyFile(key), () -> content.writeTo(sink.stream()));
            link(key, sink.commit());
        }
    }

    /**
     * Removes an object; nothing happens when there is none. Objects are shared by all keys that produced the same content:
     * delete only what holds its own key, or leave it to the garbage collection.
     */
    public void delete(ArtifactRef ref) {
        recent.forget(ref);
        files.delete(object(ref.sha256()));
    }

    /**
     * Keeps what a manifest refers to from the garbage collection, in place of an earlier manifest of this id.
     *
     * @param id like a key
     * @param manifest JSON that holds references as {@link ArtifactRef} is written; what they lead to is kept as well
     */
    public void keep(String id, byte[] manifest) {
        files.write(folder("manifests").resolve(requireKey(id)), out -> out.write(manifest));
    }

    /** The ids with a prefix whose manifests were kept last. */
    public List<String> lastKept(String prefix, int count) {
        List<FileSystem.Entry> all = new ArrayList<>();
        files.walk(folder("manifests"), all::add);
        return all.stream()
                .sorted(Comparator.comparing(FileSystem.Entry::modified).reversed())
                .map(entry -> entry.location().name())
                .filter(id -> id.startsWith(prefix))
                .limit(count)
                .toList();
    }

    /** A manifest that is kept; empty when there is none. */
    public Optional<byte[]> kept(String id) {
        return files.read(folder("manifests").resolve(requireKey(id)));
    }

    private Location object(String sha256) {
        if (!Sha256.isDigest(sha256)) {
            throw FlowCutException.storage(sha256, "not a SHA-256", null);
        }
        return folder("objects/" + sha256.substring(0, 2) + "/" + sha256);
    }

    private Location keyFile(String key) {
        return folder("keys/" + requireKey(key).substring(0, 2) + "/" + key);
    }

    /** Refuses a key that could lead out of its folder. */
    static String requireKey(String key) {
        if (!KEY.matcher(key).matches()) {
            throw FlowCutException.storage(key, "not a key", null);
        }
        return key;
    }
}
