package io.flowcut.activities.base.storage;

import io.flowcut.activities.base.storage.StorageListener.Quantity;
import io.flowcut.workflows.error.FlowCutException;
import java.net.URI;
import java.nio.file.AccessDeniedException;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.client.config.ClientOverrideConfiguration;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.exception.ApiCallAttemptTimeoutException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.metrics.CoreMetric;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.metrics.MetricCollection;
import software.amazon.awssdk.metrics.MetricPublisher;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.S3Configuration;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * How S3 is reached: region, credentials by the AWS SDK's default chain, repetitions with growing pauses, and failures in
 * one line that holds no credential. Thread-safe.
 */
final class S3Connection implements AutoCloseable {
    private static final Duration CONNECT = Duration.ofSeconds(5);
    /** No byte for so long means that the connection is dead. */
    private static final Duration SILENCE = Duration.ofSeconds(30);
    /** Most time for an attempt at a call that sends no file. */
    private static final Duration ATTEMPT = Duration.ofSeconds(60);
    /** Bytes a second below which an attempt at sending a file is given up. */
    private static final long SLOWEST = 300_000;

    private static final int CONNECTIONS = 64;
    /** Enough for a busy service, and over in seconds when it is not there at all. */
    private static final int CHECK_ATTEMPTS = 6;

    /** Pauses that double, each a random part of it, so that many workers do not come back all at once. */
    private static final BackoffStrategy PAUSES =
            BackoffStrategy.exponentialDelayHalfJitter(Duration.ofMillis(100), Duration.ofSeconds(20));

    private final StorageOptions options;
    private final StorageListener listener;
    private final S3Sizes sizes;
    private final S3Client client;
    private @Nullable S3Client patient;

    /** Nothing is called yet. */
    S3Connection(StorageOptions options, StorageListener listener, S3Sizes sizes) {
        this.options = options;
        this.listener = listener;
        this.sizes = sizes;
        client = open(options, listener, options.retries() + 1, SILENCE);
    }

    StorageOptions options() {
        return options;
    }

    StorageListener listener() {
        return listener;
    }

    S3Sizes sizes() {
        return sizes;
    }

    S3Client client() {
        return client;
    }

    /** For copying and for joining parts. MinIO sends no byte until it has done that, so only the time of the whole attempt is limited. */
    synchronized S3Client patientClient() {
        if (patient == null) {
            patient = open(options, listener, options.retries() + 1, /* silence= */ Duration.ZERO);
        }
        return patient;
    }

    /** Lets an attempt at a call last as long as so many bytes may take. */
    static Consumer<AwsRequestOverrideConfiguration.Builder> timeFor(long bytes) {
        return call -> call.apiCallAttemptTimeout(ATTEMPT.plus(Duration.ofSeconds(bytes / SLOWEST)));
    }

    private static S3Client open(StorageOptions options, StorageListener listener, int attempts, Duration silence) {
        ClientOverrideConfiguration.Builder override = ClientOverrideConfiguration.builder()
                // Without the SDK's budget, which would give up early when several calls meet one outage.
                .retryStrategy(AwsRetryStrategy.standardRetryStrategy().toBuilder()
                        .maxAttempts(attempts)
                        .backoffStrategy(PAUSES)
                        .throttlingBackoffStrategy(PAUSES)
                        .circuitBreakerEnabled(false)
                        // The answer was cut off, which the SDK takes for final.
                        .retryOnException(e -> String.valueOf(e.getMessage()).startsWith("Could not parse XML"))
                        .build())
                .apiCallAttemptTimeout(ATTEMPT)
                .addMetricPublisher(new CallObserver(listener));
        DefaultCredentialsProvider.Builder credentials = DefaultCredentialsProvider.builder();
        if (!options.profile().isEmpty()) {
            override.defaultProfileName(options.profile());
            credentials.profileName(options.profile());
        }
        S3ClientBuilder builder = S3Client.builder()
                .httpClientBuilder(Apache5HttpClient.builder()
                        .connectionTimeout(CONNECT)
                        .socketTimeout(silence)
                        .maxConnections(CONNECTIONS))
                .overrideConfiguration(override.build())
                .credentialsProvider(credentials.build())
                .forcePathStyle(options.pathStyle())
                // Without TLS the SDK would send contents in signed chunks, which some services cannot read.
                .serviceConfiguration(
                        S3Configuration.builder().chunkedEncodingEnabled(false).build())
                // Contents are verified by their SHA-256; many S3-compatible services know no other checksums.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .region(region(options));
        if (!options.endpoint().isEmpty()) {
            builder.endpointOverride(URI.create(options.endpoint()));
        }
        return builder.build();
    }

