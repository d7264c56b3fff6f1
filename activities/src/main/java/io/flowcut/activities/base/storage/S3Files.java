package io.flowcut.activities.base.storage;

import io.flowcut.activities.base.storage.StorageListener.Quantity;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchBucketException;

/** Files in S3, an object each; a folder is what the keys of objects start with. */
final class S3Files implements FileSystem {
    private static final int DELETED_AT_A_TIME = 32;
    private static final int COPIED_AT_A_TIME = 16;

    private final S3Connection connection;
    private final S3Client client;

    S3Files(S3Connection connection) {
        this.connection = connection;
        this.client = connection.client();
    }

    /** {@inheritDoc} Where an object and a folder have the same name, it is that which the name looks like. */
    @Override
    public Optional<Entry> stat(Location place) {
        boolean likeAFile = place.name().contains(".") || place.name().length() == 64;
        if (likeAFile) {
            return object(place).or(() -> folder(place));
        }
        return folder(place).or(() -> object(place));
    }

    Optional<Entry> object(Location file) {
        if (file.key().isEmpty()) {
            return Optional.empty();
        }
        try {
            HeadObjectResponse head =
                    client.headObject(request -> request.bucket(file.bucket()).key(file.key()));
            return Optional.of(
                    new Entry(file, /* folder= */ false, head.contentLength(), head.lastModified(), head.eTag()));
        } catch (SdkException e) {
            return missing(file, e);
        }
    }

    private Optional<Entry> folder(Location folder) {
        try {
            boolean holdsSomething = client.listObjectsV2(request -> request.bucket(folder.bucket())
                            .prefix(prefix(folder))
                            .maxKeys(1))
                    .hasContents();
            return holdsSomething ? Optional.of(folderEntry(folder)) : Optional.empty();
        } catch (SdkException e) {
            return missing(folder, e);
        }
    }

    private static <T> Optional<T> missing(Location place, SdkException e) {
        if (S3Connection.isMissing(e)) {
            return Optional.empty();
        }
        throw S3Connection.failure(place, e);
    }

    private static Entry folderEntry(Location folder) {
        return new Entry(folder, /* folder= */ true, 0, Instant.EPOCH, "");
    }

    /** What the keys of all objects in a folder begin with. */
    static String prefix(Location folder) {
        return folder.key().isEmpty() ? "" : folder.key() + "/";
    }

    @Override
    public void list(Location folder, Consumer<Entry> found) {
        pages(folder, "/", page -> {
            show(folder, page, found);
            page.commonPrefixes()
                    .forEach(below -> found.accept(folderEntry(folder.resolve(below.prefix()
                            .substring(prefix(folder).length(), below.prefix().length() - 1)))));
        });
    }

    @Override
    public void walk(Location folder, Consumer<Entry> found) {
        pages(folder, null, page -> show(folder, page, found));
    }

    private void pages(Location folder, @Nullable String delimiter, Consumer<ListObjectsV2Response> pages) {
        ListObjectsV2Request request = ListObjectsV2Request.builder()
                .bucket(folder.bucket())
                .prefix(prefix(folder))
                .delimiter(delimiter)
                .build();
        try {
            client.listObjectsV2Paginator(request).forEach(pages);
        } catch (SdkException e) {
            throw S3Connection.failure(folder, e);
        }
    }

    private static void show(Location folder, ListObjectsV2Response page, Consumer<Entry> found) {
        int prefix = prefix(folder).length();
        page.contents().forEach(object -> {
            // Some tools keep an empty object for a folder itself.
            if (object.key().length() > prefix) {
                Location file = folder.resolve(object.key().substring(prefix));
                found.accept(new Entry(file, /* folder= */ false, object.size(), object.lastModified(), object.eTag()));
            }
        });
    }

    @Override
    public Optional<InputStream> open(Location file) {
        try {
            return Optional.of(new Download(file));
        } catch (SdkException e) {
            return missing(file, e);
        }
    }

    /** Reads an object, on from where it was when the connection breaks. */
    private final class Download extends InputStream {
        private static final int LONG_SKIP = 1 << 19;

        private final Location file;
        private ResponseInputStream<GetObjectResponse> body;
        private final String etag;
        private final long size;
        private long position;
        private int failures;

