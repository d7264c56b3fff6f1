package io.flowcut.activities.base.storage;

import static io.flowcut.activities.base.storage.DiskErrors.failure;

import io.flowcut.workflows.error.FlowCutException;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.commons.lang3.function.FailableFunction;
import org.apache.commons.lang3.function.FailableRunnable;
import org.apache.commons.lang3.function.FailableSupplier;
import org.jspecify.annotations.Nullable;

/** Files on local and mounted disks. A file is written beside its place, under a name that is shown to nobody, and renamed. */
public final class DiskFiles implements FileSystem {
    /** Its files outlive this process, but may not outlive a power cut. */
    public static final DiskFiles FAST = new DiskFiles(/* durable= */ false);

    /** Its files outlive a power cut, which takes some milliseconds a file. */
    static final DiskFiles DURABLE = new DiskFiles(/* durable= */ true);

    private static final String DRAFT = ".flowcut-";
    private static final Pattern DEVICE = Pattern.compile("dev=[0-9a-f]+,");
    /** A draft is written to all the time; one untouched for so long belongs to a killed process. */
    private static final Duration STALE = Duration.ofHours(6);

    private final boolean durable;

    private DiskFiles(boolean durable) {
        this.durable = durable;
    }

    private static Path path(Location place) {
        return place.path().orElseThrow(() -> new IllegalArgumentException("not on a disk: " + place));
    }

    @Override
    public Optional<Entry> stat(Location place) {
        Path path = path(place);
        Optional<Entry> found = attributes(place, path).map(attributes -> entry(path, attributes));
        if (found.isEmpty() && Files.isSymbolicLink(path)) {
            throw FlowCutException.badInput(place, "a broken symbolic link");
        }
        return found;
    }

    /** Empty only where the file system says that nothing is there. {@link Files#exists} and its kin also say so after any error. */
    private static Optional<BasicFileAttributes> attributes(Location named, Path path, LinkOption... links) {
        return ifThere(named, path, () -> Files.readAttributes(path, BasicFileAttributes.class, links));
    }

    private static Entry entry(Path path, BasicFileAttributes attributes) {
        return new Entry(
                Location.of(path),
                attributes.isDirectory(),
                attributes.size(),
                attributes.lastModifiedTime().toInstant(),
                stamp(attributes));
    }

    /**
     * Java's key of a file is its device and its inode. The device number differs between the machines that mount one share, so a file goes by its inode
     * alone. A folder keeps both, since its stamp tells a loop of links from another disk.
     */
    private static String stamp(BasicFileAttributes attributes) {
        String key = Objects.toString(attributes.fileKey(), "");
        return attributes.isDirectory() ? key : DEVICE.matcher(key).replaceFirst("");
    }

