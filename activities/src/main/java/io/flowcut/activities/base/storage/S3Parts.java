package io.flowcut.activities.base.storage;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Makes an object out of parts, for one call takes 5 GiB at most. Nothing of it is visible before all parts are there, and
 * they are removed when one fails; what a killed process leaves is invisible, costs money, and goes with {@link #tidy}.
 */
final class S3Parts {
    private static final Logger log = LoggerFactory.getLogger(S3Parts.class);
    /** S3 joins the parts of the largest objects in minutes. */
    private static final Duration JOIN = Duration.ofMinutes(15);

    private final S3Connection connection;
    private final S3Client client;
    private final Location file;

    S3Parts(S3Connection connection, Location file) {
        this.connection = connection;
        this.client = connection.client();
        this.file = file;
    }

    /**
     * A part on its way.
     *
     * @param upload what S3 calls the object in the making
     * @param number 1 for the first
     * @param from first byte of the whole that it holds
     * @param size its bytes
     */
    record Part(String upload, int number, long from, long size) {}

    /**
     * Makes the object.
     *
     * @param sender returns the ETag of the part
     * @throws SdkException when S3 cannot be reached or refuses
     */
    void make(String mediaType, long size, Function<Part, String> sender) {
        for (int failures = 1; ; failures++) {
            try {
                attempt(mediaType, size, sender);
                return;
            } catch (S3Exception e) {
                // The answer to the last call was lost, and its repetition finds no parts; or somebody tidied up.
                if (!isGone(e) || !connection.pause(failures)) {
                    throw e;
                }
            }
        }
    }

    private static boolean isGone(S3Exception e) {
        return e.awsErrorDetails() != null
                && "NoSuchUpload".equals(e.awsErrorDetails().errorCode());
    }

    private void attempt(String mediaType, long size, Function<Part, String> sender) {
        String upload = client.createMultipartUpload(
                        request -> request.bucket(file.bucket()).key(file.key()).contentType(mediaType))
                .uploadId();
        try {
            List<CompletedPart> parts = new ArrayList<>();
            long step = connection.sizes().partOf(size);
            for (long from = 0; from < size; from += step) {
                Part part = new Part(upload, parts.size() + 1, from, Math.min(step, size - from));
                String etag = sender.apply(part);
                parts.add(CompletedPart.builder()
                        .partNumber(part.number())
                        .eTag(etag)
                        .build());
            }
            client.completeMultipartUpload(request -> request.bucket(file.bucket())
                    .key(file.key())
                    .uploadId(upload)
                    .multipartUpload(whole -> whole.parts(parts))
                    .overrideConfiguration(call -> call.apiCallAttemptTimeout(JOIN)));
        } catch (RuntimeException e) {
            abort(upload);
            throw e;
        }
    }

    private void abort(String upload) {
        // The SDK makes no call in an interrupted thread, and this one saves money.
        boolean interrupted = Thread.interrupted();
        try {
            client.abortMultipartUpload(
                    request -> request.bucket(file.bucket()).key(file.key()).uploadId(upload));
        } catch (SdkException e) {
            if (!S3Connection.isMissing(e)) {
                log.warn(
                        "parts of {} stay in S3, invisible: {}",
                        file,
                        S3Connection.failure(file, e).getMessage());
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Removes the parts of objects that were never finished, directly in a folder. */
    static void tidy(S3Connection connection, Location folder) {
        String prefix = S3Files.prefix(folder);
        try {
            for (MultipartUpload left : connection
                    .client()
                    .listMultipartUploadsPaginator(
                            request -> request.bucket(folder.bucket()).prefix(prefix))
                    .uploads()) {
                if (left.key().indexOf('/', prefix.length()) < 0) {
                    new S3Parts(connection, folder.resolve(left.key().substring(prefix.length())))
                            .abort(left.uploadId());
                }
            }
        } catch (SdkException e) {
            // Not every service lists them, and not everybody who writes may: the output does not depend on it.
            log.debug(
                    "unfinished objects are not looked for: {}",
                    S3Connection.failure(folder, e).getMessage());
        }
    }
}
