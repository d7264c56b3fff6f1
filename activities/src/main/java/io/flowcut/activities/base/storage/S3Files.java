package io.flowcut.activities.base.storage;

import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import io.flowcut.activities.base.storage.StorageListener.Quantity;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.HeadObjectRequest;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchBucketException;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Files in S3, an object each; a folder is what the keys of objects start with. */
final class S3Files implements FileSystem {
    /** Files that are deleted before the next ones are looked at. */
    static final int PAGE = 256;

    private static final Logger LOG = LoggerFactory.getLogger(S3Files.class);

    private final S3Connection connection;
    private final S3Client client;

    S3Files(S3Connection connection) {
        this.connection = connection;
        this.client = connection.client();
    }

    /** {@inheritDoc} Where an object and a folder have the same name, it is that which the name looks like. */
    @Override
    public Optional<Entry> stat(Location place) {
        if (isNamedLikeAFile(place)) {
            return object(place).or(() -> folder(place));
        }
        return folder(place).or(() -> object(place));
    }

    @Override
    public Optional<Entry> statFile(Location file) {
        return object(file);
    }

    @Override
    public boolean isFile(Location place) {
        return isNamedLikeAFile(place) ? object(place).isPresent() : FileSystem.super.isFile(place);
    }

    private static boolean isNamedLikeAFile(Location place) {
        return place.name().contains(".") || place.name().length() == 64;
    }

    private Optional<Entry> object(Location file) {
        if (file.key().isEmpty()) {
            return Optional.empty();
        }
        var request = HeadObjectRequest.builder().bucket(file.bucket()).key(file.key());
        return ifThere(file, () -> client.headObject(request.build()))
                .map(head ->
                        new Entry(file, /* folder= */ false, head.contentLength(), head.lastModified(), head.eTag()));
    }

    private Optional<Entry> folder(Location folder) {
        // A page may be empty and yet not the last one, as after many delete markers in a bucket with versioning.
        var pages = client.listObjectsV2Paginator(listing(folder).maxKeys(1).build());
        return ifThere(
                        folder,
                        () -> Iterables.any(pages, page -> !page.contents().isEmpty()))
                .filter(found -> found)
                .map(found -> folderEntry(folder));
    }

    private static ListObjectsV2Request.Builder listing(Location folder) {
        return ListObjectsV2Request.builder().bucket(folder.bucket()).prefix(prefix(folder));
    }

    private static <T> Optional<T> ifThere(Location place, Supplier<T> call) {
        try {
            return Optional.of(call.get());
        } catch (SdkException e) {
            if (S3Connection.isMissing(e)) {
                return Optional.empty();
            }
            throw S3Connection.failure(place, e);
        }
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
        entries(folder, listing(folder).delimiter("/")).forEachRemaining(found);
    }

    @Override
    public void walk(Location folder, Consumer<Entry> found) {
        entries(folder, listing(folder)).forEachRemaining(found);
    }

    private Iterator<Entry> entries(Location folder, ListObjectsV2Request.Builder request) {
        Iterator<ListObjectsV2Response> pages =
                client.listObjectsV2Paginator(request.build()).iterator();
        return Iterators.concat(new Iterator<Iterator<Entry>>() {
            @Override
            public boolean hasNext() {
                return pages.hasNext();
            }

            @Override
            public Iterator<Entry> next() {
                try {
                    return entriesOf(pages.next(), folder).iterator();
                } catch (SdkException e) {
                    throw S3Connection.failure(folder, e);
                }
            }
        });
    }

    private static List<Entry> entriesOf(ListObjectsV2Response page, Location folder) {
        int prefix = prefix(folder).length();
        List<Entry> entries = new ArrayList<>();
        for (S3Object object : page.contents()) {
            // Some tools keep an empty object for a folder itself.
            if (object.key().length() > prefix) {
                Location file = folder.resolve(object.key().substring(prefix));
                entries.add(new Entry(file, /* folder= */ false, object.size(), object.lastModified(), object.eTag()));
            }
        }
        for (CommonPrefix below : page.commonPrefixes()) {
            String key = below.prefix();
            entries.add(folderEntry(folder.resolve(key.substring(prefix, key.length() - 1))));
        }
        return entries;
    }

