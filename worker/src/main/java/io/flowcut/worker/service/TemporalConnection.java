package io.flowcut.worker.service;

import io.flowcut.workflows.error.FlowCutException;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.temporal.client.WorkflowClientOptions;
import io.temporal.common.converter.GlobalDataConverter;
import io.temporal.envconfig.ClientConfigProfile;
import io.temporal.envconfig.LoadClientConfigProfileOptions;
import io.temporal.serviceclient.GrpcMetadataProviderInterceptor;
import io.temporal.serviceclient.WorkflowServiceStubsOptions;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.commons.lang3.StringUtils;
import org.apache.commons.lang3.exception.ExceptionUtils;

/**
 * How a Temporal service is reached: Temporal's own TEMPORAL_* variables over a profile of its configuration file (see
 * Temporal's "environment configuration"), with the address from the command line over both. It holds credentials and
 * is never printed.
 */
public final class TemporalConnection {
    /** Where a service is expected when nothing says otherwise. */
    public static final String DEFAULT_ADDRESS = "localhost:7233";

    private static final Metadata.Key<String> NAMESPACE =
            Metadata.Key.of("temporal-namespace", Metadata.ASCII_STRING_MARSHALLER);

    private final ClientConfigProfile profile;
    private final Optional<PayloadKeys> keys;

    private TemporalConnection(ClientConfigProfile profile, Optional<PayloadKeys> keys) {
        this.profile = profile;
        this.keys = keys;
    }

    /** Whether the environment names a service; a configuration file that just lies in its place does not. */
    public static boolean named(Map<String, String> environment) {
        return Stream.of("TEMPORAL_ADDRESS", "TEMPORAL_PROFILE", "TEMPORAL_CONFIG_FILE")
                .anyMatch(environment::containsKey);
    }

    /**
     * Reads the connection.
     *
     * @param address {@code HOST:PORT} from the command line, which wins over everything else
     * @throws FlowCutException of type Config when a file or variable cannot be used
     */
    public static TemporalConnection load(Optional<String> address, Map<String, String> environment) {
        ClientConfigProfile loaded;
        try {
            var options = LoadClientConfigProfileOptions.newBuilder().setEnvOverrides(environment);
            loaded = ClientConfigProfile.load(options.build());
        } catch (IOException | IllegalArgumentException e) {
            throw FlowCutException.config("the TEMPORAL_* variables or profile cannot be used: " + e.getMessage(), e);
        }
        ClientConfigProfile.Builder builder = loaded.toBuilder();
        if (address.isPresent()) {
            if (!address.get().matches("[^\\s:/]+:\\d{1,5}|\\[[0-9a-fA-F:.]+]:\\d{1,5}")) {
                throw FlowCutException.config(
                        "--temporal: " + address.get() + " is not an address; expected HOST:PORT");
            }
            builder.setAddress(address.get());
        } else if (StringUtils.isBlank(loaded.getAddress())) {
            builder.setAddress(DEFAULT_ADDRESS);
        }
        if (StringUtils.isBlank(loaded.getNamespace())) {
            builder.setNamespace("default");
        }
        return new TemporalConnection(builder.build(), PayloadKeys.fromEnvironment(environment));
    }

    /** {@code HOST:PORT} of the service. */
    public String address() {
        return profile.getAddress();
    }

    public String namespace() {
        return profile.getNamespace();
    }

    public boolean encrypted() {
        return keys.isPresent();
    }

    WorkflowServiceStubsOptions.Builder stubsOptions() {
        try {
            return WorkflowServiceStubsOptions.newBuilder(profile.toWorkflowServiceStubsOptions())
                    .addGrpcClientInterceptor(namespaceHeader());
        } catch (RuntimeException e) {
            // A certificate or key that cannot be read comes as a bare RuntimeException.
            Throwable cause = ExceptionUtils.getRootCause(e);
            String why = cause.getMessage() + (cause instanceof NoSuchFileException ? ": no such file" : "");
            throw FlowCutException.config(
                    "TLS of the Temporal service at " + address() + " cannot be set up: " + why, e);
        }
    }

    /**
     * Names the namespace in every call, as Temporal Cloud wants it with API keys. The SDK's clients do so by themselves, but
     * not in calls that go to the stubs; as an interceptor it also takes the place of a header that is there already.
     */
    private ClientInterceptor namespaceHeader() {
        Metadata header = new Metadata();
        header.put(NAMESPACE, namespace());
        return new GrpcMetadataProviderInterceptor(List.of(() -> header), true);
    }

    WorkflowClientOptions.Builder clientOptions() {
        WorkflowClientOptions.Builder options = WorkflowClientOptions.newBuilder(profile.toWorkflowClientOptions());
        keys.ifPresent(found -> options.setDataConverter(EncryptingCodec.around(GlobalDataConverter.get(), found)));
        return options;
    }
}
