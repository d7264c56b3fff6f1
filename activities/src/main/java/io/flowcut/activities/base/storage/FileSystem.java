package io.flowcut.activities.base.storage;

import com.google.common.base.Throwables;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The one way to reach files. A file appears whole or not at all, and a folder is there as long as something lies in it.
 * Thread-safe. Every method throws {@link FlowCutException} of type Storage, whose text holds no credential, when files
 * cannot be read or written. A file is absent only where its file system says so; other errors of a disk are a {@link HostFault}.
 */
public interface FileSystem {
    /**
     * What is known about a file without reading it.
     *
     * @param folder whether it is a folder; of a folder only the stamp counts
     * @param stamp tells it from another one that takes its place; empty where nothing does
     */
    record Entry(Location location, boolean folder, long size, Instant modified, String stamp) {
        /** No listing gives it a later time. S3 tells that of a single object in whole seconds, and may be more exact in a listing. */
        public Instant modifiedAtTheLatest() {
            return location.path().isPresent()
                    ? modified
                    : modified.truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
        }
    }

    /** Whether a call failed because the user may not read that place. */
    static boolean isDenied(FlowCutException failure) {
        return Throwables.getCausalChain(failure).stream().anyMatch(AccessDeniedException.class::isInstance);
    }

    /** Throws a failure again unless it tells of the file itself: that it is gone, damaged or changed. A denial does not, since other workers may have access. */
    static void rethrowUnlessOfFile(FlowCutException failure) {
        if (failure.type() != ErrorType.BAD_INPUT || isDenied(failure)) {
            throw failure;
        }
    }

    /** Looks at a file or folder; empty when there is none. */
    Optional<Entry> stat(Location place);

    default boolean isFolder(Location place) {
        return stat(place).filter(Entry::folder).isPresent();
    }

    default boolean isFile(Location place) {
        return stat(place).filter(entry -> !entry.folder()).isPresent();
    }

    /** Looks at a file; empty when there is none. In S3 that saves the request for a folder of its name. */
    default Optional<Entry> statFile(Location file) {
        return stat(file).filter(entry -> !entry.folder());
    }

    /** Shows what lies directly in a folder, in no order. */
    void list(Location folder, Consumer<Entry> found);

    /** Shows all files below a folder, in no order; what others remove meanwhile may be left out. */
    void walk(Location folder, Consumer<Entry> found);

    /** Opens a file, which is read on where a connection broke; empty when there is none. */
    Optional<InputStream> open(Location file);

    /** The content of a small file; empty when there is none. */
    default Optional<byte[]> read(Location file) {
        return open(file).map(in -> DiskFiles.consume(file, in, InputStream::readAllBytes));
    }

    /** A range within a file; empty when that is gone, or is no longer the file of this entry. */
    default Optional<byte[]> read(Entry file, long offset, int length) {
        Location place = file.location();
        return open(place)
                .map(opened -> DiskFiles.consume(place, opened, in -> {
                    in.skipNBytes(offset);
                    return in.readNBytes(length);
                }))
                .filter(bytes -> stat(place).equals(Optional.of(file)));
    }

    /** Begins a file, in place of one that may be there. */
    Draft create(Location file);

    /** A file in the making. Nothing of it is visible before the commit; closing it without leaves no trace. */
    interface Draft extends AutoCloseable {
        /** Where the content goes. Closing the stream ends the content, and does not commit it. */
        OutputStream stream();

        /** Puts the file in its place. */
        void commit();

        /** Puts the file in another place of the same disk or bucket, for a name that depends on its content. */
        void commit(Location place);

        @Override
        void close();
    }

    /** Writes a file, in place of one that may be there. */
    default void write(Location file, Content content) {
        try (Draft draft = create(file)) {
            content.writeTo(draft.stream());
            draft.commit();
        } catch (IOException e) {
            throw DiskErrors.failure(file, e);
        }
    }

    /** Copies a file, in place of one that may be there. */
    default void copy(Location from, Location to) {
        try (InputStream in = open(from).orElseThrow(() -> FlowCutException.storage(from, "missing", null))) {
            write(to, in::transferTo);
        } catch (IOException e) {
            throw DiskErrors.failure(from, e);
        }
    }

    /** Puts a file in the place of one that may be there. The source goes last, so a move that failed can be repeated. */
    void move(Location from, Location to);

    /** Moves a file that was just listed, which in S3 saves the request for its size. */
    default void move(Entry from, Location to) {
        move(from.location(), to);
    }

    /** Deletes files; those that are not there do not matter. */
    void delete(Collection<Location> files);

    default void delete(Location file) {
        delete(List.of(file));
    }

    /** Deletes a folder with all that is in it, which is right only for a folder in which users keep nothing. */
    void deleteAll(Location folder);

    /**
     * Removes what killed writers left unfinished in a folder, which is shown to nobody. Only for who has the folder to
     * itself: what another one is writing there at the moment fails.
     */
    default void tidy(Location folder) {}

    /** Whether deleted files are known to keep their space, as in a bucket with versioning. */
    default boolean keepsDeleted(Location folder) {
        return false;
    }
}
