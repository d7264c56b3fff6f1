package io.flowcut.activities.base.storage;

import io.flowcut.workflows.error.FlowCutException;
import java.io.InputStream;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Files wherever they lie: each location says which file system serves it. S3 is reached when it is first needed. */
public final class AnyFiles implements FileSystem, AutoCloseable {
    private final Supplier<S3Connection> connect;
    private @Nullable S3Connection connection;

    /** Opens files, and tells nobody what goes through them. */
    public AnyFiles(StorageOptions options) {
        this(options, StorageListener.NONE, S3Sizes.STANDARD);
    }

    AnyFiles(StorageOptions options, StorageListener listener, S3Sizes sizes) {
        connect = () -> new S3Connection(options, listener, sizes);
    }

    private FileSystem of(Location place) {
        return place.path().isPresent() ? DiskFiles.FAST : new S3Files(connection());
    }

    private synchronized S3Connection connection() {
        if (connection == null) {
            connection = connect.get();
        }
        return connection;
    }

    /**
     * Makes a folder where it is missing, and finds out quickly whether a bucket can be reached.
     *
     * @throws FlowCutException of type Storage that says why not
     */
    public void check(Location folder) {
        if (folder.path().isEmpty()) {
            connection().check(folder);
        } else {
            DiskFiles.at(folder, () -> SharedFolders.create(folder.path().orElseThrow()));
        }
    }

    @Override
    public Optional<Entry> stat(Location place) {
        return of(place).stat(place);
    }

    @Override
    public Optional<Entry> statFile(Location file) {
        return of(file).statFile(file);
    }

    @Override
    public boolean isFile(Location place) {
        return of(place).isFile(place);
    }

    @Override
    public void list(Location folder, Consumer<Entry> found) {
        of(folder).list(folder, found);
    }

    @Override
    public void walk(Location folder, Consumer<Entry> found) {
        of(folder).walk(folder, found);
    }

    @Override
    public Optional<InputStream> open(Location file) {
        return of(file).open(file);
    }

    @Override
    public Optional<byte[]> read(Entry file, long offset, int length) {
        return of(file.location()).read(file, offset, length);
    }

    @Override
    public Draft create(Location file) {
        return of(file).create(file);
    }

    @Override
    public void copy(Location from, Location to) {
        if (from.path().isPresent() == to.path().isPresent()) {
            of(from).copy(from, to);
        } else {
            FileSystem.super.copy(from, to);
        }
    }

    /** {@inheritDoc} Both lie on disks, or both in S3. */
    @Override
    public void move(Location from, Location to) {
        of(from).move(from, to);
    }

    @Override
    public void move(Entry from, Location to) {
        of(from.location()).move(from, to);
    }

    @Override
    public void delete(Collection<Location> files) {
        files.stream().findFirst().ifPresent(first -> of(first).delete(files));
    }

    @Override
    public void deleteAll(Location folder) {
        of(folder).deleteAll(folder);
    }

    @Override
    public void tidy(Location folder) {
        of(folder).tidy(folder);
    }

    @Override
    public boolean keepsDeleted(Location folder) {
        return of(folder).keepsDeleted(folder);
    }

    @Override
    public synchronized void close() {
        if (connection != null) {
            connection.close();
        }
    }
}
