package io.flowcut.activities.base.storage;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.flowcut.activities.base.storage.StorageListener.Quantity;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.ChecksumAlgorithm;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * Sends an object, which is there whole or not at all. Its content is collected on the disk first, in a file without a name
 * that goes with the process, so that calls can be repeated.
 */
final class S3Upload implements FileSystem.Draft {
    private final S3Connection connection;
    private Location file;
    /** Where the content is collected: what a full disk's message names. */
    private final Location folder;

    private final FileChannel content;
    private final OutputStream out;

    S3Upload(S3Connection connection, Location file) {
        this.connection = connection;
        this.file = file;
        Path scratch = connection.options().scratch();
        folder = Location.of(scratch);
        DiskFiles.at(folder, () -> Files.createDirectories(scratch));
        Path draft = scratch.resolve("upload-" + UUID.randomUUID());
        content = DiskFiles.get(folder, () -> FileChannel.open(draft, CREATE_NEW, READ, WRITE, DELETE_ON_CLOSE));
        out = new BufferedOutputStream(Channels.newOutputStream(content), 1 << 16) {
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                DiskFiles.at(folder, () -> super.write(bytes, offset, length));
            }

            @Override
            public void close() throws IOException {
                flush();
            }
        };
    }

    @Override
    public OutputStream stream() {
        return out;
    }

    @Override
    public void commit(Location place) {
        file = place;
        commit();
    }

    @Override
    public void commit() {
        try {
            out.flush();
            long size = content.size();
            if (size <= connection.sizes().oneCall()) {
                sendWhole(size);
            } else {
                new S3Parts(connection, file).make(mediaType(), size, this::send);
            }
        } catch (IOException e) {
            throw DiskErrors.failure(folder, e);
        } catch (SdkException e) {
            throw S3Connection.failure(file, e);
        }
    }

    private void sendWhole(long size) {
        PutObjectRequest request = PutObjectRequest.builder()
                .bucket(file.bucket())
                .key(file.key())
                .contentType(mediaType())
                .contentMD5(md5(0, size))
                .checksumAlgorithm(inDirectoryBucket() ? ChecksumAlgorithm.CRC32 : null)
                .overrideConfiguration(S3Connection.timeFor(size))
                .build();
        connection.client().putObject(request, body(0, size));
        connection.listener().count(Quantity.BYTES_UPLOADED, size);
    }

    /** Sends a part; returns its ETag. */
    private String send(S3Parts.Part part) {
        UploadPartRequest request = UploadPartRequest.builder()
                .bucket(file.bucket())
                .key(file.key())
                .uploadId(part.upload())
                .partNumber(part.number())
                .contentMD5(md5(part.from(), part.size()))
                .overrideConfiguration(S3Connection.timeFor(part.size()))
                .build();
        RequestBody body = body(part.from(), part.size());
        String etag = connection.client().uploadPart(request, body).eTag();
        connection.listener().count(Quantity.BYTES_UPLOADED, part.size());
        return etag;
    }

    /** A section of the content, read from its beginning in every attempt. */
    private RequestBody body(long from, long size) {
        return RequestBody.fromContentProvider(() -> new Section(from, size), size, mediaType());
    }

    /** S3 refuses what arrives with another digest; MD5 is the one that all services know, but for directory buckets. */
    private @Nullable String md5(long from, long size) {
        return inDirectoryBucket() ? null : DiskFiles.consume(folder, new Section(from, size), Md5Utils::md5AsBase64);
    }

    /** AWS reserves this ending for them. */
    private boolean inDirectoryBucket() {
        return file.bucket().endsWith("--x-s3");
    }

    /** Reads a section of the content, which stays open. */
    private final class Section extends InputStream {
        private final long end;
        private long position;

        Section(long from, long size) {
            position = from;
            end = from + size;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            if (position == end) {
                return -1;
            }
            ByteBuffer some = ByteBuffer.wrap(bytes, offset, (int) Math.min(length, end - position));
            int count = content.read(some, position);
            position += Math.max(0, count);
            // One call may send gigabytes.
            SignOfLife.give();
            return count;
        }
    }

    @Override
    public void close() {
        DiskFiles.at(folder, content::close);
    }

    /** The media type that browsers go by. */
    private String mediaType() {
        String name = file.name().toLowerCase(Locale.ROOT);
        return switch (name.substring(name.lastIndexOf('.') + 1)) {
            case "json" -> "application/json";
            case "png" -> "image/png";
            case "html" -> "text/html; charset=utf-8";
            default -> "application/octet-stream";
        };
    }
}
