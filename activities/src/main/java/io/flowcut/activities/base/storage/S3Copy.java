package io.flowcut.activities.base.storage;

import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CopyPartResult;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Copies objects within S3: in one call, or in parts where one call does not take so much. */
final class S3Copy {
    private static final Logger log = LoggerFactory.getLogger(S3Copy.class);
    /** Statuses of services that do not know a call. */
    private static final Set<Integer> UNKNOWN_CALL = Set.of(400, 405, 501);

    private final S3Connection connection;
    private final S3Client client;

    S3Copy(S3Connection connection) {
        this.connection = connection;
        this.client = connection.client();
    }

    /** Returns false where the object needs parts, and the service copies none. */
    boolean copy(FileSystem.Entry from, Location to) {
        Location source = from.location();
        try {
            if (from.size() > connection.sizes().oneCall()) {
                return copyInParts(source, to);
            }
            client.copyObject(request -> request.sourceBucket(source.bucket())
                    .sourceKey(source.key())
                    .destinationBucket(to.bucket())
                    .destinationKey(to.key())
                    .overrideConfiguration(S3Connection.timeFor(from.size())));
            return true;
        } catch (SdkException e) {
            throw S3Connection.failure(source, e);
        }
    }

    private boolean copyInParts(Location from, Location to) {
        HeadObjectResponse source =
                client.headObject(request -> request.bucket(from.bucket()).key(from.key()));
        try {
            new S3Parts(connection, to)
                    .make(
                            source.contentType(),
                            source.contentLength(),
                            part -> copyPart(from, source.eTag(), to, part));
            return true;
        } catch (S3Exception e) {
            if (!UNKNOWN_CALL.contains(e.statusCode())) {
                throw e;
            }
            log.info("{} is read and sent again, for the service copies no parts: {}", from, e.statusCode());
            return false;
        }
    }

    /** Copies a part; returns its ETag. */
    private String copyPart(Location from, String same, Location to, S3Parts.Part part) {
        CopyPartResult copied = client.uploadPartCopy(request -> request.sourceBucket(from.bucket())
                        .sourceKey(from.key())
                        .copySourceIfMatch(same)
                        .copySourceRange("bytes=" + part.from() + "-" + (part.from() + part.size() - 1))
                        .destinationBucket(to.bucket())
                        .destinationKey(to.key())
                        .uploadId(part.upload())
                        .partNumber(part.number())
                        .overrideConfiguration(S3Connection.timeFor(part.size())))
                .copyPartResult();
        if (copied == null || copied.eTag() == null) {
            // A service that overlooks the source has taken the call for an empty part.
            throw S3Exception.builder()
                    .statusCode(501)
                    .message("no part was copied")
                    .build();
        }
        return copied.eTag();
    }
}
