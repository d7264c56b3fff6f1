package io.flowcut.worker.cli;

import io.flowcut.worker.observability.Observability;
import io.flowcut.worker.service.EmbeddedService;
import io.flowcut.worker.service.RemoteService;
import io.flowcut.worker.service.TemporalConnection;
import io.flowcut.worker.service.TemporalService;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** Which Temporal service a command talks to. */
final class TemporalOptions {
    @Option(
            names = "--temporal",
            paramLabel = "HOST:PORT",
            description =
                    "Address of the Temporal service; overrides TEMPORAL_ADDRESS. The other TEMPORAL_* variables, or a"
                            + " profile, set the namespace, TLS and the API key. Jobs on a service need a storage.uri that all of"
                            + " its workers share.")
    private Optional<String> address = Optional.empty();

    boolean named(Map<String, String> environment) {
        return address.isPresent() || TemporalConnection.named(environment);
    }

    /** The service that a run with a worker of its own is on: the one that was asked for, or else the embedded one. */
    Supplier<TemporalService> services(Map<String, String> environment) {
        return named(environment) ? () -> connect(environment) : EmbeddedService::new;
    }

    RemoteService connect(Map<String, String> environment) {
        return connect(environment, Observability.off());
    }

    /** Connects with metrics and traces. */
    RemoteService connect(Map<String, String> environment, Observability observability) {
        return new RemoteService(TemporalConnection.load(address, environment), observability);
    }
}
