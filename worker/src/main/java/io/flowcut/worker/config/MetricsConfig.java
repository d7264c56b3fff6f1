package io.flowcut.worker.config;

import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.config.Settings.Setting;

/** Where a process shows its metrics and its health, and when it counts as ready. */
@Section("metrics")
public record MetricsConfig(
        @Setting(value = "port of /metrics, /healthz and /readyz; 0 = no endpoint", min = 0, max = 65535)
        int port,

        @Setting("address that the endpoint listens on; 0.0.0.0 = all interfaces")
        String address) {
    public static final MetricsConfig DEFAULT = new MetricsConfig(0, "127.0.0.1");
}