        Download(Location file) {
            this.file = file;
            body = client.getObject(request(0, null));
            etag = body.response().eTag();
            size = body.response().contentLength();
        }

        private GetObjectRequest request(long from, @Nullable String same) {
            return GetObjectRequest.builder()
                    .bucket(file.bucket())
                    .key(file.key())
                    .range(from == 0 ? null : "bytes=" + from + "-")
                    .ifMatch(same)
                    .build();
        }

        @Override
        public int read() {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) {
            Objects.checkFromIndexSize(offset, length, bytes.length);
            while (position < size && length > 0) {
                try {
                    int count = body.read(bytes, offset, length);
                    if (count > 0) {
                        position += count;
                        failures = 0;
                        connection.listener().count(Quantity.BYTES_DOWNLOADED, count);
                        return count;
                    }
                    goOn("it ends early");
                } catch (IOException e) {
                    goOn(Redaction.of(String.valueOf(e.getMessage())));
                }
            }
            return length == 0 ? 0 : -1;
        }

        /** A long way is skipped by asking anew. */
        @Override
        public long skip(long count) throws IOException {
            if (count < LONG_SKIP || position + count >= size) {
                return super.skip(count);
            }
            body.abort();
            position += count;
            reconnect();
            return count;
        }

        private void goOn(String cause) {
            failures++;
            body.abort();
            if (!connection.pause(failures)) {
                throw FlowCutException.storage(file, "cannot be read: " + cause, null);
            }
            reconnect();
        }

        private void reconnect() {
            try {
                body = client.getObject(request(position, etag));
            } catch (SdkException e) {
                throw S3Connection.failure(file, e);
            }
        }

        /** Closing the body alone would first read the rest of the object, however long it is. */
        @Override
        public void close() throws IOException {
            if (position < size) {
                body.abort();
            }
            body.close();
        }
    }

    @Override
    public Draft create(Location file) {
        return new S3Upload(connection, connection.scratch(), file);
    }

    @Override
    public void copy(Location from, Location to) {
        copy(object(from).orElseThrow(() -> FlowCutException.storage(from, "missing", null)), to);
    }

    private void copy(Entry from, Location to) {
        if (!new S3Copy(connection).copy(from, to)) {
            FileSystem.super.copy(from.location(), to);
        }
    }

    @Override
    public void move(Location from, Location to) {
        copy(from, to);
        delete(from);
    }

    /** {@inheritDoc} Nothing can be renamed in S3: each file is replaced at once, the set of them is not. */
    @Override
    public void replaceFolder(Location from, Location to, Runnable moved) {
        List<Entry> sources = new ArrayList<>();
        walk(from, sources::add);
        if (sources.isEmpty()) {
            return;
        }
        Map<Location, String> others = new HashMap<>();
        walk(to, entry -> others.put(entry.location(), entry.stamp()));
        // What has the same ETag is there already: a retry goes on where the attempt before it ended.
        sources.removeIf(source -> {
            String there = others.remove(to.resolve(source.location().in(from)));
            return there != null && there.equals(source.stamp());
        });
        Parallel.forEach(COPIED_AT_A_TIME, sources, source -> {
            copy(source, to.resolve(source.location().in(from)));
            moved.run();
        });
        delete(others.keySet());
    }

    /** {@inheritDoc} One at a time: many services refuse the call for many, or want another checksum than AWS. */
    @Override
    public void delete(Collection<Location> files) {
        Parallel.forEach(DELETED_AT_A_TIME, files, this::deleteOne);
    }

    private void deleteOne(Location file) {
        try {
            client.deleteObject(request -> request.bucket(file.bucket()).key(file.key()));
        } catch (SdkException e) {
            // AWS is content when there is nothing to delete, Google is not.
            if (e instanceof NoSuchBucketException || !S3Connection.isMissing(e)) {
                throw S3Connection.failure(file, e);
            }
        }
    }

    @Override
    public void deleteAll(Location folder) {
        List<Location> files = new ArrayList<>();
        walk(folder, entry -> files.add(entry.location()));
        delete(files);
    }

    @Override
    public void tidy(Location folder) {
        S3Parts.tidy(connection, folder);
    }
}
