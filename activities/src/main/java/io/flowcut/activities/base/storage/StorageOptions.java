package io.flowcut.activities.base.storage;

import java.nio.file.Path;
import java.util.Set;

/**
 * Where things are kept, and how S3 is reached. Credentials are none of it: the AWS SDK's default chain finds them
 * (environment, profile files, web identity, container and instance roles).
 *
 * @param uri the artifact store: a folder, a {@code file:} URI or {@code s3://bucket/prefix}
 * @param endpoint URL of an S3-compatible service; empty = what the SDK finds, else AWS itself
 * @param region region of S3; empty = what the SDK finds; with an endpoint and nothing found, us-east-1
 * @param pathStyle whether the bucket stands in the path and not in the host's name
 * @param profile profile of the AWS configuration files; empty = the default one
 * @param retries further attempts at a call to S3 that failed in a way that may pass, at least 0
 * @param scratch folder of this machine for what can be made again
 * @param scratchLimit bytes that it may take
 * @param extraCodecs codecs whose videos are read beside the usual ones
 */
public record StorageOptions(
        String uri,
        String endpoint,
        String region,
        boolean pathStyle,
        String profile,
        int retries,
        Path scratch,
        long scratchLimit,
        Set<String> extraCodecs) {}
