package io.flowcut.activities.testing;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.StorageListener;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.workflows.ArtifactRef;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** An artifact store in memory, for tests of what writes to one. */
public final class MemoryStore extends ArtifactStore {
    private final MemoryFiles files;

    public MemoryStore() {
        this(new MemoryFiles());
    }

    private MemoryStore(MemoryFiles files) {
        super(files, Location.of("s3://memory"), StorageListener.NONE, WorkFolder.parent());
        this.files = files;
    }

    /** Number of objects. */
    public int size() {
        return (int) files.contents.keySet().stream()
                .filter(file -> file.toString().contains("/objects/"))
                .count();
    }

    /** How often a file was opened or looked at, which is a request in S3. */
    public int reads() {
        return files.reads.get();
    }

    /** Forgets an object, as garbage collection does. */
    public void drop(ArtifactRef ref) {
        delete(ref);
    }

    private static final class MemoryFiles implements FileSystem {
        private final Map<Location, byte[]> contents = new ConcurrentHashMap<>();
        private final AtomicInteger reads = new AtomicInteger();

        private static Entry entry(Location file, byte[] content) {
            return new Entry(file, false, content.length, Instant.now(), "");
        }

        @Override
        public Optional<Entry> stat(Location place) {
            reads.incrementAndGet();
            return Optional.ofNullable(contents.get(place)).map(content -> entry(place, content));
        }

        @Override
        public void list(Location folder, Consumer<Entry> found) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void walk(Location folder, Consumer<Entry> found) {
            contents.forEach((file, content) -> {
                if (file.toString().startsWith(folder + "/")) {
                    found.accept(entry(file, content));
                }
            });
        }

        @Override
        public Optional<InputStream> open(Location file) {
            reads.incrementAndGet();
            return Optional.ofNullable(contents.get(file)).map(ByteArrayInputStream::new);
        }

        @Override
        public Draft create(Location file) {
            ByteArrayOutputStream content = new ByteArrayOutputStream();
            return new Draft() {
                @Override
                public OutputStream stream() {
                    return content;
                }

                @Override
                public void commit() {
                    commit(file);
                }

                @Override
                public void commit(Location place) {
                    contents.put(place, content.toByteArray());
                }

                @Override
                public void close() {
                    content.reset();
                }
            };
        }

        @Override
        public void move(Location from, Location to) {
            contents.put(to, contents.remove(from));
        }

        @Override
        public void delete(Collection<Location> files) {
            files.forEach(contents::remove);
        }

        @Override
        public void deleteAll(Location folder) {
            contents.keySet().removeIf(file -> file.toString().startsWith(folder + "/"));
        }
    }
}
