package io.flowcut.worker.observability;

import io.opentelemetry.opentracingshim.OpenTracingShim;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.autoconfigure.AutoConfiguredOpenTelemetrySdk;
import io.temporal.client.WorkflowClientOptions;
import io.temporal.common.interceptors.WorkflowClientInterceptor;
import io.temporal.opentracing.OpenTracingClientInterceptor;
import io.temporal.opentracing.OpenTracingOptions;
import io.temporal.opentracing.OpenTracingWorkerInterceptor;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.commons.lang3.ArrayUtils;
import org.apache.commons.lang3.StringUtils;

/**
 * OpenTelemetry traces through workflows and activities, as the standard OTEL_* variables set them up. Where none of
 * those that name a receiver is set, nothing of it is loaded.
 */
final class Tracing implements AutoCloseable {
    /** Any of them says that somebody wants traces. */
    private static final List<String> WANTED =
            List.of("OTEL_EXPORTER_OTLP_ENDPOINT", "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "OTEL_TRACES_EXPORTER");

    private final OpenTelemetrySdk sdk;
    private final OpenTracingOptions options;

    // Temporal's interceptors speak OpenTracing; the bridge ends with OpenTracing itself, and so will this.
    @SuppressWarnings("deprecation")
    private Tracing(OpenTelemetrySdk sdk) {
        this.sdk = sdk;
        options = OpenTracingOptions.newBuilder()
                .setTracer(OpenTracingShim.createTracerShim(sdk))
                .build();
    }

    /** Empty unless the variables ask for traces. */
    static Optional<Tracing> start(Map<String, String> environment) {
        if (Boolean.parseBoolean(environment.get("OTEL_SDK_DISABLED"))
                || "none".equals(environment.get("OTEL_TRACES_EXPORTER"))
                || WANTED.stream().map(environment::get).allMatch(StringUtils::isBlank)) {
            return Optional.empty();
        }
        Map<String, String> properties = new LinkedHashMap<>();
        properties.put("otel.service.name", "flowcut");
        // Metrics go by Prometheus and logs to standard error; a receiver of traces need not take them.
        properties.put("otel.metrics.exporter", "none");
        properties.put("otel.logs.exporter", "none");
        environment.forEach((variable, value) -> {
            if (variable.startsWith("OTEL_") && !value.isBlank()) {
                properties.put(variable.toLowerCase(Locale.ROOT).replace('_', '.'), value);
            }
        });
        return Optional.of(new Tracing(AutoConfiguredOpenTelemetrySdk.builder()
                .addPropertiesSupplier(() -> properties)
                .disableShutdownHook()
                .build()
                .getOpenTelemetrySdk()));
    }

    void configure(WorkflowClientOptions.Builder client) {
        WorkflowClientInterceptor own = new OpenTracingClientInterceptor(options);
        client.setInterceptors(ArrayUtils.addAll(client.build().getInterceptors(), own));
    }

    OpenTracingWorkerInterceptor workerInterceptor() {
        return new OpenTracingWorkerInterceptor(options);
    }

    /** Sends what is not sent yet. */
    @Override
    public void close() {
        sdk.close();
    }
}