    @Override
    public void list(Location folder, Consumer<Entry> found) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(path(folder))) {
            for (Path file : files) {
                if (!isDraft(file)) {
                    listed(folder, file).ifPresent(found);
                }
            }
        } catch (NoSuchFileException e) {
            // Nothing lies there.
        } catch (IOException e) {
            throw failure(folder, e);
        } catch (DirectoryIteratorException e) {
            throw failure(folder, Objects.requireNonNull(e.getCause()));
        }
    }

    /** A link that leads nowhere, or to where the user may not look, is shown too; who opens it is told why that fails. */
    private static Optional<Entry> listed(Location folder, Path file) {
        return attributes(folder, file, LinkOption.NOFOLLOW_LINKS)
                .map(own -> entry(file, own.isSymbolicLink() ? target(file).orElse(own) : own));
    }

    private static Optional<BasicFileAttributes> target(Path link) {
        try {
            return attributes(Location.of(link), link);
        } catch (HostFault e) {
            if (!FileSystem.isDenied(e)) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private static boolean isDraft(Path file) {
        return file.getFileName().toString().startsWith(DRAFT);
    }

    /** {@inheritDoc} What killed processes left half written is removed on the way. */
    @Override
    public void walk(Location folder, Consumer<Entry> found) {
        Instant oldest = Instant.now().minus(STALE);
        Visitor finder = new Visitor() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                SignOfLife.give();
                if (!isDraft(file)) {
                    found.accept(entry(file, attributes));
                } else if (attributes.lastModifiedTime().toInstant().isBefore(oldest)) {
                    Files.deleteIfExists(file);
                }
                return FileVisitResult.CONTINUE;
            }
        };
        at(folder, () -> Files.walkFileTree(path(folder), finder));
    }

    /** Files may vanish while they are visited. */
    private static class Visitor extends SimpleFileVisitor<Path> {
        @Override
        public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
            if (e instanceof NoSuchFileException) {
                return FileVisitResult.CONTINUE;
            }
            throw e;
        }
    }

    @Override
    public Optional<InputStream> open(Location file) {
        Path path = path(file);
        return attributes(file, path)
                .filter(BasicFileAttributes::isRegularFile)
                .flatMap(any -> ifThere(file, path, () -> Files.newInputStream(path)))
                .map(opened -> DiskErrors.reported(file, opened));
    }

    @Override
    public Draft create(Location file) {
        return get(file, () -> new DiskDraft(path(file)));
    }

    private final class DiskDraft implements Draft {
        private final Path target;
        private final Path draft;
        private final FileChannel channel;
        private final OutputStream stream;

        DiskDraft(Path file) throws IOException {
            target = file.toAbsolutePath();
            draft = target.resolveSibling(DRAFT + UUID.randomUUID() + ".tmp");
            SharedFolders.create(Objects.requireNonNull(target.getParent()));
            channel = FileChannel.open(draft, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
            stream = new BufferedOutputStream(Channels.newOutputStream(channel), 1 << 16) {
                @Override
                public void close() throws IOException {
                    flush();
                }
            };
        }

        @Override
        public OutputStream stream() {
            return stream;
        }

        @Override
        public void commit() {
            commitAs(target);
        }

        @Override
        public void commit(Location place) {
            Path other = path(place).toAbsolutePath();
            at(place, () -> SharedFolders.create(Objects.requireNonNull(other.getParent())));
            commitAs(other);
        }

        private void commitAs(Path file) {
            at(Location.of(file), () -> {
                stream.flush();
                if (durable) {
                    channel.force(true);
                }
                channel.close();
                rename(draft, file);
            });
        }

        /** What is left in the buffer is not written, which would fail again on a full disk. */
        @Override
        public void close() {
            at(Location.of(target), () -> {
                channel.close();
                Files.deleteIfExists(draft);
            });
        }
    }

    private void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        if (durable) {
            // A name outlives a power cut only when the folder's own list is on the disk.
            try (FileChannel names = FileChannel.open(to.getParent(), StandardOpenOption.READ)) {
                names.force(true);
            }
        }
    }

    @Override
    public void move(Location from, Location to) {
        Path target = path(to).toAbsolutePath();
        try {
            SharedFolders.create(Objects.requireNonNull(target.getParent()));
            rename(path(from), target);
        } catch (AtomicMoveNotSupportedException e) {
            // A folder of the target is a link to another disk.
            copy(from, to);
            delete(from);
        } catch (NoSuchFileException e) {
            throw failure(from, e);
        } catch (IOException e) {
            throw failure(to, e);
        }
    }

    @Override
    public void delete(Collection<Location> files) {
        files.forEach(file -> at(file, () -> Files.deleteIfExists(path(file))));
    }

    @Override
    public void deleteAll(Location folder) {
        Visitor remover = new Visitor() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                SignOfLife.give();
                Files.deleteIfExists(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path left, @Nullable IOException e) throws IOException {
                Files.deleteIfExists(left);
                return FileVisitResult.CONTINUE;
            }
        };
        at(folder, () -> Files.walkFileTree(path(folder), remover));
    }

    @Override
    public void tidy(Location folder) {
        if (attributes(folder, path(folder))
                .filter(BasicFileAttributes::isDirectory)
                .isEmpty()) {
            return;
        }
        try (DirectoryStream<Path> drafts = Files.newDirectoryStream(path(folder), DRAFT + "*.tmp")) {
            for (Path draft : drafts) {
                Files.deleteIfExists(draft);
            }
        } catch (IOException | DirectoryIteratorException e) {
            throw failure(folder, e);
        }
    }

    /** Does something with a place, which the message of its failure names. */
    static void at(Location place, FailableRunnable<IOException> work) {
        SignOfLife.give();
        try {
            work.run();
        } catch (IOException e) {
            throw failure(place, e);
        }
    }

    /** Computes a result from a place, which the message of a failure names. */
    static <T> T get(Location place, FailableSupplier<T, IOException> work) {
        SignOfLife.give();
        try {
            return work.get();
        } catch (IOException e) {
            throw failure(place, e);
        }
    }

    /** Computes a result from a file; empty if the file is gone. */
    private static <T> Optional<T> ifThere(Location named, Path path, FailableSupplier<T, IOException> work) {
        SignOfLife.give();
        try {
            return Optional.of(work.get());
        } catch (IOException e) {
            if (DiskErrors.meansAbsent(path, e)) {
                return Optional.empty();
            }
            throw failure(named, e);
        }
    }

    /** Computes a result from a stream, and closes the stream. */
    static <T> T consume(Location place, InputStream in, FailableFunction<InputStream, T, IOException> reader) {
        try (in) {
            return reader.apply(in);
        } catch (IOException e) {
            throw failure(place, e);
        }
    }
}
