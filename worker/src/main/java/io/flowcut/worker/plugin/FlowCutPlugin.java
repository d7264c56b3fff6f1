package io.flowcut.worker.plugin;

import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.request.RequestPipeline;
import io.flowcut.worker.service.ApplicationWorkers;
import io.flowcut.worker.service.EncryptingCodec;
import io.flowcut.worker.service.StandardPipeline;
import io.flowcut.worker.service.WorkerQueue;
import io.flowcut.workflows.error.FlowCutException;
import io.temporal.client.WorkflowClientOptions;
import io.temporal.common.SimplePlugin;
import io.temporal.common.converter.DataConverter;
import io.temporal.common.converter.GlobalDataConverter;
import io.temporal.common.interceptors.WorkerInterceptor;
import io.temporal.worker.WorkerFactory;
import io.temporal.worker.WorkerFactoryOptions;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.commons.lang3.ArrayUtils;

/**
 * Makes the workers of an application do FlowCut's work beside their own: given to a client, or to one worker factory, it
 * adds a worker for each of FlowCut's task queues when the factory starts. Only a client can encrypt payloads: where
 * FLOWCUT_PAYLOAD_KEYS is set, a factory whose client does not use these keys refuses to start.
 */
public final class FlowCutPlugin extends SimplePlugin {
    private final Map<String, String> environment;
    private final FlowCutConfig config;
    private final Set<WorkerQueue> queues;
    private Optional<ApplicationWorkers> workers = Optional.empty();

    /**
     * A plugin whose workers do everything.
     *
     * @param settings as in docs/configuration.md, by their names; {@code storage.uri} is needed. They win over FLOWCUT_*
     *     variables.
     * @throws FlowCutException of type Config that names a setting which is unknown or not allowed
     */
    public FlowCutPlugin(Map<String, ?> settings) {
        this(settings, EnumSet.allOf(WorkerQueue.class), System.getenv());
    }

    /** @param queues as {@code flowcut worker --queues} takes them */
    public FlowCutPlugin(Map<String, ?> settings, String queues) {
        this(settings, WorkerQueue.parse(queues), System.getenv());
    }

    FlowCutPlugin(Map<String, ?> settings, Set<WorkerQueue> queues, Map<String, String> environment) {
        super("io.flowcut");
        this.environment = environment;
        config = new ConfigLoader(environment).ofApplication(settings);
        this.queues = queues;
    }

    /** Encrypts payloads, where FLOWCUT_PAYLOAD_KEYS is set, after the application's own conversion. */
    @Override
    public void configureWorkflowClient(WorkflowClientOptions.Builder builder) {
        DataConverter own = builder.build().getDataConverter();
        builder.setDataConverter(EncryptingCodec.around(own == null ? GlobalDataConverter.get() : own, environment));
    }

    @Override
    public void configureWorkerFactory(WorkerFactoryOptions.Builder builder) {
        if (workers.isPresent()) {
            throw FlowCutException.config("a FlowCutPlugin serves one worker factory; make another one");
        }
        ApplicationWorkers opened =
                new ApplicationWorkers(config, new RequestPipeline(new StandardPipeline(environment), environment));
        workers = Optional.of(opened);
        WorkerInterceptor[] own = opened.interceptors().toArray(WorkerInterceptor[]::new);
        builder.setWorkerInterceptors(ArrayUtils.addAll(builder.build().getWorkerInterceptors(), own));
    }

    @Override
    public void startWorkerFactory(WorkerFactory factory, Consumer<WorkerFactory> next) {
        EncryptingCodec.require(
                factory.getWorkflowClient().getOptions().getDataConverter(),
                environment,
                "give FlowCutPlugin to the client (WorkflowClientOptions.setPlugins) instead of the worker factory, after any"
                        + " plugin that sets a data converter");
        workers.orElseThrow().addTo(factory, queues);
        next.accept(factory);
    }

    @Override
    public void shutdownWorkerFactory(WorkerFactory factory, Consumer<WorkerFactory> next) {
        next.accept(factory);
        workers.ifPresent(opened -> opened.closeAfter(factory));
        workers = Optional.empty();
    }
}