    private static Region region(StorageOptions options) {
        if (!options.region().isEmpty()) {
            return Region.of(options.region());
        }
        String profile = options.profile().isEmpty()
                ? ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow()
                : options.profile();
        // Only AWS's own machines tell a region; asking for it elsewhere takes seconds.
        AwsRegionProvider chain = options.endpoint().isEmpty()
                ? DefaultAwsRegionProviderChain.builder().profileName(profile).build()
                : new AwsRegionProviderChain(
                        new SystemSettingsRegionProvider(), new AwsProfileRegionProvider(null, profile));
        try {
            return chain.getRegion();
        } catch (SdkClientException e) {
            if (options.endpoint().isEmpty()) {
                throw FlowCutException.config(
                        "storage.region: none is set, and neither AWS_REGION nor a profile names one");
            }
            return Region.US_EAST_1;
        }
    }

    /** The SDK tells it of each call that has ended, on the thread that made it. */
    private record CallObserver(StorageListener listener) implements MetricPublisher {
        @Override
        public void publish(MetricCollection call) {
            SignOfLife.give();
            call.metricValues(CoreMetric.RETRY_COUNT).forEach(retries -> listener.count(Quantity.RETRIES, retries));
        }

        @Override
        public void close() {}
    }

    /** Finds out quickly, with few repetitions, whether a bucket can be reached, and throws why not. */
    void check(Location place) {
        try (S3Client quick = open(options, listener, CHECK_ATTEMPTS, SILENCE)) {
            quick.headBucket(request -> request.bucket(place.bucket()));
        } catch (SdkException e) {
            if (e instanceof S3Exception refusal && refusal.statusCode() == 403) {
                // The answer to this call has no body that would tell which of the two it is.
                throw FlowCutException.storage(
                        place,
                        "the credentials are wrong, or lack the permission to list the bucket (s3:ListBucket): "
                                + cause(e),
                        null);
            }
            throw isMissing(e) ? FlowCutException.storage(place, "no such bucket", null) : failure(place, e);
        }
    }

    /** Waits before something is tried again that the SDK does not repeat; false when it was tried often enough. */
    boolean pause(int failures) {
        if (failures > options.retries()) {
            return false;
        }
        listener.count(Quantity.RETRIES, 1);
        try {
            Thread.sleep(PAUSES.computeDelay(failures).toMillis());
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Whether a failure says that there is no such object, bucket or upload. */
    static boolean isMissing(SdkException e) {
        return e instanceof S3Exception s3 && s3.statusCode() == 404;
    }

    /** The failure of a call. The SDK's exception stays out: its text may hold the signed request, and causes travel. */
    static FlowCutException failure(Location place, SdkException e) {
        return e instanceof S3Exception s3 && errorCode(s3).equals("InvalidObjectState")
                ? FlowCutException.badInput(place, "is archived, and has to be restored before it can be read")
                : FlowCutException.storage(place, cause(e), isDenied(e) ? new AccessDeniedException(null) : null);
    }

    /** The answer to a HEAD request has no error code. */
    private static boolean isDenied(SdkException e) {
        return e instanceof S3Exception s3
                && (errorCode(s3).equals("AccessDenied")
                        || (s3.statusCode() == 403 && errorCode(s3).isEmpty()));
    }

    static String cause(SdkException e) {
        if (e instanceof S3Exception s3) {
            return serviceCause(s3);
        }
        if (e instanceof AbortedException) {
            return "interrupted";
        }
        if (e instanceof ApiCallAttemptTimeoutException) {
            return "no answer in time";
        }
        String message = String.valueOf(e.getMessage());
        if (message.startsWith("Unable to load credentials")) {
            return "no credentials; the AWS SDK looked in the environment, the profile, web identity, container and "
                    + "instance roles";
        }
        if (message.startsWith("Unable to load region")) {
            return "no region; set storage.region or AWS_REGION";
        }
        return Redaction.of(FlowCutException.oneLine(message));
    }

    private static String serviceCause(S3Exception e) {
        String code = errorCode(e);
        String other = ("S3 answers " + e.statusCode() + " " + FlowCutException.oneLine(code)).strip();
        return switch (code) {
            case "NoSuchBucket" -> "no such bucket";
            case "NoSuchKey" -> "missing";
            case "AccessDenied" -> "access denied";
            case "InvalidAccessKeyId", "SignatureDoesNotMatch" -> "the credentials are refused (" + code + ")";
            default -> isMissing(e) ? "missing" : other;
        };
    }

    /** Empty where the answer has none. */
    static String errorCode(S3Exception e) {
        return e.awsErrorDetails() == null
                ? ""
                : Objects.toString(e.awsErrorDetails().errorCode(), "");
    }

    @Override
    public synchronized void close() {
        client.close();
        if (patient != null) {
            patient.close();
        }
    }
}