    @Override
    public Optional<InputStream> open(Location file) {
        return ifThere(file, () -> new Download(file));
    }

    @Override
    public Optional<byte[]> read(Entry file, long offset, int length) {
        Location place = file.location();
        return ifThere(place, () -> new Download(place, offset, offset + length))
                .flatMap(opened -> DiskFiles.consume(
                        place, opened, in -> opened.isOf(file) ? Optional.of(in.readAllBytes()) : Optional.empty()));
    }

    /** Reads an object or a range of it, on from where it was when the connection breaks. */
    private final class Download extends InputStream {
        private static final int LONG_SKIP = 1 << 19;

        private final Location file;
        private ResponseInputStream<GetObjectResponse> body;
        private final String etag;
        /** Where it ends; negative until that is known of a whole object. */
        private long size;

        private long position;
        private int failures;

        Download(Location file) {
            this(file, 0, -1);
            size = body.response().contentLength();
        }

        Download(Location file, long first, long end) {
            this.file = file;
            position = first;
            size = end;
            body = fetch(null);
            etag = body.response().eTag();
        }

        /** Without an ETag, the time has to tell. Headers give it in whole seconds, and listings more exactly. */
        boolean isOf(Entry entry) {
            return unquoted(etag).isEmpty()
                    ? entry.modified().getEpochSecond()
                            == body.response().lastModified().getEpochSecond()
                    : unquoted(etag).equals(unquoted(entry.stamp()));
        }

        private ResponseInputStream<GetObjectResponse> fetch(@Nullable String same) {
            String range = size < 0 ? null : "bytes=" + position + "-" + (size - 1);
            return client.getObject(request ->
                    request.bucket(file.bucket()).key(file.key()).range(range).ifMatch(same));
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
                        SignOfLife.give();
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

        /** A long way is skipped by asking again. */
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
                body = fetch(etag);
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
        return new S3Upload(connection, file);
    }

    @Override
    public void copy(Location from, Location to) {
        copy(object(from).orElseThrow(() -> FlowCutException.storage(from, "missing", null)), to);
    }

    private void copy(Entry from, Location to) {
        Location source = from.location();
        try {
            if (from.size() <= connection.sizes().oneCall()) {
                connection
                        .patientClient()
                        .copyObject(request -> request.sourceBucket(source.bucket())
                                .sourceKey(source.key())
                                .destinationBucket(to.bucket())
                                .destinationKey(to.key())
                                .overrideConfiguration(S3Connection.timeFor(from.size())));
            } else if (!new S3Parts(connection, to).copy(source)) {
                FileSystem.super.copy(source, to);
            }
        } catch (SdkException e) {
            throw S3Connection.failure(source, e);
        }
    }

    @Override
    public void move(Location from, Location to) {
        copy(from, to);
        delete(from);
    }

    @Override
    public void move(Entry from, Location to) {
        copy(from, to);
        delete(from.location());
    }

    /** Some services put ETags in quotes in one answer and not in another, and some give none. */
    private static String unquoted(@Nullable String etag) {
        return etag == null ? "" : etag.replace("\"", "");
    }

    /** {@inheritDoc} One at a time: many services refuse the call for many, or want another checksum than AWS. */
    @Override
    public void delete(Collection<Location> files) {
        Iterables.partition(files, PAGE).forEach(page -> Parallel.forEach(page.get(0), page, this::deleteOne));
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
        Iterators.partition(entries(folder, listing(folder)), PAGE)
                .forEachRemaining(page -> delete(ComputedList.of(page, Entry::location)));
    }

    @Override
    public void tidy(Location folder) {
        S3Parts.tidy(connection, folder);
    }

    @Override
    public boolean keepsDeleted(Location folder) {
        try {
            return client.getBucketVersioning(request -> request.bucket(folder.bucket()))
                            .status()
                    != null;
        } catch (SdkException e) {
            // No job needs the permission to ask, and not every service knows the call.
            LOG.debug("it is not known whether {} has versioning: {}", folder, S3Connection.cause(e));
            return false;
        }
    }
}
